import type { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ServiceInput } from "../../steps/dns-records";
import type { IDnsRecords } from "../contracts";
import { step } from "../core/step";
import { TerraformData } from "../core/terraform-data";
import type { DnsRecord } from "./kind";

/** Settings of dynamic updates, or of the user's own program, by their names in the state. They must not contain secrets. */
type ServiceSettings =
  | { readonly SERVER: string; readonly KEY_FILE: string }
  | { readonly DIRECTORY: string; readonly PROGRAM: string; readonly CALL_SECONDS: string };

/** Records created by steps, with the address of each in the state by its `id`. */
export interface ScriptedRecords extends IDnsRecords {
  readonly addresses: Readonly<Record<string, string>>;
}

/**
 * Creates records with steps of the apply.
 *
 * Each record has its own instance of a `terraform_data`, which creates the record if it does not exist, and deletes it
 * when it leaves the file or the cluster is destroyed. The state has the settings of the last apply for this. A
 * separate resource updates existing records in place, so that no resolver caches that the name does not exist.
 */
export function createScriptedRecords(
  scope: Construct,
  { zone, ttl }: { readonly zone: string; readonly ttl: number },
  records: readonly DnsRecord[],
  serviceSettings: ServiceSettings,
): ScriptedRecords {
  const common = { ZONE: zone, TTL: String(ttl), ...serviceSettings };
  // The same name in another zone is another record.
  const formatKey = ({ name, type }: DnsRecord) => `${name} ${type} in ${zone}`;
  const inputs = Object.fromEntries(
    records.map((record) => {
      const { name, type, addresses } = record;
      return [formatKey(record), { NAME: name, TYPE: type, ADDRESSES: addresses.join(" "), ...common }] as const;
    }),
  );
  // States have the addresses as one text.
  const addresses =
    `\${compact(split(" ", ${readFromState("ADDRESSES").slice(2, -1)}))}` as unknown as readonly string[];
  const stored = {
    record: { name: readFromState("NAME"), type: readFromState("TYPE"), addresses },
    service: buildServiceInput((key) => (key in common ? readFromState(key) : "")),
  };
  const instances = new TerraformData(scope, "records", {
    provisioners: [
      step(scope, "create-dns-record", stored),
      step(scope, "remove-dns-record", stored, { when: "destroy" }),
    ],
    // For resources of older releases, see `readFromState`.
    lifecycle: { ignoreChanges: ["triggers_replace"] },
  });
  instances.addOverride("for_each", inputs);
  instances.addOverride("input", "${each.value}");

  const lines = records.map(({ name, type, addresses }) => [name, type, ...addresses].join(" "));
  const update = new Resource(scope, "update", {
    triggers: { RECORDS: lines.join("\n"), ...common },
    provisioners: [
      step(scope, "update-dns-records", {
        records: records.map(({ name, type, addresses }) => ({ name, type, addresses })),
        service: buildServiceInput((key) => (common as Readonly<Record<string, string>>)[key] ?? ""),
      }),
    ],
    dependsOn: [instances],
  });
  return {
    records: [instances, update],
    addresses: Object.fromEntries(records.map((record) => [record.id, `${instances.address}["${formatKey(record)}"]`])),
  };
}

const buildServiceInput = (getValue: (key: string) => string): ServiceInput => ({
  zone: getValue("ZONE"),
  ttl: getValue("TTL"),
  server: getValue("SERVER"),
  keyFile: getValue("KEY_FILE"),
  directory: getValue("DIRECTORY"),
  program: getValue("PROGRAM"),
  callSeconds: getValue("CALL_SECONDS"),
});

/**
 * Value of a record in the state. Records of an older release have fewer values, in the triggers of a `null_resource`,
 * until the next apply; the cluster may be destroyed before that.
 */
const readFromState = (key: string): string => `\${try(self.input.${key}, self.triggers_replace.${key}, "")}`;
