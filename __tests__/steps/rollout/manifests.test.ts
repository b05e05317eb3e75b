import { isDeepStrictEqual } from "node:util";
import { Cluster } from "../../../runtime/cluster/cluster";
import { getField } from "../../../steps/rollout/field-path";
import { recordInitialManifests } from "../../../steps/rollout/manifests";
import { FakeCluster, type FakeObject } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { type RolloutChanges, runRollout } from "../../support/rollout";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.manifests["11-core-dns"] = [buildObject("v1", "ConfigMap", "coredns")];
  setManifest("v0.9.0");
  // Talos has created them.
  cluster.objects.push(buildDeployment("v0.9.0"), buildObject("v1", "Service", "metrics"));
});
afterEach(() => {
  cluster.operator.leave();
});

const buildObject = (apiVersion: string, kind: string, name: string, rest: object = {}): FakeObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "kube-system", resourceVersion: "7" },
  ...rest,
});
const buildDeployment = (version: string, replicas = 1, args = "--secure") => {
  const containers = [{ name: "metrics", image: `example.org/metrics:${version}`, args: [args] }];
  return buildObject("apps/v1", "Deployment", "metrics", { spec: { replicas, template: { spec: { containers } } } });
};
const setManifest = (...parameters: Parameters<typeof buildDeployment>) => {
  cluster.manifests["99-metrics"] = [buildDeployment(...parameters), buildObject("v1", "Service", "metrics")];
};

const rollOutManifests = (changes?: RolloutChanges) => runRollout(cluster, { only: [], ...changes });
const listApplyCalls = () => cluster.operator.calls.filter((call) => call.includes("--field-manager=talos -f -"));
const getImageAndReplicas = () => {
  const spec = cluster.object("deployment", "metrics")?.["spec"];
  return ['.template.spec.containers[name="metrics"].image', ".replicas"].map((path) => getField(spec, path));
};
const NAME = "Deployment.apps/kube-system/metrics";

describe("syncing installed objects with the control planes' manifests", () => {
  test("only a changed manifest object is applied, once, with Talos' field manager and annotation", async () => {
    await rollOutManifests();
    expect(listApplyCalls()).toEqual([]);
    setManifest("v0.9.1");
    const { output, failure } = await rollOutManifests();
    expect([failure, getImageAndReplicas()]).toEqual([undefined, ["example.org/metrics:v0.9.1", 1]]);
    expect(output).toContain(`applied: ${NAME}\n`);
    expect(cluster.object("deployment", "metrics")?.metadata.annotations).toEqual({
      "config.k8s.io/owning-inventory": "talos-bootstrap-manifests-inventory",
    });
    await rollOutManifests();
    expect(listApplyCalls()).toHaveLength(1);
  });

  test("in a cluster from an older release, manifests from before the first rollout count as applied", async () => {
    cluster.rendered = `${cluster.rendered}  sysctls: {}\n`;
    cluster.after = () => {
      setManifest("v0.9.1");
    };
    expect((await rollOutManifests({ only: ["cp-0"] })).failure).toBeUndefined();
    expect([getImageAndReplicas()[0], listApplyCalls().length]).toEqual(["example.org/metrics:v0.9.1", 1]);
  });

  test("a manifest sync that was killed before it saved its record is finished by the next apply", async () => {
    await rollOutManifests();
    setManifest("v0.9.1");
    cluster.operator.before = (call) => {
      if (call.includes("--field-manager=talos-openstack")) throw new Error("killed");
    };
    expect((await rollOutManifests()).failure).toBe("killed");
    cluster.operator.before = () => undefined;
    expect((await rollOutManifests()).failure).toBeUndefined();
    await rollOutManifests();
    expect([getImageAndReplicas()[0], listApplyCalls().length]).toEqual(["example.org/metrics:v0.9.1", 2]);
  });

  test("a CRD is applied and established before its custom resources", async () => {
    await rollOutManifests();
    cluster.manifests["99-new"] = [
      buildObject("example.org/v1", "Thing", "thing"),
      buildObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", "things.example.org"),
    ];
    const { output } = await rollOutManifests();
    expect(output.match(/applied: .*/g)).toEqual([
      "applied: CustomResourceDefinition.apiextensions.k8s.io/kube-system/things.example.org",
      "applied: Thing.example.org/kube-system/thing",
    ]);
    expect(cluster.operator.calls.join("\n")).toContain("wait --for=condition=Established");
  });

  test("a rollout does not sync Talos' built-in manifests, such as CoreDNS", async () => {
    await rollOutManifests();
    cluster.manifests["11-core-dns"] = [buildObject("v1", "ConfigMap", "coredns", { data: { Corefile: "new" } })];
    await rollOutManifests();
    expect(listApplyCalls()).toEqual([]);
  });

  test("changes to a manifest too large for the record are still detected, by hashes", async () => {
    cluster.manifests["99-large"] = [buildObject("v1", "ConfigMap", "large", { data: { a: "b".repeat(40_000) } })];
    await rollOutManifests();
    await rollOutManifests();
    expect(listApplyCalls()).toEqual([]);
    cluster.manifests["99-large"] = [buildObject("v1", "ConfigMap", "large", { data: { a: "c".repeat(40_000) } })];
    expect((await rollOutManifests()).output).toContain("applied: ConfigMap/kube-system/large");
  });
});

