import { Fn, TerraformSelf } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { DataOpenstackImagesImageV2 } from "@cdktf/provider-openstack/data-openstack-images-image-v2";
import { ImagesImageV2, type ImagesImageV2Config } from "@cdktf/provider-openstack/images-image-v2";
import { GUEST_AGENT, GUEST_AGENT_PROPERTY } from "../config/guest-agent";
import type { INodeImage } from "../contracts";
import { adoptStack } from "../core/adopt-stack";
import { escapeTemplate } from "../core/escape";
import { toStackPath } from "../core/paths";
import { keepInCloud } from "../core/refactoring";
import { step } from "../core/step";
import { type Schematic, schematicId, schematicYaml } from "../machine/schematic";

/** Settings of an uploaded image. */
export interface ImageProperties {
  /** Name of the image in Glance. */
  readonly imageName: string;
  readonly architecture: "amd64" | "arm64";
  /** Glance properties in addition to the distribution and its version. */
  readonly properties: Readonly<Record<string, string>>;
  /**
   * Keep the image in Glance when another one replaces it, or when the cluster is destroyed.
   *
   * @default true
   */
  readonly keep?: boolean;
  /**
   * SHA-256 of the image as uploaded to Glance, after unpacking, in lower-case hex.
   *
   * @default - the image is not checked
   */
  readonly sha256?: string | undefined;
  /**
   * Visibility of the image.
   *
   * @default - the project only
   */
  readonly visibility?: "private" | "shared" | "community" | "public" | undefined;
  /**
   * Hide the image in lists.
   *
   * @default false
   */
  readonly hidden?: boolean | undefined;
  /**
   * Minimum disk size for booting from the image, in GiB.
   *
   * @default - any
   */
  readonly minDiskGiB?: number | undefined;
  /**
   * Compare Glance's checksum with that of the upload; false is for clouds that convert images.
   *
   * @default true
   */
  readonly verifyChecksum?: boolean;
}

/** An image of Image Factory, or of a mirror of it. */
export interface FactoryImage extends ImageProperties {
  readonly kind: "factory";
  /** Address of the factory, without a slash at its end. */
  readonly url: string;
  readonly schematic: Schematic;
  /** Register the schematic with the factory before the download. */
  readonly register: boolean;
  /** Format of the download; the provider unpacks compressed images. */
  readonly format: "raw.xz" | "raw.zst" | "raw.gz" | "raw" | "qcow2";
}

/** Source of an image: an existing one, by name or ID; a raw file, by path; or Image Factory. */
export type ImageSource =
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "id"; readonly id: string }
  | ({ readonly kind: "file"; readonly path: string } & ImageProperties)
  | FactoryImage;

export interface NodeImageProps {
  readonly source: ImageSource;
  /** Talos version with a leading "v"; part of the factory's address and of the image's properties. */
  readonly talosVersion: string;
  /**
   * Timeout for download, unpacking and upload of the image, in seconds.
   *
   * @default - that of the provider, 30 minutes
   */
  readonly timeoutSeconds?: number;
}

/**
 * Image of the nodes: an existing one, a local file, or a download from Image Factory.
 *
 * A change of the image does not affect running servers, see `NodePool`.
 */
export class NodeImage extends Construct implements INodeImage {
  public readonly imageId: string;

  public constructor(scope: Construct, id: string, props: NodeImageProps) {
    super(scope, id);
    adoptStack(this);
    const { source: image } = props;
    switch (image.kind) {
      case "id":
        this.imageId = image.id;
        break;
      case "name":
        this.imageId = new DataOpenstackImagesImageV2(this, "Resource", { name: image.name, mostRecent: true }).id;
        break;
      case "file":
        this.imageId = this.addImage(image, props, { diskFormat: "raw", localFilePath: toStackPath(this, image.path) });
        break;
      case "factory":
        this.imageId = this.addFactoryImage(image, props);
        break;
    }
  }

  private addFactoryImage(image: FactoryImage, props: NodeImageProps): string {
    const schematic = schematicId(image.schematic);
    const isCustomSchematic = image.schematic.extensions.length + image.schematic.kernelArgs.length > 0;
    // The factory knows the empty schematic; every other one must be registered once.
    const mustRegister = isCustomSchematic && image.register;
    const source = {
      dependsOn: mustRegister ? [this.addRegistration(image.url, schematic, image.schematic)] : undefined,
      diskFormat: image.format === "qcow2" ? "qcow2" : "raw",
      imageSourceUrl: `${image.url}/image/${schematic}/${props.talosVersion}/openstack-${image.architecture}.${image.format}`,
      // The provider unpacks on the machine that runs the apply; Glance itself cannot unpack xz.
      decompress: image.format.startsWith("raw."),
      // The provider uses any cached file with the name of the image, even an incomplete download of a killed apply, or
      // a file from another source. So each download gets its own directory, whose name is known only in the apply.
      imageCachePath: `images/${image.imageName}/${Fn.formatdate("YYYYMMDDhhmmss", Fn.timestamp())}`,
    };
    // Without it, the agent holds up the boot. The provider adds a property to an existing image in place.
    const hasAgent = image.schematic.extensions.includes(GUEST_AGENT);
    const properties = hasAgent ? { [GUEST_AGENT_PROPERTY]: "yes", ...image.properties } : image.properties;
    return this.addImage({ ...image, properties }, props, source);
  }

