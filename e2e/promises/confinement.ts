import { WORKERS } from "../lab/cluster";
import type { LabProject } from "../lab/project";
import type { Scenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { LOGGED_USER, type WorkloadContext } from "./pods";
import * as neutron from "../support/neutron";

/** What patches/cluster.yaml promises for pods: user namespaces, and a seccomp profile that logs. */
export function registerConfinementChecks(
  { check }: Scenario,
  context: () => WorkloadContext,
  project: () => LabProject,
): void {
  const read = (pod: string, path: string) => context().client.kubectl("exec", pod, "--", "cat", path);
  const firstWorker = async () => (await neutron.getNodeAddresses(project().cloud, WORKERS))[WORKERS[0] ?? ""] ?? "";

  check("root in a pod with hostUsers: false is an unprivileged user on the node", async () => {
    const map = async (pod: string) => (await read(pod, "/proc/self/uid_map")).trim().split(/\s+/).map(Number);
    expect(await map("client")).toEqual([0, 0, 4294967295]);
    const [inside, outside = 0, size] = await map("mapped");
    expect([inside, size]).toEqual([0, 65536]);
    expect(outside).toBeGreaterThanOrEqual(65536);
    const { client } = context();
    const asked = ["get", "kernelparamspecs", "proc.sys.user.max_user_namespaces", "-o", "jsonpath={.spec.value}"];
    const output = await client.talosctl("-n", await firstWorker(), ...asked);
    // A talosctl that is newer than the node says so first.
    expect(output.trim().split("\n").at(-1)).toBe("11255");
  });

  check("the seccomp profile profiles/audit.json logs a pod's system calls without blocking them", async () => {
    expect(await read("logged", "/proc/self/status")).toMatch(/^Seccomp:\t2$/m);
    const node = await firstWorker();
    // SECCOMP_RET_LOG: the call was logged, and went on.
    const line = new RegExp(`type=1326 .* uid=${LOGGED_USER} .* code=0x7ffc0000`);
    await waitUntil(
      "a logged call",
      60,
      async () => line.exec(await context().client.talosctl("-n", node, "dmesg"))?.[0],
    );
  });
}
