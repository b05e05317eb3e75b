/** Local directories for files that the apply writes. */
import { join } from "node:path";
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { type Context, section, type SectionRule } from "../section";
import { path as pathText } from "../texts";
import { checkOutsideOutput } from "./output";

const schema = z
  .strictObject({
    talosconfig: pathText.optional().meta({
      description: "Directory of secrets.yaml, talosconfig and the machine configs. Default: talosconfig/<name>.",
    }),
    kubeconfigs: pathText.default("kubeconfigs").meta({ description: "Directory of the kubeconfigs." }),
  })
  .prefault({})
  .meta({ id: "Directories", description: "Directories that the apply writes files to." });

const resolve = ({ talosconfig, kubeconfigs }: z.output<typeof schema>, { name, path }: Context) => ({
  talosconfig: path(talosconfig ?? join("talosconfig", name)),
  kubeconfigs: path(kubeconfigs),
});

/** Paths relative to the working directory of the synth, or absolute. */
export type ResolvedDirectories = Immutable<ReturnType<typeof resolve>>;

const filesInOutput: SectionRule<unknown, ResolvedDirectories> = {
  id: "files-in-output",
  *check(directories) {
    for (const [key, directory] of Object.entries(directories)) yield* checkOutsideOutput([key], directory);
  },
};

/** Directories for files that the apply writes. */
export const directories = section({ schema, resolve, rules: [filesInOutput] });
