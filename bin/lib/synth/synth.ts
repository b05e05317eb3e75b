import { App } from "cdktf";
import { ClusterStack } from "../../../constructs/cluster-stack";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import { loadConfig } from "../../../constructs/load";
import { reportSynth } from "./report";
import { createLocalState, recordClusterFile, refuseRename, writeStack } from "./write-stack";

/**
 * Checks a cluster file and writes its stack. Returns the file's content and the directory in which OpenTofu runs.
 *
 * With `quiet`, it prints only warnings and the note on a replaced lock file.
 */
export function synthesize(
  file: string,
  { quiet = false }: { readonly quiet?: boolean } = {},
): { readonly resolved: ResolvedFile; readonly directory: string } {
  const resolved = loadConfig(file);
  const { name } = resolved.config;
  refuseRename(file, name);
  const directory = writeStack(name, () => {
    const app = new App();
    new ClusterStack(app, name, resolved);
    app.synth();
    recordClusterFile(file, name);
    createLocalState(resolved.settings.state);
    return reportSynth(file, resolved, app.manifest, { quiet });
  });
  return { resolved, directory };
}
