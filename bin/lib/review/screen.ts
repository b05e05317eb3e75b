import { toPrintable } from "../../../constructs/config/reader/characters";
import type { PlanReview } from "../../../constructs/review/review";
import { buildTables, formatHeadline, listFindings } from "../../../constructs/review/tables";
import { formatTable } from "../cli/format";

/** Formats a review for the screen: the changes, then the refused ones with their remedies. */
export function formatReview(review: PlanReview): string {
  const findings = listFindings(review).map(({ outcome, about, text, remedy, word }) => {
    const remedies = [remedy, word === null ? "" : `${remedy === "" ? "by" : "to allow it:"} ${word}`];
    return formatTable([
      [outcome, toPrintable(`${about}: ${text}`)],
      ...remedies.filter(Boolean).map((hint) => ["", toPrintable(hint)]),
    ]);
  });
  const tables = buildTables(review).map(({ head, rows }) =>
    formatTable([head.map((title) => title.toUpperCase()), ...rows.map((row) => row.map(toPrintable))]),
  );
  return [formatHeadline(review), ...tables, ...(findings.length > 0 ? [findings.join("\n")] : [])].join("\n\n");
}
