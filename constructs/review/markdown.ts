import { toPrintable } from "../config/reader/characters";
import type { PlanReview } from "./review";
import { buildTables, formatHeadline, listFindings, type Table } from "./tables";

/** A review for a comment on a change request, in the Markdown of GitHub and GitLab. */
export const reviewMarkdown = (review: PlanReview): string =>
  [
    `### Plan of ${formatHeadline(review)}`,
    listFindings(review)
      .map(({ outcome, about, text, remedy, word }) => {
        const remedies = [
          escapeText(remedy),
          word === null ? "" : `${remedy === "" ? "by" : "to allow it:"} ${renderCode(word)}`,
        ];
        return `- **${outcome}** ${renderCode(about)}: ${escapeText(text)}<br>${remedies.filter(Boolean).join("; ")}`;
      })
      .join("\n"),
    ...buildTables(review).map(renderTable),
  ]
    .filter((part) => part !== "")
    .join("\n\n");

const renderTable = ({ head, rows }: Table): string =>
  [head, head.map(() => "---"), ...rows.map((row) => row.map(escapeText))]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");

/**
 * Text that GitHub and GitLab show unchanged: without emphasis, links, mentions, emoji and references to issues. Plans
 * contain names from the cloud, which other people may have chosen.
 */
const PLAIN = /^(?!.*(?:www\.|:\S|\bGH-))[a-z\d .,:;()/>-]*$/i;

const escapeText = (text: string): string => (PLAIN.test(text) ? text : renderCode(text));

/** Text in a code span has no special meaning, except for characters that end the span or the table cell around it. */
const renderCode = (text: string): string =>
  `\`${toPrintable(text).replace(/[`|]/g, (sign) => `\\u00${sign.charCodeAt(0).toString(16).toUpperCase()}`)}\``;