describe("a cluster without a record of its manifests", () => {
  const remember = () =>
    cluster.operator.run(async () => {
      await recordInitialManifests({ cluster: await Cluster.open(cluster.input) });
    });

  test.each(["get secret", "--field-manager=talos-openstack"])(
    "without a manifest record, only a killed rollout's changes are applied after kubectl failed for %s",
    async (command) => {
      cluster.answers.push([command, refusal("connection refused")]);
      expect([(await remember()).failure, cluster.operator.seconds]).toEqual([undefined, 0]);
      setManifest("v0.9.1");
      await remember();
      cluster.answers.pop();
      expect((await rollOutManifests()).failure).toBeUndefined();
      expect([getImageAndReplicas()[0], listApplyCalls().length]).toEqual(["example.org/metrics:v0.9.1", 1]);
      expect(cluster.operator.exists("talos/manifests.before-rollout")).toBe(false);
    },
  );

  test("without a manifest record, a changed object is applied if Talos listed no manifests before the rollout", async () => {
    cluster.answers.push(["get extramanifestsconfig", refusal("no route to host")]);
    await remember();
    cluster.answers.pop();
    setManifest("v0.9.1");
    expect([(await rollOutManifests()).failure, getImageAndReplicas()[0]]).toEqual([
      undefined,
      "example.org/metrics:v0.9.1",
    ]);
  });

  test.each([
    [
      "https://example.org/a.yaml",
      "cannot fetch it; 'talosctl logs controller-runtime' says why. Correct manifests.extra",
    ],
    ["shop", "cannot read it; 'talosctl logs controller-runtime' says why"],
  ])("the manifest %s, which Talos has never loaded, fails the apply", async (name, reason) => {
    cluster.urls = [name];
    expect((await rollOutManifests()).failure).toContain(`does not follow its manifest: control planes ${reason}`);
  });
});

