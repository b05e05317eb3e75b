import type { OpenStack } from "../../../runtime/openstack/client";
import { some } from "../cli/format";
import { type Trouble, verdict } from "../cluster/trouble";
import { type Flavor, flavorsOf } from "../openstack/lists";
import { filtered } from "../openstack/resources/kind";
import type { CheckContext, CloudCheck } from "./check";
import { flavorCalled } from "./flavors";
import { newServers } from "./new-servers";
import { exceeded } from "./quota-use";
import { distinct, literal, ofType, type WantedServer } from "./wanted";

interface Image {
  readonly id: string;
  readonly name: string;
  readonly status: string;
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
  readonly servers: readonly WantedServer[];
}

const IMAGE = "openstack_images_image_v2";

function namedImages(context: CheckContext): readonly NamedImage[] {
  const { stack, servers } = context;
  const made = newServers(context);
  const bootedFrom = (reference: string) => made.filter((one) => JSON.stringify(one.body).includes(reference));
  const lookedUp = Object.entries(stack.data?.[IMAGE] ?? {}).map(([address, body]) => ({
    name: literal(body["name"]),
    newest: body["most_recent"] === true,
    servers: bootedFrom(`\${data.${IMAGE}.${address}.id}`),
  }));
  const booted = servers.flatMap(({ body, image }) => [
    { name: literal(body["image_name"]), newest: false },
    { id: literal(body["image_id"]) ?? image, newest: false },
  ]);
  const all: readonly NamedImage[] = [
    ...lookedUp,
    ...booted.map((one) => ({ ...one, servers: bootedFrom(JSON.stringify(("id" in one ? one.id : one.name) ?? "")) })),
  ];
  return [...new Map(all.map((one) => [`${one.name ?? one.id ?? ""} ${one.newest}`, one])).values()].filter(
    ({ name, id }) => name ?? id,
  );
}

/** Servers that are too small for their image. */
function tooSmall(image: Image, servers: readonly WantedServer[], flavors: readonly Flavor[]): readonly Trouble[] {
  const { name, min_disk: disk = 0, min_ram: memory = 0 } = image;
  // Servers of a pool have the same size.
  const pools = new Map(servers.map((server) => [server.place, server]));
  return [...pools.values()].flatMap(({ place, flavor: wanted, rootVolume }) => {
    const flavor = flavorCalled(wanted, flavors);
    const has = rootVolume?.sizeGiB ?? flavor?.disk ?? Infinity;
    // Nova does not check the disk of a flavor without one.
    const isDiskSmall = has !== 0 && has < disk;
    const remedy = "use a larger flavor or root volume, or another image";
    return [
      ...(isDiskSmall
        ? [{ text: `${place}: image ${name} needs a disk of ${disk} GiB, but it has ${has}`, remedy }]
        : []),
      ...(flavor !== undefined && flavor.ram < memory
        ? [
            {
              text: `${place}: image ${name} needs ${memory} MiB of memory, but flavor ${wanted} has ${flavor.ram}`,
              remedy,
            },
          ]
        : []),
    ];
  });
}

/** Images that Glance lists only on request, so that OpenTofu does not find them by name. */
const UNLISTED = [
  ["a community image", { visibility: "community" }],
  ["a hidden image", { os_hidden: "true" }],
  ["a hidden community image", { visibility: "community", os_hidden: "true" }],
  ["shared, but not accepted by this project", { visibility: "shared", member_status: "pending" }],
] as const;

const imagesWith = (filter: Readonly<Record<string, string>>, cloud: OpenStack) =>
  cloud.list<Image>("image", filtered("/v2/images", filter), "images");

/** Explains why the provider does not find an existing image. Anybody can publish an image, so the owner is named. */
async function unlisted(name: string, cloud: OpenStack): Promise<Trouble | undefined> {
  for (const [what, filter] of UNLISTED) {
    // An old Glance refuses some of these filters.
    const found = await imagesWith({ name, status: "active", ...filter }, cloud).catch(() => []);
    const ids = found.filter(isActive).map(({ id, owner = "unknown" }) => `${id} of project ${owner}`);
    if (ids.length === 0) continue;
    return {
      text: `image ${name} is ${what}, which OpenTofu does not find by its name`,
      remedy: `if you trust its owner, use its ID, in image.id or loadBalancer.image: ${some(ids)}`,
    };
  }
  return undefined;
}

