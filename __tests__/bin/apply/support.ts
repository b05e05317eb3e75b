import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TofuResult } from "../../../bin/lib/apply/session";
import { ROOT } from "../../support/root";

/** What OpenTofu 1.12.6 wrote with `-json-into`, for a few `terraform_data` with the addresses of a cluster. */
export const getRecording = (name: string) => join(ROOT, "__tests__", "fixtures", "tofu", `${name}.jsonl`);

export const readFailure = (name: string): TofuResult => ({
  status: 1,
  output: "",
  events: readFileSync(getRecording(name), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as object),
});
