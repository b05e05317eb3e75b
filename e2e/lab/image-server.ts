import type { IncomingMessage, ServerResponse } from "node:http";
import { serve } from "../support/serve";
import { type DownloadFault, send, sendError } from "./factory/faults";
import { type Format, FORMATS, Images, type ImageSpec } from "./factory/images";
import { readSchematic } from "./factory/schematics";

/** A stand-in for Image Factory: takes schematics, and serves the images of those that it was given. */
export interface ImageServer {
  readonly url: string;
  /**
   * Packed disks that are sent as they are, in the place of small ones: the address, and the path of the file, for example
   * one that `npm run lab -- vm-image disk` made.
   */
  readonly files: Map<string, string>;
  /** Addresses of the images that were fetched, without the host. */
  readonly fetched: string[];
  /** IDs of the schematics that were posted. */
  readonly posted: string[];
  /** What becomes of an image that is asked for. */
  problem: DownloadFault;
  /** What becomes of a schematic that is posted: it is taken, or refused, or this is a mirror of files that knows of none. */
  schematics: "take" | "refuse" | "none";
  /** Whether an image is fetched from a store that the factory sends its clients to, as the public one's is. */
  store: boolean;
  /** What Glance is to have of an image, by its address. */
  getContent(address: string): Buffer;
  close(): void;
}

/** What a factory is like. */
export interface ImageServerOptions {
  /**
   * Schematics that were posted by others before.
   *
   * @default - the one that changes nothing, as everybody uses the public factory
   */
  readonly known?: readonly string[];
}

/** Starts the server on a free port of loopback. */
export async function startImageServer({ known }: ImageServerOptions = {}): Promise<ImageServer> {
  const images = new Images();
  const knownIds = new Set([...(known ?? [readSchematic("{}").id])]);
  const served: ImageServer = {
    url: "",
    files: images.files,
    fetched: [],
    posted: [],
    problem: "none",
    schematics: "take",
    store: true,
    getContent: (address) => images.content(parseImagePath(address)),
    close: () => undefined,
  };
  const respond = async (request: IncomingMessage, response: ServerResponse) => {
    const { method = "", url = "" } = request;
    const body = await readBody(request);
    if (url === "/schematics" && method === "POST" && served.schematics !== "none") {
      if (served.schematics === "refuse") throw new Error("unknown extension");
      const registered = readSchematic(body);
      knownIds.add(registered.id);
      served.posted.push(registered.id);
      response.writeHead(201, { "content-type": "application/json" }).end(`${JSON.stringify(registered)}\n`);
      return;
    }
    const list = served.schematics === "none" ? undefined : findList(url);
    if (list !== undefined) {
      response.writeHead(200, { "content-type": "application/json" }).end(`${JSON.stringify(list)}\n`);
    } else if (!url.startsWith("/image/") && !url.startsWith(STORE)) {
      sendError(response, 404, "route not registered");
    } else if (!["GET", "HEAD"].includes(method)) {
      sendError(response, 405, "method not registered");
    } else {
      sendImage(method, url, response);
    }
  };

  const sendImage = (method: string, url: string, response: ServerResponse) => {
    const desired = parseImagePath(url.replace(STORE, "/image"));
    if (!knownIds.has(desired.schematic)) {
      sendError(response, 404, `schematic ${desired.schematic} not found`);
      return;
    }
    const fromStore = url.startsWith(STORE);
    if (method === "GET" && served.store && !fromStore) {
      response.writeHead(302, { location: url.replace("/image", STORE) }).end();
      return;
    }
    const packed = images.packed(desired);
    const headers = {
      "content-type": fromStore ? "application/octet-stream" : TYPES[desired.format],
      "content-disposition": `attachment; filename="openstack-amd64.${desired.format}"`,
    };
    if (method === "HEAD") {
      response.writeHead(200, { ...headers, "content-length": packed.length }).end();
      return;
    }
    served.fetched.push(url.replace(STORE, "/image"));
    send(response, served.problem, packed, headers);
  };

  const { url, close } = await serve((request, response) => {
    void respond(request, response).catch((error: unknown) => {
      sendError(response, 400, error instanceof Error ? error.message : String(error));
    });
  });
  return Object.assign(served, {
    url,
    close: () => {
      close();
      images.remove();
    },
  });
}

/** Versions of Talos that it lists: v1.0.0 to v1.19.19. It makes an image of any version. */
const VERSIONS = Array.from({ length: 400 }, (_, index) => `v1.${Math.floor(index / 20)}.${index % 20}`);

/** Official extensions that it lists for every version: those that the examples and scenarios name. */
const EXTENSIONS = [
  "gvisor",
  "iscsi-tools",
  "nvidia-container-toolkit-lts",
  "nvidia-open-gpu-kernel-modules-lts",
  "qemu-guest-agent",
  "util-linux-tools",
].map((name) => ({ name: `siderolabs/${name}` }));

function findList(url: string): readonly unknown[] | undefined {
  if (url === "/versions") return VERSIONS;
  return /^\/version\/[^/]+\/extensions\/official$/.test(url) ? EXTENSIONS : undefined;
}

/** Where the store has its images. */
const STORE = "/store";

/** https://github.com/siderolabs/image-factory/blob/v1.5.0/internal/mime/mime.go; zst is not in it. */
const TYPES: Readonly<Record<Format, string>> = {
  "raw.xz": "application/x-xz",
  "raw.zst": "application/octet-stream",
  "raw.gz": "application/gzip",
  raw: "application/octet-stream",
  qcow2: "application/x-qemu-disk",
};

/** Throws what the factory does not take for the address of an image. */
function parseImagePath(address: string): ImageSpec {
  const [, schematic, version, name] = /^\/image\/([^/]+)\/([^/]+)\/([^/]+)$/.exec(address) ?? [];
  const format = FORMATS.find((known) => name === `openstack-amd64.${known}`);
  if (schematic === undefined || format === undefined) {
    throw new Error(`error parsing profile from path: ${name ?? address}`);
  }
  if (!/^v\d+\.\d+\.\d+$/.test(version ?? "")) throw new Error(`error parsing version: ${String(version)}`);
  return { schematic, version: version ?? "", format };
}

async function readBody(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString();
}
