import { existsSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { isAbsolute, join, resolve } from "node:path";
import { readSystemCaCertificates } from "../ca-certificates";
import { formatSuggestion } from "../common/nearest";
import { getStacksDirectory } from "../files";
import type { TlsSettings } from "../http";
import { Failure } from "../result";
import { adviseQuotes, type Entry, mergeEntries, readCloudEntries } from "./entry";
import { buildLogin, findOverridingVariables, type Login, LoginError, readEnvAuth, refuseOtherTypes } from "./login";

/** Cloud settings of a stack; all others come from the environment. */
export interface CloudChoice {
  /** Entry of clouds.yaml; undefined to use `OS_CLOUD` or the other `OS_*` variables. */
  readonly cloud?: string | undefined;
  readonly region?: string | undefined;
  /** URLs of services by type, which take precedence over the catalogue. */
  readonly endpoints?: Readonly<Record<string, string>> | undefined;
}

/** Placeholder for the directory of a stack, from which relative paths are resolved. */
const STACK = join(getStacksDirectory(), "any");

/** Interface of a catalogue's endpoints. */
type Interface = "public" | "internal" | "admin";

/** URL, login and trusted CAs, as OpenTofu uses them. */
export interface Credentials extends TlsSettings {
  /** URL of Keystone, with or without its version. */
  readonly url: string;
  readonly login: Login;
  /** Selected region; undefined to use the first one in the catalogue. */
  readonly region: string | undefined;
  readonly interface: Interface;
  readonly endpoints: Readonly<Record<string, string>>;
  /** Entry of clouds.yaml, if there is one. */
  readonly entry?: Entry & { readonly name: string };
  /** Variables that override the entry, or each other. */
  readonly overruling: readonly string[];
}

/**
 * Finds the credentials of a stack in the same way as the OpenStack provider.
 *
 * The steps and their order are those of LoadAndValidate:
 * https://github.com/terraform-provider-openstack/utils/blob/6ca14d74255d/auth/config.go
 *
 * @param stack - the directory of the stack, where OpenTofu runs.
 * @throws {LoginError} if the provider could not log in.
 */
export function resolveCredentials(
  choice: CloudChoice = {},
  variables: NodeJS.ProcessEnv = process.env,
  stack = STACK,
): Credentials {
  const withCarriageReturn = Object.keys(variables).filter(
    (name) => name.startsWith("OS_") && /^[^\n]*\r$/.test(variables[name] ?? ""),
  );
  try {
    const found = loadCredentials(choice, variables, stack);
    // A variable that the login does not use does no harm.
    if (withCarriageReturn.length === 0 || !JSON.stringify([found.url, found.login, found.region]).includes('\\r"'))
      return found;
  } catch (error) {
    if (withCarriageReturn.length === 0) throw error;
  }
  throw new LoginError(
    `there is a carriage return at the end of ${withCarriageReturn.join(", ")}, as from a file with Windows' line ends`,
    `unset ${withCarriageReturn.join(" ")}, and read the file without them: eval "$(tr -d '\\r' < FILE)"`,
  );
}

function loadCredentials(choice: CloudChoice, variables: NodeJS.ProcessEnv, stack: string): Credentials {
  const readConfigured = (name: string) => variables[`OS_${name}`] || undefined;
  const name = choice.cloud ?? readConfigured("CLOUD");
  if (name === undefined && readConfigured("AUTH_URL") === undefined) {
    throw new LoginError(
      "neither OS_CLOUD nor OS_AUTH_URL is set",
      "export OS_CLOUD, or source the project's openrc file",
    );
  }
  const region = choice.region ?? readConfigured("REGION_NAME");
  const entry = name === undefined ? { auth: readEnvAuth(variables) } : loadNamedEntry(name, region, variables, stack);
  const url = entry.auth?.auth_url ?? readConfigured("AUTH_URL");
  if (url === undefined) {
    throw new LoginError(
      `the entry ${name ?? ""} of clouds.yaml has no auth_url`,
      "add it, or export OS_AUTH_URL; values below a region apply only if openstack.region or OS_REGION_NAME selects that region",
    );
  }
  refuseOtherTypes(entry, variables);
  const overruling = findOverridingVariables(entry, variables, name === undefined);
  return {
    url,
    login: resolveLogin(entry, variables, overruling),
    region: region ?? entry.region_name,
    interface: parseInterface(readConfigured("ENDPOINT_TYPE")),
    endpoints: choice.endpoints ?? {},
    ...(name === undefined ? {} : { entry: { ...entry, name } }),
    overruling,
    getCaCertificates: () => readSystemCaCertificates(variables),
    cacert: readPem("cacert", readConfigured("CACERT") ?? entry.cacert, variables, stack),
    cert: readPem("cert", readConfigured("CERT") ?? entry.cert, variables, stack),
    key: readPem("key", readConfigured("KEY") ?? entry.key, variables, stack),
    verify: entry.verify ?? true,
  };
}

/** Login of an entry. The remedy of a failure names conflicting variables, or a secure.yaml that OpenTofu does not find. */
function resolveLogin(entry: Entry, variables: NodeJS.ProcessEnv, overruling: readonly string[]): Login {
  try {
    return buildLogin(entry, variables);
  } catch (error) {
    if (!(error instanceof LoginError)) throw error;
    const quoteAdvice = adviseQuotes(entry);
    if (quoteAdvice !== undefined) throw new LoginError(error.text, quoteAdvice);
    if (overruling.length > 0) throw new LoginError(error.text, `unset ${overruling.join(" ")}`);
    const secure = findYamlFile(["."], "secure");
    if (secure === undefined || entry.auth?.password !== undefined) throw error;
    throw new LoginError(error.text, `${adviseMoveFile(secure)}, or export OS_PASSWORD`);
  }
}

/** Interface in OS_ENDPOINT_TYPE. The provider reads no other variable for it, and ignores clouds.yaml. */
function parseInterface(type = "public"): Interface {
  const found = /^(public|internal|admin)(URL)?$/.exec(type)?.[1];
  if (found === undefined) {
    throw new LoginError(`OS_ENDPOINT_TYPE is ${type}`, "set it to public, internal or admin, or unset it");
  }
  return found as Interface;
}

/**
 * Merges an entry of clouds.yaml like the provider: with its profile, secure.yaml, and the values of its region.
 *
 * The steps and their order are those of GetCloudFromYAML:
 * https://github.com/gophercloud/utils/blob/8f6f0255f600/openstack/clientconfig/requests.go
 */
function loadNamedEntry(name: string, region: string | undefined, variables: NodeJS.ProcessEnv, stack: string): Entry {
  const file = findCloudsFile(variables, stack);
  if (file === undefined) {
    throw new LoginError(
      `there is no clouds.yaml in ${[".", ...listSearchDirectories(variables)].join(", ")}`,
      "put it there, or export OS_CLIENT_CONFIG_FILE",
    );
  }
  const clouds = readCloudEntries(file);
  let entry = clouds.get(name);
  if (entry === undefined)
    throw new Failure(`${file} has no cloud ${name}${formatSuggestion(name, [...clouds.keys()])}`);
  const searchPath = [stack, ...listSearchDirectories(variables)];
  entry = mergeProfile(name, entry, findYamlFile(searchPath, "clouds-public"));
  const secureFile = findYamlFile(searchPath, "secure");
  const secure = secureFile === undefined ? undefined : readCloudEntries(secureFile).get(name);
  if (secure !== undefined) entry = mergeEntries(secure, entry);
  // Before the region is merged, so a region cannot turn this off.
  entry = { ...entry, verify: entry.verify ?? true };
  const regionEntry = region === undefined ? undefined : entry.regions?.find((one) => one.name === region);
  return regionEntry === undefined ? entry : mergeEntries(regionEntry.values ?? {}, entry);
}

function mergeProfile(name: string, entry: Entry, publicFile: string | undefined): Entry {
  const profile = entry.profile ?? entry.cloud;
  if (profile === undefined) return entry;
  const found = publicFile === undefined ? undefined : readCloudEntries(publicFile, "public-clouds").get(profile);
  if (found !== undefined) return mergeEntries(entry, found);
  const where = publicFile === undefined ? "there is no clouds-public.yaml" : `${publicFile} does not have it`;
  const key = entry.profile === undefined ? "cloud" : "profile";
  const url =
    entry.auth?.auth_url === undefined ? ", and write the auth_url that 'openstack configuration show' prints" : "";
  const remedy = `the openstack command has profiles built in, and OpenTofu does not; remove the key ${key} from the entry${url}`;
  const here = publicFile === undefined ? findYamlFile(["."], "clouds-public") : undefined;
  const text = `cloud ${name} has the profile ${profile}, and ${where}`;
  throw new LoginError(text, here === undefined ? remedy : adviseMoveFile(here));
}

/** Remedy for a file whose path cannot be set by a variable. */
const adviseMoveFile = (file: string): string =>
  `OpenTofu does not find ${file} in this directory: move it to ~/.config/openstack`;

/** Home directory as found by Go programs: that of the user's account; HOME only if the user ID has no account. */
function getHomeDirectory(variables: NodeJS.ProcessEnv): string | undefined {
  try {
    return userInfo().homedir;
  } catch {
    return variables["USER"] ? variables["HOME"] : undefined;
  }
}

const getConfigDirectory = (home: string) => join(home, ".config", "openstack");

/** Directories in which OpenTofu searches for clouds.yaml, in addition to that of the stack. */
export function listSearchDirectories(variables: NodeJS.ProcessEnv): readonly string[] {
  const home = getHomeDirectory(variables);
  return [...(home === undefined ? [] : [getConfigDirectory(home)]), "/etc/openstack"];
}

/** First file with a name; `.yaml` takes precedence over `.yml` across all directories. */
export const findYamlFile = (directories: readonly string[], name: string): string | undefined =>
  ["yaml", "yml"]
    .flatMap((extension) => directories.map((directory) => join(directory, `${name}.${extension}`)))
    .find((file) => existsSync(file));

/** Path of clouds.yaml, including one that OpenTofu finds only by OS_CLIENT_CONFIG_FILE. */
export function findCloudsFile(variables: NodeJS.ProcessEnv, stack = STACK): string | undefined {
  const configured = variables["OS_CLIENT_CONFIG_FILE"];
  if (configured && existsSync(configured)) return configured;
  const home = variables["HOME"] ? [getConfigDirectory(variables["HOME"])] : [];
  return findYamlFile([stack, ".", ...home, ...listSearchDirectories(variables)], "clouds");
}

/** True if the environment selects a cloud. */
export const isCloudSelected = (variables: NodeJS.ProcessEnv = process.env): boolean =>
  Boolean(variables["OS_CLOUD"] || variables["OS_AUTH_URL"]);

/** Names of the clouds in clouds.yaml; none if there is no such file. */
export function listCloudNames(variables: NodeJS.ProcessEnv = process.env): readonly string[] {
  const file = findCloudsFile(variables);
  return file === undefined ? [] : [...readCloudEntries(file).keys()];
}

/** A certificate or key in PEM. The provider accepts the text itself, or a path relative to the stack's directory. */
function readPem(
  key: "cacert" | "cert" | "key",
  configured: string | undefined,
  variables: NodeJS.ProcessEnv,
  stack: string,
): string | undefined {
  if (configured === undefined || configured.includes("-----BEGIN")) return configured;
  const home = getHomeDirectory(variables) ?? "";
  const path = configured.replace(/^~(?=\/|$)/, home);
  const file = isAbsolute(path) ? path : join(stack, path);
  if (existsSync(file)) {
    const text = readFileSync(file, "utf8");
    if (text.includes("-----BEGIN")) return text;
    throw new LoginError(
      `${configured} has no ${key === "key" ? "key" : "certificate"}`,
      `correct ${key} in clouds.yaml or OS_${key.toUpperCase()}`,
    );
  }
  // A private key without its first line, or in base64, looks like a path.
  const isPath = key !== "key" || !/[\w+/=]{60}|\n/.test(configured);
  throw new LoginError(
    `the file ${isPath ? `${configured} ` : ""}of ${key} does not exist${isAbsolute(path) ? "" : " in the stack's directory, where OpenTofu runs"}`,
    `write an absolute path${existsSync(path) && !isAbsolute(path) ? `, ${resolve(path)},` : ""} into clouds.yaml or OS_${key.toUpperCase()}`,
  );
}
