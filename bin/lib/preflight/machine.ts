import { existsSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { coerce, parse, satisfies } from "semver";
import { DEFAULT_VERSIONS, listUpgradeNotes } from "../../../constructs/config/releases";
import { parseNodeSummary } from "../../../constructs/review/rollout";
import { type ExecResult, explainFailure, programs } from "../../../runtime/exec";
import { getOutputDirectory } from "../../../runtime/files";
import { getMessage } from "../../../runtime/result";
import { type Problem, toOutcome } from "../cluster/checks";
import type { Json } from "../tofu/stack";
import {
  type Check,
  type CheckContext,
  filterByType,
  findMissingFiles,
  getLiteral,
  type Note,
  markUnchecked,
  warn,
} from "./check";

/** A version of Talos or Kubernetes that the output `rollout` of the last apply has; that of a file without one by default. */
function findVersion(rollout: Json, what: "Talos" | "Kubernetes"): string {
  const nodes = Object.values(Object(rollout) as Readonly<Record<string, unknown>>);
  const [version] = nodes.flatMap((description) => parseNodeSummary(description).get(what) ?? []);
  return version ?? DEFAULT_VERSIONS[what === "Talos" ? "talos" : "kubernetes"];
}

/** The output `rollout` of the last apply; undefined for a cluster without servers. */
function getLastRollout(state: CheckContext["state"]): Json | undefined {
  if (state === undefined || "reason" in state) return undefined;
  const runs = state.resources.some(({ type, mode }) => type === "openstack_compute_instance_v2" && mode === "managed");
  return runs ? (state.outputs?.["rollout"]?.value ?? {}) : undefined;
}

/** True if the next apply gives running nodes another version of Talos. */
function upgradesTalos({ state, config: { talos } }: CheckContext): boolean {
  const rollout = getLastRollout(state);
  return rollout !== undefined && talos.upgradeTo !== undefined && talos.upgradeTo !== findVersion(rollout, "Talos");
}

function collectNotes({ state, config: { talos, kubernetes } }: CheckContext): readonly string[] {
  const rollout = getLastRollout(state);
  if (rollout === undefined) return [];
  const listNotes = (what: "Talos" | "Kubernetes", { upgradeTo }: { readonly upgradeTo: string | undefined }) =>
    upgradeTo === undefined ? [] : listUpgradeNotes(what, findVersion(rollout, what), upgradeTo);
  return [...listNotes("Talos", talos), ...listNotes("Kubernetes", kubernetes)];
}

/** Lists what an upgrade to another minor version changes, before the apply. */
export const upgradeCheck: Check = {
  name: "upgrade",
  isNeeded: (context) => collectNotes(context).length > 0,
  run: (context) => Promise.resolve(collectNotes(context).join("; ")),
};

/** A program that an apply runs on this machine. */
interface Tool {
  readonly command: string;
  /** Arguments that print the version, which also show that the program runs. */
  readonly args: readonly string[];
  readonly needed?: (context: CheckContext) => boolean;
  /** Supported versions, as a semver range. */
  readonly versions?: (context: CheckContext) => string;
  /**
   * Finds the version in its output.
   *
   * @default - the first one with three numbers on stdout
   */
  readonly parseVersion?: (output: Omit<ExecResult, "status">) => string | undefined;
  /** Warning about a version that usually works. */
  readonly warnAbout?: (version: string, context: CheckContext) => string | undefined;
  readonly install: string;
}

const TOOLS: readonly Tool[] = [
  {
    command: "tofu",
    args: ["version"],
    versions: ({ stack }) => getLiteral(stack.terraform?.["required_version"]) ?? "*",
    install: "https://opentofu.org/docs/intro/install/",
  },
  {
    command: "talosctl",
    args: ["version", "--client"],
    // talosctl supports older nodes, but not the features of newer ones.
    versions: (context) => {
      const { major = 1, minor = 0 } = parse(context.config.talos.version) ?? {};
      // The first one with `upgrade --no-reboot`.
      return minor <= 13 && upgradesTalos(context) ? ">=1.13.7" : `>=${major}.${minor}.0-0`;
    },
    install: "https://docs.siderolabs.com/talos/v1.14/getting-started/talosctl",
  },
  {
    command: "kubectl",
    args: ["version", "--client"],
    // https://kubernetes.io/releases/version-skew-policy/#kubectl
    warnAbout: (version, { config: { kubernetes } }) =>
      Math.abs((parse(version)?.minor ?? 0) - (parse(kubernetes.version)?.minor ?? 0)) > 1
        ? `kubectl ${version} is more than one minor version from Kubernetes ${kubernetes.version}, which is not supported`
        : undefined,
    install: "https://kubernetes.io/docs/tasks/tools/",
  },
  { command: "node", args: ["--version"], versions: () => ">=20.9.0", install: "https://nodejs.org/en/download" },
  {
    command: "ssh",
    args: ["-V"],
    needed: ({ config }) => config.loadBalancer.kind === "haproxy",
    // The first one with StrictHostKeyChecking=accept-new: https://www.openssh.com/txt/release-7.6
    versions: () => ">=7.6.0",
    parseVersion: ({ stderr }) => coerce(/^OpenSSH_(\d+\.\d+)/.exec(stderr)?.[1])?.version,
    install: "the package openssh-client",
  },
  {
    command: "nsupdate",
    args: ["-V"],
    needed: ({ config }) => config.dns.kind === "rfc2136",
    install: "the package bind9-dnsutils, bind-utils or bind-tools",
  },
];

const parseFirstVersion = ({ stdout }: Pick<ExecResult, "stdout">): string | undefined =>
  /\bv?(\d+\.\d+\.\d+(?:-[\w.]+)?)/.exec(stdout)?.[1];

async function checkTool(
  { command, args, versions, parseVersion = parseFirstVersion, warnAbout, install }: Tool,
  context: CheckContext,
): Promise<readonly (Problem | Note)[]> {
  const call = { program: command, args, timeoutSeconds: 10 };
  // A file that cannot be executed is a finding too.
  const ended = await programs
    .run(call)
    .catch((error: unknown) => ({ status: 1, stdout: "", stderr: getMessage(error) }));
  const reason = explainFailure(call, ended);
  if (ended.status === "missing") return [{ text: reason, remedy: `install it: ${install}` }];
  if (ended.status !== 0) {
    return [{ text: `${command} does not run: ${reason}`, remedy: `correct that, or install it again: ${install}` }];
  }
  const range = versions?.(context);
  if (range === undefined && warnAbout === undefined) return [];
  const version = parseVersion(ended);
  if (version === undefined) return [markUnchecked(`the version of ${command}, which it does not print`)];
  if (range === undefined || satisfies(version, range, { includePrerelease: true }))
    return [warnAbout?.(version, context) ?? []].flat().map(warn);
  return [
    {
      text: `${command} has version ${version}, but must be ${range.replace(/-0$/, "")}`,
      remedy: `install another version: ${install}`,
    },
  ];
}

/** Checks that the programs of an apply are installed, in supported versions. */
export const toolsCheck: Check = {
  name: "tools",
  run: async (context) => {
    const needed = TOOLS.filter((tool) => tool.needed?.(context) ?? true);
    const found = (await Promise.all(needed.map((tool) => checkTool(tool, context)))).flat();
    const problems = found.filter((one) => "remedy" in one);
    const notes = found.flatMap((one) => ("note" in one ? one.note : []));
    if (problems.length === 0 && notes.length > 0) return { note: notes.join("; ") };
    return toOutcome(problems, needed.map(({ command }) => command).join(", "));
  },
};

/** Disk space in GiB for an image, which the provider downloads, unpacks and uploads. */
const MIN_FREE_GIB = 5;

/** Checks that this machine has enough disk space for the image. */
export const diskSpaceCheck: Check = {
  name: "disk",
  isNeeded: ({ missing }) =>
    filterByType(missing, "openstack_images_image_v2").some((image) => "image_source_url" in image),
  run: async () => {
    let directory = resolve(getOutputDirectory());
    while (!existsSync(directory)) directory = dirname(directory);
    const { bavail, bsize } = await statfs(directory);
    const free = Math.floor((bavail * bsize) / 2 ** 30);
    const remedy =
      "free some space, or set CDKTF_OUTDIR to a directory on another disk; image.format: qcow2 needs less";
    const text = `${free} GiB are free here, and an image needs ${MIN_FREE_GIB} while it is unpacked`;
    return toOutcome(free < MIN_FREE_GIB ? [{ text, remedy }] : [], `${free} GiB free`);
  },
};

/** Files of the cluster file that are read only during an apply, with their keys. Other checks cover the rest. */
const listReferencedFiles = ({ config }: CheckContext): readonly (readonly [key: string, file: string])[] => [
  ...(config.image.kind === "file" ? [["image.file", config.image.path] as const] : []),
  ...config.patches.secret.map((file, i) => [`patches.secret[${i}]`, file] as const),
  ...config.registries.flatMap(({ host, credentialsFile: file }) =>
    file === undefined ? [] : [[`registries["${host}"].credentialsFile`, file] as const],
  ),
  ...(["loadBalancers", "volumes"] as const).flatMap((part) => {
    const file = config.cloudProvider[part]?.credentialsFile;
    return file === undefined ? [] : [[`cloudProvider.${part}.credentialsFile`, file] as const];
  }),
];

/** Checks that the files that the apply reads are on this machine. */
export const filesCheck: Check = {
  name: "files",
  isNeeded: (context) => listReferencedFiles(context).length > 0,
  run: (context) => {
    const files = listReferencedFiles(context);
    return Promise.resolve(toOutcome(findMissingFiles(files), files.map(([, file]) => file).join(", ")));
  },
};
