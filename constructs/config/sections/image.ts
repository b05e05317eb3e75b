/** Image of the nodes or of one pool: from Image Factory (default), existing, or a local file. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { formatImageName } from "../names";
import { listDefinedKeys } from "../primitives";
import type { Finding } from "../reader/errors";
import { type Context, section, type SectionRule } from "../section";
import {
  baseUrl,
  ESCAPED,
  isPlainHttp,
  openStackName,
  path as pathText,
  propertyName,
  propertyValue,
  sha256 as sha256Text,
  uuid,
} from "../texts";

/** Kernel argument; any text is allowed, since the schematic is escaped. */
const kernelArgument = z.string().min(1).register(ESCAPED, { by: "escapeTemplate" });

/** Schematic of an image of Image Factory. */
const schematic = z
  .strictObject({
    extensions: z
      .array(z.string().regex(/^[\w-]+\/[\w-]+$/, "must be owner/name, for example siderolabs/qemu-guest-agent"))
      .default([])
      .meta({
        description:
          "Official system extensions, for example siderolabs/qemu-guest-agent. Another order is another image.",
      }),
    kernelArgs: z
      .array(kernelArgument)
      .default([])
      .meta({ description: "Kernel arguments. Another order is another image." }),
  })
  .meta({ description: "Schematic of Image Factory." });

/** Architectures that Talos supports. */
const architecture = z.enum(["amd64", "arm64"]);

/** Properties of an image in Glance. */
const glanceProperties = z.record(propertyName, propertyValue);

const schema = z
  .strictObject({
    schematic: schematic.optional(),
    factoryUrl: baseUrl.optional().meta({
      description: "URL of Image Factory or of a mirror. Default: https://factory.talos.dev.",
    }),
    registerSchematic: z.boolean().optional().meta({
      description: "Register the schematic before the download; false for a plain file mirror. Default: true.",
    }),
    format: z.enum(["raw.xz", "raw.zst", "raw.gz", "raw", "qcow2"]).optional().meta({
      description: "Format of the download; the provider unpacks compressed ones. Default: raw.xz.",
    }),
    name: openStackName.optional().meta({ description: "Existing image, by name." }),
    id: uuid.optional().meta({ description: "Existing image, by ID." }),
    file: pathText.optional().meta({ description: "Raw image file to upload." }),
    sha256: sha256Text.optional().meta({
      description: "SHA-256 of the image, after decompression. No server boots from an image with another one.",
    }),
    allowHttp: z.boolean().default(false).meta({
      description: "Accept a factoryUrl with plain http, which lets others on the path replace the image.",
    }),
    architecture: architecture.default("amd64").meta({ description: "Architecture of the nodes." }),
    properties: glanceProperties
      .default({})
      .meta({ description: "Glance properties of an uploaded image, for example hw_qemu_guest_agent: 'yes'." }),
    visibility: z.enum(["private", "shared", "community", "public"]).optional().meta({
      description: "Visibility of an uploaded image. Default: private, for the project alone.",
    }),
    hidden: z.boolean().optional().meta({ description: "Hide an uploaded image in lists. Default: false." }),
    minDiskGiB: z.int().min(1).optional().meta({
      description: "Smallest disk for an uploaded image, in GiB. Default: none.",
    }),
    verifyChecksum: z.boolean().default(true).meta({
      description:
        'Compare the checksum after an upload; false for clouds that convert images, where it fails with "wrong checksum".',
    }),
    keep: z.boolean().default(true).meta({
      description:
        "Keep an uploaded image when another one replaces it or the cluster is destroyed: nodes that booted from it may need it.",
    }),
  })
  .meta({ id: "Image", description: "Image of the nodes: from Image Factory, or one of name, id and file." })
  .prefault({});

/** Image as written, with every literal default. */
type WrittenImage = z.output<typeof schema>;

/** Context with the Talos version, which is part of the name of an uploaded image. */
export interface ImageContext extends Context {
  readonly talos: { readonly version: string };
}

