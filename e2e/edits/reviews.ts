import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import type { PlanReview } from "../../constructs/review/review";
import { CLUSTER } from "../lab/cluster";
import type { Run } from "../lab/run";
import type { Scenario } from "../support/scenario";
import type { EditedFile } from "./cluster";

/** An edit, what of it is refused, and which nodes something happens to. */
interface Reviewed {
  readonly what: string;
  readonly make?: (file: EditedFile) => ClusterFile;
  readonly refused?: readonly string[];
  readonly touched?: readonly string[];
}

const NETWORK = "198.51.100.0/24";

const REVIEWED: readonly Reviewed[] = [
  { what: "an unchanged file" },
  {
    what: "an added worker",
    make: (file) => ({ ...file, workers: { ...file.workers, general: { ...file.workers.general, count: 3 } } }),
    touched: ["general-2"],
  },
  {
    what: "a changed flavor",
    make: (file) => ({ ...file, workers: { ...file.workers, general: { ...file.workers.general, flavor: "other" } } }),
  },
  {
    what: "an API that is open to another network",
    make: (file) => ({
      ...file,
      access: { ...file.access, kubernetesApi: [...file.access.kubernetesApi, NETWORK] },
    }),
    refused: [`apis: ${NETWORK}`],
  },
  {
    what: "a replaced control plane",
    make: (file) => ({
      ...file,
      controlPlane: { ...file.controlPlane, replace: { [`${CLUSTER}-control-plane-1`]: 1 } },
    }),
    touched: ["control-plane-1"],
  },
];

/** Looks at what `npm run review` says of real plans. */
export function registerReviewChecks({ check }: Scenario, run: Run, file: () => EditedFile): void {
  for (const { what, make = (same: EditedFile) => same, refused = [], touched = [] } of REVIEWED) {
    check(`npm run review reports the expected refusals and affected nodes for ${what}`, async () => {
      const { first, project } = run;
      await first.synth(make(file()));
      await first.tofu("plan", "-input=false", "-out=reviewed");
      writeFileSync(join(first.directory, "plan.json"), await first.tofu("show", "-json", "reviewed"));
      const args = ["--import", "tsx", "bin/review.ts", "plan.json", "--json"];
      const { code, text } = await project.commands.attempt("node", args, { cwd: first.directory });
      const review = JSON.parse(text) as PlanReview;
      expect(review.refused.map(({ policy, about }) => `${policy}: ${about}`)).toEqual(refused);
      expect(code).toBe(refused.length > 0 ? 2 : 0);
      const nodes = review.nodes.flatMap(({ node, step }) => (step === null ? [] : [node]));
      expect(nodes).toEqual(touched.map((name) => `${CLUSTER}-${name}`));
    });
  }
}
