import { readFileSync } from "node:fs";
import { Failure, getMessage } from "../result";
import {
  findLostAt,
  isMapping,
  type Mapping,
  parseBoolean,
  parseList,
  parseMapping,
  parseString,
  readYaml,
} from "./go-yaml";

/** Keys of a login in clouds.yaml. */
export const AUTH_KEYS = [
  "auth_url",
  "token",
  "username",
  "user_id",
  "password",
  "project_id",
  "project_name",
  "domain_id",
  "domain_name",
  "default_domain",
  "project_domain_id",
  "project_domain_name",
  "user_domain_id",
  "user_domain_name",
  "application_credential_id",
  "application_credential_name",
  "application_credential_secret",
  "system_scope",
] as const;

/** A key of a login. */
export type AuthKey = (typeof AUTH_KEYS)[number];

/** Login settings of an entry or of the environment, without empty values. */
export type Auth = Readonly<Partial<Record<AuthKey, string>>>;

const TEXT_KEYS = [
  "cloud",
  "profile",
  "auth_type",
  "region_name",
  "endpoint_type",
  "interface",
  "identity_api_version",
  "cacert",
  "cert",
  "key",
] as const;

/** Entry of clouds.yaml, clouds-public.yaml or secure.yaml, with the keys that the provider reads. */
export interface Entry extends Readonly<Partial<Record<(typeof TEXT_KEYS)[number], string>>> {
  readonly auth?: Auth;
  readonly verify?: boolean;
  /** Place of a value of `auth` that is empty for lack of quotes. */
  readonly unquoted?: string;
  /** Regions, with their own values. */
  readonly regions?: readonly { readonly name?: string; readonly values?: Entry }[];
}

/** Remedy for an entry with a value that is empty for lack of quotes. */
export const adviseQuotes = ({ unquoted }: Entry): string | undefined =>
  unquoted && `put the value of ${unquoted} in quotes, since YAML takes its first character for syntax`;

/** Entries of a file by name; `key` is their parent key. */
export function readCloudEntries(file: string, key = "clouds"): ReadonlyMap<string, Entry> {
  try {
    const all = parseMapping(parseMapping(readYaml(readFileSync(file), file), "it")[key], key);
    return new Map(
      Object.entries(all).map(([name, value]) => [name, parseEntry(parseMapping(value, name), name, file)]),
    );
  } catch (error) {
    // A Failure names the file already.
    if (error instanceof Failure) throw error;
    throw new Failure(`${file} cannot be read: ${getMessage(error)}`);
  }
}

function parseEntry(value: Mapping, name: string, file: string): Entry {
  const parseStrings = (keys: readonly string[], from: Mapping, keyPath: string) =>
    Object.fromEntries(
      keys.flatMap((key) => {
        const text = parseString(from[key], `${keyPath}.${key}`);
        return text === undefined ? [] : [[key, text]];
      }),
    );
  const verify = parseBoolean(value["verify"], `${name}.verify`);
  const written = parseMapping(value["auth"], `${name}.auth`);
  const auth = parseStrings(AUTH_KEYS, written, `${name}.auth`);
  const lost = AUTH_KEYS.find((key) => findLostAt(written[key]) !== undefined);
  const regions = parseList(value["regions"], `${name}.regions`).map((region) =>
    parseRegion(region, `${name}.regions`, file),
  );
  return {
    ...parseStrings(TEXT_KEYS, value, name),
    ...(Object.keys(auth).length === 0 ? {} : { auth }),
    ...(lost === undefined ? {} : { unquoted: `${lost} in line ${findLostAt(written[lost]) ?? 1} of ${file}` }),
    ...(verify === undefined ? {} : { verify }),
    ...(regions.length === 0 ? {} : { regions }),
  };
}

function parseRegion(region: unknown, keyPath: string, file: string) {
  if (!isMapping(region)) return { name: parseString(region, keyPath) ?? "" };
  const { name, values } = region;
  return {
    name: parseString(name, `${keyPath}.name`) ?? "",
    values: parseEntry(parseMapping(values, keyPath), keyPath, file),
  };
}

/** Merges two entries. Values of the first take precedence, except for missing ones and `false`. */
export function mergeEntries(override: Entry, base: Entry): Entry {
  return {
    ...base,
    ...override,
    auth: { ...base.auth, ...override.auth },
    regions: [...(override.regions ?? []), ...(base.regions ?? [])],
    ...(override.verify === true || base.verify === undefined ? {} : { verify: base.verify }),
  };
}