describe("an object that Talos before 1.13 has created or updated", () => {
  const buildManagedFields = (manager: string, operation: string, fieldsV1: object) => ({
    manager,
    operation,
    apiVersion: "apps/v1",
    fieldsV1,
  });
  const EDIT = buildManagedFields("kubectl", "Update", { "f:replicas": {} });
  beforeEach(async () => {
    await rollOutManifests();
    const managedFields = [
      buildManagedFields("talos", "Update", { "f:hostNetwork": {}, "f:env": {} }),
      buildManagedFields("talosctl-linux-amd64", "Update", { "f:image": {} }),
      buildManagedFields("talos", "Apply", { "f:env": { "f:a": {} } }),
      EDIT,
    ];
    Object.assign(cluster.object("deployment", "metrics")?.metadata ?? {}, { managedFields });
    setManifest("v0.9.1");
  });

  test("fields that Talos before 1.13 set by Update are migrated to Apply before the object is applied", async () => {
    let before: unknown;
    cluster.refusals["metrics"] = () => {
      before = cluster.object("deployment", "metrics")?.metadata;
      return undefined;
    };
    expect((await rollOutManifests()).failure).toBeUndefined();
    const fields = { "f:hostNetwork": {}, "f:image": {}, "f:env": { ".": {}, "f:a": {} } };
    expect(before).toHaveProperty("managedFields", [EDIT, buildManagedFields("talos", "Apply", fields)]);
  });

  test.each(["get Deployment.apps", "patch Deployment.apps"])(
    "an object created by Talos before 1.13 is not applied while %s fails",
    async (command) => {
      cluster.answers.push([command, refusal("connection refused")]);
      expect([(await rollOutManifests()).failure, listApplyCalls()]).toEqual([
        expect.stringContaining("refused. Resolve that"),
        [],
      ]);
    },
  );
});

describe("objects edited in Kubernetes", () => {
  /** Simulates kubectl scale, and the conflict that a later apply reports. */
  const scale = (replicas: number) => {
    const live = buildDeployment("v0.9.0", replicas);
    cluster.objects.splice(0, 1, live);
    cluster.refusals["metrics"] = (desired, isForced) => {
      const value = getField(desired, ".spec.replicas");
      if (isForced || value === undefined || isDeepStrictEqual(value, replicas)) return undefined;
      return `error: Apply failed with 1 conflict: conflict with "kubectl" with subresource "scale" using apps/v1: .spec.replicas\nPlease review the fields above--they currently have other managers.`;
    };
  };

  test("an edit made in Kubernetes is kept while the object's manifest is unchanged", async () => {
    await rollOutManifests();
    scale(2);
    await rollOutManifests();
    expect([getImageAndReplicas()[1], listApplyCalls()]).toEqual([2, []]);
  });

  test("an edit made in Kubernetes is kept when another field of the manifest changes", async () => {
    await rollOutManifests();
    scale(2);
    setManifest("v0.9.1");
    const { output, failure } = await rollOutManifests();
    expect(failure).toBeUndefined();
    expect(output).toContain(`${NAME} keeps what was edited in Kubernetes: .spec.replicas`);
    // Without the field, Kubernetes keeps its value.
    expect(getImageAndReplicas()).toEqual(["example.org/metrics:v0.9.1", undefined]);
  });

  test("an edit that conflicts with a manifest change is overwritten only with FORCE_MANIFESTS", async () => {
    await rollOutManifests();
    scale(2);
    setManifest("v0.9.0", 3);
    cluster.manifests["99-other"] = [buildObject("v1", "ConfigMap", "other")];
    expect((await rollOutManifests()).failure).toBe(
      `${NAME} does not follow its manifest: it was edited in Kubernetes where the manifest has changed: .spec.replicas (by kubectl). To lose the edit: FORCE_MANIFESTS="${NAME}" tofu apply; to keep it, see docs/manifests.md`,
    );
    expect([getImageAndReplicas()[1], cluster.object("configmap", "other")]).toEqual([2, expect.anything()]);
    cluster.operator.export({ FORCE_MANIFESTS: NAME });
    expect([(await rollOutManifests()).failure, getImageAndReplicas()[1]]).toEqual([undefined, 3]);
  });
});