/** Applies the defaults of an image; `name` is the name of the cluster, or of the cluster and the pool. */
function resolve(image: WrittenImage, { name, talos, path }: ImageContext) {
  const { properties, keep, sha256, visibility, hidden, minDiskGiB, verifyChecksum } = image;
  const uploaded = {
    imageName: formatImageName(name, talos.version, image.architecture),
    architecture: image.architecture,
    properties,
    keep,
    sha256,
    visibility,
    hidden,
    minDiskGiB,
    verifyChecksum,
  };
  if (image.name !== undefined) return { kind: "name" as const, name: image.name };
  if (image.id !== undefined) return { kind: "id" as const, id: image.id };
  if (image.file !== undefined) return { kind: "file" as const, path: path(image.file), ...uploaded };
  return {
    kind: "factory" as const,
    url: (image.factoryUrl ?? "https://factory.talos.dev").replace(/\/+$/, ""),
    schematic: image.schematic ?? { extensions: [], kernelArgs: [] },
    /** True if the file has a schematic, which running nodes then get as well. */
    saysSchematic: image.schematic !== undefined,
    register: image.registerSchematic ?? true,
    format: image.format ?? ("raw.xz" as const),
    ...uploaded,
  };
}

/** Source of the nodes' image, by `kind`. */
export type ResolvedImage = Immutable<ReturnType<typeof resolve>>;

type ImageRule = SectionRule<WrittenImage, unknown>;

const imageSource: ImageRule = {
  id: "image-source",
  *check(_, image) {
    const sources = listDefinedKeys(image, ["schematic", "name", "id", "file"]);
    if (sources.length > 1) {
      yield {
        path: [],
        message: `must have one source; got ${sources.join(" and ")}; keep one of them, or none for Image Factory`,
      };
    }
  },
};

const imageFactoryOptions: ImageRule = {
  id: "image-factory-options",
  *check(_, image) {
    const [source] = listDefinedKeys(image, ["name", "id", "file"]);
    if (source === undefined) return;
    // A schematic with another source is reported by image-source.
    for (const key of listDefinedKeys(image, ["factoryUrl", "registerSchematic", "format"])) {
      yield {
        path: [key],
        message: `is for Image Factory only, but image.${source} is used; remove one of them`,
      };
    }
  },
};

const imageProperties: ImageRule = {
  id: "image-properties",
  *check(_, image) {
    const [source] = listDefinedKeys(image, ["name", "id"]);
    if (source !== undefined && Object.keys(image.properties).length > 0) {
      yield {
        path: ["properties"],
        message: `cannot be set on an existing image (image.${source}); remove them, or set them with "openstack image set"`,
      };
    }
  },
};

/** Attributes that Glance sets itself: https://docs.openstack.org/api-ref/image/v2/#show-image */
const GLANCE_KEYS: ReadonlySet<string> = new Set(
  (
    "checksum container_format created_at direct_url disk_format file id locations min_disk min_ram name os_hash_algo " +
    "os_hash_value os_hidden owner protected schema self size status stores tags updated_at virtual_size visibility"
  ).split(" "),
);

const imagePropertyNames: ImageRule = {
  id: "image-property-names",
  *check(_, image) {
    for (const key of Object.keys(image.properties)) {
      if (GLANCE_KEYS.has(key) || key.startsWith("os_glance_")) {
        yield {
          path: ["properties", key],
          message: `${key} is an attribute that only Glance sets; remove it`,
        };
      }
    }
  },
};

const imageSha256: ImageRule = {
  id: "image-sha256",
  *check(_, image) {
    const [source] = listDefinedKeys(image, ["name", "id"]);
    if (source !== undefined && image.sha256 !== undefined) {
      yield {
        path: ["sha256"],
        message: `is for an uploaded image, but image.${source} is used; remove it, and compare the image yourself with "openstack image show"`,
      };
    }
  },
};

const imageHttp: ImageRule = {
  id: "image-http",
  *check(_, { factoryUrl, allowHttp }) {
    if (factoryUrl !== undefined && isPlainHttp(factoryUrl) && !allowHttp) {
      yield {
        path: ["factoryUrl"],
        message: `must be https, since nodes boot its images; got ${factoryUrl}; use its https address, or confirm with image.allowHttp: true`,
      };
    }
  },
};

const imageFile: ImageRule = {
  id: "image-file",
  *check(_, image) {
    const suffix = /\.(xz|zst|gz|qcow2|vmdk|iso)$/i.exec(image.file ?? "")?.[0];
    if (suffix !== undefined) {
      yield { path: ["file"], message: `must be a raw image; got "*${suffix}"; unpack or convert it first` };
    }
  },
};

/**
 * Arguments with which no node runs, by patterns of the list from that argument on. A leading "-" removes one of Talos' own.
 * https://github.com/siderolabs/talos/blob/v1.14.1/internal/app/machined/pkg/runtime/v1alpha1/v1alpha1_sequencer.go
 */
