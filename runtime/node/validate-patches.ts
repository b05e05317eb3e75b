import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Command, exec, programs } from "../exec";
import { createScratchDir } from "../files";
import { Failure, unwrap } from "../result";
import { restoreDiskSelectors } from "./own-patches";
import { stubPinnedManifest } from "./pinned-manifest";
import { buildGenConfigCall, buildValidateCall, serializePatches } from "./render";
import type { MachineConfigInput, PlacedPatches, Sample, Samples } from "./spec";

/** Something that talosctl refuses. */
export interface PatchProblem {
  /** The patch's file and line, the node, and the reason. */
  readonly text: string;
  readonly remedy: string;
}

/**
 * Contract of the secrets that are thrown away. Later ones differ only in an RSA key for service accounts, which takes seconds:
 * https://github.com/siderolabs/talos/blob/v1.14.1/pkg/machinery/config/generate/secrets/bundle.go#L352
 */
const FAST_KEYS = "v1.6";

/**
 * Renders and validates the config of each sample, with secrets that are thrown away.
 *
 * @throws Failure if talosctl times out or crashes.
 */
export async function validatePatches(samples: Samples): Promise<readonly PatchProblem[]> {
  const directory = createScratchDir(tmpdir(), "talos-patches");
  try {
    const secrets = join(directory, "secrets.yaml");
    const args = ["gen", "secrets", "--talos-version", FAST_KEYS, "--output-file", secrets];
    unwrap(
      await exec({ program: "talosctl", args, timeoutSeconds: 60 }),
      (reason) => `talosctl cannot make secrets: ${reason}`,
    );
    const found = new Map<string, PatchProblem>();
    for (const sample of samples.nodes) {
      // Nodes share patches, so the first one with an error stands for the others.
      for (const [place, reason] of await findErrors(samples, sample, secrets, directory)) {
        if (!found.has(`${place}${reason}`)) found.set(`${place}${reason}`, buildProblem(place, sample.node, reason));
      }
    }
    return [...found.values()];
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function buildProblem(place: string, node: string, reason: string): PatchProblem {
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

const splitPatches = ({ documents, places }: PlacedPatches): readonly Part[] =>
  documents.map((text, i) => ({ text, place: places[i - (documents.length - places.length)] }));

/** Reasons of talosctl for a node, each with the place of the patch that brings it about. */
async function findErrors(samples: Samples, sample: Sample, secrets: string, directory: string) {
  const input = { ...sample, secrets };
  let parts: readonly Part[] = [
    ...(await serializePatches(input, { pin: stubPinnedManifest })).map((text) => ({ text, place: undefined })),
    ...splitPatches(samples.roles[sample.machineType]),
    ...splitPatches(sample.patches),
    ...samples.secretPatches.map((secretFile) => ({ secretFile, place: secretFile })),
  ];
  const errors: (readonly [place: string, reason: string])[] = [];
  for (;;) {
    const written = parts.filter(({ place }) => place !== undefined);
    const validations = new Map<number, Validation>();
    /** Validates with only the first patches of the cluster file. */
    const validateFirst = async (count: number): Promise<Validation> => {
      const used = parts.filter((part) => written.indexOf(part) < count);
      const validation = validations.get(count) ?? (await validateParts(input, used, directory));
      validations.set(count, validation);
      return validation;
    };
    const { reasons, isRendered } = await validateFirst(written.length);
    for (const reason of reasons) {
      // A later patch may complete an earlier one, so the search is for this reason, not for any.
      let [lastGood, firstBad] = [-1, written.length];
      while (firstBad - lastGood > 1) {
        const middle = Math.ceil((lastGood + firstBad) / 2);
        const validation = await validateFirst(middle);
        if (isRendered ? validation.reasons.includes(reason) : !validation.isRendered) firstBad = middle;
        else lastGood = middle;
      }
      const part = written[firstBad - 1];
      const [first = reason] = isRendered ? [] : (await validateFirst(firstBad)).reasons;
      errors.push([
        part?.place ?? "",
        part?.secretFile === undefined ? first : "the reason may quote a secret, and is not shown",
      ]);
      if (part === undefined) return errors;
      // talosctl stops at the first patch that it cannot merge; without it, the others are checked.
      if (!isRendered) parts = parts.filter((other) => other !== part);
    }
    if (isRendered) return errors;
  }
}

interface Validation {
  readonly isRendered: boolean;
  readonly reasons: readonly string[];
}

async function validateParts(
  input: MachineConfigInput,
  parts: readonly Part[],
  directory: string,
): Promise<Validation> {
  const texts = parts.flatMap(({ text }) => text ?? []);
  const secretFiles = parts.flatMap(({ secretFile }) => secretFile ?? []);
  const generated = await run(buildGenConfigCall(input, texts, secretFiles, directory));
  if (generated.status !== 0)
    return { isRendered: false, reasons: [toOneLine(generated.stderr.replace(/^generating PKI.*\n/, ""))] };
  const { status, stderr } = await run(buildValidateCall(restoreDiskSelectors(generated.stdout, input), directory));
  // Items of lists within lists: "* v1alpha1.Config: 2 errors occurred:", then "* …" for each.
  const items = stderr.split(/^\s*\* /m).filter((item) => !/errors? occurred:\s*$/.test(item));
  return { isRendered: true, reasons: status === 0 ? [] : (items.length > 0 ? items : [stderr]).map(toOneLine) };
}

/** Without the line numbers of talosctl, which count in the JSON that it got. */
const toOneLine = (text: string): string =>
  text
    .replace(/error parsing config JSON patch: | \(line \d+\)|line \d+: /g, "")
    .trim()
    .replace(/\s+/g, " ");

/** talosctl ends with 1 for what it refuses; anything else says nothing about a patch. */
async function run(call: Command) {
  const ended = await programs.run(call);
  if (ended.status === 0 || (ended.status === 1 && ended.stderr.trim() !== "")) return ended;
  const how = ended.status === "late" ? `gave no answer in ${call.timeoutSeconds}s` : `ended with ${ended.status}`;
  throw new Failure(`talosctl ${how}, so the patches are not validated; try again`);
}
