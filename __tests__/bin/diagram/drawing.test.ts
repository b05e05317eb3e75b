import { buildDiagram, type Diagram, diffDiagrams } from "../../../bin/lib/diagram/diagram";
import { type Drawing, layOutDiagram } from "../../../bin/lib/diagram/drawing";
import { measureText } from "../../../bin/lib/diagram/text";
import { good } from "../../config/good";
import { CLUSTERS, loadBalancer, buildPool } from "../../support/clusters";
import { buildFile } from "../../support/synth";

interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const buildDefaultDiagram = () => buildDiagram(buildFile({}));
const LONG = "W".repeat(255);

const DIAGRAMS: readonly (readonly [string, () => Diagram])[] = [
  ...CLUSTERS.map(([name, file]) => [name, () => buildDiagram(file())] as const),
  ...CLUSTERS.map(
    ([name, file]) => [`the diff of ${name}`, () => diffDiagrams(buildDefaultDiagram(), buildDiagram(file()))] as const,
  ),
  [
    "a cluster with the longest names, in many zones",
    () =>
      buildDiagram(
        buildFile({
          loadBalancer: loadBalancer({ flavor: LONG, network: LONG, zone: LONG }),
          controlPlane: { ...good.controlPlane, flavor: "大".repeat(255), zones: [LONG, "b", "c", "d", "e"] },
          workers: { ["w".repeat(40)]: buildPool({ count: 200, zones: ["b"] }) },
        }),
      ),
  ],
];

const getRight = ({ x, width }: Area) => x + width;
const getBottom = ({ y, height }: Area) => y + height;
const isWithin = (inner: Area, outer: Area) =>
  inner.x >= outer.x &&
  inner.y >= outer.y &&
  getRight(inner) <= getRight(outer) &&
  getBottom(inner) <= getBottom(outer);
const isApart = (one: Area, other: Area) =>
  getRight(one) <= other.x || getRight(other) <= one.x || getBottom(one) <= other.y || getBottom(other) <= one.y;

const listTextAreas = ({ lines }: Drawing): readonly Area[] =>
  lines.map(({ x, y, size, spans }) => ({
    x,
    y: y - size * 0.8,
    width: spans.reduce((sum, span) => sum + measureText(span, size), 0),
    height: size,
  }));

/** The straight pieces of arrows, as areas without a width. */
const listStrokes = ({ arrows }: Drawing): readonly Area[] =>
  arrows.flatMap((points) =>
    points.slice(1).map(([x, y], i) => {
      const [fromX, fromY] = points[i] ?? [x, y];
      return { x: Math.min(x, fromX), y: Math.min(y, fromY), width: Math.abs(x - fromX), height: Math.abs(y - fromY) };
    }),
  );

describe.each(DIAGRAMS)("%s", (_, diagram) => {
  const drawing = layOutDiagram(diagram());
  const texts = listTextAreas(drawing);

  test("a diagram's boxes are nested or disjoint, and lie inside the picture", () => {
    const { boxes } = drawing;
    const picture = { ...drawing, x: 0, y: 0 };
    expect(boxes.filter((box) => !isWithin(box, picture))).toEqual([]);
    const clashes = boxes.flatMap((box, i) =>
      boxes.slice(i + 1).filter((other) => !isApart(box, other) && !isWithin(other, box)),
    );
    expect(clashes).toEqual([]);
  });

  test("a diagram's text overlaps no border, other text or arrow", () => {
    const { boxes } = drawing;
    expect(texts.filter((text) => !isWithin(text, { ...drawing, x: 0, y: 0 }))).toEqual([]);
    expect(texts.filter((text) => boxes.some((box) => !isApart(text, box) && !isWithin(text, box)))).toEqual([]);
    expect(texts.filter((text, i) => texts.slice(i + 1).some((other) => !isApart(text, other)))).toEqual([]);
    expect(texts.filter((text) => listStrokes(drawing).some((stroke) => !isApart(text, stroke)))).toEqual([]);
  });
});

test("the diagram does not truncate an IPv6 network", () => {
  const network = "2001:db8:1234:5678:9abc:def0:1234:5678/128";
  const access = { kubernetesApi: [network], talosApi: [network] };
  const drawing = layOutDiagram(buildDiagram(buildFile({ loadBalancer: loadBalancer({ ipv6: true }), access })));
  expect(drawing.lines.flatMap(({ spans }) => spans.map(({ text }) => text))).toEqual(
    expect.arrayContaining([network, "6443 kubernetes-api"].map((text) => expect.stringContaining(text) as string)),
  );
});
