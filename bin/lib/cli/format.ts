/** Rows of a table for people, each column as wide as its widest cell. */
export function formatTable(rows: readonly (readonly string[])[]): string {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map((cells) => cells[column]?.length ?? 0))) ?? [];
  return rows
    .map((cells) =>
      cells
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}

const MAX_ITEMS = 4;

/** The first few of a list, for people. */
export const formatList = (texts: readonly string[]): string =>
  texts.length <= MAX_ITEMS
    ? texts.join(", ")
    : `${texts.slice(0, MAX_ITEMS).join(", ")} and ${texts.length - MAX_ITEMS} more`;
