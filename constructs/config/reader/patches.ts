import { formatPath, isMapping, type Json, type KeyPath } from "../../../runtime/common/json";
import { type Position, type Problem, problem } from "./errors";
import { pathFrom, readText } from "./files";
import type { Meaning } from "./literals";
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

const places = new WeakMap<ResolvedPatch, (document: number) => Problem>();

/** File and line of a document of a patch, for messages. */
export function placeOf(patch: ResolvedPatch, document: number): string {
  const { source = patch.source, line, path = "" } = places.get(patch)?.(document) ?? {};
  return `${source}${line === undefined ? "" : `:${line}`}${path === "" ? "" : ` (${path})`}`;
}

/** Cluster file with the positions of its keys; a cluster composed in TypeScript has none. */
export interface Origin {
  /** Name of the cluster file in messages. */
  readonly name: string;
  readonly locate: (path: KeyPath) => Position | undefined;
  /** Number at a path, as written in the file. */
  readonly numberAt?: (path: KeyPath) => string | undefined;
}

/** Creates a problem for a place inside a patch. */
type At = (document: number, path: KeyPath, message: string) => Problem;

/** Parsed patch file, or the reason why it cannot be read. */
type Yaml = ReturnType<typeof readYaml> | { readonly problem: string };

/** Reads the patches and other files of a cluster, and remembers their sources for messages. */
export class PatchReader {
  public readonly problems: Problem[] = [];
  private readonly origins = new Map<ResolvedPatch, At>();
  private readonly files = new Map<string, Yaml>();

  public constructor(
    private readonly directory: string,
    private readonly clusterFile: Origin,
    private readonly meaning?: Meaning,
  ) {}

  /** Reads a list of patches, which are paths or inline documents. */
  public readAll(patches: readonly WrittenPatch[], place: KeyPath): ResolvedPatch[] {
    return patches.map((patch, i) =>
      typeof patch === "string" ? this.readFile(patch, [...place, i]) : this.readInline(patch, [...place, i]),
    );
  }

  /** Reads a file other than a patch; empty if it cannot be read. */
  public readText(path: string, place: KeyPath): string {
    const result = readText(pathFrom(this.directory, path));
    if ("text" in result) return result.text;
    const message = `${result.problem}; paths are relative to the cluster file`;
    this.problems.push(problem(this.clusterFile.name, this.clusterFile.locate(place), place, message));
    return "";
  }

  /** Problem inside a patch that this reader has parsed. */
  public problemIn(patch: ResolvedPatch, document: number, path: KeyPath, message: string): Problem {
    return this.origins.get(patch)?.(document, path, message) ?? problem(patch.source, undefined, path, message);
  }

  private readFile(path: string, place: KeyPath): ResolvedPatch {
    const file = pathFrom(this.directory, path);
    const failed = (message: string) => {
      this.problems.push(problem(this.clusterFile.name, this.clusterFile.locate(place), place, message));
      return { source: file, documents: [] };
    };
    if (path.includes("\n")) return failed('must be a path or a mapping; drop the "|" to write the patch here');
    const yaml = this.yamlOf(file);
    if ("problem" in yaml) return failed(`${yaml.problem}; paths are relative to the cluster file`);
    this.problems.push(...yaml.problems);
    if (yaml.documents.length === 0 && yaml.problems.length === 0) return failed(`${file} is empty; remove the patch`);
    return this.keep(file, yaml.readable ? yaml.documents : [], (document, inner, message) =>
      problem(file, yaml.locate(inner, document), inner, message),
    );
  }

  /** A file that is used many times is read once. */
  private yamlOf(file: string): Yaml {
    const known = this.files.get(file);
    if (known !== undefined) return known;
    const result = readText(file);
    const yaml = "problem" in result ? result : readYaml(result.text, file, this.meaning);
    this.files.set(file, yaml);
    return yaml;
  }

  private readInline(patch: Exclude<WrittenPatch, string>, place: KeyPath): ResolvedPatch {
    const several = Array.isArray(patch) && !isJson6902(patch);
    return this.keep(formatPath(place), several ? patch : [patch], (document, inner, message) => {
      const path = [...place, ...(several ? [document] : []), ...inner];
      return problem(this.clusterFile.name, this.clusterFile.locate(path), path, message);
    });
  }

  private keep(source: string, documents: readonly unknown[], at: At): ResolvedPatch {
    const wrong = documents.map(notStrategic);
    const patch = { source, documents: documents.filter((_, i) => wrong[i] === undefined) as Json[] };
    wrong.forEach((message, i) => message !== undefined && this.problems.push(at(i, [], message)));
    // Invalid documents are removed, which shifts the indexes, so positions are looked up by document.
    this.origins.set(patch, (i, path, message) => at(documents.indexOf(patch.documents[i]), path, message));
    places.set(patch, (i) => this.problemIn(patch, i, [], ""));
    return patch;
  }
}

const isJson6902 = (value: unknown): boolean =>
  Array.isArray(value) && value.some((item) => isMapping(item) && "op" in item && "path" in item);

function notStrategic(document: unknown): string | undefined {
  if (isMapping(document)) return Object.keys(document).length === 0 ? "is empty; remove the patch" : undefined;
  if (isJson6902(document)) {
    return (
      "must be a strategic merge patch, got a JSON6902 patch (a list of op and path): " +
      "Talos refuses those for multi-document configs, which Talos 1.12 and newer always have"
    );
  }
  return `must be a mapping such as "machine: …", got ${Array.isArray(document) ? "a list" : typeof document}`;
}