  private addRegistration(url: string, id: string, schematic: Schematic): Resource {
    return new Resource(this, "schematic", {
      triggers: { url, schematic: id },
      provisioners: [
        step(this, "register-schematic", { factory: url, schematic: escapeTemplate(schematicYaml(schematic)), id }),
      ],
    });
  }

  private addImage(image: ImageProperties, { talosVersion, timeoutSeconds }: NodeImageProps, source: Upload): string {
    const { verifyChecksum = true } = image;
    const properties = { os_distro: "talos", os_version: talosVersion, ...image.properties };
    const kept = listKeptProperties(image, source.localFilePath);
    const uploaded = new ImagesImageV2(this, "Resource", {
      name: image.imageName,
      containerFormat: "bare",
      ...source,
      properties,
      visibility: image.visibility,
      hidden: image.hidden,
      minDiskGb: image.minDiskGiB,
      ...(verifyChecksum ? {} : { verifyChecksum }),
      ...(timeoutSeconds === undefined ? {} : { timeouts: { create: `${timeoutSeconds}s` } }),
      // The new image is created first, since Glance or Ceph may refuse to delete an image that nodes use.
      // The path of the file does not describe the image, and an image that the cloud has converted is still the same.
      lifecycle: {
        createBeforeDestroy: true,
        ignoreChanges: [
          "image_cache_path",
          ...(verifyChecksum ? [] : ["disk_format"]),
          ...kept.map(({ key }) => `properties[${JSON.stringify(key)}]`),
        ],
        ...(kept.length === 0 ? {} : { postcondition: kept.map((one) => buildPropertyCheck(one, properties)) }),
      },
      ...this.check(image, source),
    });
    if (image.keep ?? true) keepInCloud(uploaded);
    return uploaded.id;
  }

  /**
   * Check of the uploaded image. It is a provisioner of the image itself, so that it runs only after an upload: if it
   * fails, the image counts as broken, no server boots from it, and the next apply creates another one.
   */
  private check({ sha256 }: ImageProperties, source: Upload) {
    if (source.imageCachePath === undefined && sha256 === undefined) return {};
    const provisioner = step(this, "check-image", {
      image: TerraformSelf.getString("id"),
      format: source.diskFormat,
      file: source.localFilePath ?? "",
      cache: source.imageCachePath === undefined ? "" : TerraformSelf.getString("image_cache_path"),
      source: source.imageSourceUrl ?? "",
      sha256: sha256 ?? "",
    });
    return { provisioners: [provisioner] };
  }
}

/** Arguments of an image that depend on its source. */
type Upload = Omit<ImagesImageV2Config, "name" | "containerFormat">;

/** Property that an existing image keeps. */
interface KeptProperty {
  readonly key: string;
  /** Message for an image that has another value than the file. */
  readonly message: string;
}

/**
 * Properties that existing images keep when the file changes, although OpenTofu would plan a change. The provider does
 * not send `os_…` properties of an existing image, and uploads a file again only if its path changes.
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v3.4.0/openstack/resource_openstack_images_image_v2.go
 */
const listKeptProperties = ({ properties }: ImageProperties, path: string | undefined): readonly KeptProperty[] => [
  ...(path === undefined || "os_version" in properties
    ? []
    : [
        {
          key: "os_version",
          message: `image.file was uploaded as Talos ${lookUpInGlance("os_version")}, and would not be uploaded again: use another path for the disk of another version`,
        },
      ]),
  ...Object.keys(properties)
    .filter((key) => key.startsWith("os_"))
    .map((key) => ({
      key,
      message: `image.properties.${key} is "${lookUpInGlance(key)}" in Glance, where OpenTofu cannot change it: openstack image set --property ${key}="${properties[key] ?? ""}" \${self.id}`,
    })),
];

const lookUpInGlance = (key: string): string => `\${lookup(self.properties, ${JSON.stringify(key)}, "")}`;

/** Fails the plan before anything changes. */
const buildPropertyCheck = ({ key, message }: KeptProperty, properties: Readonly<Record<string, string>>) => ({
  condition: `\${lookup(self.properties, ${JSON.stringify(key)}, "") == ${JSON.stringify(properties[key] ?? "")}}`,
  errorMessage: message,
});
