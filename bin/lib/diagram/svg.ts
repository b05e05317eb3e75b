import type { Box, Line } from "./blocks";
import type { Change, Diagram } from "./diagram";
import { type Arrow, layOutDiagram } from "./drawing";

/** Fill and border of boxes, and the colour of text, by class: on white paper, and on black. */
const COLOURS: readonly (readonly [selector: string, light: string, dark: string])[] = [
  [".paper", "fill:#fff;stroke:#d1d9e0", "fill:#0d1117;stroke:#3d444d"],
  [".outside", "fill:#f6f8fa;stroke:#afb8c1", "fill:#151b23;stroke:#656c76"],
  [".network", "fill:none;stroke:#8c959f", "fill:none;stroke:#656c76"],
  [".balancer", "fill:#fff5e6;stroke:#d9822b", "fill:#2a1f10;stroke:#c9803a"],
  [".control-plane", "fill:#eaf3ff;stroke:#3b82d6", "fill:#10233d;stroke:#4d8fdc"],
  [".worker", "fill:#effaf4;stroke:#3f9b6c", "fill:#10281c;stroke:#429a6b"],
  [".zone", "fill:#fff;fill-opacity:0.6", "fill:#0d1117;fill-opacity:0.5"],
  [".machine", "fill:#fff;stroke:#c5cdd5", "fill:#0d1117;stroke:#4b535d"],
  [".plain,.strong", "fill:#1f2328", "fill:#f0f6fc"],
  [".muted", "fill:#59636e", "fill:#a8b1bb"],
  [".arrow", "stroke:#59636e", "stroke:#a8b1bb"],
  [".tip", "fill:#59636e", "fill:#a8b1bb"],
  ["text .added", "fill:#116329", "fill:#56d364"],
  ["text .removed", "fill:#b3202a", "fill:#ff8a80"],
  ["text .changed", "fill:#7d4e00", "fill:#e3b341"],
  ["rect.added", "stroke:#1a7f37", "stroke:#3fb950"],
  ["rect.removed", "stroke:#cf222e", "stroke:#f85149"],
  ["rect.changed", "stroke:#9a6700", "stroke:#d29922"],
];

const renderRules = (theme: 1 | 2): string => COLOURS.map((row) => `${row[0]}{${row[theme]}}`).join("\n");

/** Style sheet for light and dark mode. It loads no other resources. */
const STYLE = `text{font-family:system-ui,-apple-system,"Segoe UI",Roboto,Helvetica,Arial,sans-serif;white-space:pre}
.strong{font-weight:600}
.arrow{fill:none;stroke-width:1.5}
.network{stroke-dasharray:5 4}
.removed{text-decoration:line-through}
rect.added,rect.changed{stroke-width:2.5}
rect.removed{stroke-width:2;stroke-dasharray:3 3}
${renderRules(1)}
@media (prefers-color-scheme:dark){
${renderRules(2)}
}`;

/** A diagram as an SVG file, which needs no fonts, no scripts and no other resources. */
export function renderDiagram(diagram: Diagram): string {
  const { width, height, boxes, lines, arrows } = layOutDiagram(diagram);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" xml:space="preserve">`,
    `<title>${escapeXml(formatTitle(diagram))}</title>`,
    `<style>\n${STYLE}\n</style>`,
    `<marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8" markerUnits="userSpaceOnUse" orient="auto"><path class="tip" d="M0 0 8 4 0 8z"/></marker>`,
    `<rect class="paper" x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8"/>`,
    ...boxes.map(renderBox),
    ...arrows.map(renderArrow),
    ...lines.map(renderText),
    "</svg>\n",
  ].join("\n");
}

/** Escapes text for XML; cluster files cannot contain characters that XML forbids. */
export const escapeXml = (text: string): string => text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);

const round = (pixels: number): string => String(Math.round(pixels * 10) / 10);

const formatClass = (style: string, change?: Change): string => (change === undefined ? style : `${style} ${change}`);

const renderBox = ({ x, y, width, height, style, change }: Box): string =>
  `<rect class="${formatClass(style, change)}" x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}" rx="5"/>`;

const renderArrow = (arrow: Arrow): string =>
  `<path class="arrow" marker-end="url(#tip)" d="M${arrow.map(([x, y]) => `${round(x)} ${round(y)}`).join(" ")}"/>`;

const renderText = ({ x, y, size, spans }: Line): string =>
  `<text x="${round(x)}" y="${round(y)}" font-size="${size}">${spans
    .map(({ text, style, change }) => `<tspan class="${formatClass(style, change)}">${escapeXml(text)}</tspan>`)
    .join("")}</text>`;

/** Title for screen readers. */
const formatTitle = ({ name, isDifference, pools }: Diagram): string =>
  `${isDifference ? "What changes in the" : "The"} cluster ${name.text}: ${pools
    .map(({ key, facts }) => `${key} ${facts[0]?.text ?? ""}`)
    .join(", ")}`;
