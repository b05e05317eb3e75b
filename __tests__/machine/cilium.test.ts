import type { ClusterFile } from "../../constructs/config/cluster";
import { buildCiliumInstall } from "../../constructs/machine/cilium";
import { readShippedDocuments } from "../../constructs/machine/shipped";
import { good } from "../config/good";
import { buildPool } from "../support/clusters";
import { resolveTestConfig } from "../support/synth";

type Cilium = NonNullable<NonNullable<ClusterFile["cni"]>["cilium"]>;
const INSTANCE = "app.kubernetes.io/instance";

interface Job {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly manualSelector: boolean;
    readonly ttlSecondsAfterFinished?: number;
    readonly selector: { readonly matchLabels: Record<string, string> };
    readonly template: {
      readonly metadata: { readonly labels: Record<string, string> };
      readonly spec: {
        readonly containers: readonly { image: string; args: string[]; env: { name: string; value: string }[] }[];
      };
    };
  };
}

const buildJob = (cilium: Cilium = {}, rest: Partial<ClusterFile> = {}): Job => {
  const documents = buildCiliumInstall(resolveTestConfig({ cni: { cilium }, ...rest })) as unknown as (Job & {
    kind: string;
  })[];
  const [found, ...others] = documents.filter(({ kind }) => kind === "Job");
  if (found === undefined || others.length > 0) throw new Error("not one Job");
  return found;
};

const getEnvironment = (of: Job): Record<string, string> =>
  Object.fromEntries(
    of.spec.template.spec.containers.flatMap(({ env }) => env.map(({ name, value }) => [name, value])),
  );

const getValues = (of: Job) => JSON.parse(getEnvironment(of)["CILIUM_VALUES"] ?? "") as Record<string, unknown>;

describe("the Job's name", () => {
  test("the Cilium Job's name matches its selector and its pod label", () => {
    const { metadata, spec } = buildJob();
    expect(metadata.name).toMatch(/^cilium-install-[0-9a-f]{8}$/);
    expect(spec.selector.matchLabels).toEqual({ [INSTANCE]: metadata.name });
    expect(spec.template.metadata.labels).toEqual({ [INSTANCE]: metadata.name });
  });

  test("the Cilium Job is identical for the same input", () => {
    expect(buildJob()).toEqual(buildJob());
    expect(buildJob({ values: { a: 1 } })).toEqual(buildJob({ values: { a: 1 } }));
  });

  // A Job cannot be changed: https://github.com/siderolabs/talos/issues/11603
  test.each<[string, Cilium]>([
    ["version", { version: "1.19.0" }],
    ["chart", { chart: "oci://registry.example.org/cilium" }],
    ["Helm image", { helmImage: "registry.example.org/helm:4.3.0" }],
    ["value", { values: { hubble: { enabled: true } } }],
  ])("the Cilium Job's name changes with a different %s", (_name, cilium) => {
    expect(buildJob(cilium).metadata.name).not.toBe(buildJob().metadata.name);
  });

  test("the default Cilium Job keeps its name across releases, so running clusters keep their Cilium", () => {
    expect(buildJob().metadata.name).toBe("cilium-install-b79caa3b");
  });

  test("the Cilium Job's name is the same for 2 and for 30 workers", () => {
    const of = (count: number) => buildJob({}, { workers: { general: buildPool({ count }) } }).metadata.name;
    expect(of(2)).toBe(of(30));
  });
});

describe("the Job", () => {
  test("the Cilium Job uses a manual selector, since Talos refuses an unchanged Job with a generated one", () => {
    expect(buildJob().spec.manualSelector).toBe(true);
  });

  test("the Cilium Job has no TTL, since Talos before 1.13 would recreate it", () => {
    expect(buildJob().spec).not.toHaveProperty("ttlSecondsAfterFinished");
  });

  test("the Cilium Job's image is pinned by digest, since it runs as cluster-admin", () => {
    for (const { image } of buildJob().spec.template.spec.containers) {
      expect(image).toMatch(/^[a-z0-9./-]+:\d+\.\d+\.\d+@sha256:[0-9a-f]{64}$/);
    }
  });

  test("the Cilium Job defines every variable that its arguments use", () => {
    const [container] = buildJob().spec.template.spec.containers;
    const used = [...(container?.args.join(" ") ?? "").matchAll(/\$\((\w+)\)/g)].map(([, name]) => name);
    expect(used.sort()).toEqual(["CILIUM_CHART", "CILIUM_VALUES", "CILIUM_VERSION"]);
    expect(Object.keys(getEnvironment(buildJob()))).toEqual(expect.arrayContaining(used));
  });

  test("the Cilium Job uses the nodes' proxy, except for localhost", () => {
    const proxy = { http: "http://proxy.example.org:3128" };
    const behind = buildJob({}, { network: { name: "nodes", cidr: "10.20.0.0/24" }, talos: { proxy } });
    expect(getEnvironment(behind)).toMatchObject({
      https_proxy: proxy.http,
      no_proxy: expect.stringMatching(/^localhost,/) as string,
    });
    expect(Object.keys(getEnvironment(buildJob())).filter((name) => name.endsWith("_proxy"))).toEqual([]);
  });

  test("building the Cilium Job does not mutate the shipped manifest", () => {
    const before = structuredClone(readShippedDocuments("manifests/cilium-install.yaml"));
    buildJob({ version: "1.19.0" });
    expect(readShippedDocuments("manifests/cilium-install.yaml")).toEqual(before);
    expect(getEnvironment(buildJob())["CILIUM_VERSION"]).not.toBe("1.19.0");
  });
});

