import { Cluster } from "../../../runtime/cluster/cluster";
import { Lock } from "../../../runtime/cluster/lock";
import type { ExecResult } from "../../../runtime/exec";
import type { NodeSpec } from "../../../runtime/node/spec";
import { type NodeDiff, diffNode } from "../../../steps/rollout/compare";
import { CONFIG, FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { buildRolloutInput, runRollout } from "../../support/rollout";

const CHANGED = `${CONFIG}  sysctls: { a: b }\n`;
const UNAVAILABLE = refusal("error applying new configuration: rpc error: code = Unavailable desc = EOF");

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.rendered = CHANGED;
});
afterEach(() => {
  cluster.operator.leave();
});

/** Compares one node. */
async function compare(name: string, settings: Partial<NodeSpec> = {}) {
  let missing: NodeDiff | undefined;
  const input = buildRolloutInput(cluster, { desired: settings });
  const run = await cluster.operator.run(async () => {
    const open = await Cluster.open(input);
    const rollout = { ...input, cluster: open, lock: new Lock(open, 60) };
    for (const node of open.nodes.filter((one) => one.name === name)) {
      const desired = { ...input.roles.worker, node: name, machineType: node.machineType } as NodeSpec;
      missing = await diffNode(rollout, node, desired);
    }
  });
  return { ...run, missing };
}

const listRenderedVersions = () =>
  cluster.operator.calls.flatMap((call) => /--kubernetes-version (\S+)/.exec(call)?.[1] ?? []);

describe("a dry run that gives no result", () => {
  const NO_RESULTS: readonly (readonly [string, Partial<ExecResult>])[] = [
    ["fails", UNAVAILABLE],
    ["times out", { status: "late", stderr: "+ token: error.8rqsnr" }],
    ["exits without an error message", { status: 1, stderr: "Config diff:\n+ token: error.8rqsnr" }],
    [
      "collides with another apply",
      refusal("rpc error: code = FailedPrecondition desc = another apply configuration is"),
    ],
  ];

  test.each(NO_RESULTS)("a machine config dry run is retried if it %s once", async (_, outcome) => {
    let calls = 0;
    cluster.answers.push(["--dry-run", () => (calls++ === 0 ? outcome : undefined)]);
    expect((await compare("w-0")).missing).toEqual({ config: { config: CHANGED, reboots: false } });
  });

  test.each(NO_RESULTS)(
    "a dry run that %s every time is reported as unchecked, without quoting the config",
    async (_, outcome) => {
      cluster.answers.push(["--dry-run", outcome]);
      const { failure, output } = await compare("w-0");
      expect(failure).toMatch(/^w-0 has not checked its machine config after 60s/);
      expect(`${failure}${output}`).not.toContain("8rqsnr");
    },
  );
});

test("a config that Talos refuses is not sent again", async () => {
  cluster.answers.push(["--dry-run", refusal("rpc error: code = InvalidArgument desc = unexpected EOF")]);
  expect((await compare("w-0")).failure).toMatch(/^w-0 refuses its machine config: .*unexpected EOF$/);
  expect(cluster.operator.calls.filter((call) => call.includes("--dry-run"))).toHaveLength(1);
});

test("if apply-config gets no response, the error says that the config may or may not have arrived", async () => {
  cluster.answers.push(["--mode auto", UNAVAILABLE]);
  expect((await runRollout(cluster, { only: ["w-0"] })).failure).toMatch(/^w-0 has not answered, and may or may not/);
});

describe("a node with a newer Kubernetes than the cluster's, while no API server runs", () => {
  beforeEach(() => {
    for (const name of ["w-0", "cp-0"]) cluster.node(name).kubelet = cluster.node(name).apiServer = "v1.36.3";
    cluster.isApiDown = true;
  });

  test("with the Kubernetes API down, a newer node gets the Kubernetes version of the other control planes", async () => {
    expect((await compare("cp-0", { followsCluster: true })).failure).toBeUndefined();
    expect(listRenderedVersions()).toEqual(["1.35.9"]);
  });

  test("a worker's Kubernetes version cannot be decided while the API and a control plane are down", async () => {
    cluster.node("cp-1").isDown = true;
    expect((await compare("w-0", { followsCluster: true })).failure).toMatch(/^the version of Kubernetes that w-0/);
  });

  test("a control plane keeps its Kubernetes version while the API and another control plane are down", async () => {
    cluster.node("cp-1").isDown = true;
    const { missing, output } = await compare("cp-0", { followsCluster: true });
    expect([missing?.config?.config, output]).toEqual([CHANGED, expect.stringContaining("It keeps v1.36.3")]);
  });
});

describe("a node that is too old for an upgrade", () => {
  const setOtherNodesVersion = (version: string) => {
    for (const node of cluster.nodes) node.release = [version, "old"];
    cluster.node("w-0").release = ["v1.12.11", "old"];
  };

  test("the error advises replacing an old node if the intermediate Talos would downgrade the others", async () => {
    setOtherNodesVersion("v1.14.1");
    expect((await compare("w-0", { version: "v1.14.1" })).failure).toContain("replace: { w-0: 1 }");
  });

  test("the error advises the intermediate Talos version for an old node if the others can run it too", async () => {
    setOtherNodesVersion("v1.13.9");
    expect((await compare("w-0", { version: "v1.14.1" })).failure).toContain("Write the newest v1.13 first");
  });

  test("the error advises replacing a node whose Kubernetes is too old for the others' Talos", async () => {
    setOtherNodesVersion("v1.13.9");
    const { failure } = await compare("w-0", { version: "v1.13.9", oldestKubernetes: 36 });
    expect(failure).toMatch(/^w-0 runs Kubernetes v1\.35\.9.* replace: \{ w-0: 1 \}/);
  });

  test("the error advises replacing a node whose kubelet is two minors behind the others", async () => {
    cluster.rendered = CONFIG;
    cluster.node("w-0").kubelet = "v1.33.4";
    const { failure } = await runRollout(cluster, { kubernetes: "v1.35.9" });
    expect(failure).toContain("give the nodes with v1.33.4 new servers with replace");
  });
});

test("metadataService: blocked changes a running node at once, and the default warns that it is still open", async () => {
  cluster.rendered = `${CONFIG}---\napiVersion: v1alpha1\nkind: BlackholeRouteConfig\nname: 169.254.169.254/32\nmetric: 1\n`;
  const byDefault = await compare("w-0", { blocksMetadata: true, metadataService: "" });
  expect(byDefault.missing).toEqual({});
  expect(byDefault.output).toMatch(/^warning: w-0: its pods can still read .*; set talos.metadataService: blocked/m);
  const blocked = await compare("w-0", { blocksMetadata: true, metadataService: "blocked" });
  expect(blocked.missing).toHaveProperty("config");
  expect(blocked.output).not.toContain("can still read");
});

test("a node whose metadata service is meant to be open causes no warning", async () => {
  cluster.rendered = CONFIG;
  const { missing, output } = await compare("w-0", { blocksMetadata: false, metadataService: "open" });
  expect(missing).toEqual({});
  expect(output).not.toContain("can still read");
});
