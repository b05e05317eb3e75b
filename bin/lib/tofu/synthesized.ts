import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App, Testing } from "cdktf";
import { ClusterStack } from "../../../constructs/cluster-stack";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import type { Stack } from "./stack";

/** Synthesizes a stack in memory, without comments. Relative paths in it start from a temporary directory. */
export function synthesizeStack(resolved: ResolvedFile): Stack {
  // An App always creates its output directory.
  const outdir = mkdtempSync(join(tmpdir(), "synth-"));
  try {
    // The only function of cdktf that returns a stack's JSON without writing it.
    return JSON.parse(Testing.synth(new ClusterStack(new App({ outdir }), resolved.config.name, resolved))) as Stack;
  } finally {
    rmSync(outdir, { recursive: true });
  }
}
