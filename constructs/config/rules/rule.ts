import type { ResolvedClusterConfig, WrittenFile } from "../cluster";
import type { Finding } from "../reader/errors";
import type { ResolvedPatch } from "../reader/patches";

/** A violation of a rule. */
export interface Violation extends Finding {
  /** Patch that it is about, with the index of the document; the path then starts at that document. */
  readonly inPatch?: { readonly patch: ResolvedPatch; readonly document: number };
}

/** Rule about a cluster that needs more than one section. */
export interface Rule {
  /** Kebab-case; names the rule's fixture. */
  readonly id: string;
  /** Violations in the resolved config, or in the file as written, for values that resolving changes. */
  check(config: ResolvedClusterConfig, file: WrittenFile): Iterable<Violation>;
}
