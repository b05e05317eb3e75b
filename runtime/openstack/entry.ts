import { readFileSync } from "node:fs";
import { formatSuggestion } from "../common/nearest";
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

/** Files that are merged into an entry; the last two are optional. */
export interface CloudFiles {
  readonly clouds: string;
  readonly public?: string | undefined;
  readonly secure?: string | undefined;
}

/** A profile that no file describes. */
export class UnknownProfileError extends Failure {
  public readonly remedy: string;

  public constructor(text: string, remedy: string) {
    super(text);
    this.remedy = remedy;
  }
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

/**
 * Merges an entry of clouds.yaml like the provider: with its profile, secure.yaml, and the values of its region.
 *
 * The steps and their order are those of GetCloudFromYAML:
 * https://github.com/gophercloud/utils/blob/8f6f0255f600/openstack/clientconfig/requests.go
 */
export function resolveEntry(name: string, region: string | undefined, files: CloudFiles): Entry {
  const clouds = readCloudEntries(files.clouds);
  let entry = clouds.get(name);
  if (entry === undefined) {
    throw new Failure(`${files.clouds} has no cloud ${name}${formatSuggestion(name, [...clouds.keys()])}`);
  }
  const profile = entry.profile ?? entry.cloud;
  if (profile !== undefined) {
    const profiles = files.public === undefined ? undefined : readCloudEntries(files.public, "public-clouds");
    const found = profiles?.get(profile);
    if (found === undefined) {
      const where = files.public === undefined ? "there is no clouds-public.yaml" : `${files.public} does not have it`;
      const key = entry.profile === undefined ? "cloud" : "profile";
      const url =
        entry.auth?.auth_url === undefined ? ", and write the auth_url that 'openstack configuration show' prints" : "";
      throw new UnknownProfileError(
        `cloud ${name} has the profile ${profile}, and ${where}`,
        `the openstack command has profiles built in, and OpenTofu does not; remove the key ${key} from the entry${url}`,
      );
    }
    entry = mergeEntries(entry, found);
  }
  const secure = files.secure === undefined ? undefined : readCloudEntries(files.secure).get(name);
  if (secure !== undefined) entry = mergeEntries(secure, entry);
  // Before the region is merged, so a region cannot turn this off.
  entry = { ...entry, verify: entry.verify ?? true };
  const regionEntry = region === undefined ? undefined : entry.regions?.find((one) => one.name === region);
  return regionEntry === undefined ? entry : mergeEntries(regionEntry.values ?? {}, entry);
}

/** Merges two entries. Values of the first take precedence, except for missing ones and `false`. */
function mergeEntries(override: Entry, base: Entry): Entry {
  return {
    ...base,
    ...override,
    auth: { ...base.auth, ...override.auth },
    regions: [...(override.regions ?? []), ...(base.regions ?? [])],
    ...(override.verify === true || base.verify === undefined ? {} : { verify: base.verify }),
  };
}
