import type { ClusterFile } from "../../../constructs/config/cluster";
import { CLUSTER } from "../../lab/cluster";
import type { Run } from "../../lab/run";
import { isReady } from "../../support/kubernetes";
import type { Scenario } from "../../support/scenario";
import { expectApply } from "../support/apply";
import { FaultRunner } from "../support/faults";
import { setPower, waitUntilUnreachable } from "../support/machines";
import { report } from "../support/report";

const BOOTSTRAP = "null_resource.talos_bootstrap";
const READY = "null_resource.nodes_ready";

/** A first apply that times out on nodes, and resumes. It ends with a control plane and a worker that are Ready. */
export function registerNodeFailures(scenario: Scenario, run: Run): void {
  const { step } = scenario;
  const problems = new FaultRunner(run);
  let good: ClusterFile;

  step("one control plane and one worker are created, but not bootstrapped", async () => {
    const { file } = run;
    good = {
      ...file,
      controlPlane: { ...file.controlPlane, count: 1 },
      workers: { general: { ...file.workers.general, count: 1 } },
    };
    await run.first.prepare(good);
    await expectApply(run.project, run.first, [`-exclude=${BOOTSTRAP}`]);
  });

  step(
    "if the first control plane is down at the bootstrap, the apply times out and names timeouts.talosApi",
    async () => {
      const name = `${CLUSTER}-control-plane-0`;
      await setPower(run.project.cloud, name, "stop");
      await waitUntilUnreachable(run.project, name);
      await problems.expect({
        name: "the first control plane is stopped in Nova, and the plan does not look (-refresh=false)",
        resource: BOOTSTRAP,
        timeoutSeconds: 20,
        file: { ...good, timeouts: { ...good.timeouts, talosApi: 20 } },
        options: ["-refresh=false"],
        message:
          /^the Talos API of \S+ does not answer through .* after 20s: .*See the server's console.*then apply again; timeouts\.talosApi/,
      });
      problems.recordFix("the next apply starts the server and bootstraps it, as far as the next trouble");
    },
  );

  step("a timeout while waiting for the Kubernetes API names timeouts.kubernetesApi", async () => {
    await problems.expect({
      name: "timeouts.kubernetesApi is too short",
      resource: BOOTSTRAP,
      timeoutSeconds: 2,
      file: { ...good, timeouts: { ...good.timeouts, kubernetesApi: 2 } },
      message:
        /^https:\/\/[\d.]+:6443 does not answer 200 or 401 after 2s but .*then apply again; timeouts\.kubernetesApi sets the timeout/,
    });
    problems.recordFix("the next apply finds etcd running and goes on, as far as the next trouble");
  });

  step("a timeout while waiting for Ready nodes names timeouts.nodesReady, and a longer wait succeeds", async () => {
    await problems.expect({
      name: "timeouts.nodesReady is too short",
      resource: READY,
      timeoutSeconds: 1,
      file: { ...good, timeouts: { ...good.timeouts, nodesReady: 1 } },
      message:
        /^not every (node|worker) (is Ready|has registered) after 1s: .*then apply again; timeouts\.nodesReady sets the timeout/,
    });
    await problems.applyFix("a longer wait", good);
  });

  step("after the timeouts are fixed, all nodes are Ready and a plan shows no changes", async () => {
    const nodes = await run.first.client().nodes();
    expect([...nodes.values()].map(isReady)).toEqual([true, true]);
    await run.first.expectNoDiff();
    const intro =
      "The time is that of the step which fails, the wait for what comes before its own included; the message is the last line that it prints.";
    report("node-failures", good, intro, problems.table);
  });
}
