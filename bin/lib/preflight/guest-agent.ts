import { GUEST_AGENT, GUEST_AGENT_PROPERTY, isTrueForNova } from "../../../constructs/config/guest-agent";
import { allPools, imageOf } from "../../../constructs/config/nodes";
import { schematicId } from "../../../constructs/machine/schematic";
import type { OpenStack } from "../../../runtime/openstack/client";
import { verdict } from "../cluster/trouble";
import type { CheckContext, CloudCheck } from "./check";
import { distinct } from "./wanted";

/** An image in Glance, with its properties. */
type Image = Readonly<Record<"id" | "name", string> & Partial<Record<typeof GUEST_AGENT_PROPERTY, string>>>;

/** Requests for the existing images of nodes. */
const requests = ({ config }: CheckContext): readonly string[] =>
  distinct(
    allPools(config).flatMap((pool) => {
      const image = imageOf(pool, config);
      if (image.kind === "id") return `id=${image.id}`;
      return image.kind === "name" ? `name=${encodeURIComponent(image.name)}` : [];
    }),
  );

/** The image that OpenTofu takes, if there is one; the check of images reports the others. */
async function find(request: string, cloud: OpenStack): Promise<readonly Image[]> {
  const found = request.startsWith("id=")
    ? await cloud.find<Image>("image", `/v2/images/${request.slice(3)}`)
    : (await cloud.list<Image>("image", `/v2/images?${request}&status=active&sort=created_at:desc`, "images"))[0];
  return found === undefined ? [] : [found];
}

/**
 * Checks that existing images with the guest agent have its property. Glance does not know the extensions of an image, so only its
 * texts and the installer can show that it has the agent.
 */
export const guestAgentCheck: CloudCheck = {
  name: "guest agent",
  needed: (context) => requests(context).length > 0,
  ask: async (context, cloud) => {
    const images = (await Promise.all(requests(context).map((request) => find(request, cloud)))).flat();
    const without = images.filter((image) => !isTrueForNova(image[GUEST_AGENT_PROPERTY] ?? ""));
    const agent = new RegExp(`qemu-guest-agent|${schematicId({ extensions: [GUEST_AGENT], kernelArgs: [] })}`);
    const troubles = without
      .filter((image) => agent.test(JSON.stringify([image, context.config.talos.installer])))
      .map(({ id, name }) => ({
        text: `image ${name} or talos.installer has the guest agent, and the image lacks ${GUEST_AGENT_PROPERTY}, so nodes never end their boot`,
        remedy: `openstack image set --property ${GUEST_AGENT_PROPERTY}=yes ${id}; then replace the nodes that run already`,
      }));
    const names = without.map(({ name }) => name).join(", ");
    const well = `${names}: without ${GUEST_AGENT_PROPERTY}, which is right unless ${GUEST_AGENT} is built in`;
    return verdict(troubles, names === "" ? `no image lacks ${GUEST_AGENT_PROPERTY}` : well);
  },
};
