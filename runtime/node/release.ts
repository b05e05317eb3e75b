import type { Cluster } from "../cluster/cluster";
import { exec } from "../exec";
import { err, Failure, ok, type Result, unwrap } from "../result";
import type { DesiredRelease, Release } from "./spec";

interface Extension {
  readonly metadata: { readonly name: string; readonly version: string };
}

/** Release that a node reports. */
export async function getRelease({ talos }: Cluster, address: string): Promise<Result<Release>> {
  const running = await talos.get<{ readonly version: string }>(address, "versions", "version");
  if (!running.ok) return running;
  const extensions = await talos.list<Extension>(address, "extensions");
  if (!extensions.ok) return extensions;
  const schematic = [...extensions.value.values()].find(({ metadata }) => metadata.name === "schematic");
  if (running.value.version === "") return err(`${address} does not report its version of Talos`);
  return ok({ version: running.value.version, schematic: schematic?.metadata.version ?? "" });
}

/** Version of talosctl on this machine; undefined for a build without one. */
export async function getTalosctlVersion(): Promise<string | undefined> {
  const output = unwrap(
    await exec({ program: "talosctl", args: ["version", "--client"], timeoutSeconds: 10 }),
    (reason) => `talosctl does not report its version: ${reason}. Apply again`,
  );
  return /\bv\d+\.\d+\.\d+\S*/.exec(output)?.[0];
}

/** Fails for a talosctl without `upgrade --no-reboot`, which came with v1.13.7. */
export async function checkTalosctlCanUpgrade(node: string): Promise<void> {
  const client = (await getTalosctlVersion()) ?? "";
  if (!/^v1\.(\d\.|1[0-2]\.|13\.[0-6]\b)/.test(client)) return;
  throw new Failure(
    `talosctl on this machine is ${client}, which cannot upgrade Talos on ${node} without rebooting it at once: install talosctl v1.13.7 or newer, then apply again. The node is not touched`,
  );
}

/** True if a node already has the desired release. */
export const isDesiredRelease = (desired: DesiredRelease, running: Release): boolean =>
  [running.version, ""].includes(desired.version) && [running.schematic, ""].includes(desired.schematic);

/** Describes a release in messages. */
export const describeRelease = ({ version, schematic }: Release): string =>
  schematic === "" ? version : `${version} with schematic ${schematic}`;

/** Installer for a node with the given release. */
export function resolveInstaller(
  { version, schematic, installer, imageSchematic }: DesiredRelease,
  running: Release,
): string {
  const path = imageSchematic === "" ? "" : `/${schematic || running.schematic || imageSchematic}`;
  return `${installer}${path}:${version || running.version}`;
}

/** Schematic of an image without extensions. */
const DEFAULT_SCHEMATIC = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";

const FOR_BARE_METAL = /^(ghcr\.io\/siderolabs\/installer|factory\.talos\.dev\/(installer\/|metal-installer))/;

/**
 * Fails if an installer would remove the node's extensions or its OpenStack platform. FORCE_INSTALLER names an installer that is
 * known to have them.
 */
export function checkInstaller(node: string, image: string, desired: DesiredRelease, { schematic }: Release): void {
  if (image === process.env["FORCE_INSTALLER"]) return;
  const expected = `openstack-installer of a factory with the schematic ${schematic || DEFAULT_SCHEMATIC}`;
  if (FOR_BARE_METAL.test(image)) {
    throw new Failure(
      `${image} is for bare metal, and ${node} could not read its config drive with it: set talos.installer to the ${expected}. The node is not touched`,
    );
  }
  if (desired.imageSchematic !== "" || ["", DEFAULT_SCHEMATIC].includes(schematic) || image.includes(`/${schematic}:`))
    return;
  throw new Failure(
    `${node} has extensions or kernel arguments by the schematic ${schematic}, and would lose them with ${image}: set talos.installer to the ${expected}; or, if this installer has them too: FORCE_INSTALLER=${image} tofu apply. The node is not touched`,
  );
}
