import { allPools, imageOf, poolPath } from "../../../constructs/config/nodes";
import type { ResolvedImage } from "../../../constructs/config/sections/image";
import { schematicId } from "../../../constructs/machine/schematic";
import { type Answer, send, type Trust } from "../../../runtime/http";
import { credentials } from "../../../runtime/openstack/clouds";
import { type Trouble, type Verdict, verdict } from "../cluster/trouble";
import type { Check, CheckContext } from "./check";
import { distinct } from "./wanted";

type Factory = Extract<ResolvedImage, { kind: "factory" }>;

/** An image to download, and its key in the cluster file. */
interface Fetched {
  readonly image: Factory;
  readonly key: string;
}

const SECONDS = 20;

/** Distinct images that the apply downloads for nodes. */
function fetchedImages({ config }: Pick<CheckContext, "config">): readonly Fetched[] {
  const fetched = allPools(config).flatMap((pool) => {
    const image = imageOf(pool, config);
    const key = pool.image === undefined ? "image" : `${poolPath(pool).join(".")}.image`;
    return image.kind === "factory" ? [{ image, key }] : [];
  });
  return [...new Map(fetched.map((one) => [addressOf(one.image, ""), one])).values()];
}

const addressOf = ({ url, schematic, architecture, format }: Factory, talos: string): string =>
  `${url}/image/${schematicId(schematic)}/${talos}/openstack-${architecture}.${format}`;

/** Checks that Image Factory, or a mirror of it, has the images, and that the apply can download them. */
export const factoryCheck: Check = {
  name: "Image Factory",
  needed: (context) => fetchedImages(context).length > 0,
  ask: async (context) => {
    const trust = trustOf(context);
    const talos = context.config.talos.version;
    const said = await Promise.all(
      fetchedImages(context).map(async (one) => {
        try {
          return await (one.image.register ? askFactory(one, talos, trust) : askMirror(one, talos, trust));
        } catch (error) {
          return [await untrusted(one.image.url, trust, error)];
        }
      }),
    );
    const troubles = new Map(said.flatMap((one) => (typeof one === "string" ? [] : one)).map((one) => [one.text, one]));
    return verdict(
      [...troubles.values()],
      distinct(said.flatMap((one) => (typeof one === "string" ? [one] : []))).join(", "),
    );
  },
};

/**
 * TLS settings for image downloads, for which the provider uses its client for the cloud.
 *
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v3.4.0/openstack/images_image_v2.go#L149
 */
function trustOf({ settings }: CheckContext): Trust {
  try {
    return credentials(settings);
  } catch {
    // The check of the credentials reports this.
    return {};
  }
}

/** Problem of a server with an untrusted certificate; other errors are thrown again. */
async function untrusted(url: string, trust: Trust, error: unknown): Promise<Trouble> {
  if (trust.verify === false || !url.startsWith("https:")) throw error;
  await send("GET", url, {}, undefined, { verify: false }, SECONDS).catch(() => {
    throw error;
  });
  return {
    text: `the apply could not download the image: OpenStack's provider does not trust the certificate of ${url}`,
    remedy:
      trust.cacert === undefined
        ? "install its CA on this machine, or set OS_CACERT to a file with it"
        : "the provider trusts only the file in OS_CACERT or cacert: use one with all CAs, for example made by cat cloud-ca.pem /etc/ssl/certs/ca-certificates.crt >all.pem",
  };
}

/** Problem of an untrusted server whose certificate the provider does not verify. */
async function uncheckedTrouble({ url, sha256 }: Factory, trust: Trust): Promise<readonly Trouble[]> {
  if (trust.verify !== false || sha256 !== undefined || !url.startsWith("https:")) return [];
  const isKnown = await send("GET", url, {}, undefined, {}, SECONDS).then(
    () => true,
    () => false,
  );
  if (isKnown) return [];
  return [
    {
      text: `the certificate of ${url} is not trusted, and with verify: false the apply would accept an image from any server`,
      remedy: "set image.sha256, or set cacert to the cloud's CA instead of verify: false",
    },
  ];
}

/** Content types and file extensions that the provider unpacks. */
const PACKED = /^(application\/)?(x-)?(gz|gzip|bzip2|xz|zst|zstd)$/;

/** Requests the image itself, since a mirror has files but no lists. */
async function askMirror({ image, key }: Fetched, talos: string, trust: Trust): Promise<Verdict> {
  const address = addressOf(image, talos);
  const { status, headers } = await send("HEAD", address, {}, undefined, trust, SECONDS);
  if (status >= 400) {
    const remedy = `put the image there, or correct image.factoryUrl, ${key}.schematic, image.format or talos.version`;
    return [{ text: `${address} returns HTTP ${status}`, remedy }];
  }
  const type = headers["content-type"] ?? "";
  const ending = /filename="?[^";]*\.(\w+)/.exec(headers["content-disposition"] ?? "")?.[1] ?? "";
  const isTold = PACKED.test(type) || (/^(|(application|binary)\/octet-stream)$/.test(type) && PACKED.test(ending));
  const told = {
    text: `${address} has the content type ${type || "none"}, which does not tell OpenStack's provider how to unpack it`,
    remedy: `let the mirror send the type application/${image.format.replace("raw.", "").replace("gz", "gzip")}, or set image.format to raw or qcow2`,
  };
  const isPacked = image.format.startsWith("raw.");
  return verdict([...(isPacked && !isTold ? [told] : []), ...(await uncheckedTrouble(image, trust))], image.url);
}

/** Checks the lists of Image Factory, since a request for an image would build it, which takes minutes. */
async function askFactory({ image, key }: Fetched, talos: string, trust: Trust): Promise<Verdict> {
  const { url, schematic } = image;
  const get = (address: string) => send("GET", address, {}, undefined, trust, SECONDS);
  const [versions, extensions] = await Promise.all([
    get(`${url}/versions`),
    schematic.extensions.length === 0 ? undefined : get(`${url}/version/${talos}/extensions/official`),
  ]);
  if (versions.status === 404) return `${url} answers, and has no list of versions`;
  const known = listIn(versions);
  if (known === undefined) {
    const remedy = "correct image.factoryUrl, or check the proxy and firewall of this machine";
    return [
      { text: `${url}/versions returns HTTP ${versions.status} and no list: it is not an Image Factory`, remedy },
    ];
  }
  if (!known.includes(talos)) {
    return [{ text: `it has no Talos ${talos}`, remedy: `set talos.version to one of ${url}/versions` }];
  }
  const official = (extensions && listIn(extensions)) as readonly { readonly name: string }[] | undefined;
  const troubles = schematic.extensions
    .filter((name) => official?.some((one) => one.name === name) === false)
    .map((name) => ({
      text: `it has no extension ${name} for Talos ${talos}`,
      remedy: `correct ${key}.schematic.extensions: ${url}/version/${talos}/extensions/official lists those that exist`,
    }));
  return verdict([...troubles, ...(await uncheckedTrouble(image, trust))], `${url} has Talos ${talos}`);
}

/** Parses the list in a response; undefined if it has none, for example for the page of a proxy. */
function listIn({ status, text }: Answer): readonly unknown[] | undefined {
  if (status !== 200 || !text.trimStart().startsWith("[")) return undefined;
  return JSON.parse(text) as readonly unknown[];
}
