import type { ResolvedDns } from "../config/sections/dns";
import { toStackPath } from "../core/paths";
import type { DnsKind } from "./kind";
import { createScriptedRecords } from "./scripted";

/** Records that the user's own program creates; docs/dns.md describes its environment and what it must do. */
export const command: DnsKind<Extract<ResolvedDns, { kind: "command" }>> = (scope, settings, records) => {
  const created = createScriptedRecords(scope, settings, records, {
    DIRECTORY: toStackPath(scope, settings.directory),
    PROGRAM: settings.script,
    CALL_SECONDS: String(settings.callSeconds),
  });
  return { records: created.records };
};
