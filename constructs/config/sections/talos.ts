/** The nodes' operating system. */
import { z } from "zod";
import type { Immutable, KeyPath } from "../../../runtime/common/json";
import { addVPrefix, createVersionSchema, MAJOR_ONE } from "../primitives";
import {
  canBlockRoutes,
  DEFAULT_VERSIONS,
  getVersionContract,
  isTooOldTalos,
  isUnknownTalos,
  NEW_CLUSTERS,
  NEWEST_TALOS,
  TALOS_MINORS,
} from "../releases";
import { type Context, section, type SectionRule } from "../section";
import { host, httpUrl, imageRepository, path as pathText, timeSource } from "../texts";

const proxy = z
  .strictObject({
    http: httpUrl.optional().meta({ description: "Proxy for http, for example http://proxy.example.org:3128." }),
    https: httpUrl.optional().meta({ description: "Proxy for https. Default: the proxy for http." }),
    without: z.array(host).default([]).meta({
      description: "Additional names and addresses that nodes reach directly; a name includes its subdomains.",
    }),
  })
  .meta({
    id: "NodeProxy",
    description: "HTTP proxy that nodes fetch images through. A change needs a reboot of running nodes.",
  });

const schema = z
  .strictObject({
    // No default in the schema: running nodes follow the version in the file, but not a new default of this program.
    version: createVersionSchema(NEW_CLUSTERS.talos, MAJOR_ONE).optional().meta({
      default: DEFAULT_VERSIONS.talos,
      description:
        "Talos version. Running nodes are upgraded to the version that you write here. Name one for every new cluster: the default never changes, so that running clusters keep their version.",
    }),
    installer: imageRepository.optional().meta({
      description:
        "Installer image for upgrades, without tag; with Image Factory also without the schematic, which is appended. " +
        "Default: openstack-installer of image.factoryUrl; none with another image source.",
    }),
    configDrive: z.boolean().default(true).meta({
      description:
        "Pass the machine config on a config drive (64 KB) instead of by the metadata service alone (16 KB).",
    }),
    metadataService: z
      .enum(["blocked", "open"])
      .optional()
      .meta({
        description:
          "Access of nodes and pods to OpenStack's metadata service, which holds the node's machine config. Running nodes get " +
          "a written value with the next apply, and the default with the next change of their machine config. " +
          "Default: blocked with a config drive and Talos 1.13 or newer, otherwise open.",
      }),
    timeServers: z.array(timeSource).default([]).meta({
      description:
        "NTP servers by name or address, or a clock of the hypervisor such as /dev/ptp0. Default: from DHCP, otherwise time.cloudflare.com.",
    }),
    discovery: z.boolean().default(true).meta({
      description:
        "Let nodes find each other through discovery.talos.dev. Without it they reach the Kubernetes API only through the load balancer, and KubeSpan does not work.",
    }),
    trustedCAs: z.array(pathText).default([]).meta({
      description: "PEM files with CAs that nodes trust besides the public ones.",
    }),
    proxy: proxy.optional(),
    certificateNames: z.array(host).default([]).meta({
      description:
        "Additional names and addresses in the certificates of the Talos API and the Kubernetes API, for example of a tunnel.",
    }),
    diskEncryption: z.boolean().default(false).meta({
      description:
        "Encrypt root disks and controlPlane.etcdVolume with a key derived from the server's ID. Running nodes get it with their next server.",
    }),
    allowReboots: z.boolean().default(false).meta({
      description:
        "Let a changed machine config reboot nodes, one at a time. Without it, a change that needs a reboot is refused.",
    }),
  })
  .prefault({})
  .meta({ id: "Talos", description: "The nodes' operating system." });

/** Reason why a node cannot block the metadata service; undefined if it can. */
function findUnblockableReason(version: string, configDrive: boolean): string | undefined {
  if (!configDrive) return "nodes without talos.configDrive get their machine config from it";
  return canBlockRoutes(version) ? undefined : `Talos ${version} has no way to do so, 1.13 has`;
}

