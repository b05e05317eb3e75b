import type { Counterparts } from "../../lab/examples";
import { addImage, type LabProject, OPERATOR } from "../../lab/project";
import { findId, createResource } from "../../support/openstack";
import { makeBastion } from "./bastion";
import { addFloatingIp, createExistingNetwork } from "./existing-network";
import { makeOctaviaFlavor } from "./octavia";
import { createProviderNetworks } from "./provider-networks";
import { addDomain } from "./records";
import { makeZones, removeZones, ZONES } from "./zones";

/** Examples whose APIs have addresses of the nodes' own network. */
const ROUTED = ["air-gapped", "provider-network"];

/** What the shipped cluster files expect to find in their clouds, in one project of the lab. */
export interface ExampleCloud {
  counterparts(example: string): Counterparts;
  delete(): Promise<void>;
}

/** Makes it. */
export async function makeExampleCloud(project: LabProject): Promise<ExampleCloud> {
  const { cloud, admin, name } = project;
  await addImage(cloud, { name: "talos" });
  const image = await findId(cloud, "image", "/v2/images?name=talos", "images", "talos");
  const groups = "/v2.0/security-groups";
  const monitoring = await createResource(cloud, "network", groups, { security_group: { name: "monitoring" } });
  const team = await createExistingNetwork(cloud, "team", OPERATOR);
  const provider = await createProviderNetworks(project);
  const bastion = await makeBastion(project, team.id);
  const floatingIp = await addFloatingIp(cloud);
  const octaviaFlavor = await makeOctaviaFlavor(admin, name);
  await makeZones(admin);
  const removeDomain = await addDomain(project);
  const shared = {
    zone: project.zone,
    router: team.name,
    floatingIp: floatingIp.address,
    octaviaFlavor: octaviaFlavor.id,
    zones: [ZONES.first, ZONES.second, ZONES.usual],
    bastion: { host: bastion.address, user: bastion.user, port: bastion.port },
  };
  return {
    counterparts: (example) => ({
      ...shared,
      network: ROUTED.includes(example) ? provider.nodes : team,
      front: provider.front.name,
    }),
    delete: async () => {
      await removeDomain();
      await removeZones(admin);
      await octaviaFlavor.delete();
      await cloud.send("DELETE", "network", `/v2.0/floatingips/${floatingIp.id}`);
      await bastion.delete();
      await provider.delete();
      await team.delete();
      await cloud.send("DELETE", "network", `${groups}/${monitoring}`);
      await cloud.send("DELETE", "image", `/v2/images/${image}`);
    },
  };
}
