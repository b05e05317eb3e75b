/** Width of text. The reader's font is unknown, so text is measured in the widest of the usual ones. */
import type { Change, Fact } from "./diagram";

/** A piece of a line with the same style. */
export interface Span {
  readonly text: string;
  readonly style: "strong" | "plain" | "muted";
  readonly change?: Change | undefined;
}

/** Widths in DejaVu Sans by character, rounded up, in parts of the font size. */
const WIDTHS: readonly (readonly [characters: string, width: number])[] = [
  ["ijlIJ .,:;'|/\\·", 0.34],
  ["frt!()[]-", 0.42],
  ['csz"*_`–', 0.56],
  ["abdeghknopquvxyEFLPSTY0123456789?${}", 0.64],
  ["ABCKRVXZ", 0.7],
  ["DGHNOQU&", 0.79],
  ["w+=<>~#−×→^", 0.84],
  ["mMW@%…", 1],
];
/** Width of every other character; some are as wide as two letters. */
const DEFAULT_WIDTH = 1.3;
/** Maximum ratio of bold to regular letters. */
const BOLD = 1.2;
const CHARACTER_WIDTHS = new Map(
  WIDTHS.flatMap(([characters, width]) => Array.from(characters, (one) => [one, width] as const)),
);

/** Maximum width of a text. */
export const measureText = ({ text, style }: Span, size: number): number =>
  Array.from(text).reduce((sum, one) => sum + (CHARACTER_WIDTHS.get(one) ?? DEFAULT_WIDTH), 0) *
  size *
  (style === "strong" ? BOLD : 1);

/** Shortens a text to a width by leaving out its middle, since names differ at their ends. */
function truncateToFit(span: Span, size: number, width: number): Span {
  if (measureText(span, size) <= width) return span;
  const characters = Array.from(span.text);
  for (let kept = Math.floor((characters.length - 1) / 2); kept > 0; kept -= 1) {
    const text = `${characters.slice(0, kept).join("")}…${characters.slice(-kept).join("")}`;
    if (measureText({ ...span, text }, size) <= width) return { ...span, text };
  }
  return { ...span, text: "…" };
}

/** Space between a name and its description. */
export const GAP: Span = { text: "   ", style: "muted" };

/** Separator of two pieces, which is dropped at the beginning and end of a line. */
const DOT = " · ";

/** Breaks pieces into lines of a maximum width: between pieces, and within those that are wider. */
export function wrapSpans(spans: readonly Span[], size: number, width: number): readonly (readonly Span[])[] {
  const lines: Span[][] = [[]];
  let used = 0;
  const pieces = spans.flatMap((span) =>
    measureText(span, size) <= width ? [span] : span.text.split(/(?<= )/).map((text) => ({ ...span, text })),
  );
  for (const piece of pieces.map((one) => truncateToFit(one, size, width))) {
    const needed = measureText(piece, size);
    if (used > 0 && used + needed > width) {
      if (lines.at(-1)?.at(-1)?.text === DOT) lines.at(-1)?.pop();
      lines.push([]);
      used = 0;
    }
    if (used === 0 && piece.text === DOT) continue;
    lines.at(-1)?.push(piece);
    used += needed;
  }
  return lines.map(mergeSpans);
}

/** Merges adjacent words of the same style. */
const mergeSpans = (words: readonly Span[]): readonly Span[] =>
  words.reduce<readonly Span[]>((line, word) => {
    const last = line.at(-1);
    return last !== undefined && last.style === word.style && last.change === word.change
      ? [...line.slice(0, -1), { ...last, text: last.text + word.text }]
      : [...line, word];
  }, []);

/** Signs of changes, as in a plan of OpenTofu. */
const SIGNS: Readonly<Record<Change, string>> = { added: "+", removed: "−", changed: "~" };

/** A text with the sign of its change. */
export const toSignedSpan = (text: string, style: Span["style"], change?: Change): Span => ({
  text: change === undefined ? text : `${SIGNS[change]} ${text}`,
  style,
  change,
});

/** Facts in a row, separated by dots. */
export const toFactSpans = (facts: readonly Fact[], style: Span["style"] = "muted"): readonly Span[] =>
  facts.flatMap(({ text, was, change }, i) => [
    ...(i === 0 ? [] : [{ text: DOT, style }]),
    toSignedSpan(was === undefined ? text : `${was} → ${text}`, style, change),
  ]);
