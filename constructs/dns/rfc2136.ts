import type { ResolvedDns } from "../config/sections/dns";
import { toStackPath } from "../core/paths";
import { Moved } from "../core/refactoring";
import type { DnsKind } from "./kind";
import { createScriptedRecords } from "./scripted";

/** Resources of older releases, which each removed a record, by the ids of these records. */
const LEGACY_IDS = { record: "record", wildcard: "wildcard-record" };

/** Records by dynamic updates with nsupdate, for example in BIND, Knot and PowerDNS. */
export const rfc2136: DnsKind<Extract<ResolvedDns, { kind: "rfc2136" }>> = (scope, settings, records) => {
  const created = createScriptedRecords(scope, settings, records, {
    SERVER: settings.server,
    KEY_FILE: settings.keyFile === undefined ? "" : toStackPath(scope, settings.keyFile),
  });
  for (const [id, legacyId] of Object.entries(LEGACY_IDS)) {
    const to = created.addresses[id];
    if (to !== undefined) new Moved(scope, legacyId, { from: { type: "null_resource" }, to });
  }
  return { records: created.records };
};
