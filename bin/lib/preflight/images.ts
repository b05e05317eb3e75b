import { GUEST_AGENT, GUEST_AGENT_PROPERTY, isTrueForNova } from "../../../constructs/config/guest-agent";
import { getPoolImage, listPools } from "../../../constructs/config/nodes";
import { schematicId } from "../../../constructs/machine/schematic";
import type { OpenStack } from "../../../runtime/openstack/client";
import { formatList } from "../cli/format";
import { type Problem, toOutcome } from "../cluster/checks";
import { type Flavor, listFlavors } from "../openstack/lists";
import { appendQuery } from "../openstack/resources/kind";
import {
  type CheckContext,
  type CloudCheck,
  dedupeBy,
  type DesiredServer,
  filterByType,
  getLiteral,
  listNewServers,
  sortUnique,
} from "./check";
import { findFlavor, pickOnePerPool } from "./flavors";
import { findExceededQuotas } from "./quota";

interface Image {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  readonly [GUEST_AGENT_PROPERTY]?: string;
  readonly owner?: string;
  readonly created_at?: string;
  /** Minimum disk in GiB, enforced by Nova. */
  readonly min_disk?: number;
  /** Minimum memory in MiB, enforced by Nova. */
  readonly min_ram?: number;
}

/** A reference to an existing image. */
interface NamedImage {
  readonly name?: string | undefined;
  readonly id?: string | undefined;
  /** True for a data source, which uses the newest active image with the name; a server needs the only one, of any status. */
  readonly newest: boolean;
  /** New servers that boot from it. */
  readonly servers: readonly DesiredServer[];
}

const IMAGE = "openstack_images_image_v2";

function listReferencedImages(context: CheckContext): readonly NamedImage[] {
  const { stack, servers } = context;
  const created = listNewServers(context);
  const findServersUsing = (reference: string) => created.filter((one) => JSON.stringify(one.body).includes(reference));
  const lookedUp = Object.entries(stack.data?.[IMAGE] ?? {}).map(([address, body]) => ({
    name: getLiteral(body["name"]),
    newest: body["most_recent"] === true,
    servers: findServersUsing(`\${data.${IMAGE}.${address}.id}`),
  }));
  const booted = servers.flatMap(({ body, image }) => [
    { name: getLiteral(body["image_name"]), newest: false },
    { id: getLiteral(body["image_id"]) ?? image, newest: false },
  ]);
  const all: readonly NamedImage[] = [
    ...lookedUp,
    ...booted.map((one) => ({
      ...one,
      servers: findServersUsing(JSON.stringify(("id" in one ? one.id : one.name) ?? "")),
    })),
  ];
  return dedupeBy(all, (one) => `${one.name ?? one.id ?? ""} ${one.newest}`).filter(({ name, id }) => name ?? id);
}

/** Servers that are too small for their image. */
function checkMinimumSize(
  image: Image,
  servers: readonly DesiredServer[],
  flavors: readonly Flavor[],
): readonly Problem[] {
  const { name, min_disk: disk = 0, min_ram: memory = 0 } = image;
  const texts: string[] = [];
  for (const { configKey, flavor: flavorName, rootVolume } of pickOnePerPool(servers)) {
    const flavor = findFlavor(flavorName, flavors);
    const has = rootVolume?.sizeGiB ?? flavor?.disk ?? Infinity;
    // Nova does not check the disk of a flavor without one.
    if (has !== 0 && has < disk)
      texts.push(`${configKey}: image ${name} needs a disk of ${disk} GiB, but it has ${has}`);
    if (flavor !== undefined && flavor.ram < memory) {
      texts.push(
        `${configKey}: image ${name} needs ${memory} MiB of memory, but flavor ${flavorName} has ${flavor.ram}`,
      );
    }
  }
  return texts.map((text) => ({ text, remedy: "use a larger flavor or root volume, or another image" }));
}

/** Images that Glance lists only on request, so that OpenTofu does not find them by name. */
const UNLISTED = [
  ["a community image", { visibility: "community" }],
  ["a hidden image", { os_hidden: "true" }],
  ["a hidden community image", { visibility: "community", os_hidden: "true" }],
  ["shared, but not accepted by this project", { visibility: "shared", member_status: "pending" }],
] as const;

const queryImages = (filter: Readonly<Record<string, string>>, cloud: OpenStack) =>
  cloud.list<Image>("image", appendQuery("/v2/images", filter), "images");

/** Explains why the provider does not find an existing image. Anybody can publish an image, so the owner is named. */
async function explainUnlisted(name: string, cloud: OpenStack): Promise<Problem | undefined> {
  for (const [what, filter] of UNLISTED) {
    // An old Glance refuses some of these filters.
    const found = await queryImages({ name, status: "active", ...filter }, cloud).catch(() => []);
    const ids = found.filter(isActive).map(({ id, owner = "unknown" }) => `${id} of project ${owner}`);
    if (ids.length === 0) continue;
    return {
      text: `image ${name} is ${what}, which OpenTofu does not find by its name`,
      remedy: `if you trust its owner, use its ID, in image.id or loadBalancer.image: ${formatList(ids)}`,
    };
  }
  return undefined;
}

const isActive = ({ status }: Image): boolean => status === "active";

