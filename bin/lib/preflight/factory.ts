import { getPoolImage, getPoolPath, listPools } from "../../../constructs/config/nodes";
import type { ResolvedImage } from "../../../constructs/config/sections/image";
import { schematicId } from "../../../constructs/machine/schematic";
import { type HttpResponse, send, type TlsSettings } from "../../../runtime/http";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { type CheckOutcome, type Problem, toOutcome } from "../cluster/checks";
import { type Check, type CheckContext, dedupeBy, markUnchecked, type Outcome, sortUnique } from "./check";

type Factory = Extract<ResolvedImage, { kind: "factory" }>;

/** An image to download, and its key in the cluster file. */
interface ImageDownload {
  readonly image: Factory;
  readonly key: string;
}

const REQUEST_TIMEOUT = 20;

const request = (method: string, url: string, trust: TlsSettings) =>
  send(method, url, {}, undefined, trust, REQUEST_TIMEOUT);

const isReachable = (url: string, trust: TlsSettings): Promise<boolean> =>
  request("GET", url, trust).then(
    () => true,
    () => false,
  );

/** Distinct images that the apply downloads for nodes. */
function listDownloads({ config }: CheckContext): readonly ImageDownload[] {
  const fetched = listPools(config).flatMap((pool) => {
    const image = getPoolImage(pool, config);
    const key = pool.image === undefined ? "image" : `${getPoolPath(pool).join(".")}.image`;
    return image.kind === "factory" ? [{ image, key }] : [];
  });
  return dedupeBy(fetched, ({ image }) => buildImageUrl(image, ""));
}

const buildImageUrl = ({ url, schematic, architecture, format }: Factory, talos: string): string =>
  `${url}/image/${schematicId(schematic)}/${talos}/openstack-${architecture}.${format}`;

/** Checks that Image Factory, or a mirror of it, has the images, and that the apply can download them. */
export const factoryCheck: Check = {
  name: "Image Factory",
  isNeeded: (context) => listDownloads(context).length > 0,
  run: async (context) => {
    const trust = resolveTlsOptions(context);
    const talos = context.config.talos.version;
    const outcomes = await Promise.all(
      listDownloads(context).map(async (one) => {
        try {
          return await (one.image.register ? checkFactory(one, talos, trust) : checkMirror(one, talos, trust));
        } catch (error) {
          return [await diagnoseUntrusted(one.image.url, trust, error)];
        }
      }),
    );
    const problems = outcomes.flatMap((one) => (typeof one === "string" || "note" in one ? [] : one));
    if (problems.length > 0) return dedupeBy(problems, ({ text }) => text);
    const note = outcomes.find((one) => typeof one !== "string" && "note" in one);
    return note ?? sortUnique(outcomes.filter((one) => typeof one === "string")).join(", ");
  },
};

/**
 * TLS settings for image downloads, for which the provider uses its client for the cloud.
 *
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v3.4.0/openstack/images_image_v2.go#L149
 */
function resolveTlsOptions({ settings }: CheckContext): TlsSettings {
  try {
    return resolveCredentials(settings);
  } catch {
    // The check of the credentials reports this.
    return {};
  }
}

/** Problem of a server with an untrusted certificate; other errors are thrown again. */
async function diagnoseUntrusted(url: string, trust: TlsSettings, error: unknown): Promise<Problem> {
  if (trust.verify === false || !url.startsWith("https:") || !(await isReachable(url, { verify: false }))) throw error;
  return {
    text: `the apply could not download the image: OpenStack's provider does not trust the certificate of ${url}`,
    remedy:
      trust.cacert === undefined
        ? "install its CA on this machine, or set OS_CACERT to a file with it"
        : "the provider trusts only the file in OS_CACERT or cacert: use one with all CAs, for example made by cat cloud-ca.pem /etc/ssl/certs/ca-certificates.crt >all.pem",
  };
}

/** Problem of an untrusted server whose certificate the provider does not verify. */
async function checkUnverifiedDownload({ url, sha256 }: Factory, trust: TlsSettings): Promise<readonly Problem[]> {
  if (trust.verify !== false || sha256 !== undefined || !url.startsWith("https:")) return [];
  if (await isReachable(url, {})) return [];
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
async function checkMirror({ image, key }: ImageDownload, talos: string, trust: TlsSettings): Promise<CheckOutcome> {
  const address = buildImageUrl(image, talos);
  const { status, headers } = await request("HEAD", address, trust);
  if (status >= 400) {
    const remedy = `put the image there, or correct image.factoryUrl, ${key}.schematic, image.format or talos.version`;
    return [{ text: `${address} returns HTTP ${status}`, remedy }];
  }
  const type = headers["content-type"] ?? "";
  const ending = /filename="?[^";]*\.(\w+)/.exec(headers["content-disposition"] ?? "")?.[1] ?? "";
  const declaresCompression =
    PACKED.test(type) || (/^(|(application|binary)\/octet-stream)$/.test(type) && PACKED.test(ending));
  const contentTypeProblem = {
    text: `${address} has the content type ${type || "none"}, which does not tell OpenStack's provider how to unpack it`,
    remedy: `let the mirror send the type application/${image.format.replace("raw.", "").replace("gz", "gzip")}, or set image.format to raw or qcow2`,
  };
  const problems = image.format.startsWith("raw.") && !declaresCompression ? [contentTypeProblem] : [];
  return toOutcome([...problems, ...(await checkUnverifiedDownload(image, trust))], image.url);
}

/** Checks the lists of Image Factory, since a request for an image would build it, which takes minutes. */
async function checkFactory({ image, key }: ImageDownload, talos: string, trust: TlsSettings): Promise<Outcome> {
  const { url, schematic } = image;
  const [versions, extensions] = await Promise.all([
    request("GET", `${url}/versions`, trust),
    schematic.extensions.length === 0
      ? undefined
      : request("GET", `${url}/version/${talos}/extensions/official`, trust),
  ]);
  if (versions.status === 404) return markUnchecked(`whether ${url} has Talos ${talos}: it has no list of versions`);
  const known = parseList(versions);
  if (known === undefined) {
    const remedy = "correct image.factoryUrl, or check the proxy and firewall of this machine";
    return [
      { text: `${url}/versions returns HTTP ${versions.status} and no list: it is not an Image Factory`, remedy },
    ];
  }
  if (!known.includes(talos)) {
    return [{ text: `it has no Talos ${talos}`, remedy: `set talos.version to one of ${url}/versions` }];
  }
  const official = (extensions && parseList(extensions)) as readonly { readonly name: string }[] | undefined;
  const problems = schematic.extensions
    .filter((name) => official?.some((one) => one.name === name) === false)
    .map((name) => ({
      text: `it has no extension ${name} for Talos ${talos}`,
      remedy: `correct ${key}.schematic.extensions: ${url}/version/${talos}/extensions/official lists those that exist`,
    }));
  problems.push(...(await checkUnverifiedDownload(image, trust)));
  if (problems.length === 0 && extensions !== undefined && official === undefined)
    return markUnchecked(`whether ${url} has the extensions: it has no list of them for Talos ${talos}`);
  return toOutcome(problems, `${url} has Talos ${talos}`);
}

/** Parses the list in a response; undefined if it has none, for example for the page of a proxy. */
function parseList({ status, text }: HttpResponse): readonly unknown[] | undefined {
  if (status !== 200 || !text.trimStart().startsWith("[")) return undefined;
  return JSON.parse(text) as readonly unknown[];
}
