import { reviewMarkdown } from "../../constructs/review/markdown";
import { type PlanReview, reviewPlan } from "../../constructs/review/review";
import { good } from "../config/good";
import { buildPool } from "../support/clusters";
import { buildPlan } from "../support/plan";
import { buildFile } from "../support/synth";

const BEFORE = buildFile({ workers: { general: buildPool() } });

test("the Markdown review lists refusals first, then the changes to nodes and ports", () => {
  const after = buildFile({
    workers: { general: buildPool({ count: 3 }) },
    access: { ...good.access, talosApi: ["10.0.0.0/8", "192.0.2.0/24"] },
    review: { allow: { servers: ["demo-general-7"] } },
  });
  expect(reviewMarkdown(reviewPlan(buildPlan(BEFORE, after), after))).toMatchInlineSnapshot(`
    "### Plan of demo: refused; 9 to add, 0 to change, 2 to destroy

    - **refused** \`192.0.2.0/24\`: gets access to the Talos API (port 50000)<br>remove the network from access; to allow it: \`review.allow.apis: [192.0.2.0/24]\`
    - **unused** \`review.allow.servers: demo-general-7\`: this plan does not need it<br>remove it

    | Step | Node | What | Why |
    | --- | --- | --- | --- |
    | 1 | demo-general-2 | new server | new in the file |
    | - | demo-control-plane-0 to 2, demo-general-0 to 1 | no change |  |

    | Port | Before | After |
    | --- | --- | --- |
    | ssh (tcp 22) of the load balancer | 10.0.0.0/8 | 10.0.0.0/8, 192.0.2.0/24 |
    | talos-api (tcp 50000) of the load balancer | 10.0.0.0/8 | 10.0.0.0/8, 192.0.2.0/24 |"
  `);
});

test("the Markdown review merges refusals with the same reason and suggests one allow line", () => {
  const server = (node: string) =>
    [`openstack_compute_instance_v2.cluster_pools_${node}`, "replace_by_request"] as const;
  const replaced = Object.fromEntries([server("general_0"), server("general_1")]);
  const markdown = reviewMarkdown(reviewPlan(buildPlan(BEFORE, BEFORE, { replaced }), BEFORE));
  expect(markdown.match(/\*\*refused\*\*/g)).toHaveLength(1);
  expect(markdown).toContain("`demo-general-0 to 1`: replaced; requested with -replace<br>");
  expect(markdown).toContain("`review.allow.servers: [demo-general-0, demo-general-1]`");
});

// Other rules may be in the same stack, and their descriptions are untrusted.
test.each([
  "<img src=x>",
  "a | b",
  "`x` @somebody",
  "[x](https://example.org)",
  "www.example.org",
  "_a_ :tada: GH-1",
  "a\nb",
  "\u001b[2J",
])("the Markdown review renders text from the cloud as inline code: %j", (text) => {
  const besides = { found: { "ingress-ssh-10-0-0-0-8": { description: text } } };
  const open = buildFile({ workers: { general: buildPool() }, access: { ...good.access, ssh: ["10.0.0.0/8"] } });
  const markdown = reviewMarkdown(reviewPlan(buildPlan(open, open, besides), open));
  const row = markdown.split("\n").find((line) => line.includes("(tcp 22) of the load balancer")) ?? "";
  expect(row).toMatch(/^\| `[^`|]+` \| [^|]+ \| [^|]+ \|$/);
});

test("a review with only the keys of the first release compiles, and is rendered", () => {
  const review: PlanReview = {
    format: 1,
    cluster: "demo",
    status: "well",
    changes: { add: 1, change: 0, destroy: 0 },
    nodes: [],
    access: [],
    lost: [],
    refused: [],
    allowed: [],
    unused: [],
  };
  expect(reviewMarkdown(review)).toBe("### Plan of demo: nothing is refused; 1 to add, 0 to change, 0 to destroy");
});
