import type { CheckResult } from "../../../bin/lib/cluster/checks";
import { thisMachine } from "../../../bin/lib/cluster/this-machine";
import { type Preflight, runPreflight } from "../../../bin/lib/preflight/preflight";
import type { Stack } from "../../../bin/lib/tofu/stack";
import { synthesizeStack } from "../../../bin/lib/tofu/synthesized";
import type { ClusterFile, ResolvedFile } from "../../../constructs/config/cluster";
import { dns } from "../../../runtime/dns";
import { programs } from "../../../runtime/exec";
import { good } from "../../config/good";
import { CloudStub } from "../../support/cloud-stub";
import { buildFile } from "../../support/synth";

/** A cluster file, and the cloud that fits it. */
export interface Testbed {
  readonly cloud: CloudStub;
  /** The file, with these keys changed. */
  readonly file: (changes?: Partial<ClusterFile>) => ClusterFile;
  readonly ask: (changes?: Partial<ClusterFile>) => Promise<Preflight>;
  /** The result of one check. */
  readonly check: (name: string, changes?: Partial<ClusterFile>) => Promise<CheckResult | undefined>;
}

/** Stacks by their files; the address of the cloud, which each test has for itself, is left out of both. */
const stacks = new Map<string, string>();
const ADDRESS = "<cloud>";

/** The stack of a file. Most tests have the same one, and a synth takes longer than everything else in them. */
function getCachedStack(file: ResolvedFile, url: string): Stack {
  const key = JSON.stringify(file).replaceAll(url, ADDRESS);
  const stack = stacks.get(key) ?? JSON.stringify(synthesizeStack(file)).replaceAll(url, ADDRESS);
  stacks.set(key, stack);
  return JSON.parse(stack.replaceAll(ADDRESS, url)) as Stack;
}

/** Starts a cloud stub before each test, and stops it afterwards. */
export function useTestbed(): Testbed {
  const before = process.env;
  const testbed = {
    cloud: new CloudStub(),
    file: (changes: Partial<ClusterFile> = {}): ClusterFile => ({
      ...good,
      image: { factoryUrl: `${testbed.cloud.url}/factory`, allowHttp: true },
      network: { create: { externalNetwork: "public" } },
      dns: { kind: "designate" },
      controlPlane: { ...good.controlPlane, count: 3 },
      state: { kind: "s3", endpoint: `${testbed.cloud.url}/s3`, bucket: "states" },
      ...changes,
    }),
    ask: (changes?: Partial<ClusterFile>) => {
      const file = buildFile(testbed.file(changes));
      return runPreflight(file, getCachedStack(file, testbed.cloud.url));
    },
    check: async (name: string, changes?: Partial<ClusterFile>) => {
      const { checks } = await testbed.ask(changes);
      return checks.find((check) => check.name === name);
    },
  };
  beforeEach(async () => {
    testbed.cloud = await new CloudStub().start();
    // Only tests of the tools need them.
    jest.spyOn(programs, "run").mockResolvedValue({ status: 0, stdout: "", stderr: "" });
    jest.spyOn(thisMachine, "listAddresses").mockReturnValue(["192.168.1.7"]);
    jest.spyOn(thisMachine, "resolveName").mockResolvedValue({ address: "10.1.0.9" });
    jest.spyOn(dns, "resolveZone").mockResolvedValue({});
    jest.spyOn(thisMachine, "findSourceAddress").mockResolvedValue("192.168.1.7");
    jest.spyOn(thisMachine, "accepts").mockResolvedValue(false);
    jest.spyOn(dns, "findServers").mockResolvedValue({});
    process.env = {
      PATH: before["PATH"],
      AWS_SHARED_CREDENTIALS_FILE: "/nonexistent/credentials",
      ...testbed.cloud.environment,
    };
  });
  afterEach(() => {
    jest.restoreAllMocks();
    testbed.cloud.close();
    process.env = before;
  });
  return testbed;
}

/** A check that needs attention, with these in its text and its remedy. */
export const matchAttention = (text: string, remedy = ""): unknown =>
  expect.objectContaining({
    status: "attention",
    troubles: [
      expect.objectContaining({
        text: expect.stringContaining(text) as unknown,
        remedy: expect.stringContaining(remedy) as unknown,
      }),
    ],
  });

/** Matches a note that contains this text. */
export const matchNote = (text: string): unknown =>
  expect.objectContaining({ status: "note", text: expect.stringContaining(text) as unknown });

/** Matches a check that passed with this text. */
export const matchPassed = (text: string): unknown => expect.objectContaining({ status: "well", text });

/** Path and text of a state with a server, in the store of the testbed. */
export const RUNNING_STATE = [
  "/s3/states/demo/terraform.tfstate",
  JSON.stringify({
    resources: [
      {
        mode: "managed",
        type: "openstack_compute_instance_v2",
        name: "node",
        instances: [{ attributes: { id: "s1" } }],
      },
    ],
  }),
] as const;
