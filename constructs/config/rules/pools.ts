/** Rules about pools: names of nodes, images, labels, volumes and additional networks. */
import type { KeyPath } from "../../../runtime/common/json";
import { formatSuggestion } from "../../../runtime/common/nearest";
import type { ResolvedClusterConfig, WrittenFile } from "../cluster";
import { checkNodeRestriction, isLabelValue, isQualifiedName } from "../kubernetes-names";
import { CONTROL_PLANE, formatNodeName, RESERVED_WORD } from "../names";
import { getPoolPath, listPools, type ResolvedPool } from "../nodes";
import { type Finding, prefixPaths } from "../reader/errors";
import { canMoveEtcd } from "../releases";
import { checkPoolImage } from "../sections/image";
import { EVERY_NODE } from "../sections/pool";
import type { Rule } from "./rule";

/** Rule about each pool, including the control plane; paths start at the pool. */
const definePoolRule = (
  id: string,
  check: (pool: ResolvedPool, config: ResolvedClusterConfig) => Iterable<Finding>,
): Rule => ({
  id,
  check: (config) => listPools(config).flatMap((pool) => prefixPaths(getPoolPath(pool), check(pool, config))),
});

type WrittenPool = WrittenFile["controlPlane"] | WrittenFile["workers"][string];

/** The same for keys that resolving removes from a pool. */
const defineWrittenPoolRule = (
  id: string,
  check: (pool: WrittenPool, name: string, config: ResolvedClusterConfig, file: WrittenFile) => Iterable<Finding>,
): Rule => ({
  id,
  *check(config, file) {
    yield* prefixPaths(["controlPlane"], check(file.controlPlane, CONTROL_PLANE, config, file));
    for (const [name, pool] of Object.entries(file.workers)) {
      yield* prefixPaths(["workers", name], check(pool, name, config, file));
    }
  },
});

const withoutNode = defineWrittenPoolRule("without-node", function* ({ without }, name, config) {
  const prefix = formatNodeName(config.name, name, 0).slice(0, -1);
  for (const [i, node] of without.entries()) {
    const path = ["without", i];
    if (!node.startsWith(prefix) || !/^(0|[1-9]\d{0,4})$/.test(node.slice(prefix.length))) {
      yield { path, message: `must be the name of a node of this pool, such as ${prefix}0; got "${node}"` };
    } else if (without.indexOf(node) < i) {
      yield { path, message: `"${node}" is given twice; remove one` };
    }
  }
});

/** Rule that keys below `key` are existing nodes of the pool; `wildcard` is a name for all of them. */
const defineNodeKeyRule = (id: string, key: "replace" | "addresses", wildcard?: string) =>
  defineWrittenPoolRule(id, function* (pool, name, config) {
    const nodes = (listPools(config).find((one) => one.name === name)?.nodes ?? []).map((node) => node.name);
    for (const node of Object.keys(pool[key])) {
      if (node === wildcard || nodes.includes(node)) continue;
      const all = wildcard === undefined ? "" : `${wildcard}, or `;
      yield {
        path: [key, node],
        message: `the pool has no node ${JSON.stringify(node)}${formatSuggestion(node, nodes) || ";"} use ${all}the name of an existing node, or remove the line`,
      };
    }
  });

const networkNames = definePoolRule("further-network-names", function* ({ networks }) {
  const names = networks.map(({ name }) => name);
  for (const [i, name] of names.entries()) {
    const path = ["networks", i, "name"];
    if (name === RESERVED_WORD) {
      yield {
        path,
        message: `"${name}" is a reserved name; use another one, and set the network's name in network`,
      };
    } else if (names.indexOf(name) < i) {
      yield { path, message: `"${name}" is also the name of another network of the pool; rename one of them` };
    }
  }
});

const ownNetwork = definePoolRule("further-network-own", function* ({ networks }, { network }) {
  const own = network.kind === "id" ? network.id : network.kind === "name" ? network.name : undefined;
  for (const [i, { name, network: networkName = name }] of networks.entries()) {
    if (networkName !== own) continue;
    yield {
      path: ["networks", i],
      message: `${JSON.stringify(networkName)} is the network of the cluster, which every node has anyway; remove it`,
    };
  }
});

const poolImage = defineWrittenPoolRule("pool-image", ({ image }, _name, _config, file) =>
  image === undefined ? [] : prefixPaths(["image"], checkPoolImage(file.image, image)),
);

const metadataNames = definePoolRule("metadata-names", function* ({ metadata }) {
  for (const key of ["cluster", "pool"].filter((name) => Object.hasOwn(metadata, name))) {
    yield { path: ["metadata", key], message: `${key} is already set on every server; remove it` };
  }
});