async function checkImage(
  { name, id, newest, servers }: NamedImage,
  flavors: readonly Flavor[],
  cloud: OpenStack,
): Promise<readonly Problem[]> {
  const found = id === undefined ? undefined : await cloud.find<Image>("image", `/v2/images/${id}`);
  const images =
    name === undefined ? [found].filter((image) => image !== undefined) : await queryImages({ name }, cloud);
  const [image] = images.filter(isActive).sort((a, b) => (b.created_at ?? "").localeCompare(a.created_at ?? ""));
  if (image === undefined) {
    const is = images[0] === undefined ? "does not exist" : `is ${images[0].status}`;
    const remedy = "use one of these: openstack image list --status active";
    const unlisted = name === undefined ? undefined : await explainUnlisted(name, cloud);
    return [unlisted ?? { text: `image ${name ?? id ?? ""} ${is}`, remedy }];
  }
  // An existing server does not look its image up again.
  if (newest || images.length === 1 || servers.length === 0) return checkMinimumSize(image, servers, flavors);
  const ids = formatList(images.map((one) => (isActive(one) ? one.id : `${one.id} (${one.status})`)));
  const remedy = "use the ID of an active one, or delete or rename the others";
  return [{ text: `${images.length} images have the name ${name ?? ""}: ${ids}`, remedy }];
}

/** Checks that servers can boot from the images in the cluster file. */
export const imagesCheck: CloudCheck = {
  name: "images",
  isNeeded: (context) => listReferencedImages(context).length > 0,
  run: async (context, cloud) => {
    const named = listReferencedImages(context);
    const flavors = await listFlavors(cloud);
    const problems = await Promise.all(named.map((one) => checkImage(one, flavors, cloud)));
    return toOutcome(problems.flat(), sortUnique(named.map(({ name, id }) => name ?? id ?? "")).join(", "));
  },
};

interface ImageSchema {
  readonly properties: Readonly<Record<string, { readonly enum?: readonly (string | null)[] } | undefined>>;
}

/** Values of `image.format`, by the format in Glance. */
const FORMATS: Readonly<Record<string, string>> = { qcow2: "qcow2", raw: "raw.xz" };

/** Quota of images; empty where no limit is set. https://docs.openstack.org/api-ref/image/v2/#quota-usage */
interface Usage {
  readonly usage: Readonly<Record<string, { readonly limit: number; readonly usage: number } | undefined>>;
}

/** Checks Glance's quota of images, if the cloud returns it. */
async function checkImageQuota(needed: number, cloud: OpenStack): Promise<readonly Problem[]> {
  const response = await cloud.find<Usage>("image", "/v2/info/usage").catch(() => undefined);
  const { limit, usage: used } = response?.usage["image_count_total"] ?? {};
  return findExceededQuotas([{ what: "images", needed, limit, used }]);
}

/** Checks that Glance accepts the format of the images that the apply uploads, and has enough quota. */
export const uploadCheck: CloudCheck = {
  name: "image upload",
  isNeeded: ({ missing }) => filterByType(missing, IMAGE).length > 0,
  run: async ({ config: { image }, missing }, cloud) => {
    const { properties } = await cloud.get<ImageSchema>("image", "/v2/schemas/image");
    const known = properties["disk_format"]?.enum;
    const formats = sortUnique(filterByType(missing, IMAGE).flatMap((body) => getLiteral(body["disk_format"]) ?? []));
    const other = Object.keys(FORMATS).find((format) => known?.includes(format));
    // The format is fixed for a local file, and for a given SHA-256.
    const isFree = image.kind === "factory" && image.sha256 === undefined;
    const changes = isFree && other !== undefined ? [{ path: ["image", "format"], value: FORMATS[other] ?? "" }] : [];
    const problems = formats
      .filter((format) => known?.includes(format) === false)
      .map((format) => ({
        text: `Glance does not accept images of format ${format}, only ${known?.filter(Boolean).join(", ") ?? ""}`,
        remedy:
          "set image.format to qcow2 or raw.xz, whichever Glance accepts; or upload an image by hand, and set image.id",
        changes,
      }));
    const quotaProblems = await checkImageQuota(filterByType(missing, IMAGE).length, cloud);
    return toOutcome([...problems, ...quotaProblems], `as ${formats.join(", ")}`);
  },
};

/** Requests for the existing images of nodes. */
const listImageQueries = ({ config }: CheckContext): readonly string[] =>
  sortUnique(
    listPools(config).flatMap((pool) => {
      const image = getPoolImage(pool, config);
      if (image.kind === "id") return `id=${image.id}`;
      return image.kind === "name" ? `name=${encodeURIComponent(image.name)}` : [];
    }),
  );

/** The image that OpenTofu takes, if there is one; the check of images reports the others. */
async function findImage(request: string, cloud: OpenStack): Promise<readonly Image[]> {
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
  isNeeded: (context) => listImageQueries(context).length > 0,
  run: async (context, cloud) => {
    const images = (await Promise.all(listImageQueries(context).map((request) => findImage(request, cloud)))).flat();
    const without = images.filter((image) => !isTrueForNova(image[GUEST_AGENT_PROPERTY] ?? ""));
    const agent = new RegExp(`qemu-guest-agent|${schematicId({ extensions: [GUEST_AGENT], kernelArgs: [] })}`);
    const problems = without
      .filter((image) => agent.test(JSON.stringify([image, context.config.talos.installer])))
      .map(({ id, name }) => ({
        text: `image ${name} or talos.installer has the guest agent, and the image lacks ${GUEST_AGENT_PROPERTY}, so nodes never end their boot`,
        remedy: `openstack image set --property ${GUEST_AGENT_PROPERTY}=yes ${id}; then replace the nodes that run already`,
      }));
    const names = without.map(({ name }) => name).join(", ");
    const successText = `${names}: without ${GUEST_AGENT_PROPERTY}, which is right unless ${GUEST_AGENT} is built in`;
    return toOutcome(problems, names === "" ? `no image lacks ${GUEST_AGENT_PROPERTY}` : successText);
  },
};