describe("a manifest that cannot be applied", () => {
  beforeEach(() => rollOutManifests());

  test.each([
    [
      'The Job "metrics" is invalid: spec.template: Invalid value: {"Env":"hunter2"}: field is immutable',
      `The Job "metrics" is invalid: spec.template: field is immutable. Delete it with 'kubectl delete Deployment metrics --namespace kube-system', then apply again`,
    ],
    [
      'Error from server (NotFound): namespaces "nowhere" not found',
      'Error from server (NotFound): namespaces "nowhere" not found. Correct the manifest, then apply again',
    ],
  ])("a rejected manifest fails with its reason, and the next apply retries it: %s", async (result, reason) => {
    cluster.refusals["metrics"] = ({ kind }) => (kind === "Deployment" ? result : undefined);
    setManifest("v0.9.1");
    expect((await rollOutManifests()).failure).toBe(`${NAME} does not follow its manifest: ${reason}`);
    // It is not forgotten.
    cluster.refusals["metrics"] = () => undefined;
    expect([(await rollOutManifests()).failure, getImageAndReplicas()[0]]).toEqual([
      undefined,
      "example.org/metrics:v0.9.1",
    ]);
  });

  test.each([
    [
      'The Pod "db" is invalid: spec.a: Unsupported value: "hunter2": supported values: "b"',
      "spec.a: Unsupported value",
    ],
    ['The Pod "db" is invalid: \n* spec.a: Duplicate value: "hunter2"\n* spec.b: Too long', "spec.a: Duplicate value"],
    [
      "Error from server: failed to create typed patch object (a/db; /v1, Kind=Secret): .stringData.a: expected string, got &value.valueUnstructured{Value:hunter2}",
      ".stringData.a: expected string",
    ],
    [
      'Error from server (Forbidden): admission webhook "gate" denied the request: hunter2 is weak',
      'admission webhook "gate" denied the request',
    ],
    ["Error from server (BadRequest): hunter2 is no quantity", "(BadRequest)"],
  ])("a rejected manifest is reported without the value, which may be secret: %s", async (result, kept) => {
    cluster.refusals["metrics"] = ({ kind }) => (kind === "Deployment" ? result : undefined);
    setManifest("v0.9.1");
    const { failure = "", output } = await rollOutManifests();
    expect(failure).toContain(
      `${kept} ('kubectl apply --server-side --dry-run=server' with the manifest says more). Correct`,
    );
    expect(failure + output).not.toContain("hunter2");
  });

  test("a new manifest URL that cannot be fetched fails the apply, but a known one only warns", async () => {
    const url = "https://ci:token@example.org/v2.yaml?key=secret";
    cluster.urls = [url];
    setManifest("v0.9.1");
    expect((await rollOutManifests()).failure).toMatch(
      /^example\.org\/v2\.yaml does not follow its manifest: control planes cannot fetch it; .* says why\. Correct manifests\.extra/,
    );
    expect(getImageAndReplicas()[0]).toBe("example.org/metrics:v0.9.1");
    cluster.manifests[`99-${url}`] = [];
    expect((await rollOutManifests()).failure).toBeUndefined();
    Reflect.deleteProperty(cluster.manifests, `99-${url}`);
    const { output, failure } = await rollOutManifests();
    expect([failure, output]).toEqual([
      undefined,
      expect.stringContaining("warning: what example.org/v2.yaml installs may be missing or outdated, since"),
    ]);
  });

  test("an object of a kind that the cluster does not know yet is left to Talos, which tries again", async () => {
    cluster.refusals["thing"] = () => 'error: no matches for kind "Thing" in version "example.org/v1"';
    cluster.manifests["99-new"] = [buildObject("example.org/v1", "Thing", "thing")];
    expect(await rollOutManifests()).toEqual({
      failure: undefined,
      output: expect.stringContaining("is created by Talos as soon as the cluster knows its kind") as string,
    });
  });

  test.each([
    ["that exists in another version", "example.org/v1beta1", "Deployment", "metrics"],
    ["that is new, of a group of Kubernetes itself", "policy/v1beta1", "PodDisruptionBudget", "new"],
    ["that is new, of a kind that has other versions", "networking.k8s.io/v1beta1", "Ingress", "new"],
  ])("an object %s fails every apply if its apiVersion is not served", async (_, apiVersion, kind, name) => {
    cluster.refusals[name] = () => `error: no matches for kind "${kind}" in version "${apiVersion}"`;
    cluster.manifests["99-metrics"] = [buildObject(apiVersion, kind, name)];
    for (const { output, failure } of [await rollOutManifests(), await rollOutManifests()]) {
      expect(failure).toContain(`the cluster has no ${kind} in ${apiVersion}. Correct the manifest`);
      expect(output).not.toContain("applied: ");
    }
  });

  describe("an admission webhook that is down", () => {
    const DOWN =
      'Error from server (InternalError): Internal error occurred: failed calling webhook "check.example.org": failed to call webhook: Post "https://none.default.svc:443/?timeout=10s": service "none" not found';
    const downFor = (seconds: number) => {
      const end = cluster.operator.seconds + seconds;
      const objects = ["Namespace", "ConfigMap", "Service"].map((kind) => buildObject("v1", kind, "new"));
      cluster.manifests["99-new"] = objects;
      cluster.refusals["new"] = () => (cluster.operator.seconds < end ? DOWN : undefined);
    };

    test("a broken admission webhook is waited for once for all objects, and is named in the error", async () => {
      const start = cluster.operator.seconds;
      downFor(1000);
      expect((await rollOutManifests()).failure).toMatch(
        /new do not follow their manifests: .* Repair the admission webhook "check\.example\.org", or remove/,
      );
      expect(cluster.operator.seconds - start).toBeLessThan(150);
    });

    test("the apply succeeds if a broken admission webhook recovers in time", async () => {
      downFor(60);
      expect([(await rollOutManifests()).failure, cluster.object("service", "new")]).toEqual([
        undefined,
        expect.anything(),
      ]);
    });
  });

  test("a CRD that is never established fails the apply", async () => {
    cluster.answers.push(["condition=Established", refusal("error: timed out waiting for the condition")]);
    cluster.manifests["99-new"] = [buildObject("apiextensions.k8s.io/v1", "CustomResourceDefinition", "a.example.org")];
    expect((await rollOutManifests()).failure).toContain("See 'kubectl describe crd a.example.org'");
  });

  test("the apply fails if the record of applied manifests cannot be read", async () => {
    cluster.answers.push(["get secret", refusal("connection refused")]);
    expect((await rollOutManifests()).failure).toMatch(
      /^the manifests that were applied last cannot be read: connection refused/,
    );
  });
});

