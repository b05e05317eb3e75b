import { Failure } from "../../../runtime/result";
import { runTofu } from "../../../runtime/tofu";

/** Runs tofu in a directory and returns its output; errors contain its messages. */
export async function tofu(directory: string, args: readonly string[], input = ""): Promise<string> {
  const all = [`-chdir=${directory}`, ...args];
  const { status, stdout, stderr, reason } = await runTofu({ args: all, input, seconds: Infinity });
  if (reason === undefined) return stdout;
  if (status === "missing") throw new Failure(`${reason}: https://opentofu.org/docs/intro/install/`);
  const said = [stderr, errors(stdout), reason].find(Boolean) ?? "";
  throw new Failure(`tofu ${all.join(" ")} failed: ${said.trim()}`);
}

/** A line of OpenTofu's JSON output. https://opentofu.org/docs/internals/machine-readable-ui/ */
interface Message {
  readonly type?: string;
  readonly change?: { readonly action: string; readonly resource: { readonly addr: string } };
  readonly changes?: { readonly add: number; readonly change: number; readonly remove: number };
  readonly diagnostic?: { readonly severity: string; readonly summary: string };
}

/** Parses the JSON lines in an output of tofu. */
export const messages = (text: string): Message[] =>
  text
    .split("\n")
    .filter((line) => line.startsWith('{"@level":'))
    .map((line) => JSON.parse(line) as Message);

/** Summaries of the errors in an output of tofu, on one line. */
export const errors = (text: string): string =>
  messages(text)
    .flatMap(({ diagnostic }) => (diagnostic?.severity === "error" ? [diagnostic.summary] : []))
    .join("; ");
