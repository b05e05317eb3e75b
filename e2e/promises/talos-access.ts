import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CONTROL_PLANES, getFqdn } from "../lab/cluster";
import type { LabProject } from "../lab/project";
import type { Scenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import type { WorkloadContext } from "./pods";
import * as neutron from "../support/neutron";

/** What patches/controlplane.yaml promises of the Talos API: reading, for pods of kube-system. */
export function registerTalosAccessChecks(
  { check }: Scenario,
  context: () => WorkloadContext,
  project: () => LabProject,
): void {
  const failure = (namespace: string, name: string) =>
    context().client.kubectl(
      "get",
      "serviceaccounts.talos.dev",
      name,
      "-n",
      namespace,
      "-o",
      "jsonpath={.status.failureReason}",
    );

  check("a Talos ServiceAccount in kube-system gets a read-only credential", async () => {
    const { client, directory } = context();
    const secret = await waitUntil("the credential", 60, () =>
      client.kubectl("get", "secret", "reader", "-n", "kube-system", "-o", "jsonpath={.data.config}"),
    );
    const file = join(directory, "reader.talosconfig");
    writeFileSync(file, Buffer.from(secret, "base64"), { mode: 0o600 });
    const address = Object.values(await neutron.getNodeAddresses(project().cloud, CONTROL_PLANES))[0] ?? "";
    const asReader = (...args: string[]) =>
      client.with({ talosconfig: file }).talosctl("-e", getFqdn(project()), "-n", address, ...args);
    expect(await asReader("version", "--short")).toContain(address);
    await expect(asReader("service", "kubelet", "restart")).rejects.toThrow(/PermissionDenied/);
    await expect(asReader("read", "/etc/hosts")).rejects.toThrow(/PermissionDenied/);
  });

  check("a Talos ServiceAccount with another role or in another namespace is refused", async () => {
    await waitUntil("the refusals", 60, async () => (await failure("default", "reader")) || undefined);
    expect(await failure("default", "reader")).toContain("Namespace is not allowed");
    expect(await failure("kube-system", "admin")).toContain("Roles not allowed");
  });

  check("pods on control planes reach the Talos API, and pods on workers do not", async () => {
    const reaches = (...pod: string[]) =>
      context().client.kubectl("exec", ...pod, "--", "sh", "-c", "nc -w 3 talos.default 50000 </dev/null");
    await reaches("talos-client", "-n", "kube-system");
    await expect(reaches("client")).rejects.toThrow(/timed out/);
  });
}