describe("a manifest removed from the cluster file", () => {
  const INVENTORY = "talos-bootstrap-manifests-inventory";

  test("objects of a removed manifest stay and are handed to kubectl's field manager, so Flux can adopt them", async () => {
    const buildManagedFields = (manager: string, subresource?: string) => ({
      manager,
      operation: "Apply",
      apiVersion: "apps/v1",
      fieldsV1: {},
      ...(subresource === undefined ? {} : { subresource }),
    });
    const live = buildDeployment("v0.9.0");
    const managedFields = [buildManagedFields("talos"), buildManagedFields("kube-controller-manager", "status")];
    const annotations = { "config.k8s.io/owning-inventory": INVENTORY, a: "b" };
    cluster.objects.splice(0, 1, { ...live, metadata: { ...live.metadata, annotations, managedFields } } as FakeObject);
    const data = { "kube-system_metrics_apps_Deployment": "", "kube-system_coredns__ConfigMap": "" };
    cluster.objects.push(buildObject("v1", "ConfigMap", INVENTORY, { data }));
    await rollOutManifests();
    Reflect.deleteProperty(cluster.manifests, "99-metrics");
    const { output, failure } = await rollOutManifests();
    expect(failure).toBeUndefined();
    expect(output).toContain("delete them if you do not need them: Deployment.apps/kube-system/metrics\n");
    expect(cluster.object("configmap", INVENTORY)).toMatchObject({ data: { "kube-system_coredns__ConfigMap": "" } });
    expect(cluster.object("deployment", "metrics")?.metadata).toMatchObject({
      annotations: { a: "b" },
      managedFields: [buildManagedFields("kube-controller-manager", "status"), buildManagedFields("kubectl")],
    });
    expect((await rollOutManifests()).output).not.toContain("delete them");
  });
});

