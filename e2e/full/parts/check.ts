import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CheckResult } from "../../../bin/lib/cluster/checks";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { OPERATOR } from "../../lab/project";
import type { Run } from "../../lab/run";
import type { ClusterClient } from "../../support/kubernetes";
import type { Scenario } from "../../support/scenario";
import { waitUntil } from "../../support/wait";
import { expectApply } from "../support/apply";
import { addFloatingIp } from "../support/existing-network";
import { report, secondsSince } from "../support/report";

interface Rule {
  readonly id: string;
  readonly protocol: string | null;
  readonly port_range_min: number | null;
}

const noop = () => Promise.resolve();

/** Breaks a control plane and a worker in one way at a time for `npm run check`. It ends with an intact cluster. */
export function registerCheckFaults(scenario: Scenario, run: Run): void {
  const { step, check } = scenario;
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let unreachable: Awaited<ReturnType<typeof addFloatingIp>>;

  /** Runs the command; the checks that need attention, by name with their first reason. */
  const runCheck = async (...options: readonly string[]) => {
    const args = ["bin/run.mjs", "bin/check.ts", "--json", "--timeout=90", ...options];
    const { code, text } = await run.project.commands.attempt("node", args, { cwd: run.first.directory });
    const { checks } = JSON.parse(text.slice(text.indexOf("{"))) as { checks: readonly CheckResult[] };
    const found = checks.filter(({ status }) => status === "attention");
    expect([code, checks]).toEqual([found.length > 0 ? 2 : 0, checks]);
    return new Map(found.map(({ name, troubles }) => [name, troubles[0]?.text ?? ""]));
  };
  const registerFault = (
    what: string,
    name: string,
    reason: RegExp,
    broken: () => Promise<readonly string[]>,
    repair = noop,
  ) => {
    check(`when ${what}, npm run check flags "${name}"`, async () => {
      const options = await broken();
      const start = Date.now();
      try {
        const found = await runCheck(...options);
        rows.push([what, [...found.keys()].join(", "), found.get(name) ?? "", secondsSince(start)]);
        expect(found.get(name)).toMatch(reason);
      } finally {
        await repair();
      }
      await waitUntil("the namespace of the check to go", 180, async () => {
        const left = await client.kubectl("get", "namespaces", "-l", "talos-openstack/check", "-o", "name");
        return left === "" || undefined;
      });
    });
  };
  const kubectl = (...args: string[]) => client.kubectl("-n", "kube-system", ...args);
  /** Selects nodes by a label that none has; null removes the selector. */
  const restrictKubeProxy = (nowhere: string | null) => {
    const patch = { spec: { template: { spec: { nodeSelector: { nowhere } } } } };
    return kubectl("patch", "daemonset/kube-proxy", "-p", JSON.stringify(patch));
  };
  /** Deletes the rules of a port, as somebody might by hand; the next apply makes them again. */
  const close = async (protocol: string, port: number) => {
    const { cloud } = run.project;
    const path = `/v2.0/security-group-rules?project_id=${cloud.projectId}`;
    const { security_group_rules: rules } = await cloud.get<{ security_group_rules: Rule[] }>("network", path);
    const found = rules.filter((rule) => rule.protocol === protocol && rule.port_range_min === port);
    expect(found).not.toEqual([]);
    for (const { id } of found) await cloud.send("DELETE", "network", `/v2.0/security-group-rules/${id}`);
  };
  const apply = async () => {
    await expectApply(run.project, run.first);
  };

  step("npm run check finds no problem in a healthy cluster", async () => {
    const { controlPlane, workers, access } = run.file;
    file = {
      ...run.file,
      controlPlane: { ...controlPlane, count: 1 },
      workers: { general: { ...workers.general, count: 1 } },
      access: { ...access, nodePorts: [`${OPERATOR}/32`] },
    };
    await run.first.prepare(file);
    await apply();
    client = run.first.client();
    expect(await runCheck()).toEqual(new Map());
  });

  registerFault(
    "the port of the kubelets is closed",
    // For logs, the API server uses the connection that it has.
    "kubectl exec",
    /do not run commands: /,
    async () => {
      await close("tcp", 10250);
      return [];
    },
    apply,
  );
  registerFault(
    "the port of the pod network is closed",
    "pod network",
    /do not reach the pod on the next node/,
    async () => {
      await close("udp", 4789);
      return [];
    },
    apply,
  );
  registerFault("the test image is in no registry", "pods", /nothing/, () =>
    Promise.resolve(["--image=docker.io/library/nothing:1"]),
  );
  registerFault("the external name does not exist", "outside DNS", /do not resolve/, () =>
    Promise.resolve([`--outside=nobody.${run.project.zone}`]),
  );
  registerFault("the egress target is unreachable", "way out", /do not connect to/, () =>
    Promise.resolve([`--egress=${OPERATOR}:9`]),
  );
  registerFault(
    "CoreDNS is down",
    "cluster DNS",
    /do not resolve names of the cluster/,
    async () => {
      await kubectl("scale", "deployment/coredns", "--replicas=0");
      await kubectl("wait", "--for=delete", "pod", "-l", "k8s-app=kube-dns", "--timeout=90s");
      return [];
    },
    async () => {
      await kubectl("scale", "deployment/coredns", "--replicas=2");
      await kubectl("rollout", "status", "deployment/coredns", "--timeout=120s");
    },
  );
  registerFault(
    "the default StorageClass has no driver",
    "volumes",
    /no pod can write to a new volume/,
    async () => {
      const storage = {
        apiVersion: "storage.k8s.io/v1",
        kind: "StorageClass",
        provisioner: "nothing.example.org",
        metadata: { name: "nothing", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
      };
      const path = join(run.project.directory, "storage-class.json");
      writeFileSync(path, JSON.stringify(storage));
      await client.kubectl("apply", "-f", path);
      return [];
    },
    async () => {
      await client.kubectl("delete", "storageclass", "nothing");
    },
  );
  registerFault(
    "a Service's external address is unreachable",
    "load balancers",
    /does not answer this machine/,
    async () => {
      unreachable = await addFloatingIp(run.project.cloud);
      void giveAddress(unreachable.address);
      return [];
    },
    async () => {
      await run.project.cloud.send("DELETE", "network", `/v2.0/floatingips/${unreachable.id}`);
    },
  );
  registerFault(
    "kube-proxy runs on no node",
    "Services",
    /do not reach a Service by its name/,
    async () => {
      await restrictKubeProxy("true");
      await kubectl("wait", "--for=delete", "pod", "-l", "k8s-app=kube-proxy", "--timeout=90s");
      return [];
    },
    async () => {
      await restrictKubeProxy(null);
      await kubectl("rollout", "status", "daemonset/kube-proxy", "--timeout=120s");
    },
  );

  check("npm run check finds no problem once the faults are repaired", async () => {
    expect(await runCheck()).toEqual(new Map());
  });

  scenario.record(() => {
    report("check", file, "A control plane and a worker with Flannel, broken in one way at a time.", {
      head: ["what is broken", "what needs attention", "what is said of it", "seconds"],
      rows,
    });
  });

  /** Plays a controller that gives the Service of the check an address. */
  async function giveAddress(ip: string): Promise<void> {
    const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip }] } } });
    for (let tries = 0; tries < 30; tries++) {
      const path = 'jsonpath={range .items[?(@.metadata.name=="public")]}{.metadata.namespace}{end}';
      const namespace = await client.kubectl("get", "services", "--all-namespaces", "-o", path);
      if (namespace !== "") {
        await client.kubectl("-n", namespace, "patch", "service/public", "--subresource=status", "-p", status);
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }
}
