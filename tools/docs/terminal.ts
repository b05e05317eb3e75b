import { escapeXml } from "../../bin/lib/diagram/svg";

const [COLUMNS, CHARACTER_WIDTH, LINE_HEIGHT, MARGIN] = [130, 7.3, 16, 14];

/** A command and its output, as the picture of a terminal. */
export function renderTerminal(command: string, output: string): string {
  const wrap = new RegExp(`.{1,${COLUMNS}}`, "g");
  const lines = [`$ ${command}`, ...output.trimEnd().split("\n")].flatMap((line) => line.match(wrap) ?? "");
  const width = Math.ceil(Math.max(...lines.map(({ length }) => length)) * CHARACTER_WIDTH) + 2 * MARGIN;
  const height = lines.length * LINE_HEIGHT + 2 * MARGIN;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" xml:space="preserve">`,
    `<title>${escapeXml(command)}</title>`,
    `<style>text{font:12px ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace;fill:#f0f6fc;white-space:pre}</style>`,
    `<rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>`,
    ...lines.map((line, i) => `<text x="${MARGIN}" y="${MARGIN + (i + 0.75) * LINE_HEIGHT}">${escapeXml(line)}</text>`),
    "</svg>\n",
  ].join("\n");
}
