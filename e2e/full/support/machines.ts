import type { Cloud } from "../../support/openstack";
import type { LabProject } from "../../lab/project";
import { isMachineRunning } from "../../lab/reach";
import * as neutron from "../../support/neutron";
import { deleteServers, listServers } from "../../support/nova";
import { waitUntil } from "../../support/wait";

/** Runs a command as root on the load balancer, as an administrator would. */
export async function runOnLoadBalancer(project: LabProject, command: string): Promise<string> {
  return project.commands.run("ssh", [
    "-i",
    project.privateKey,
    ...["BatchMode=yes", "IdentitiesOnly=yes", "LogLevel=ERROR", "StrictHostKeyChecking=no"].flatMap((o) => ["-o", o]),
    ...["UserKnownHostsFile=/dev/null", "ConnectTimeout=5"].flatMap((o) => ["-o", o]),
    `debian@${await neutron.getFloatingIp(project.cloud)}`,
    `sudo bash -c '${command.replace(/'/g, `'\\''`)}'`,
  ]);
}

/** Stops or starts a server, behind OpenTofu's back. */
export async function setPower(cloud: Cloud, name: string, state: "stop" | "start"): Promise<void> {
  const id = (await listServers(cloud)).get(name)?.id ?? "";
  await cloud.send("POST", "compute", `/servers/${id}/action`, { [`os-${state}`]: null });
}

/** Does something to a server, and waits until its machine is away, or there. */
async function actAndWait(cloud: Cloud, name: string, there: boolean, act: () => Promise<void>): Promise<void> {
  const id = (await listServers(cloud)).get(name)?.id ?? "";
  await act();
  await waitUntil(`the machine of ${name} to be ${there ? "there" : "away"}`, 120, () =>
    Promise.resolve(isMachineRunning(id) === there || undefined),
  );
}

/** Presses a server's power button, and waits until its machine is away. */
export const switchOff = (cloud: Cloud, name: string): Promise<void> =>
  actAndWait(cloud, name, false, () => setPower(cloud, name, "stop"));

/** Starts a server, and waits until its machine boots. */
export const switchOn = (cloud: Cloud, name: string): Promise<void> =>
  actAndWait(cloud, name, true, () => setPower(cloud, name, "start"));

/** Deletes a server behind OpenTofu's back, and waits until its machine is away. */
export const deleteServer = (cloud: Cloud, name: string): Promise<void> =>
  actAndWait(cloud, name, false, () => deleteServers(cloud, [name]));

/** Waits until a control plane's Talos API is gone: Nova says that a server is off before it is. */
export async function waitUntilUnreachable(project: LabProject, name: string): Promise<void> {
  const address = (await neutron.getNodeAddresses(project.cloud, [name]))[name] ?? "";
  const probe = `timeout 2 bash -c "exec 3<>/dev/tcp/${address}/50000" 2>/dev/null`;
  await runOnLoadBalancer(project, `for i in $(seq 60); do ${probe} || exit 0; sleep 1; done; exit 1`);
}
