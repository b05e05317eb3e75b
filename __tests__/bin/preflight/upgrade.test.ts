import type { CheckContext } from "../../../bin/lib/preflight/check";
import { toolsCheck, upgradeCheck } from "../../../bin/lib/preflight/machine";
import { DEFAULT_VERSIONS } from "../../../constructs/config/releases";
import { programs } from "../../../runtime/exec";
import { buildFile } from "../../support/synth";

const NEW = { talos: { version: "v1.14.1" }, kubernetes: { version: "v1.37.3" } };
const SERVER = { type: "openstack_compute_instance_v2", mode: "managed", name: "one", instances: [] };

/** The notes of a preflight, when the last apply has left this output; undefined if the check does not run. */
async function readOutput(
  file: Parameters<typeof buildFile>[0],
  rollout?: Record<string, string>,
  resources = [SERVER],
) {
  const state = { version: 4, serial: 1, lineage: "", resources, outputs: rollout && { rollout: { value: rollout } } };
  const context = { ...buildFile(file), state } as unknown as CheckContext;
  return upgradeCheck.isNeeded?.(context) === true ? await upgradeCheck.run(context) : undefined;
}

test("preflight prints notes for a minor upgrade, even if the file named no version before", async () => {
  expect(await readOutput(NEW)).toMatch(/^Talos 1\.14: etcd .*; Kubernetes 1\.37: /);
  expect(await readOutput(NEW, { "demo-general-0": "Talos v1.14.0, Kubernetes v1.36.4" })).toMatch(
    /^Kubernetes 1\.37: /,
  );
});

test("preflight prints no upgrade notes for a new cluster or one that keeps its minor versions", async () => {
  expect(await readOutput(NEW, undefined, [])).toBeUndefined();
  expect(await readOutput(NEW, { "demo-general-0": "Talos v1.14.1, Kubernetes v1.37.0" })).toBeUndefined();
  expect(await readOutput({})).toBeUndefined();
});

const OUTPUTS: Readonly<Record<string, string>> = {
  tofu: "OpenTofu v1.12.0",
  talosctl: "Tag: v1.13.6",
  kubectl: `Client Version: ${DEFAULT_VERSIONS.kubernetes}`,
  node: "v20.9.0",
};

test("talosctl before 1.13.7 needs attention only if running nodes get another Talos version", async () => {
  const run = jest
    .spyOn(programs, "run")
    .mockImplementation(({ program }) =>
      Promise.resolve({ status: 0, stdout: OUTPUTS[program] ?? "", stderr: program === "ssh" ? "OpenSSH_9.2p1" : "" }),
    );
  const checkTools = (version: string, resources = [SERVER]) => {
    const state = { resources, outputs: { rollout: { value: { "demo-general-0": "Talos v1.13.5" } } } };
    return toolsCheck.run({ ...buildFile({ talos: { version } }), state, stack: {} } as unknown as CheckContext);
  };
  expect(await checkTools("v1.13.6")).toMatchObject([{ text: "talosctl has version 1.13.6, but must be >=1.13.7" }]);
  expect([await checkTools("v1.13.5"), await checkTools("v1.13.6", [])]).toEqual(
    Array(2).fill(expect.stringMatching(/^tofu, talosctl/)),
  );
  run.mockRestore();
});
