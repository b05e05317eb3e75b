import { buildDiagram, type Diagram, diffDiagrams, type Fact } from "../../../bin/lib/diagram/diagram";
import { renderDiagram } from "../../../bin/lib/diagram/svg";
import { good } from "../../config/good";
import { buildPool } from "../../support/clusters";
import { buildFile } from "../../support/synth";

const access = { ...good.access, kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.7/32"] };
const joinTexts = (facts: readonly Fact[]) => facts.map(({ text }) => text).join(", ");

/** Who reaches what from outside. */
const listOutsideTraffic = ({ traffic }: Diagram) =>
  traffic.filter(({ from }) => from === "outside").map(({ key, ports }) => `${key}: ${joinTexts(ports)}`);

/** What is marked in a diagram, wherever it stands. */
function listMarks(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const { key, change, was } = value as Fact;
  const mark = `${change ?? ""} ${key}${was === undefined ? "" : `, was ${was}`}`;
  return [...(change === undefined ? [] : [mark]), ...Object.values(value).flatMap(listMarks)];
}

test("the diagram shows outside networks reaching the load balancer on its security group's ports", () => {
  expect(listOutsideTraffic(buildDiagram(buildFile({ access })))).toEqual([
    "192.0.2.7/32 → load-balancer: 22 ssh, 50000 talos-api",
    "192.0.2.0/24 → load-balancer: 6443 kubernetes-api",
  ]);
});

test("the diagram shows clients reaching both an external load balancer and the control planes", () => {
  const file = buildFile({
    access,
    loadBalancer: { kind: "external", addresses: ["192.0.2.20"], sources: ["10.9.0.0/24"] },
  });
  expect(listOutsideTraffic(buildDiagram(file))).toEqual([
    "192.0.2.0/24 → load-balancer: 6443 kubernetes-api",
    "192.0.2.7/32 → load-balancer: 50000 talos-api",
    "192.0.2.0/24 → control-plane: 6443 kubernetes-api",
    "192.0.2.7/32 → control-plane: 50000 talos-api",
  ]);
});

test("a diagram diff marks only what was added, removed or changed", () => {
  const network = { create: { externalNetwork: "public" } };
  const old = buildFile({ access, network, workers: { general: buildPool({ count: 2 }), old: buildPool() } });
  const now = buildFile({
    network,
    access: { ...access, kubernetesApi: ["198.51.100.0/24"] },
    workers: { general: buildPool({ count: 1, addresses: { "demo-general-0": "10.0.0.9" } }), young: buildPool() },
  });
  expect(listMarks(diffDiagrams(buildDiagram(old), buildDiagram(now)))).toEqual([
    "changed nodes, was 2 × m1.large",
    "changed demo-general-0, was not fixed",
    "removed demo-general-1",
    "removed old",
    "added young",
    "removed 192.0.2.0/24 → load-balancer",
    "added 198.51.100.0/24 → load-balancer",
  ]);
});

test("text from the cluster file is escaped in the SVG", () => {
  const flavor = `</text><script href="x">&'`;
  const svg = renderDiagram(buildDiagram(buildFile({ workers: { general: buildPool({ flavor }) } })));
  expect(svg).toContain(`&#60;/text&#62;&#60;script href="x"&#62;&#38;'`);
  expect(svg.match(/<(?!\/?(svg|title|style|marker|path|rect|text|tspan)\b)/g)).toBeNull();
});
