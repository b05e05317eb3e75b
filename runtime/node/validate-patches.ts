import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ask, type Call, programs } from "../exec";
import { scratchIn } from "../files";
import { Failure, orFail } from "../result";
import { withOwnDisks } from "./own-patches";
import { pinnedByName } from "./pinned-manifest";
import { generation, patchTexts, validation } from "./render";
import type { MachineConfigInput, PlacedPatches, Sample, Samples } from "./spec";

/** Something that talosctl refuses. */
export interface Refusal {
  /** The patch's file and line, the node, and the reason. */
  readonly text: string;
  readonly remedy: string;
}

/**
 * Renders and validates the config of each sample, with secrets that are thrown away.
 *
 * @throws Failure if talosctl times out or crashes.
 */
export async function refusalsOf(samples: Samples): Promise<readonly Refusal[]> {
  const directory = scratchIn(tmpdir(), "talos-patches");
  try {
    const secrets = join(directory, "secrets.yaml");
    const args = ["gen", "secrets", "--talos-version", samples.contract, "--output-file", secrets];
    orFail(
      await ask({ program: "talosctl", args, seconds: 60 }),
      (reason) => `talosctl cannot make secrets: ${reason}`,
    );
    const found = new Map<string, Refusal>();
    for (const sample of samples.nodes) {
      // Nodes share patches, so the first one with an error stands for the others.
      for (const [place, reason] of await mistakesOf(samples, sample, secrets, directory)) {
        if (!found.has(`${place}${reason}`)) found.set(`${place}${reason}`, refusal(place, sample.node, reason));
      }
    }
    return [...found.values()];
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function refusal(place: string, node: string, reason: string): Refusal {
  if (place === "") {
    const remedy = "install the talosctl of talos.version, or correct the key of the cluster file that it names";
    return { text: `talosctl refuses the machine config of ${node} even without patches: ${reason}`, remedy };
  }
  const remedy = /control ?plane/.test(reason)
    ? "move it to patches.controlPlane"
    : reason.includes("lookup failed")
      ? "this node does not have what the patch deletes: remove it, or move it to the patches of the nodes that do"
      : "correct or remove the patch";
  return { text: `${place}: talosctl refuses this patch for ${node}: ${reason}`, remedy };
}

/** A patch, with its place unless it is one of this program. */
interface Part {
  readonly text?: string;
  readonly secretFile?: string;
  readonly place: string | undefined;
}

const partsOf = ({ documents, places }: PlacedPatches): readonly Part[] =>
  documents.map((text, i) => ({ text, place: places[i - (documents.length - places.length)] }));

/** Reasons of talosctl for a node, each with the place of the patch that brings it about. */
async function mistakesOf(samples: Samples, sample: Sample, secrets: string, directory: string) {
  const input = { ...sample, secrets };
  let parts: readonly Part[] = [
    ...(await patchTexts(input, { pin: pinnedByName })).map((text) => ({ text, place: undefined })),
    ...partsOf(samples.roles[sample.machineType]),
    ...partsOf(sample.patches),
    ...samples.secretPatches.map((secretFile) => ({ secretFile, place: secretFile })),
  ];
  const mistakes: (readonly [place: string, reason: string])[] = [];
  for (;;) {
    const written = parts.filter(({ place }) => place !== undefined);
    const verdicts = new Map<number, Verdict>();
    /** Validates with only the first patches of the cluster file. */
    const verdictWith = async (count: number): Promise<Verdict> => {
      const used = parts.filter((part) => written.indexOf(part) < count);
      const verdict = verdicts.get(count) ?? (await verdictOn(input, used, directory));
      verdicts.set(count, verdict);
      return verdict;
    };
    const { reasons, isRendered } = await verdictWith(written.length);
    for (const reason of reasons) {
      // A later patch may complete an earlier one, so the search is for this reason, not for any.
      let [without, within] = [-1, written.length];
      while (within - without > 1) {
        const middle = Math.ceil((without + within) / 2);
        const verdict = await verdictWith(middle);
        if (isRendered ? verdict.reasons.includes(reason) : !verdict.isRendered) within = middle;
        else without = middle;
      }
      const part = written[within - 1];
      const [first = reason] = isRendered ? [] : (await verdictWith(within)).reasons;
      mistakes.push([
        part?.place ?? "",
        part?.secretFile === undefined ? first : "the reason may quote a secret, and is not shown",
      ]);
      if (part === undefined) return mistakes;
      // talosctl stops at the first patch that it cannot merge; without it, the others are checked.
      if (!isRendered) parts = parts.filter((other) => other !== part);
    }
    if (isRendered) return mistakes;
  }
}

interface Verdict {
  readonly isRendered: boolean;
  readonly reasons: readonly string[];
}

async function verdictOn(input: MachineConfigInput, parts: readonly Part[], directory: string): Promise<Verdict> {
  const texts = parts.flatMap(({ text }) => text ?? []);
  const secretFiles = parts.flatMap(({ secretFile }) => secretFile ?? []);
  const made = await run(generation(input, texts, secretFiles, directory));
  if (made.status !== 0)
    return { isRendered: false, reasons: [oneLine(made.stderr.replace(/^generating PKI.*\n/, ""))] };
  const { status, stderr } = await run(validation(withOwnDisks(made.stdout, input), directory));
  // Items of lists within lists: "* v1alpha1.Config: 2 errors occurred:", then "* …" for each.
  const items = stderr.split(/^\s*\* /m).filter((item) => !/errors? occurred:\s*$/.test(item));
  return { isRendered: true, reasons: status === 0 ? [] : (items.length > 0 ? items : [stderr]).map(oneLine) };
}

/** Without the line numbers of talosctl, which count in the JSON that it got. */
const oneLine = (text: string): string =>
  text
    .replace(/error parsing config JSON patch: | \(line \d+\)|line \d+: /g, "")
    .trim()
    .replace(/\s+/g, " ");

/** talosctl ends with 1 for what it refuses; anything else says nothing about a patch. */
async function run(call: Call) {
  const ended = await programs.run(call);
  if (ended.status === 0 || (ended.status === 1 && ended.stderr.trim() !== "")) return ended;
  const how = ended.status === "late" ? `gave no answer in ${call.seconds}s` : `ended with ${ended.status}`;
  throw new Failure(`talosctl ${how}, so the patches are not validated; try again`);
}
