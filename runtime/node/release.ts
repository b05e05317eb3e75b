import type { Cluster } from "../cluster/cluster";
import { ask } from "../exec";
import { type Answer, Failure, known, orFail, unknown } from "../result";
import type { Release, WantedRelease } from "./spec";

interface Extension {
  readonly metadata: { readonly name: string; readonly version: string };
}

/** Release that a node reports. */
export async function releaseOf({ talos }: Cluster, address: string): Promise<Answer<Release>> {
  const runs = await talos.get<{ readonly version: string }>(address, "versions", "version");
  if (!runs.known) return runs;
  const extensions = await talos.list<Extension>(address, "extensions");
  if (!extensions.known) return extensions;
  const schematic = [...extensions.value.values()].find(({ metadata }) => metadata.name === "schematic");
  if (runs.value.version === "") return unknown(`${address} does not report its version of Talos`);
  return known({ version: runs.value.version, schematic: schematic?.metadata.version ?? "" });
}

/** Version of talosctl on this machine; undefined for a build without one. */
export async function clientVersion(): Promise<string | undefined> {
  const asked = orFail(
    await ask({ program: "talosctl", args: ["version", "--client"], seconds: 10 }),
    (reason) => `talosctl does not report its version: ${reason}. Apply again`,
  );
  return /\bv\d+\.\d+\.\d+\S*/.exec(asked)?.[0];
}

/** Fails for a talosctl without `upgrade --no-reboot`, which came with v1.13.7. */
export async function checkUpgrader(node: string): Promise<void> {
  const client = (await clientVersion()) ?? "";
  if (!/^v1\.(\d\.|1[0-2]\.|13\.[0-6]\b)/.test(client)) return;
  throw new Failure(
    `talosctl on this machine is ${client}, which cannot upgrade Talos on ${node} without rebooting it at once: install talosctl v1.13.7 or newer, then apply again. The node is not touched`,
  );
}

/** True if a node already has the desired release. */
export const isWanted = (wanted: WantedRelease, runs: Release): boolean =>
  [runs.version, ""].includes(wanted.version) && [runs.schematic, ""].includes(wanted.schematic);

/** Describes a release in messages. */
export const inWords = ({ version, schematic }: Release): string =>
  schematic === "" ? version : `${version} with schematic ${schematic}`;

/** Installer for a node with the given release. */
export function installerFor({ version, schematic, installer, imageSchematic }: WantedRelease, runs: Release): string {
  const path = imageSchematic === "" ? "" : `/${schematic || runs.schematic || imageSchematic}`;
  return `${installer}${path}:${version || runs.version}`;
}

/** Schematic of an image without extensions. */
const PLAIN = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";

const FOR_BARE_METAL = /^(ghcr\.io\/siderolabs\/installer|factory\.talos\.dev\/(installer\/|metal-installer))/;

/**
 * Fails if an installer would remove the node's extensions or its OpenStack platform. FORCE_INSTALLER names an installer that is
 * known to have them.
 */
export function checkInstaller(node: string, image: string, wanted: WantedRelease, { schematic }: Release): void {
  if (image === process.env["FORCE_INSTALLER"]) return;
  const right = `openstack-installer of a factory with the schematic ${schematic || PLAIN}`;
  if (FOR_BARE_METAL.test(image)) {
    throw new Failure(
      `${image} is for bare metal, and ${node} could not read its config drive with it: set talos.installer to the ${right}. The node is not touched`,
    );
  }
  if (wanted.imageSchematic !== "" || ["", PLAIN].includes(schematic) || image.includes(`/${schematic}:`)) return;
  throw new Failure(
    `${node} has extensions or kernel arguments by the schematic ${schematic}, and would lose them with ${image}: set talos.installer to the ${right}; or, if this installer has them too: FORCE_INSTALLER=${image} tofu apply. The node is not touched`,
  );
}
