import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_VERSIONS } from "../../../constructs/config/releases";
import { buildLabPart } from "../../lab/directory";
import { addImage, type LabProject } from "../../lab/project";

/** Commits that count as released, by the format of the state that they write. */
export const RELEASED = {
  "state format 1": "d72603a",
  "state format 2": "60e8eaa",
  "state format 3": "c3bdb107",
} as const;

const ROOT = join(__dirname, "..", "..", "..");

/** Image of their nodes. */
export const IMAGE = "talos-released";

/** Their default versions, which the lab builds when somebody asks for them. */
export const RELEASE_DEFAULTS = {
  talos: { version: DEFAULT_VERSIONS.talos },
  kubernetes: { version: DEFAULT_VERSIONS.kubernetes },
  image: { name: IMAGE },
};

/** Builds the versions of the releases, and adds their image. */
export async function prepareReleases({ cloud }: LabProject): Promise<void> {
  await buildLabPart("releases");
  await addImage(cloud, { name: IMAGE, lab_machine: "talos", os_distro: "talos", os_version: DEFAULT_VERSIONS.talos });
}

/** The sources of a release with the packages that its lock file names, as its users have them. */
export function checkOutRelease(commit: string, directory: string): string {
  const sources = join(directory, commit);
  if (existsSync(sources)) return sources;
  mkdirSync(sources);
  const archive = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: 1e9 });
  execFileSync("tar", ["-x", "-C", sources], { input: archive });
  execFileSync("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: sources, stdio: "ignore" });
  return sources;
}
