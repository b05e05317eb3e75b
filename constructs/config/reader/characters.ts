/** Characters that are invalid in a cluster file, and safe output of texts that may contain them. */

/** Direction marks, which make text look different from what a program reads. */
const BIDI = "\\u202a-\\u202e\\u2066-\\u2069";

/** Control characters except tab and newline, noncharacters, the replacement for invalid UTF-8, and lone surrogates. */
const INVALID_CHARACTERS = new RegExp(`[\\0-\\b\\v-\\x1f\\x7f-\\x9f${BIDI}\\ufffd-\\uffff\\p{Surrogate}]`, "gu");

/** Invalid characters in a value, each once. */
export const findInvalidCharacters = (text: string): readonly string[] => [
  ...new Set(text.match(INVALID_CHARACTERS) ?? []),
];

/** Invalid character with its first offset in a text, and its number there. */
interface InvalidCharacter {
  readonly character: string;
  readonly offset: number;
  readonly count: number;
}

/** Invalid characters in a file, whose lines may end with a carriage return. */
export function locateInvalidCharacters(file: string): readonly InvalidCharacter[] {
  const found = new Map<string, InvalidCharacter>();
  for (const { 0: character, index: offset } of file.matchAll(INVALID_CHARACTERS)) {
    if (character === "\r" && file[offset + 1] === "\n") continue;
    const known = found.get(character);
    found.set(character, known ? { ...known, count: known.count + 1 } : { character, offset, count: 1 });
  }
  return [...found.values()];
}

/** Error message for an invalid character. */
export function describeInvalidCharacter(character: string): string {
  const name = `U+${toHex(character)}`;
  if (character === "\ufffd") return `contains ${name}, the replacement for invalid UTF-8; save the file as UTF-8`;
  if (new RegExp(`[${BIDI}]`).test(character)) return `contains ${name}, which reorders the text after it; remove it`;
  if (/\p{Surrogate}/u.test(character)) return `contains ${name}, which is half a character; remove it`;
  return `contains the control character ${name}; remove it`;
}

/** Printable text: characters that could control a terminal or reorder the text are escaped. */
export const toPrintable = (text: string): string =>
  text.replace(new RegExp(`[\\p{Cc}\\p{Surrogate}${BIDI}\\u2028\\u2029\\ufeff]`, "gu"), (c) => `\\u${toHex(c)}`);

const toHex = (character: string): string =>
  (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