describe("the values", () => {
  test("Cilium and its install Job both reach the API server through KubePrism by default", () => {
    expect(getValues(buildJob())).toMatchObject({ k8sServiceHost: "localhost", k8sServicePort: 7445 });
    expect(getEnvironment(buildJob())).toMatchObject({
      KUBERNETES_SERVICE_HOST: "localhost",
      KUBERNETES_SERVICE_PORT: "7445",
    });
  });

  test.each([
    ["has another port", { port: 7446 }, { k8sServicePort: 7446 }],
    ["is off", { enabled: false }, { k8sServiceHost: "demo.k8s.example.org", k8sServicePort: 6443 }],
  ])("the Cilium Job uses its control plane's own API server if KubePrism %s", (_name, kubePrism, given) => {
    const patches = { global: [{ machine: { features: { kubePrism } } }] };
    expect(getEnvironment(buildJob({ values: given }, { patches }))).toMatchObject({
      KUBERNETES_SERVICE_HOST: "localhost",
      KUBERNETES_SERVICE_PORT: "6443",
    });
  });

  test("Cilium's default values replace kube-proxy", () => {
    expect(getValues(buildJob())["kubeProxyReplacement"]).toBe(true);
  });

  test("Cilium's default values do not request SYS_MODULE, which Talos denies to pods", () => {
    expect(JSON.stringify(getValues(buildJob()))).not.toContain("SYS_MODULE");
  });

  test("Cilium values from the cluster file are merged over the defaults, and lists are replaced", () => {
    const merged = getValues(
      buildJob({
        values: {
          k8sServicePort: 6443,
          bpf: { masquerade: true },
          securityContext: { capabilities: { cleanCiliumState: ["NET_ADMIN"] } },
          hubble: { enabled: true },
        },
      }),
    );
    expect(merged).toMatchObject({
      k8sServicePort: 6443,
      k8sServiceHost: "localhost",
      bpf: { hostLegacyRouting: true, masquerade: true },
      securityContext: { capabilities: { cleanCiliumState: ["NET_ADMIN"] } },
      hubble: { enabled: true },
    });
    expect(merged).toHaveProperty("securityContext.capabilities.ciliumAgent");
  });

  test("Cilium defaults to one operator replica in a single-node cluster", () => {
    const single = { controlPlane: { ...good.controlPlane, count: 1 } };
    expect(getValues(buildJob({}, single))["operator"]).toEqual({ replicas: 1 });
    expect(getValues(buildJob({}, { controlPlane: { ...good.controlPlane, count: 3 } }))).not.toHaveProperty(
      "operator",
    );
    expect(getValues(buildJob({ values: { operator: { replicas: 2 } } }, single))["operator"]).toEqual({ replicas: 2 });
  });
});

describe("for addresses of Services", () => {
  const announced: Partial<ClusterFile> = {
    cloudProvider: { loadBalancers: { kind: "cilium" } },
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
  };

  test("addresses for Services enable Cilium's L2 announcements and raise its API rate limit", () => {
    expect(getValues(buildJob())).not.toHaveProperty("l2announcements");
    expect(getValues(buildJob({}, announced))).toMatchObject({
      l2announcements: { enabled: true },
      k8sClientRateLimit: { qps: 20, burst: 40 },
    });
  });

  test("the cluster file can set the lease duration of Cilium's L2 announcements", () => {
    const given = { l2announcements: { leaseDuration: "3s" } };
    expect(getValues(buildJob({ values: given }, announced))["l2announcements"]).toEqual({
      enabled: true,
      leaseDuration: "3s",
    });
  });
});

test("the Cilium Job gets the chart and the version from the cluster file, without the leading v", () => {
  expect(getEnvironment(buildJob({ version: "v1.19.0", chart: "oci://registry.example.org/cilium" }))).toMatchObject({
    CILIUM_VERSION: "1.19.0",
    CILIUM_CHART: "oci://registry.example.org/cilium",
  });
});

test("the Cilium Job runs the Helm image from the cluster file", () => {
  const images = ({ spec }: Job) => spec.template.spec.containers.map(({ image }) => image);
  expect(images(buildJob({ helmImage: "registry.example.org/helm:4.3.0" }))).toEqual([
    "registry.example.org/helm:4.3.0",
  ]);
});
