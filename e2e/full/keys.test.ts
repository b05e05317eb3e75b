import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER, CONTROL_PLANES, getFqdn, WORKERS } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { listFiles } from "../lab/secrets";
import { isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { probeMetadata } from "../support/pods";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { findAddress } from "./support/addresses";
import { expectApply, measureStep } from "./support/apply";
import { expectNodes } from "./support/expect-nodes";
import { interruptApply, type Interruption, MissedStepError } from "./support/interrupt";
import { unlock } from "./support/kill";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

/**
 * Steps that handle keys: what they do, their resource, and when they are interrupted, as fractions of their measured duration.
 * A fixed delay can outlast the step on a fast machine.
 */
const MOMENTS: readonly (readonly [what: string, resource: RegExp, ...fractions: number[]])[] = [
  ["a machine config is rendered", /_configs_control-plane_0_[0-9A-F]+$/, 0, 0.4],
  ["HAProxy is configured", /\.apply_haproxy_config$/, 0.4],
  ["the cluster is bootstrapped", /\.talos_bootstrap$/, 0.2, 0.4, 0.6],
  ["the nodes are waited for", /\.nodes_ready$/, 0.3, 0.6],
  ["a rollout looks at the nodes", /\.rollout$/, 0.3, 0.6],
];

/** What private keys begin with, as PEM and in the base64 of talosconfig, kubeconfig and machine configs. */
const PRIVATE_KEY = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY|LS0tLS1CRUdJTiB(FQyBQ|FRDI1NTE5IFBSSV|SU0EgUFJJV|QUklWQVRF)/;

const holdsKey = (path: string) => statSync(path).size < 10_000_000 && PRIVATE_KEY.test(readFileSync(path, "latin1"));

/** A step that waits for heartbeats can be up to ten seconds faster than its measured run. It still has to be interrupted. */
async function retryEarlier(attempt: (later: number) => Promise<void>, later: number, retries = 2): Promise<void> {
  try {
    await attempt(later);
  } catch (error) {
    if (!(error instanceof MissedStepError) || retries === 0) throw error;
    await retryEarlier(attempt, later / 2, retries - 1);
  }
}

describe("no key leaks into files, logs or pods", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;

  step("interrupting the generation of secrets leaves no private key outside the cluster's directories", async () => {
    const { general } = run.file.workers;
    file = {
      ...run.file,
      talos: { ...run.file.talos, metadataService: "open" },
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...general, count: 1 } },
    };
    await run.first.prepare(file);
    for (const how of ["Ctrl-C", "SIGKILL"] as const) {
      const target = ["-target=null_resource.talos_secrets"];
      await interrupt("secrets are made", "null_resource.talos_secrets", 0, how, target);
    }
  });

  step("a cluster of one control plane and one worker is created", async () => {
    await expectApply(run.project, run.first);
  });

  for (const [what, resource, ...fractions] of MOMENTS) {
    step(`an apply that is interrupted while ${what} leaves no stray private key`, async () => {
      const address = findAddress(run.first, resource);
      const options = [`-replace=${address}`];
      const duration = measureStep(await expectApply(run.project, run.first, options), address);
      for (const how of ["Ctrl-C", "SIGKILL"] as const) {
        for (const fraction of fractions) {
          const attempt = (later: number) => interrupt(what, address, Math.round(later), how, options);
          await retryEarlier(attempt, fraction * duration);
        }
      }
    });
  }

  step("after the interruptions, an apply succeeds and leaves no temporary files", async () => {
    await expectApply(run.project, run.first);
    expect(listWorkFiles()).toEqual([]);
    // A search that finds nothing is worth what it would have found.
    const held = directories().flatMap(listFiles).filter(holdsKey);
    const names = [
      "secrets.yaml",
      "talosconfig",
      `${CONTROL_PLANES[0] ?? ""}.yaml`,
      `kubeconfig-${getFqdn(run.project)}`,
    ];
    expect(held.map((path) => basename(path))).toEqual(expect.arrayContaining(names));
  });

  scenario.record(() => {
    report(
      "keys",
      file,
      "Each apply is interrupted by Ctrl-C, which OpenTofu and its steps get, or by SIGKILL of OpenTofu alone. Then the processes of its steps are counted until none is left (OpenTofu's own plugins outlive its SIGKILL, whatever runs), and every file of the run is searched for private keys, but for those in the cluster's directories.",
      { head: ["interrupted while", "by", "the last process ended after", "keys elsewhere"], rows },
    );
  });

  step("with metadataService: open, pods can read their node's machine config", async () => {
    for (const answers of await askFromPods()) {
      expect(answers.length).toBeGreaterThan(1);
      expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 200));
    }
  });

  step("without the key, an apply changes no node, and it and status name those that are still open", async () => {
    await run.first.prepare({ ...file, talos: run.file.talos });
    const { text } = await expectApply(run.project, run.first);
    expect(text.match(/warning: \S+ its pods can still read its machine config/g)).toHaveLength(2);
    expect(await listStatuses()).toEqual([[200], [200]]);
    const status = await run.project.commands.run("npm", ["run", "status", "--", "--json"], {
      cwd: run.first.directory,
    });
    expect(status.match(/its pods can still read/g)).toHaveLength(2);
  });

  step("by default, the next machine config of a node blocks the metadata service", async () => {
    const worker = [{ machine: { sysctls: { "vm.max_map_count": "262144" } } }];
    await run.first.prepare({ ...file, talos: run.file.talos, patches: { ...run.file.patches, worker } });
    await expectApply(run.project, run.first);
    expect(await listStatuses()).toEqual([[200], [0]]);
  });

  step("metadataService: blocked closes a running node at once, and it stays closed after a reboot", async () => {
    file = { ...file, talos: { ...run.file.talos, metadataService: "blocked" } };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    await expectNoAnswer();
    const client = run.first.client();
    for (const address of Object.values(await addresses())) {
      await client.talosctl("-n", address, "reboot", "--wait", "--timeout", "5m");
    }
    await waitUntil("Ready nodes", 300, async () => [...(await client.nodes()).values()].every(isReady) || undefined);
    await expectNoAnswer();
    expect([...(await client.nodes()).keys()].sort()).toEqual([CONTROL_PLANES[0], WORKERS[0]].sort());
    await run.first.expectNoDiff();
  });

  step("npm run rotate replaces the CAs without printing a key, and the new credentials work", async () => {
    const old = { talosconfig: readText("talosconfig"), secrets: readText("secrets.yaml") };
    const text = await run.project.commands.run("npm", ["run", "rotate", "--", CLUSTER], { cwd: run.first.directory });
    expect(text).toContain("done: what the old CAs have signed is refused");
    expect(text).not.toMatch(PRIVATE_KEY);
    expect(readText("secrets.yaml")).not.toBe(old.secrets);
    expect(readText("talosconfig")).not.toBe(old.talosconfig);
    const nodes = await run.first.client().nodes();
    expect([...nodes.values()].map(isReady)).toEqual([true, true]);
  });

  scenario.check("after npm run rotate, etcd takes a write and CoreDNS trusts the new CA", async () => {
    const client = run.first.client();
    await expectNodes(client, [CONTROL_PLANES[0] ?? "", WORKERS[0] ?? ""]);
    const log = await client.kubectl("-n", "kube-system", "logs", "-l", "k8s-app=kube-dns", "--tail=-1");
    expect(log).toContain("CoreDNS-");
    expect(log).not.toContain("failed to verify certificate");
  });

  step("a rollout after a CA rotation does not push the old CAs to the nodes", async () => {
    const options = [`-replace=${findAddress(run.first, /\.rollout$/)}`];
    const refused = await run.first.attempt("plan", "-input=false", "-lock=false");
    expect(refused.text.replace(/\s+/g, " ")).toContain("has an OS CA with SHA-256");
    const { text } = await expectApply(run.project, run.first, [...options, "-replace=terraform_data.facts"]);
    expect(text.match(/has this machine config already/g)).toHaveLength(2);
  });

  step("a destroy after a CA rotation leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  /** Interrupts an apply, and looks at what it has left. */
  const interrupt = async (what: string, address: string, later: number, how: Interruption, options: string[]) => {
    const begins = new RegExp(`^${address.replaceAll(".", "\\.")} \\(local-exec\\): Executing`);
    const { gone } = await interruptApply(run.project, run.first, begins, later, how, options);
    await unlock(run.project, run.first);
    const found = findStrayKeys();
    rows.push([`${what}, after ${later / 1000}s`, how, `${gone.toFixed(1)}s`, found.join(", ") || "none"]);
    expect([listWorkFiles(), found]).toEqual([[], []]);
  };

  const directories = () => [run.first.talosconfigDir, run.first.kubeconfigsDir];

  /** Files of the run with a private key, outside of the cluster's directories; the operator's SSH key is not the cluster's. */
  const findStrayKeys = (): string[] =>
    listFiles(run.project.directory)
      .filter((path) => path !== run.project.privateKey)
      .filter((path) => !directories().some((directory) => path.startsWith(`${directory}/`)))
      .filter(holdsKey);

  /** What steps have left of their work. */
  const listWorkFiles = (): string[] => {
    const work = join(run.first.talosconfigDir, ".work");
    return existsSync(work) ? listFiles(work) : [];
  };

  const readText = (name: string) => readFileSync(join(run.first.talosconfigDir, name), "utf8");
  const addresses = () => neutron.getNodeAddresses(run.project.cloud, [CONTROL_PLANES[0] ?? "", WORKERS[0] ?? ""]);

  const askFromPods = async () => {
    const all = await listServers(run.project.cloud);
    return [CONTROL_PLANES[0], WORKERS[0]].map((name) => probeMetadata(all.get(name ?? "")?.id ?? ""));
  };

  /** The different answers that pods get, for the control plane and for the worker. */
  const listStatuses = async () =>
    (await askFromPods()).map((answers) => [...new Set(answers.map(({ status }) => status))]);

  const expectNoAnswer = async () => {
    for (const answers of await askFromPods()) {
      expect(answers.length).toBeGreaterThan(1);
      expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 0));
    }
  };
});