const HARMFUL_ARGS: readonly (readonly [RegExp, string])[] = [
  [/^-pti(=on)?( |$)(?!(.* )?pti=on( |$))/, "removes an argument without which Talos does not boot"],
  [/^-slab_nomerge=?( |$)(?!(.* )?slab_nomerge\b)/, "removes an argument without which Talos does not boot"],
  [/^talos\.experimental\.wipe=\S/, "would wipe the node's disk at every boot"],
  [/^talos\.halt_if_installed=(1|t|true)( |$)/i, "would halt every node, since an image counts as installed"],
];

const imageSchematic: ImageRule = {
  id: "image-schematic",
  *check(_, image) {
    const { extensions, kernelArgs } = image.schematic ?? { extensions: [], kernelArgs: [] };
    yield* findDuplicates("extensions", extensions, "the same content would become another image");
    yield* findDuplicates("kernelArgs", kernelArgs, "the kernel would read it twice");
    for (const [i, arg] of kernelArgs.entries()) {
      const path = ["schematic", "kernelArgs", i];
      if (/\s/.test(arg))
        yield { path, message: `must be one argument; got ${JSON.stringify(arg)}; use one item for each` };
      if (/^-?talos\.(platform|config)\b/.test(arg)) {
        yield { path, message: `${arg} would override the OpenStack platform and the user data; remove it` };
      }
      const harm = HARMFUL_ARGS.find(([pattern]) => pattern.test(kernelArgs.slice(i).join(" ")))?.[1];
      if (harm !== undefined) yield { path, message: `${arg} ${harm}; remove it` };
    }
  },
};

function* findDuplicates(key: string, list: readonly string[], why: string): Iterable<Finding> {
  for (const [i, item] of list.entries()) {
    if (list.indexOf(item) < i) {
      yield { path: ["schematic", key, i], message: `${item} is given twice: ${why}; remove one of them` };
    }
  }
}

const rules: readonly ImageRule[] = [
  imageSource,
  imageFactoryOptions,
  imageProperties,
  imagePropertyNames,
  imageSha256,
  imageHttp,
  imageFile,
  imageSchematic,
];

/** The image of the nodes. */
export const image = section({ schema, resolve, rules });

/** Keys of `image` of a pool. */
export const poolImage = z
  .strictObject({
    schematic: schematic.optional(),
    name: openStackName.optional().meta({ description: "Existing image, by name." }),
    id: uuid.optional().meta({ description: "Existing image, by ID." }),
    architecture: architecture.optional().meta({ description: "Architecture of the nodes." }),
    properties: glanceProperties.optional().meta({ description: "Glance properties of an uploaded image." }),
    sha256: sha256Text.optional().meta({ description: "SHA-256 of the image, after decompression." }),
  })
  .meta({
    id: "PoolImage",
    description:
      "Another image for these nodes, for example with the extensions for a GPU. Keys that you leave out are taken from the section image, except sha256.",
  });

type WrittenPoolImage = z.output<typeof poolImage>;

/** `image` with the keys of a pool; a source of the pool replaces the common one. */
function mergePoolImage(image: WrittenImage, own: WrittenPoolImage): WrittenImage {
  const source = listDefinedKeys(own, ["schematic", "name", "id"]).length > 0 ? { ...own, file: undefined } : image;
  return {
    ...image,
    schematic: source.schematic,
    name: source.name,
    id: source.id,
    file: source.file,
    architecture: own.architecture ?? image.architecture,
    properties: own.properties ?? image.properties,
    sha256: own.sha256,
  };
}

/** Applies the defaults of a pool's image; undefined for the image of the cluster. */
export const resolvePoolImage = (
  image: WrittenImage,
  own: WrittenPoolImage | undefined,
  pool: string,
  context: ImageContext,
) => own && resolve(mergePoolImage(image, own), { ...context, name: `${context.name}-${pool}` });

/** Source of a pool's image; undefined for the image of the cluster. */
export type ResolvedPoolImage = ReturnType<typeof resolvePoolImage>;

/** Mistakes in the image of a pool, with paths below it; mistakes of the section `image` are reported there. */
export function* checkPoolImage(image: WrittenImage, own: WrittenPoolImage): Iterable<Finding> {
  const merged = mergePoolImage(image, own);
  for (const rule of rules) {
    for (const finding of rule.check(undefined, merged)) {
      const [key] = finding.path;
      if (key === undefined || Object.hasOwn(own, key)) yield finding;
    }
  }
  const [source] = listDefinedKeys(merged, ["name", "id", "file"]);
  if (own.architecture !== undefined && listDefinedKeys(own, ["name", "id"]).length === 0 && source !== undefined) {
    yield {
      path: ["architecture"],
      message: `has no effect, since the image is that of image.${source}; set an image for this pool too`,
    };
  }
}
