import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { type Schematic, schematicId } from "../../../constructs/machine/schematic";
import { getLabDirectory, getLabScript } from "../../lab/directory";
import { getImagePath } from "../../lab/factory/images";
import type { ImageServer } from "../../lab/image-server";
import type { Server } from "../../support/nova";
import { waitUntil } from "../../support/wait";

/** Longest wait for an emulated processor, in seconds. */
export const EMULATED_SECONDS = 1800;

/** Has the lab make the disk and the installer of a schematic, and the factory serve that disk. */
export async function offerVirtualImage(factory: ImageServer, desired: Schematic, version: string): Promise<void> {
  const schematic = schematicId(desired);
  const build = async (kind: string) =>
    (await promisify(execFile)(getLabScript("lab.sh"), ["vm-image", kind, schematic])).stdout.trim();
  factory.files.set(getImagePath({ schematic, version, format: "raw.xz" }), await build("disk"));
  await build("installer");
}

/** The console of a server, over all its boots. */
export class Console {
  private readonly file: string;

  public constructor({ name, id }: Pick<Server, "name" | "id">) {
    this.file = join(getLabDirectory(), "state", "log", "hv", `machine-${name}-${id.slice(0, 8)}.log`);
  }

  /** Does something, and waits until the console has said these texts since, in this order. Returns all that it said. */
  public async expectOutputAfter(act: () => Promise<unknown>, ...texts: readonly string[]): Promise<string> {
    const start = (await this.read()).length;
    let from = start;
    await act();
    for (const text of texts) {
      from = await waitUntil(`"${text}" in ${this.file}`, EMULATED_SECONDS, async () => {
        const at = (await this.read()).indexOf(text, from);
        return at < 0 ? undefined : at + text.length;
      });
    }
    return (await this.read()).slice(start);
  }

  private read(): Promise<string> {
    return readFile(this.file, "latin1");
  }
}
