import { isWithin } from "../config/ip";
import { findPatchSecrets } from "../config/rules/patch-secrets";
import type { PortAccess } from "./access";
import { type PlannedChange, toMapping, toText } from "./changes";
import { FILE_VARIABLE, hashClusterFile } from "./origin";
import type { Policy } from "./policy";
import { findSecrets, findSensitiveValues } from "./secrets";
import { isControlPlane, LOST } from "./servers";

/** A server is replaced, rebuilt, resized, stopped or destroyed, although the file does not ask for it. */
const servers: Policy = {
  id: "servers",
  remedy: "give the node another number in replace, or undo the change that causes it",
  *check({ servers }) {
    for (const { name, fate, asked, why } of servers) {
      if (!asked && !["stays", "new", "changed"].includes(fate)) yield { about: name, text: `${fate}; ${why}` };
    }
  },
};

/** Two control planes, or the only one, are unavailable at the same time. */
const controlPlanes: Policy = {
  id: "controlPlanes",
  remedy: "change one control plane in each apply; to reduce controlPlane.count, set protect: false",
  *check({ servers, config }) {
    const before = servers.filter((server) => isControlPlane(server) && server.existed);
    // An existing control plane with a new server was deleted outside OpenTofu, so it is unavailable too.
    const unavailable = before.filter(({ fate }) => fate === "new" || LOST.includes(fate)).length;
    if (unavailable < Math.min(2, before.length)) return;
    for (const { name, fate, asked } of before.filter(({ fate }) => LOST.includes(fate))) {
      // With a number in `replace`, they are replaced one at a time.
      const isIntended = fate === "destroyed" ? !config.protect : asked;
      if (!isIntended)
        yield { about: name, text: `${fate}; then ${unavailable} of ${before.length} control planes are unavailable` };
    }
  },
};

/** A data volume is destroyed, or an empty one takes its place. */
const volumes: Policy = {
  id: "volumes",
  remedy: "set keep: true for it and apply that first, or set protect: false",
  *check({ changes, config }) {
    for (const { type, action, before, why, isKept } of changes) {
      if (type !== "openstack_blockstorage_volume_v3") continue;
      const about = toText(before["name"]);
      if (action === "replace")
        yield { about, text: `replaced by an empty one${isKept ? ", and kept in Cinder" : ""}; ${why}` };
      if (action === "destroy" && config.protect) yield { about, text: "destroyed with its data" };
    }
  },
};

const APIS = [
  ["the Kubernetes API", 6443],
  ["the Talos API", 50000],
] as const;

/** More networks than before may use an API. */
const apis: Policy = {
  id: "apis",
  remedy: "remove the network from access",
  *check({ access, servers }) {
    // A new cluster had no clients before.
    if (!servers.some((server) => isControlPlane(server) && server.existed)) return;
    for (const [api, number] of APIS) {
      const rows = access.filter(({ port }) => includes(port, number));
      const before = listNetworks(rows, "before");
      const added = listNetworks(rows, "after").filter((cidr) => !before.some((known) => isWithin(cidr, known)));
      for (const about of added) yield { about, text: `gets access to ${api} (port ${number})` };
    }
  },
};

const listNetworks = (rows: readonly PortAccess[], side: "before" | "after"): readonly string[] => [
  ...new Set(rows.flatMap((row) => row[side]).filter((to) => to.includes("/"))),
];

/** True if ports in the format of a review include a TCP port: `tcp 6443`, `tcp 1-65535`, `tcp`. */
function includes(port: string, api: number): boolean {
  const [, protocol, first, last = first] = /^(tcp|6|any protocol)(?: (\d+)(?:-(\d+))?)?$/.exec(port) ?? [];
  if (protocol === undefined) return false;
  return first === undefined || (api >= Number(first) && api <= Number(last));
}

const DELETING_ACTIONS: readonly string[] = ["destroy", "replace"];

/** A DNS record is removed. */
const records: Policy = {
  id: "records",
  remedy: "set dns back, or the networks of access that the record is for",
  *check({ changes }) {
    for (const change of changes) {
      const [name, type] = getDnsRecord(change);
      if (name === "" || !DELETING_ACTIONS.includes(change.action)) continue;
      const what = change.action === "destroy" ? "removed" : "removed, and created again";
      // A name may lose one family, and keep the other.
      const stays = changes.some(
        (other) => getDnsRecord(other)[0] === name && !DELETING_ACTIONS.includes(other.action),
      );
      yield { about: name, text: stays ? `its ${type} record is ${what}` : what };
    }
  },
};

/** Name and type of a DNS record, in Designate or created by a step; empty for other resources. */
function getDnsRecord({ type, before }: PlannedChange): readonly [name: string, type: string] {
  if (type === "openstack_dns_recordset_v2") return [toText(before["name"]).replace(/\.$/, ""), toText(before["type"])];
  const input = toMapping(before["input"]);
  return type === "terraform_data" && "ZONE" in input ? [toText(input["NAME"]), toText(input["TYPE"])] : ["", ""];
}

/** A secret is in the plan, or in the JSON of its stack. */
const secrets: Policy = {
  id: "secrets",
  remedy:
    "move it to a file in patches.secret, and create a new secret, since everybody with the plan can read this one",
  *check({ plan, stack, config }) {
    const patches = Array.from(findPatchSecrets(config), ([about, place]) => ({ about, place }));
    const found = [...patches, ...findSensitiveValues(plan), ...findSecrets(plan), ...findSecrets(stack)];
    for (const { about, place } of found) {
      yield { about, text: `contains text that looks like a secret, at ${place}` };
    }
  },
};

/** The plan was not made from this cluster file. */
const file: Policy = {
  id: "file",
  remedy: "run npm run synth and plan again; this cannot be allowed",
  *check({ plan, file, config }) {
    // The default, since -var can set any value.
    const hash = plan.configuration?.root_module?.variables?.[FILE_VARIABLE]?.default;
    if (file === undefined || hash === hashClusterFile(file)) return;
    const text =
      hash === undefined
        ? "the plan does not contain the hash of its cluster file"
        : "the plan was made from another cluster file";
    yield { about: config.name, text };
  },
};

/** Policies of the review, in the order of its refusals; add your own. */
export const REVIEW_POLICIES: readonly Policy[] = [servers, controlPlanes, volumes, apis, records, secrets, file];
