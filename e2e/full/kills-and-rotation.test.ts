import { join } from "node:path";
import { CLUSTER, CONTROL_PLANES, NODES, WORKERS } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { createScenario } from "../support/scenario";
import { apply, expectApply } from "./support/apply";
import { expectNodes } from "./support/expect-nodes";
import { killAfterChanges } from "./support/intercept";
import { unlock } from "./support/kill";
import { report, secondsSince } from "./support/report";

const [FIRST = ""] = CONTROL_PLANES;

describe("a cluster keeps its majority through kills, and works after a rotation", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];

  step("one apply brings up three control planes and two workers", async () => {
    await run.first.prepare(run.file);
    const { seconds } = await expectApply(run.project, run.first);
    await expectNodes(run.first.client(), NODES);
    rows.push(["the first apply", seconds, "five nodes are Ready"]);
  });

  step(
    "scaling from three control planes to one completes, although the apply is killed after every change",
    async () => {
      await run.first.synth({ ...run.file, controlPlane: { ...run.file.controlPlane, count: 1 } });
      const start = Date.now();
      const kills = killAfterChanges(join(run.project.directory, "kills"));
      for (let count = 0; ; count++) {
        const aim = (_: unknown, { pid = 0 }: { readonly pid?: number | undefined }) => {
          kills.aimAt(pid);
        };
        const { code, text } = await apply(run.project, run.first, [], aim, kills.env);
        if (code === 0) break;
        if (kills.calls().length <= count) throw new Error(`this apply has failed without a kill:\n${text}`);
        count = kills.calls().length - 1;
        process.stderr.write(`killed after: ${kills.calls().at(-1) ?? ""}\n`);
        await unlock(run.project, run.first);
      }
      expect(kills.calls().filter((call) => /etcd leave|shutdown|delete node/.test(call))).toHaveLength(6);
      await expectNodes(run.first.client(), [FIRST, ...WORKERS]);
      await run.first.expectNoDiff();
      rows.push([
        "three control planes to one, killed after each change",
        secondsSince(start),
        `${kills.calls().length} kills`,
      ]);
    },
  );

  check("after npm run rotate, the Kubernetes API responds and CoreDNS trusts the new CA", async () => {
    const start = Date.now();
    await run.project.commands.run("npm", ["run", "rotate", "--", CLUSTER], { cwd: run.first.directory });
    const seconds = secondsSince(start);
    await expectNodes(run.first.client(), [FIRST, ...WORKERS]);
    expect(
      await run.first.client().kubectl("-n", "kube-system", "logs", "-l", "k8s-app=kube-dns", "--tail=-1"),
    ).not.toContain("failed to verify certificate");
    rows.push(["`npm run rotate`", seconds, "CoreDNS trusts the new CA"]);
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report("kills-and-rotation", run.file, "Three control planes and two workers.", {
      head: ["change", "s", "result"],
      rows,
    });
  });
});