function resolve(written: z.output<typeof schema>, { text }: Context) {
  const resolved = addVPrefix(written.version ?? DEFAULT_VERSIONS.talos);
  return {
    ...written,
    /** Texts of PEM files. */
    trustedCAs: written.trustedCAs.map((file, i) => text(file, ["talos", "trustedCAs", i])),
    /** With a leading "v". */
    version: resolved,
    /** Version that running nodes are upgraded to; undefined if the file has none. */
    upgradeTo: written.version === undefined ? undefined : resolved,
    /** The version contract of the machine configs, for example v1.13. */
    contract: getVersionContract(resolved),
    /** True if nodes and pods have no access to the metadata service. */
    blocksMetadata:
      (written.metadataService ??
        (findUnblockableReason(resolved, written.configDrive) === undefined ? "blocked" : "open")) === "blocked",
  };
}

type ResolvedTalos = Immutable<ReturnType<typeof resolve>>;

type TalosRule = SectionRule<unknown, ResolvedTalos>;

const talosVersion: TalosRule = {
  id: "talos-version",
  *check({ version }) {
    if (isTooOldTalos(version)) {
      yield {
        path: ["version"],
        message: `must be ${TALOS_MINORS.join(", ")} or newer, which the shipped patches support; got ${version}`,
      };
    }
  },
};

const blockableMetadata: TalosRule = {
  id: "blockable-metadata",
  *check(talos) {
    const why = findUnblockableReason(talos.version, talos.configDrive);
    if (talos.metadataService === "blocked" && why !== undefined) {
      yield { path: ["metadataService"], message: `cannot be blocked: ${why}; remove the line, or change that` };
    }
  },
};

const trustedCAs: TalosRule = {
  id: "trusted-cas",
  *check({ trustedCAs: texts }) {
    for (const [i, text] of texts.entries()) {
      const path: KeyPath = ["trustedCAs", i];
      // A file that cannot be read has been reported.
      if (text === "") continue;
      if (text.includes("PRIVATE KEY")) {
        yield { path, message: "contains a private key, which every node would get; keep only the certificates" };
      } else if (!/-----BEGIN CERTIFICATE-----[^]+-----END CERTIFICATE-----/.test(text)) {
        yield { path, message: 'must contain PEM certificates, which begin with "-----BEGIN CERTIFICATE-----"' };
      }
    }
  },
};

const proxyAddress: TalosRule = {
  id: "proxy-address",
  *check({ proxy: { http, https } = { without: [] } }) {
    for (const [key, url] of Object.entries({ http, https })) {
      if (url !== undefined && /:\/\/[^/]*@/.test(url)) {
        yield {
          path: ["proxy", key],
          message:
            "must not contain a password, which would be readable in cdktf.out; set machine.env in a file in patches.secret",
        };
      }
    }
  },
};

/** The nodes' operating system. */
export const talos = section({
  schema,
  resolve,
  rules: [talosVersion, blockableMetadata, trustedCAs, proxyAddress],
  // No errors, since users may try a new release, and mirrors may rename images.
  *warnings({ version, configDrive, installer }) {
    if (installer !== undefined && !/(^|\/)openstack-installer(-secureboot)?(\/|$)/.test(installer)) {
      yield {
        path: ["installer"],
        message: `${installer} is not called openstack-installer; with an installer for another platform an upgraded node ignores the config drive, so check that it is built for OpenStack`,
      };
    }
    if (!configDrive) {
      // https://bugs.launchpad.net/neutron/+bug/2120723
      yield {
        path: ["configDrive"],
        message:
          "the metadata service of Neutron 26.0.0 to 26.0.2, 27.0.0 and 27.0.1 fails on the machine config, which is compressed; ask the cloud for its version, or use the config drive",
      };
    }
    if (isUnknownTalos(version)) {
      yield {
        path: ["version"],
        message: `${version} is newer than ${NEWEST_TALOS}, the newest that this program knows; try it on a test cluster first`,
      };
    }
  },
});
