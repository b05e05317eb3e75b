import { printable } from "../../../constructs/config/reader/characters";
import { columns } from "../cli/format";
import { type Choice, notAmong } from "./choices";
import type { Offer } from "./offer";
import { type Answers, complete, isOpen, QUESTIONS } from "./questions";
import type { Terminal } from "./terminal";

/** Number of choices shown; others can be entered by name. */
const SHOWN = 12;

/**
 * Asks for every answer that is not given and has more than one possible value. `validateAnswers` returns the problems of the resulting
 * cluster file, so that an invalid answer is asked again at once.
 */
export async function interview(
  terminal: Pick<Terminal, "ask" | "say">,
  offer: Offer,
  given: Partial<Answers>,
  objections: (answers: Answers) => readonly string[],
): Promise<Answers> {
  if (offer.project !== undefined) terminal.say(`The proposed values exist in ${printable(offer.project)}.`);
  terminal.say("Enter accepts the value in brackets; nothing is written before the last answer.");
  let answers = given;
  for (const name of Object.keys(QUESTIONS) as (keyof Answers)[]) {
    const before = complete(answers, offer);
    const choices = QUESTIONS[name].choices(offer, before);
    const mayBeOther = isOpen(name, offer);
    if (given[name] !== undefined || choices.length < (mayBeOther ? 1 : 2)) continue;
    const known = objections(before);
    const objection = (answer: string) => [
      ...(mayBeOther ? [] : notAmong(choices, answer)),
      ...objections(complete({ ...answers, [name]: answer }, offer)).filter((one) => !known.includes(one)),
    ];
    answers = { ...answers, [name]: await answerTo(terminal, QUESTIONS[name].text, choices, objection) };
  }
  return complete(answers, offer);
}

/** Asks until the answer is valid. */
export async function answerTo(
  terminal: Pick<Terminal, "ask" | "say">,
  text: string,
  choices: readonly Choice[],
  objection: (answer: string) => readonly string[],
): Promise<string> {
  const [first] = choices;
  const values = choices.map(({ value }) => value);
  const isList = choices.length > 1;
  const hint = first === undefined || first.about === "" ? "" : `\n  ${first.about}`;
  if (isList) terminal.say(`\n${text}:\n${listOf(choices)}`);
  for (;;) {
    const said = await terminal.ask(isList ? "Number or name [1]:" : `\n${text}${hint} [${first?.value ?? ""}]:`);
    // Numbers select from a list only.
    const numbered = isList && !values.includes(said) ? values[Number(said) - 1] : undefined;
    const answer = said === "" ? (first?.value ?? "") : (numbered ?? said);
    const troubles = objection(answer);
    if (troubles.length === 0) return answer;
    terminal.say(troubles.join("\n"));
  }
}

function listOf(choices: readonly Choice[]): string {
  const rows = choices.slice(0, SHOWN).map(({ value, about }, i) => [`  ${i + 1}`, value, about].map(printable));
  const rest = choices.length - SHOWN;
  return `${columns(rows)}${rest > 0 ? `\n      and ${rest} more, by name` : ""}`;
}
