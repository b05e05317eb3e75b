import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { getLabDirectory } from "../../lab/directory";
import type { Run } from "../../lab/run";
import type { Scenario } from "../../support/scenario";
import { report, secondsSince } from "../support/report";

/** The special interest groups whose conformance tests run. */
const GROUPS = ["network", "storage", "api-machinery"] as const;

/** What Ginkgo reports of a run. */
interface SuiteReport {
  readonly PreRunStats: { readonly SpecsThatWillRun: number };
  readonly SpecReports: readonly {
    readonly ContainerHierarchyTexts: readonly string[] | null;
    readonly LeafNodeType: string;
    readonly LeafNodeText: string;
    readonly State: string;
    readonly Failure?: { readonly Message: string };
  }[];
}

/** Runs Kubernetes' own conformance tests of networking, storage and the API against the cluster. */
export function registerConformanceTests(scenario: Scenario, run: Run<ClusterFile>): void {
  const rows: (string | number)[][] = [];

  for (const group of GROUPS) {
    scenario.check(`every conformance test of Kubernetes' sig-${group} passes`, async () => {
      const start = Date.now();
      const output = `conformance-${group}.json`;
      const { code, text } = await run.project.commands.attempt(
        "ginkgo",
        [
          ...["--procs=4", "--timeout=40m", "--no-color", "--silence-skips"],
          `--label-filter=Conformance && sig-${group}`,
          `--output-dir=${run.project.directory}`,
          `--json-report=${output}`,
          join(getLabDirectory(), "cache", "bin", "e2e.test"),
          ...["--", `--kubeconfig=${run.first.client().kubeconfig}`, "--provider=skeleton", "--disable-log-dump"],
        ],
        { cwd: run.project.directory },
      );
      if (!text.includes(" Specs in ")) throw new Error(`the suite has not run:\n${text}`);
      const [suite] = JSON.parse(readFileSync(join(run.project.directory, output), "utf8")) as [SuiteReport];
      const specs = suite.SpecReports.filter(({ State }) => State !== "skipped" && State !== "pending");
      const passed = specs.filter(({ LeafNodeType, State }) => LeafNodeType === "It" && State === "passed").length;
      const failures = specs.flatMap(({ ContainerHierarchyTexts, LeafNodeText, State, Failure }) =>
        State === "passed"
          ? []
          : `${[...(ContainerHierarchyTexts ?? []), LeafNodeText].join(" ")}: ${Failure?.Message ?? State}`,
      );
      rows.push([`sig-${group}`, suite.PreRunStats.SpecsThatWillRun, passed, secondsSince(start)]);
      process.stderr.write(`${rows.at(-1)?.join(" | ") ?? ""}\n`);
      expect(failures).toEqual([]);
      // A test that skips itself has not passed, and a filter that finds none proves nothing.
      expect([code, passed]).toEqual([0, suite.PreRunStats.SpecsThatWillRun]);
      expect(passed).toBeGreaterThan(0);
    });
  }

  scenario.record(() => {
    const intro =
      "The tests of `k8s.io/kubernetes/test/e2e` with the label `Conformance`, four at a time, against the shipped file's cluster.";
    report("conformance", run.file, intro, { head: ["group", "tests", "passed", "s"], rows });
  });
}
