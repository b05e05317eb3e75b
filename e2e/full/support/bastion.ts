import { readFileSync } from "node:fs";
import { stringify } from "yaml";
import type { LabProject } from "../../lab/project";
import { OPERATOR } from "../../lab/project";
import { reaches } from "../../lab/reach";
import { findId, createResource } from "../../support/openstack";
import { waitUntil } from "../../support/wait";
import { addFloatingIp } from "./existing-network";

/** A jump host, as a team has one beside its clusters: with a user and an SSH port of its own. */
export interface Bastion {
  /** Its floating IP, by which it is reached, and from which others are. */
  readonly address: string;
  readonly user: string;
  readonly port: number;
  delete(): Promise<void>;
}

const NAME = "bastion";

/** Makes a server in a network that only the operator reaches, and waits until it takes SSH. */
export async function makeBastion(project: LabProject, networkId: string): Promise<Bastion> {
  const { cloud } = project;
  const [user, sshPort] = ["jump", 2222];
  const group = await createResource(cloud, "network", "/v2.0/security-groups", { security_group: { name: NAME } });
  await createResource(cloud, "network", "/v2.0/security-group-rules", {
    security_group_rule: {
      security_group_id: group,
      direction: "ingress",
      ethertype: "IPv4",
      protocol: "tcp",
      port_range_min: sshPort,
      port_range_max: sshPort,
      remote_ip_prefix: `${OPERATOR}/32`,
    },
  });
  const port = await createResource(cloud, "network", "/v2.0/ports", {
    port: { name: NAME, network_id: networkId, security_groups: [group] },
  });
  const floatingIp = await addFloatingIp(cloud, port);
  const server = await createResource(cloud, "compute", "/servers", {
    server: {
      name: NAME,
      imageRef: await findId(cloud, "image", "/v2/images?name=debian-12", "images", "debian-12"),
      flavorRef: await findId(cloud, "compute", "/flavors", "flavors", "l2.c1r1.10"),
      networks: [{ port }],
      config_drive: true,
      user_data: Buffer.from(buildCloudConfig(user, sshPort, project.privateKey)).toString("base64"),
    },
  });
  await waitUntil("SSH of the bastion", 120, async () =>
    (await reaches(floatingIp.address, sshPort)) ? true : undefined,
  );
  return {
    address: floatingIp.address,
    user,
    port: sshPort,
    delete: async () => {
      await cloud.send("DELETE", "compute", `/servers/${server}`);
      await waitUntil("the bastion to be gone", 60, async () => {
        const { servers } = await cloud.get<{ servers: { id: string }[] }>("compute", "/servers");
        return servers.some(({ id }) => id === server) ? undefined : true;
      });
      await cloud.send("DELETE", "network", `/v2.0/floatingips/${floatingIp.id}`);
      await cloud.send("DELETE", "network", `/v2.0/ports/${port}`);
      await cloud.send("DELETE", "network", `/v2.0/security-groups/${group}`);
    },
  };
}

/** One user, who has the operator's key and may do nothing, and another port. */
const buildCloudConfig = (user: string, port: number, privateKey: string): string =>
  `#cloud-config\n${stringify({
    users: [
      { name: user, shell: "/usr/sbin/nologin", ssh_authorized_keys: [readFileSync(`${privateKey}.pub`, "utf8")] },
    ],
    write_files: [{ path: "/etc/ssh/sshd_config.d/port.conf", content: `Port ${port}\n` }],
    runcmd: [["systemctl", "restart", "ssh"]],
  })}`;
