import { readFileSync } from "node:fs";
import { didYouMean } from "../common/nearest";
import { Failure, messageOf } from "../result";
import { isMapping, listOf, lostAt, type Mapping, mappingOf, readYaml, textOf, truthOf } from "./go-yaml";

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
export class UnknownProfile extends Failure {
  public readonly remedy: string;

  public constructor(text: string, remedy: string) {
    super(text);
    this.remedy = remedy;
  }
}

/** Remedy for an entry with a value that is empty for lack of quotes. */
export const quotesFor = ({ unquoted }: Entry): string | undefined =>
  unquoted && `put the value of ${unquoted} in quotes, since YAML takes its first character for syntax`;

/** Entries of a file by name; `key` is their parent key. */
export function entriesIn(file: string, key = "clouds"): ReadonlyMap<string, Entry> {
  try {
    const all = mappingOf(mappingOf(readYaml(readFileSync(file), file), "it")[key], key);
    return new Map(Object.entries(all).map(([name, value]) => [name, entryFrom(mappingOf(value, name), name, file)]));
  } catch (error) {
    if (error instanceof Failure) throw error;
    throw new Failure(`${file} cannot be read: ${messageOf(error)}`);
  }
}

function entryFrom(value: Mapping, name: string, file: string): Entry {
  const texts = (keys: readonly string[], from: Mapping, place: string) =>
    Object.fromEntries(
      keys.flatMap((key) => {
        const text = textOf(from[key], `${place}.${key}`);
        return text === undefined ? [] : [[key, text]];
      }),
    );
  const verify = truthOf(value["verify"], `${name}.verify`);
  const written = mappingOf(value["auth"], `${name}.auth`);
  const auth = texts(AUTH_KEYS, written, `${name}.auth`);
  const lost = AUTH_KEYS.find((key) => lostAt(written[key]) !== undefined);
  const regions = listOf(value["regions"], `${name}.regions`).map((region) =>
    regionFrom(region, `${name}.regions`, file),
  );
  return {
    ...texts(TEXT_KEYS, value, name),
    ...(Object.keys(auth).length === 0 ? {} : { auth }),
    ...(lost === undefined ? {} : { unquoted: `${lost} in line ${lostAt(written[lost]) ?? 1} of ${file}` }),
    ...(verify === undefined ? {} : { verify }),
    ...(regions.length === 0 ? {} : { regions }),
  };
}

function regionFrom(region: unknown, place: string, file: string) {
  if (!isMapping(region)) return { name: textOf(region, place) ?? "" };
  const { name, values } = region;
  return { name: textOf(name, `${place}.name`) ?? "", values: entryFrom(mappingOf(values, place), place, file) };
}

/**
 * Merges an entry of clouds.yaml like the provider: with its profile, secure.yaml, and the values of its region.
 *
 * The steps and their order are those of GetCloudFromYAML:
 * https://github.com/gophercloud/utils/blob/8f6f0255f600/openstack/clientconfig/requests.go
 */
export function entryOf(name: string, region: string | undefined, files: CloudFiles): Entry {
  const clouds = entriesIn(files.clouds);
  let entry = clouds.get(name);
  if (entry === undefined) {
    throw new Failure(`${files.clouds} has no cloud ${name}${didYouMean(name, [...clouds.keys()])}`);
  }
  const profile = entry.profile ?? entry.cloud;
  if (profile !== undefined) {
    const profiles = files.public === undefined ? undefined : entriesIn(files.public, "public-clouds");
    const found = profiles?.get(profile);
    if (found === undefined) {
      const where = files.public === undefined ? "there is no clouds-public.yaml" : `${files.public} does not have it`;
      const key = entry.profile === undefined ? "cloud" : "profile";
      const url =
        entry.auth?.auth_url === undefined ? ", and write the auth_url that 'openstack configuration show' prints" : "";
      throw new UnknownProfile(
        `cloud ${name} has the profile ${profile}, and ${where}`,
        `the openstack command has profiles built in, and OpenTofu does not; remove the key ${key} from the entry${url}`,
      );
    }
    entry = merged(entry, found);
  }
  const secure = files.secure === undefined ? undefined : entriesIn(files.secure).get(name);
  if (secure !== undefined) entry = merged(secure, entry);
  // Before the region is merged, so a region cannot turn this off.
  entry = { ...entry, verify: entry.verify ?? true };
  const there = region === undefined ? undefined : entry.regions?.find((one) => one.name === region);
  return there === undefined ? entry : merged(there.values ?? {}, entry);
}

/** Merges two entries. Values of the first take precedence, except for missing ones and `false`. */
function merged(over: Entry, under: Entry): Entry {
  return {
    ...under,
    ...over,
    auth: { ...under.auth, ...over.auth },
    regions: [...(over.regions ?? []), ...(under.regions ?? [])],
    ...(over.verify === true || under.verify === undefined ? {} : { verify: under.verify }),
  };
}
