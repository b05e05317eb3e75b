import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { registerWorkloadChecks } from "../promises";
import type { ClusterClient } from "../support/kubernetes";
import { listGroupNames } from "../support/neutron";
import { createScenario, type Scenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { report } from "./support/report";

/** What keeps a promise, how it is taken away, and what the check of `npm run e2e -- cluster` says then. */
interface Cause {
  readonly cause: string;
  /** Takes it away; what is not there from the beginning has none. */
  readonly sabotage?: () => Promise<unknown>;
  readonly expectedError: RegExp;
}

/** What is left of the shipped patches: the kubelets ask for certificates, and nobody signs them. */
const PATCHES = {
  cluster: { machine: { kubelet: { extraArgs: { "rotate-server-certificates": "true" } } } },
  controlplane: { machine: { type: "controlplane" } },
};

describe("each workload check fails if the feature that it tests is missing", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: string[][] = [];
  let client: ClusterClient;

  const causes: Readonly<Record<string, Cause>> = {
    "the cluster's CA has signed a serving certificate for every kubelet": {
      cause: "`manifests.kubeletServingCertApprover`",
      expectedError: /^- +Array \[\n- +"system:node:/m,
    },
    "kubectl logs and kubectl exec work for pods on workers": {
      cause: "`manifests.kubeletServingCertApprover`",
      expectedError: /remote error: tls: internal error/,
    },
    "kubectl top shows CPU and memory usage for every node": {
      cause: "`manifests.metricsServer`",
      expectedError: /Metrics API not available/,
    },
    "a pod reaches a Service on another node, by its DNS name and by the node port of each worker": {
      cause: "the Service's pod",
      sabotage: async () => {
        await approveAll();
        await client.kubectl("set", "selector", "service", "web", "app=nobody");
      },
      expectedError: /nc: |command terminated/,
    },
    "a deny-all NetworkPolicy blocks traffic from another node until it is deleted": {
      cause: "Cilium: Flannel knows no policies",
      sabotage: () => client.kubectl("set", "selector", "service", "web", "app=web"),
      expectedError: /the policy to deny/,
    },
    "a node port that is in no access list is open on the node, and closed from outside": {
      cause: "the security group, by a rule that lets everybody in",
      sabotage: async () => {
        const { cloud } = run.project;
        const [group] = [...(await listGroupNames(cloud))].find(([, name]) => name === `${CLUSTER}-nodes`) ?? [];
        const rule = { security_group_id: group, direction: "ingress", ethertype: "IPv4", protocol: "tcp" };
        await cloud.send("POST", "network", "/v2.0/security-group-rules", { security_group_rule: rule });
      },
      expectedError: /^- +false,\n\+ +true,/m,
    },
    "pods resolve cluster names, and external names through the node's resolver": {
      cause: "CoreDNS",
      sabotage: async () => {
        await client.kubectl("scale", "deployment", "coredns", "-n", "kube-system", "--replicas=0");
        // CoreDNS keeps answering while it shuts down.
        await client.wait(90, "--for=delete", "pod", "-n", "kube-system", "-l", "k8s-app=kube-dns");
      },
      expectedError: /no servers could be reached|timed out|refused|can't resolve/,
    },
    "root in a pod with hostUsers: false is an unprivileged user on the node": {
      cause: "`user.max_user_namespaces` of patches/cluster.yaml",
      expectedError: /kernelparamspecs|container not found|not found/,
    },
    "the seccomp profile profiles/audit.json logs a pod's system calls without blocking them": {
      cause: "`seccompProfiles` of patches/cluster.yaml",
      expectedError: /container not found/,
    },
    "the audit log records each request once, without its content, and omits health probes": {
      cause: "`auditPolicy` of patches/controlplane.yaml",
      expectedError: /RequestReceived/,
    },
    "a Talos ServiceAccount in kube-system gets a read-only credential": {
      cause: "`kubernetesTalosAPIAccess` of patches/controlplane.yaml",
      expectedError: /the credential/,
    },
    "a Talos ServiceAccount with another role or in another namespace is refused": {
      cause: "`kubernetesTalosAPIAccess` of patches/controlplane.yaml",
      expectedError: /doesn't have a resource type/,
    },
    "pods on control planes reach the Talos API, and pods on workers do not": {
      cause: "`kubernetesTalosAPIAccess` of patches/controlplane.yaml",
      expectedError: /bad address/,
    },
  };

  step("a cluster is created without the shipped patches and manifests", async () => {
    for (const [name, patch] of Object.entries(PATCHES)) {
      writeFileSync(join(run.first.directory, "patches", `${name}.yaml`), JSON.stringify(patch));
    }
    await run.first.prepare({ ...run.file, manifests: { kubeletServingCertApprover: false, metricsServer: false } });
    await expectApply(run.project, run.first);
    client = run.first.client();
  });

  /** Has each check pass that fails, as its cause says it. */
  const broken: Scenario = {
    ...scenario,
    check: (name, body) => {
      scenario.check(`on a deliberately broken cluster, this check fails: ${name}`, async () => {
        const { cause, sabotage, expectedError } = causes[name] ?? { cause: "", expectedError: /$^/ };
        await sabotage?.();
        const output = await captureFailure(body);
        expect([cause, output]).toEqual([expect.stringMatching(/./), expect.stringMatching(expectedError)]);
        rows.push([name, cause, expectedError.exec(output)?.[0] ?? ""]);
      });
    },
    step: (_, body) => {
      step("without the shipped patches, the Talos ServiceAccount is rejected and plain pods still start", async () => {
        expect(await captureFailure(body)).toContain("talos.dev");
        await client.wait(120, "--for=condition=Ready", "pod/web", "pod/client");
      });
    },
  };
  registerWorkloadChecks(
    broken,
    () => ({ client, directory: run.project.directory }),
    () => run.project,
  );

  step("a destroy leaves nothing behind, and the report covers every broken check", async () => {
    await destroyAndExpectEmpty(run);
    expect(rows.map(([name]) => name).sort()).toEqual(Object.keys(causes).sort());
  });

  scenario.record(() => {
    report(
      "broken-promises",
      run.file,
      "The checks of `npm run e2e -- cluster`, on a cluster that lacks what keeps each promise: all of them fail.",
      { head: ["check", "what was missing", "what the check said"], rows },
    );
  });

  /** Signs what the kubelets wait for, so that the next checks can look into pods. */
  const approveAll = async () => {
    const requests = (await client.kubectl("get", "csr", "-o", "name")).trim().split("\n");
    await client.kubectl("certificate", "approve", ...requests);
  };
});

/** What a test says that fails, without colours. */
async function captureFailure(body: () => void | Promise<void>): Promise<string> {
  try {
    await body();
  } catch (error) {
    return String(error).replace(/\u001b\[\d*m/g, "");
  }
  return "";
}