describe("a change of Cilium's values or version", () => {
  const JOB = "cilium-install-0a1b2c3d";
  const buildJob = (type: string) =>
    buildObject("batch/v1", "Job", JOB, {
      status: { conditions: [{ type, status: "True" }] },
    });
  /** Control planes have a new Job, which ends like this; the agents have started then. */
  const install = async (type: string, started: string, agents: object = {}) => {
    await rollOutManifests();
    const daemonSet = buildObject("apps/v1", "DaemonSet", "cilium", {
      status: { observedGeneration: 2, desiredNumberScheduled: 6, updatedNumberScheduled: 6, ...agents },
    });
    Object.assign(daemonSet.metadata, { generation: 2 });
    const managedFields = ["2026-12-22T10:00:00Z", "2026-12-01T00:00:00Z"].map((time) => ({ manager: "helm", time }));
    const options = buildObject("v1", "ConfigMap", "cilium-config");
    cluster.objects.push(daemonSet, { ...options, metadata: { ...options.metadata, managedFields } } as FakeObject);
    cluster.manifests["99-cilium-install"] = [buildJob(type)];
    const status = { startTime: started };
    cluster.answers.push(["k8s-app=cilium", JSON.stringify({ items: [{ metadata: { name: "cilium-a" }, status }] })]);
    const pods = ["cilium-install-ffff-a", `${JOB}-a`].map((name) => ({
      metadata: { name },
      spec: { nodeName: "cp-1" },
      status: {},
    }));
    const toLog = (...lines: string[]) => lines.map((line) => `2026-12-22T10:00:00Z stderr F ${line}\n`).join("");
    cluster.answers.push(
      ["--selector app.kubernetes.io/instance", JSON.stringify({ items: pods })],
      ["kube-system/cilium-install-ffff-a:helm", toLog("Error: of another Job")],
      [`${JOB}-a:helm`, toLog("Pulled: cilium", "Error: UPGRADE FAILED:", "values don't meet the specifications", "")],
    );
    return await rollOutManifests();
  };
  const countRestarts = () => cluster.operator.calls.filter((call) => call.includes("rollout restart")).length;

  test("a new Cilium install Job loses its rights when it has ended, also with waitForReady: false", async () => {
    await rollOutManifests();
    cluster.objects.push(buildObject("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "cilium-install"));
    cluster.manifests["99-cilium-install"] = [buildJob("Complete")];
    const { failure } = await rollOutManifests({ podNetwork: false });
    expect([failure, cluster.object("clusterrolebinding", "cilium-install")]).toEqual([undefined, undefined]);
  });

  test.each([
    ["restart if they are older than their config", "2026-12-22T09:00:00Z", 1],
    ["do not restart if they started after their config changed", "2026-12-22T10:00:09Z", 0],
  ])("after a Cilium change, the agents %s", async (_, started, count) => {
    expect([(await install("Complete", started)).failure, countRestarts()]).toEqual([undefined, count]);
  });

  test.each([{ updatedNumberScheduled: 5 }, { numberUnavailable: 1 }])(
    "a Cilium change fails the apply while its DaemonSet has %j, unless a node is down",
    async (agents) => {
      const { failure } = await install("Complete", "2026-12-22T10:00:09Z", agents);
      expect(failure).toContain("5 of 6 agents of Cilium are new and ready. See 'kubectl -n kube-system get pods");
      cluster.node("w-2").ready = ["Unknown"];
      expect((await rollOutManifests()).failure).toBeUndefined();
    },
  );

  test("a Cilium change that Helm rejects fails the apply with Helm's message", async () => {
    expect((await install("Failed", "2026-12-22T09:00:00Z")).failure).toBe(
      `Job.batch/kube-system/${JOB} does not follow its manifest: Error: UPGRADE FAILED: values don't meet the specifications. Correct cni.cilium, then apply again`,
    );
    expect(countRestarts()).toBe(0);
  });
});
