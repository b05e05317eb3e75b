import { formatPath, isMapping, type Json, type KeyPath } from "../../../runtime/common/json";
import { createProblem, type Finding, type Position, type Problem } from "./errors";
import { readText, resolveFilePath } from "./files";
import type { LiteralResolver } from "./literals";
import { readYaml } from "./yaml";

/** Patch as written in the cluster file: a path, one document, or several. */
export type WrittenPatch = string | Readonly<Record<string, Json>> | readonly Json[];

/** Parsed patch: its YAML documents in order, and their source. */
export interface ResolvedPatch {
  /** Place in the cluster file, or path of the patch file; for messages. */
  readonly source: string;
  readonly documents: readonly Json[];
  /** What Talos gets for each of the documents; undefined if that is what is written. */
  readonly fitted?: readonly (readonly Json[])[];
}

/** Creates a problem for a place inside a patch. */
type ProblemFactory = (document: number, path: KeyPath, message: string) => Problem;

const origins = new WeakMap<ResolvedPatch, ProblemFactory>();

/** Problem inside a document of a patch. */
export const createPatchProblem = (patch: ResolvedPatch, document: number, path: KeyPath, message: string): Problem =>
  origins.get(patch)?.(document, path, message) ?? createProblem(patch.source, undefined, path, message);

/** File and line of a document of a patch, for messages. */
export function formatPatchLocation(patch: ResolvedPatch, document: number): string {
  const { source, line, path } = createPatchProblem(patch, document, [], "");
  return `${source}${line === undefined ? "" : `:${line}`}${path === "" ? "" : ` (${path})`}`;
}

/** Cluster file with the positions of its keys; a cluster composed in TypeScript has none. */
export interface Origin {
  /** Name of the cluster file in messages. */
  readonly name: string;
  readonly locate: (path: KeyPath) => Position | undefined;
  /** Number at a path, as written in the file. */
  readonly getNumberText?: (path: KeyPath) => string | undefined;
}

/** Problem of a finding, with its position in the cluster file. */
export const locateFinding = ({ name, locate }: Origin, { path, message }: Finding): Problem =>
  createProblem(name, locate(path), path, message);

/** Parsed patch file, or the reason why it cannot be read. */
type Yaml = ReturnType<typeof readYaml> | { readonly problem: string };

/** Reads the patches and other files of a cluster, and remembers their sources for messages. */
export class PatchReader {
  public readonly problems: Problem[] = [];
  private readonly files = new Map<string, Yaml>();

  public constructor(
    private readonly directory: string,
    private readonly clusterFile: Origin,
    private readonly literalResolver: LiteralResolver,
  ) {}

  /** Reads a list of patches, which are paths or inline documents. */
  public readAll(patches: readonly WrittenPatch[], place: KeyPath): ResolvedPatch[] {
    return patches.map((patch, i) =>
      typeof patch === "string" ? this.readFile(patch, [...place, i]) : this.readInline(patch, [...place, i]),
    );
  }

  /** Reads a file other than a patch; empty if it cannot be read. */
  public readText(path: string, place: KeyPath): string {
    const result = readText(resolveFilePath(this.directory, path));
    if ("text" in result) return result.text;
    const message = `${result.problem}; paths are relative to the cluster file`;
    this.problems.push(locateFinding(this.clusterFile, { path: place, message }));
    return "";
  }

  private readFile(path: string, place: KeyPath): ResolvedPatch {
    const file = resolveFilePath(this.directory, path);
    const fail = (message: string) => {
      this.problems.push(locateFinding(this.clusterFile, { path: place, message }));
      return { source: file, documents: [] };
    };
    if (path.includes("\n")) return fail('must be a path or a mapping; drop the "|" to write the patch here');
    const yaml = this.loadYaml(file);
    if ("problem" in yaml) return fail(`${yaml.problem}; paths are relative to the cluster file`);
    this.problems.push(...yaml.problems);
    if (yaml.documents.length === 0 && yaml.problems.length === 0) return fail(`${file} is empty; remove the patch`);
    return this.register(file, yaml.readable ? yaml.documents : [], (document, inner, message) =>
      createProblem(file, yaml.locate(inner, document), inner, message),
    );
  }

  /** A file that is used many times is read once. */
  private loadYaml(file: string): Yaml {
    const known = this.files.get(file);
    if (known !== undefined) return known;
    const result = readText(file);
    const yaml = "problem" in result ? result : readYaml(result.text, file, this.literalResolver);
    this.files.set(file, yaml);
    return yaml;
  }

  private readInline(patch: Exclude<WrittenPatch, string>, place: KeyPath): ResolvedPatch {
    const several = Array.isArray(patch) && !isJson6902(patch);
    return this.register(formatPath(place), several ? patch : [patch], (document, inner, message) => {
      const path = [...place, ...(several ? [document] : []), ...inner];
      return locateFinding(this.clusterFile, { path, message });
    });
  }

  private register(source: string, documents: readonly unknown[], toProblem: ProblemFactory): ResolvedPatch {
    const messages = documents.map(checkStrategicMerge);
    const patch = { source, documents: documents.filter((_, i) => messages[i] === undefined) as Json[] };
    messages.forEach((message, i) => message !== undefined && this.problems.push(toProblem(i, [], message)));
    // Invalid documents are removed, which shifts the indexes, so positions are looked up by document.
    origins.set(patch, (i, path, message) => toProblem(documents.indexOf(patch.documents[i]), path, message));
    return patch;
  }
}

const isJson6902 = (value: unknown): boolean =>
  Array.isArray(value) && value.some((item) => isMapping(item) && "op" in item && "path" in item);

function checkStrategicMerge(document: unknown): string | undefined {
  if (isMapping(document)) return Object.keys(document).length === 0 ? "is empty; remove the patch" : undefined;
  if (isJson6902(document)) {
    return (
      "must be a strategic merge patch, got a JSON6902 patch (a list of op and path): " +
      "Talos refuses those for multi-document configs, which Talos 1.12 and newer always have"
    );
  }
  return `must be a mapping such as "machine: …", got ${Array.isArray(document) ? "a list" : typeof document}`;
}
