import { toPrintable } from "../../../constructs/config/reader/characters";
import { Failure } from "../../../runtime/result";
import { formatTable } from "../cli/format";
import { type Choice, validateChoice } from "./choices";
import type { Offer } from "./offer";
import { type Answers, applyDefaults, complete, isOpen, NAMES, QUESTIONS } from "./questions";
import type { Terminal } from "./terminal";

/** Number of choices shown; others can be entered by name. */
const MAX_SHOWN = 12;

/** Number of times that Enter is refused for one question, so that `yes "" | init` ends. */
const MAX_EMPTY_REPLIES = 5;

/**
 * Asks for every answer that is not given and has more than one possible value. `validateAnswers` returns the problems of the resulting
 * cluster file, so that an invalid answer is asked again at once.
 */
export async function interview(
  terminal: Pick<Terminal, "prompt" | "print">,
  offer: Offer,
  provided: Partial<Answers>,
  validateAnswers: (answers: Answers) => readonly string[],
): Promise<Answers> {
  if (offer.project !== undefined) terminal.print(`The proposed values exist in ${toPrintable(offer.project)}.`);
  terminal.print("Enter accepts the value in brackets; nothing is written before the last answer.");
  let answers = provided;
  for (const name of NAMES) {
    const before = applyDefaults(answers, offer);
    const choices = QUESTIONS[name].choices(offer, before);
    const mayBeOther = isOpen(name, offer);
    if (provided[name] !== undefined || choices.length < (mayBeOther ? 1 : 2)) continue;
    const existingProblems = validateAnswers(before);
    const validate = (reply: string) => {
      const after = applyDefaults({ ...answers, [name]: reply }, offer);
      const unlisted = mayBeOther ? [] : validateChoice(choices, reply);
      const refused = unlisted.length > 0 ? unlisted : (QUESTIONS[name].validate?.(reply, offer, after) ?? []);
      return refused.length > 0 ? refused : validateAnswers(after).filter((one) => !existingProblems.includes(one));
    };
    answers = { ...answers, [name]: await promptUntilValid(terminal, QUESTIONS[name].text, choices, validate) };
  }
  return complete(answers, offer);
}

/** Asks until the answer is valid. */
export async function promptUntilValid(
  terminal: Pick<Terminal, "prompt" | "print">,
  text: string,
  choices: readonly Choice[],
  validate: (reply: string) => readonly string[],
): Promise<string> {
  const [first] = choices;
  const values = choices.map(({ value }) => value);
  const isList = choices.length > 1;
  const hint = first === undefined || first.about === "" ? "" : `\n  ${first.about}`;
  if (isList) terminal.print(`\n${text}:\n${formatChoices(choices)}`);
  const proposal = first === undefined || first.value === "" ? "" : ` [${first.value}]`;
  for (let emptyReplies = 0; ;) {
    const input = await terminal.prompt(isList ? "Number or name [1]:" : `\n${text}${hint}${proposal}:`);
    // Numbers select from a list only.
    const numbered = isList && !values.includes(input) ? values[Number(input) - 1] : undefined;
    const reply = input === "" ? (first?.value ?? "") : (numbered ?? input);
    const problems = validate(reply);
    if (problems.length === 0) return reply;
    if (input === "" && ++emptyReplies === MAX_EMPTY_REPLIES)
      throw new Failure(`nothing is written, since a question has no valid answer:\n${text}: ${problems.join("\n")}`);
    terminal.print(problems.join("\n"));
  }
}

function formatChoices(choices: readonly Choice[]): string {
  const rows = choices.slice(0, MAX_SHOWN).map(({ value, about }, i) => [`  ${i + 1}`, value, about].map(toPrintable));
  const rest = choices.length - MAX_SHOWN;
  return `${formatTable(rows)}${rest > 0 ? `\n      and ${rest} more, by name` : ""}`;
}
