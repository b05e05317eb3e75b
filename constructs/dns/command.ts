import type { ResolvedDns } from "../config/sections/dns";
import { toStackPath } from "../core/paths";
import type { DnsKind } from "./kind";
import { createScriptedRecords } from "./scripted";

/** Records that the user's own program creates; docs/dns.md describes its environment and what it must do. */
export const command: DnsKind<Extract<ResolvedDns, { kind: "command" }>> = (scope, settings, records) => {
  const { zone, ttl, directory, script, callSeconds } = settings;
  const serviceSettings = {
    DIRECTORY: toStackPath(scope, directory),
    PROGRAM: script,
    CALL_SECONDS: String(callSeconds),
  };
  return { records: createScriptedRecords(scope, { records, zone, ttl, serviceSettings }).records };
};
