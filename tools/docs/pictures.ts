import { readdirSync, readFileSync } from "node:fs";
import { buildDiagram, type Diagram, diffDiagrams } from "../../bin/lib/diagram/diagram";
import { renderDiagram } from "../../bin/lib/diagram/svg";
import { loadConfig, loadText } from "../../constructs/load";
import { renderTerminal } from "./terminal";

/** Directory of the documents' pictures. */
export const PICTURES = "docs/pictures";

/** Changes of the shipped file that `examples/README.md` shows. */
const CHANGES: readonly (readonly [before: string, after: string])[] = [
  ["count: 2", "count: 4"],
  ["kubernetesApi: [192.0.2.0/24]", "kubernetesApi: [192.0.2.0/24, 198.51.100.0/24]"],
  ["talosApi: [192.0.2.0/24]", "talosApi: [192.0.2.7/32]"],
];

/** Every picture that documents show, by the name of its file: the shipped file, what changes in it, each example, and an apply. */
export function renderPictures(): ReadonlyMap<string, string> {
  const shipped = buildDiagram(loadConfig("cluster.yaml"));
  const examples = readdirSync("examples").filter((file) => file.endsWith(".yaml"));
  const diagrams: readonly (readonly [string, Diagram])[] = [
    ["cluster", shipped],
    ["difference", diffDiagrams(shipped, buildDiagram(loadChangedConfig()))],
    ...examples.map((file) => [file.replace(".yaml", ""), buildDiagram(loadConfig(`examples/${file}`))] as const),
  ];
  return new Map([
    ...diagrams.map(([name, diagram]) => [`${name}.svg`, renderDiagram(diagram)] as const),
    ["apply.svg", renderTerminal("npx talos-openstack apply", readFileSync("e2e/own-project/first-apply.txt", "utf8"))],
  ]);
}

/** The shipped file with these changes. */
function loadChangedConfig() {
  const text = readFileSync("cluster.yaml", "utf8");
  return loadText(
    CHANGES.reduce((before, [old, now]) => before.replace(old, now), text),
    "cluster.yaml",
  );
}