const isActive = ({ status }: Image): boolean => status === "active";

async function troubleOf(
  { name, id, newest, servers }: NamedImage,
  flavors: readonly Flavor[],
  cloud: OpenStack,
): Promise<readonly Trouble[]> {
  const found = id === undefined ? undefined : await cloud.find<Image>("image", `/v2/images/${id}`);
  const images =
    name === undefined ? [found].filter((image) => image !== undefined) : await imagesWith({ name }, cloud);
  const [image] = images.filter(isActive).sort((a, b) => (b.created_at ?? "").localeCompare(a.created_at ?? ""));
  if (image === undefined) {
    const is = images[0] === undefined ? "does not exist" : `is ${images[0].status}`;
    const remedy = "use one of these: openstack image list --status active";
    return [
      (name === undefined ? undefined : await unlisted(name, cloud)) ?? {
        text: `image ${name ?? id ?? ""} ${is}`,
        remedy,
      },
    ];
  }
  // An existing server does not look its image up again.
  if (newest || images.length === 1 || servers.length === 0) return tooSmall(image, servers, flavors);
  const ids = some(images.map((one) => (isActive(one) ? one.id : `${one.id} (${one.status})`)));
  const remedy = "use the ID of an active one, or delete or rename the others";
  return [{ text: `${images.length} images have the name ${name ?? ""}: ${ids}`, remedy }];
}

/** Checks that servers can boot from the images in the cluster file. */
export const imagesCheck: CloudCheck = {
  name: "images",
  needed: (context) => namedImages(context).length > 0,
  ask: async (context, cloud) => {
    const named = namedImages(context);
    const flavors = await flavorsOf(cloud);
    const troubles = await Promise.all(named.map((one) => troubleOf(one, flavors, cloud)));
    return verdict(troubles.flat(), distinct(named.map(({ name, id }) => name ?? id ?? "")).join(", "));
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
async function roomTroubles(needed: number, cloud: OpenStack): Promise<readonly Trouble[]> {
  const told = await cloud.find<Usage>("image", "/v2/info/usage").catch(() => undefined);
  const { limit, usage: used } = told?.usage["image_count_total"] ?? {};
  return exceeded([{ what: "images", needed, limit, used }]);
}

/** Checks that Glance accepts the format of the images that the apply uploads, and has enough quota. */
export const uploadCheck: CloudCheck = {
  name: "image upload",
  needed: ({ missing }) => ofType(missing, IMAGE).length > 0,
  ask: async ({ config: { image }, missing }, cloud) => {
    const { properties } = await cloud.get<ImageSchema>("image", "/v2/schemas/image");
    const known = properties["disk_format"]?.enum;
    const formats = distinct(ofType(missing, IMAGE).flatMap((body) => literal(body["disk_format"]) ?? []));
    const other = Object.keys(FORMATS).find((format) => known?.includes(format));
    // The format is fixed for a local file, and for a given SHA-256.
    const isFree = image.kind === "factory" && image.sha256 === undefined;
    const changes = isFree && other !== undefined ? [{ path: ["image", "format"], value: FORMATS[other] ?? "" }] : [];
    const troubles = formats
      .filter((format) => known?.includes(format) === false)
      .map((format) => ({
        text: `Glance does not accept images of format ${format}, only ${known?.filter(Boolean).join(", ") ?? ""}`,
        remedy:
          "set image.format to qcow2 or raw.xz, whichever Glance accepts; or upload an image by hand, and set image.id",
        changes,
      }));
    const room = await roomTroubles(ofType(missing, IMAGE).length, cloud);
    return verdict([...troubles, ...room], `as ${formats.join(", ")}`);
  },
};
