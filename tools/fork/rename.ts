/** The versions that the project moves to, see https://github.com/open-constructs/cdk-terrain. */
export const FORK = { cdktn: "0.24.0", constructs: "10.6.0", pacmak: "1.128.0" };

/** Peer dependencies of packages that are made for the fork. */
export const PEERS = { cdktn: `^${FORK.cdktn}`, constructs: ">=10.6.0 <10.8.0" };

/**
 * Places in which cdktf is the name of a package. The fork has left all other names alone: `cdktf.json`, `cdktf.out`, `CDKTF_…`, the
 * metadata `@cdktf/warn`.
 */
const NAMES: readonly (readonly [cdktf: RegExp, cdktn: string])[] = [
  [/(["'])cdktf\1/g, "$1cdktn$1"],
  [/@cdktf(\\?\/provider-)/g, "@cdktn$1"],
  [/\bcdktf\/lib\b/g, "cdktn/lib"],
  [/\bcdktf-cli\b/g, "cdktn-cli"],
  [/\bnpx cdktf\b/g, "npx cdktn"],
  [/\|cdktf\|/g, "|cdktn|"],
  [/\bcdktf: (?=packageJson|")/g, "cdktn: "],
  [/(Dependencies)\.cdktf\b/g, "$1.cdktn"],
];

/** A text of this project with the fork's names of packages. */
export const renamePackages = (text: string): string =>
  NAMES.reduce((now, [cdktf, cdktn]) => now.replace(cdktf, cdktn), text);

type Versions = Readonly<Record<string, string>>;

/** The part of a package.json that the move changes. */
export interface Manifest {
  readonly version?: string;
  readonly workspaces?: readonly string[];
  readonly dependencies?: Versions;
  readonly devDependencies?: Versions;
  readonly peerDependencies?: Versions;
  readonly bundleDependencies?: readonly string[];
}

const NULL = "@cdktn/provider-null";

/**
 * The project's package.json, renamed, with the fork's versions.
 *
 * The bindings of the provider null come along as a package of the repository, since the archived ones ask for cdktf.
 */
export function migrateManifest(manifest: Manifest): Manifest {
  const peerDependencies = Object.fromEntries(
    Object.entries(manifest.peerDependencies ?? {}).filter(([name]) => name !== NULL),
  );
  const { [NULL]: bindings = "", ...devDependencies } = manifest.devDependencies ?? {};
  return {
    ...manifest,
    workspaces: [...(manifest.workspaces ?? []), ".gen/providers/null"],
    dependencies: { [NULL]: bindings, ...manifest.dependencies },
    bundleDependencies: [...(manifest.bundleDependencies ?? []), NULL],
    peerDependencies: { ...peerDependencies, ...PEERS },
    devDependencies: { ...devDependencies, cdktn: FORK.cdktn, constructs: FORK.constructs },
  };
}

/** The package.json of the bindings of the provider null. */
export const buildNullManifest = (version: string) => ({
  name: NULL,
  version,
  description: "Bindings of hashicorp/null, as @cdktf/provider-null had them",
  license: "MPL-2.0",
  private: true,
  type: "commonjs",
  peerDependencies: PEERS,
});
