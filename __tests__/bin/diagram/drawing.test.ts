import { type Diagram, diagramOf } from "../../../bin/lib/diagram/diagram";
import { difference } from "../../../bin/lib/diagram/difference";
import { type Drawing, drawingOf } from "../../../bin/lib/diagram/drawing";
import { textWidth } from "../../../bin/lib/diagram/text";
import { good } from "../../config/good";
import { CLUSTERS, loadBalancer, pool } from "../../support/clusters";
import { fileWith } from "../../support/synth";

interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const shipped = () => diagramOf(fileWith({}));
const LONG = "W".repeat(255);

const DIAGRAMS: readonly (readonly [string, () => Diagram])[] = [
  ...CLUSTERS.map(([name, file]) => [name, () => diagramOf(file())] as const),
  ...CLUSTERS.map(
    ([name, file]) => [`the diff of ${name}`, () => difference(shipped(), diagramOf(file()))] as const,
  ),
  [
    "a cluster with the longest names, in many zones",
    () =>
      diagramOf(
        fileWith({
          loadBalancer: loadBalancer({ flavor: LONG, network: LONG, zone: LONG }),
          controlPlane: { ...good.controlPlane, flavor: "大".repeat(255), zones: [LONG, "b", "c", "d", "e"] },
          workers: { ["w".repeat(40)]: pool({ count: 200, zones: ["b"] }) },
        }),
      ),
  ],
];

const right = ({ x, width }: Area) => x + width;
const bottom = ({ y, height }: Area) => y + height;
const isWithin = (inner: Area, outer: Area) =>
  inner.x >= outer.x && inner.y >= outer.y && right(inner) <= right(outer) && bottom(inner) <= bottom(outer);
const isApart = (one: Area, other: Area) =>
  right(one) <= other.x || right(other) <= one.x || bottom(one) <= other.y || bottom(other) <= one.y;

const textsOf = ({ lines }: Drawing): readonly Area[] =>
  lines.map(({ x, y, size, spans }) => ({
    x,
    y: y - size * 0.8,
    width: spans.reduce((sum, span) => sum + textWidth(span, size), 0),
    height: size,
  }));

/** The straight pieces of arrows, as areas without a width. */
const strokesOf = ({ arrows }: Drawing): readonly Area[] =>
  arrows.flatMap((points) =>
    points.slice(1).map(([x, y], i) => {
      const [fromX, fromY] = points[i] ?? [x, y];
      return { x: Math.min(x, fromX), y: Math.min(y, fromY), width: Math.abs(x - fromX), height: Math.abs(y - fromY) };
    }),
  );

describe.each(DIAGRAMS)("%s", (_, diagram) => {
  const drawing = drawingOf(diagram());
  const texts = textsOf(drawing);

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
    expect(texts.filter((text) => strokesOf(drawing).some((stroke) => !isApart(text, stroke)))).toEqual([]);
  });
});

test("the diagram does not truncate an IPv6 network", () => {
  const network = "2001:db8:1234:5678:9abc:def0:1234:5678/128";
  const access = { kubernetesApi: [network], talosApi: [network] };
  const drawing = drawingOf(diagramOf(fileWith({ loadBalancer: loadBalancer({ ipv6: true }), access })));
  expect(drawing.lines.flatMap(({ spans }) => spans.map(({ text }) => text))).toEqual(
    expect.arrayContaining([network, "6443 kubernetes-api"].map((text) => expect.stringContaining(text) as string)),
  );
});
