import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { getFqdn } from "../lab/cluster";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { findAddress } from "./support/addresses";
import { apply } from "./support/apply";
import { FaultRunner } from "./support/faults";
import { runOnLoadBalancer } from "./support/machines";
import { setRecord } from "./support/records";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const HAPROXY = "null_resource.apply_haproxy_config";
const RECORDS = "null_resource.a_records";
const ONLY_RECORDS = [`-target=${RECORDS}`];
const ANOTHER_PROCESS = "python3 -m http.server 6443";

describe("load balancer and DNS failures time out with a reason, and the next apply resumes", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const problems = new FaultRunner(run);
  let good: ClusterFile;
  /** What leaves out the record, and the control plane with all that needs it. */
  let upToHaproxy: string[];

  step("a cluster file with HAProxy and external DNS is synthesized", async () => {
    const { file } = run;
    good = {
      ...file,
      dns: { kind: "external" },
      controlPlane: { ...file.controlPlane, count: 1 },
      workers: {},
    };
    await run.first.prepare(good);
    upToHaproxy = [RECORDS, findAddress(run.first, /_instance_v2\..*control-plane_0/)].map((one) => `-exclude=${one}`);
  });

  step("if access.ssh excludes the operator, the apply times out and names access.ssh", async () => {
    await problems.expect({
      name: "the load balancer takes SSH from another network only (access.ssh)",
      resource: HAPROXY,
      timeoutSeconds: 15,
      file: {
        ...good,
        access: { ...run.file.access, ssh: ["198.51.100.0/24"] },
        timeouts: { ...good.timeouts, loadBalancer: 15 },
      },
      options: upToHaproxy,
      message:
        /^the load balancer [\d.]+ cannot be reached by SSH after 15s: .*Check access\.ssh.*then apply again; timeouts\.loadBalancer/,
    });
    await problems.applyFix("access.ssh put right", good, upToHaproxy);
  });

  step("with the wrong SSH key, the apply fails and names loadBalancer.sshPrivateKeyFile", async () => {
    const key = join(run.project.directory, "another-key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    await problems.expect({
      name: "loadBalancer.sshPrivateKeyFile is another key",
      resource: HAPROXY,
      timeoutSeconds: 60,
      file: { ...good, loadBalancer: { ...run.file.loadBalancer, sshPrivateKeyFile: key } },
      options: upToHaproxy,
      message: /^the load balancer refuses the SSH key of debian: .*loadBalancer\.sshPrivateKeyFile/,
    });
    await problems.applyFix("the right key", good, upToHaproxy);
  });

  step("if HAProxy rejects its configuration, the apply fails with HAProxy's reason", async () => {
    await runOnLoadBalancer(run.project, "sed -i s/^haproxy:/gone:/ /etc/passwd");
    await problems.expect({
      name: "HAProxy refuses the configuration (the machine has lost the user haproxy)",
      resource: HAPROXY,
      timeoutSeconds: 60,
      file: good,
      options: upToHaproxy,
      message:
        /^the load balancer did not take its configuration: haproxy refuses it: .*user.*Correct that on .*, then apply again/,
    });
    await runOnLoadBalancer(run.project, "sed -i s/^gone:/haproxy:/ /etc/passwd");
    await problems.applyFix("the user is back", good, upToHaproxy);
  });

  step('if another process has HAProxy\'s port, the apply fails with "cannot bind"', async () => {
    await runOnLoadBalancer(run.project, `systemctl stop haproxy; systemd-run --unit=other ${ANOTHER_PROCESS}`);
    await problems.expect({
      name: "another process has port 6443 of the load balancer, and HAProxy does not start",
      resource: HAPROXY,
      timeoutSeconds: 60,
      file: good,
      options: upToHaproxy,
      message: /^the load balancer did not take its configuration: .*cannot bind.*Correct that on .*, then apply again/,
    });
    await runOnLoadBalancer(run.project, "systemctl stop other");
    await problems.applyFix("the process ended", good, upToHaproxy);
    expect(await runOnLoadBalancer(run.project, "systemctl is-active haproxy")).toContain("active");
  });

  step("if the cluster's DNS record is wrong, the apply times out and prints the wrong address", async () => {
    await record(["192.0.2.1"]);
    await problems.expect({
      name: "the record of the cluster's name is wrong",
      resource: RECORDS,
      timeoutSeconds: 15,
      file: { ...good, timeouts: { ...good.timeouts, dns: 15 } },
      options: ONLY_RECORDS,
      message:
        /does not resolve to [\d.]+ after 15s: .* returns 192\.0\.2\.1\. .*apply again later; timeouts\.dns sets the timeout/,
    });
    await record([await neutron.getFloatingIp(run.project.cloud)]);
    await problems.applyFix("the record put right", good, ONLY_RECORDS);
  });

  step("the apply continues when the DNS record is created while it waits", async () => {
    await record([]);
    const address = await neutron.getFloatingIp(run.project.cloud);
    let made: Promise<void> | undefined;
    const { code, seconds } = await apply(
      run.project,
      run.first,
      [...ONLY_RECORDS, `-replace=${RECORDS}`],
      ({ text }) => {
        if (/\(local-exec\): waiting for .* 1\ds of/.test(text)) made ??= record([address]);
      },
    );
    await made;
    expect([code, made]).toEqual([0, expect.anything()]);
    const bound = `${good.timeouts?.dns ?? ""}s`;
    problems.add("the record is made while the apply waits", bound, `${seconds}s`, "-", "nothing: this apply goes on");
  });

  step("a destroy leaves nothing behind", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    await record([]);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    const intro =
      "The time is that of the step which fails, the message is the last line that it prints, and the apply after mending is that of everything up to this step.";
    report("endpoint-failures", good, intro, problems.table);
  });

  /** What the somebody else does: gives the cluster's name these addresses. */
  const record = (addresses: string[]) => setRecord(run.project, getFqdn(run.project), addresses);
});
