import { existsSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { parse, satisfies } from "semver";
import { explainFailure, programs } from "../../../runtime/exec";
import { outputDirectory } from "../../../runtime/files";
import { messageOf } from "../../../runtime/result";
import { type Trouble, verdict } from "../cluster/trouble";
import type { Check, CheckContext } from "./check";
import { upgradesTalos } from "./upgrade";
import { literal, ofType } from "./wanted";

/** A program that an apply runs on this machine. */
interface Tool {
  readonly command: string;
  /** Arguments that print the version, which also show that the program runs. */
  readonly args: readonly string[];
  readonly needed?: (context: CheckContext) => boolean;
  /** Supported versions, as a semver range. */
  readonly versions?: (context: CheckContext) => string;
  readonly install: string;
}

const TOOLS: readonly Tool[] = [
  {
    command: "tofu",
    args: ["version"],
    versions: ({ stack }) => literal(stack.terraform?.["required_version"]) ?? "*",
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
    install: "https://docs.siderolabs.com/talos/latest/getting-started/talosctl",
  },
  { command: "kubectl", args: ["version", "--client"], install: "https://kubernetes.io/docs/tasks/tools/" },
  {
    command: "node",
    args: ["--version"],
    versions: () => ">=20.9.0",
    install: "https://nodejs.org/en/download",
  },
  {
    command: "ssh",
    args: ["-V"],
    needed: ({ config }) => config.loadBalancer.kind === "haproxy",
    install: "the package openssh-client",
  },
  {
    command: "nsupdate",
    args: ["-V"],
    needed: ({ config }) => config.dns.kind === "rfc2136",
    install: "the package bind9-dnsutils, bind-utils or bind-tools",
  },
];

/** The first version in a text. */
const versionIn = (text: string): string | undefined => /\bv?(\d+\.\d+\.\d+(?:-[\w.]+)?)/.exec(text)?.[1];

async function troubleOf(
  { command, args, versions, install }: Tool,
  context: CheckContext,
): Promise<readonly Trouble[]> {
  const call = { program: command, args, seconds: 10 };
  // A file that cannot be executed is a finding too.
  const ended = await programs.run(call).catch((error: unknown) => ({ status: 1, stdout: "", stderr: messageOf(error) }));
  const reason = explainFailure(call, ended);
  if (ended.status === "missing") return [{ text: reason, remedy: `install it: ${install}` }];
  if (ended.status !== 0) {
    return [{ text: `${command} does not run: ${reason}`, remedy: `correct that, or install it again: ${install}` }];
  }
  const wanted = versions?.(context);
  const version = versionIn(ended.stdout);
  if (wanted === undefined || version === undefined) return [];
  if (satisfies(version, wanted, { includePrerelease: true })) return [];
  return [
    {
      text: `${command} has version ${version}, but must be ${wanted.replace(/-0$/, "")}`,
      remedy: `install another version: ${install}`,
    },
  ];
}

/** Checks that the programs of an apply are installed, in supported versions. */
export const toolsCheck: Check = {
  name: "tools",
  ask: async (context) => {
    const needed = TOOLS.filter((tool) => tool.needed?.(context) ?? true);
    const troubles = await Promise.all(needed.map((tool) => troubleOf(tool, context)));
    return verdict(troubles.flat(), needed.map(({ command }) => command).join(", "));
  },
};

/** Disk space in GiB for an image, which the provider downloads, unpacks and uploads. */
const ROOM = 5;

/** Checks that this machine has enough disk space for the image. */
export const roomCheck: Check = {
  name: "disk",
  needed: ({ missing }) => ofType(missing, "openstack_images_image_v2").some((image) => "image_source_url" in image),
  ask: async () => {
    let directory = resolve(outputDirectory());
    while (!existsSync(directory)) directory = dirname(directory);
    const { bavail, bsize } = await statfs(directory);
    const free = Math.floor((bavail * bsize) / 2 ** 30);
    const remedy =
      "free some space, or set CDKTF_OUTDIR to a directory on another disk; image.format: qcow2 needs less";
    const text = `${free} GiB are free here, and an image needs ${ROOM} while it is unpacked`;
    return verdict(free < ROOM ? [{ text, remedy }] : [], `${free} GiB free`);
  },
};