const labels = definePoolRule("labels", function* (pool) {
  for (const [key, value] of Object.entries(pool.labels)) {
    const path: KeyPath = ["labels", key];
    yield* checkQualifiedName(path, key);
    if (!isLabelValue(value)) {
      yield {
        path,
        message: `label values have at most 63 letters, digits, "-", "_" or ".", and begin and end with a letter or digit; got ${JSON.stringify(value)}`,
      };
    }
  }
});

// Control planes set their labels with admin rights.
const labelsNodeRestriction = definePoolRule("labels-node-restriction", function* (pool) {
  for (const key of pool.machineType === "worker" ? Object.keys(pool.labels) : []) {
    const message = checkNodeRestriction(key);
    if (message !== undefined) yield { path: ["labels", key], message };
  }
});

const annotations = definePoolRule("annotations", function* (pool) {
  for (const key of Object.keys(pool.annotations)) yield* checkQualifiedName(["annotations", key], key);
});

const taints = definePoolRule("taints", function* ({ taints: list }) {
  for (const [i, { key, value, effect }] of list.entries()) {
    const path: KeyPath = ["taints", i];
    yield* checkQualifiedName([...path, "key"], key);
    if (!isLabelValue(value)) {
      yield {
        path: [...path, "value"],
        message: `taint values have at most 63 letters, digits, "-", "_" or "."; got ${JSON.stringify(value)}`,
      };
    }
    if (list.findIndex((other) => other.key === key && other.effect === effect) < i) {
      yield { path, message: `${key}:${effect} is given twice; Kubernetes allows one per key and effect; remove one` };
    }
  }
});

function* checkQualifiedName(path: KeyPath, key: string): Iterable<Finding> {
  if (!isQualifiedName(key)) {
    yield {
      path,
      message: `must be name or domain/name, with at most 63 characters in the name; got ${JSON.stringify(key)}`,
    };
  }
}

const volumeNames = definePoolRule("volume-names", function* ({ volumes }) {
  const names = volumes.map(({ name }) => name);
  for (const [i, name] of names.entries()) {
    const path = ["volumes", i, "name"];
    if (name === "root") {
      yield { path, message: '"root" is the name of the root volume; rename this one, for example "data"' };
    } else if (name === RESERVED_WORD) {
      yield { path, message: `"${name}" is a reserved name; rename the volume` };
    } else if (names.includes(name.replace(/-attachment$/, "")) && name.endsWith("-attachment")) {
      const other = name.replace(/-attachment$/, "");
      yield { path, message: `"${name}" is the name of the attachment of volume "${other}"; rename one of them` };
    } else if (names.indexOf(name) < i) {
      yield { path, message: `"${name}" is also the name of another volume of the pool; rename one of them` };
    }
  }
});

/** https://docs.siderolabs.com/talos/v1.13/reference/configuration/block/uservolumeconfig */
const MAX_MOUNTED_NAME_LENGTH = 34;

const volumeFilesystem = definePoolRule("volume-filesystem", function* ({ volumes }) {
  for (const [i, { name, filesystem }] of volumes.entries()) {
    if (filesystem !== undefined && name.length > MAX_MOUNTED_NAME_LENGTH) {
      yield {
        path: ["volumes", i, "name"],
        message: `Talos mounts volumes with names of at most ${MAX_MOUNTED_NAME_LENGTH} characters; got ${name.length}; shorten it, or remove filesystem`,
      };
    }
  }
});

const etcdVolume: Rule = {
  id: "etcd-volume",
  *check({ talos, controlPlane: { etcdVolume: volume, volumes } }) {
    if (volume === undefined) return;
    if (!canMoveEtcd(talos.version)) {
      yield {
        path: ["controlPlane", "etcdVolume"],
        message: `needs Talos 1.14; Talos ${talos.version} keeps etcd on the root disk; use a newer talos.version, or a rootVolume with a fast type`,
      };
    }
    // Nova creates the volume, so Talos can identify it only by its size when a node boots first.
    const other = volumes.find(({ sizeGiB }) => sizeGiB === volume.sizeGiB);
    if (other !== undefined) {
      yield {
        path: ["controlPlane", "etcdVolume", "sizeGiB"],
        message: `must differ from the size of volume "${other.name}", since Talos tells them apart by their sizes; use ${volume.sizeGiB + 1}`,
      };
    }
  },
};

/** Rules about pools of nodes. */
export const POOL_RULES: readonly Rule[] = [
  withoutNode,
  defineNodeKeyRule("replace-node", "replace", EVERY_NODE),
  defineNodeKeyRule("addresses-node", "addresses"),
  networkNames,
  ownNetwork,
  poolImage,
  metadataNames,
  labels,
  labelsNodeRestriction,
  annotations,
  taints,
  volumeNames,
  volumeFilesystem,
  etcdVolume,
];
