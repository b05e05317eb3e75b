import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdktf";
import type { Construct } from "constructs";
import type { ClusterFile } from "../constructs/config/cluster";
import { readSchema, SCHEMAS_DIRECTORY } from "../tools/bindings/schema";
import { CLUSTERS, buildPool } from "./support/clusters";
import { findSchemaProblems } from "./support/provider-schema";
import { ROOT } from "./support/root";
import {
  findAll,
  createClusterStack,
  loadFileAt,
  buildFile,
  findOnly,
  type StackJson,
  synthCluster,
} from "./support/synth";

let json: StackJson;
beforeAll(() => {
  json = synthCluster(loadFileAt("cluster.yaml"));
});

const synthBackend = (state: ClusterFile["state"]) => synthCluster(buildFile({ state })).terraform?.["backend"];

describe("stable names in the stack", () => {
  test("the stack's variables are the two directories, protect and the file's hash, with their defaults", () => {
    expect(json.variable).toEqual({
      cluster_file_sha256: {
        type: "string",
        default: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
        description: expect.any(String) as string,
      },
      kubeconfigs_dir: {
        type: "string",
        default: "../../../kubeconfigs",
        description: expect.any(String) as string,
      },
      talosconfig_dir: {
        type: "string",
        default: "../../../talosconfig/demo",
        description: expect.any(String) as string,
      },
      protect: { type: "bool", default: true, nullable: false, description: expect.any(String) as string },
    });
  });

  test("the stack's locals hold the API endpoint, the load balancer's address and the cluster's FQDN", () => {
    expect(json.locals).toMatchObject({
      cluster_fqdn: "demo.k8s.example.org",
      api_endpoint: "${local.cluster_fqdn}",
      lb_ip: expect.stringMatching(/^\$\{openstack_networking_floatingip_v2\.[\w-]+\.address\}$/) as string,
    });
  });

  test("the main null_resources have readable names without a hash", () => {
    expect(Object.keys(findAll(json, "null_resource"))).toEqual(
      expect.arrayContaining(["a_records", "apply_haproxy_config", "talos_bootstrap", "talos_secrets"]),
    );
  });

  test("the bootstrap waits for the DNS gate and the load balancer's configuration", () => {
    expect(findOnly(json, "null_resource", "talos_bootstrap")["depends_on"]).toEqual(
      expect.arrayContaining(["null_resource.a_records", "null_resource.apply_haproxy_config"]),
    );
  });
});

describe("outputs", () => {
  test("the outputs list the API endpoint, the load balancer's address, the nodes and the config files", () => {
    const { output = {} } = json;
    expect(Object.keys(output).sort()).toEqual([
      "api_endpoint",
      "kubeconfig",
      "load_balancer_address",
      "manifests",
      "nodes",
      "rollout",
      "talosconfig",
      "usage",
    ]);
    expect(output).toMatchObject({
      api_endpoint: { value: "https://${local.api_endpoint}:6443" },
      load_balancer_address: { value: "${local.lb_ip}" },
      talosconfig: { value: "${var.talosconfig_dir}/talosconfig" },
      kubeconfig: { value: "${var.kubeconfigs_dir}/kubeconfig-demo.k8s.example.org" },
    });
    expect(Object.keys(output["nodes"]?.["value"] as object).sort()).toEqual([
      "demo-control-plane-0",
      "demo-control-plane-1",
      "demo-control-plane-2",
      "demo-general-0",
      "demo-general-1",
    ]);
  });

  test("the rollout output summarizes the versions and the machine config of each node", () => {
    const file = buildFile({
      talos: { version: "v1.13.9" },
      kubernetes: { version: "v1.36.3" },
      image: { schematic: { extensions: ["siderolabs/gvisor"] } },
      workers: { general: buildPool({ replace: { "demo-general-0": 2 } }) },
    });
    expect(synthCluster(file).output?.["rollout"]?.["value"]).toMatchObject({
      "demo-control-plane-0": expect.stringMatching(
        /^Talos v1\.13\.9, schematic \w{8}, Kubernetes v1\.36\.3, machine config \w{8}$/,
      ) as string,
      "demo-general-0": expect.stringMatching(/, machine config \w{8}, server 2$/) as string,
    });
  });

  test("the manifests output lists what is installed in Kubernetes, with versions", () => {
    const file = buildFile({
      cni: { cilium: { version: "1.20.5" } },
      manifests: {
        metricsServer: false,
        extra: ["https://user:pass@example.org/v1.4.0/crds-v1.4.0.yaml?token=abc", "https://example.org/main/a.yaml"],
        pinned: [{ url: "https://example.org/1.2/b.yaml", sha256: "0a1b2c3d".repeat(8) }],
      },
    });
    expect(synthCluster(file).output?.["manifests"]?.["value"]).toEqual({
      "kubelet-serving-cert-approver": expect.stringMatching(/^\d+\.\d+\.\d+, manifest \w{8}$/) as string,
      cilium: expect.stringMatching(/^1\.20\.5, Job cilium-install-\w{8}$/) as string,
      "example.org/*/crds-*.yaml": "v1.4.0",
      "example.org/main/a.yaml": "unversioned",
      "example.org/*/b.yaml": "1.2, sha256 0a1b2c3d",
    });
  });

  test("no output reads a file, contains a secret or is marked sensitive", () => {
    for (const output of Object.values(json.output ?? {})) {
      expect(output).not.toHaveProperty("sensitive");
      expect(JSON.stringify(output)).not.toMatch(/\bfile|secret|key|token|BEGIN/i);
    }
  });
});

describe("the backend", () => {
  test("the default backend is a local file at a relative path", () => {
    expect(synthBackend(undefined)).toEqual({ local: { path: "../../../terraform.demo.tfstate" } });
    expect(json.terraform?.["backend"]).toEqual({ local: { path: "../../../terraform.demo.tfstate" } });
  });

  test("the S3 backend for a store other than AWS uses path style and skips the AWS-only checks", () => {
    expect(synthBackend({ kind: "s3", endpoint: "https://s3.example.org", bucket: "states" })).toEqual({
      s3: {
        bucket: "states",
        key: "demo/terraform.tfstate",
        region: "us-east-1",
        endpoints: { s3: "https://s3.example.org" },
        use_path_style: true,
        use_lockfile: true,
        skip_region_validation: true,
        skip_credentials_validation: true,
        skip_requesting_account_id: true,
        skip_metadata_api_check: true,
        skip_s3_checksum: true,
      },
    });
  });

  test("the S3 backend for AWS has none of the flags that other stores need", () => {
    expect(
      synthBackend({ kind: "s3", bucket: "states", region: "eu-central-1", encrypt: true, kmsKeyId: "k" }),
    ).toEqual({
      s3: {
        bucket: "states",
        key: "demo/terraform.tfstate",
        region: "eu-central-1",
        use_path_style: false,
        use_lockfile: true,
        encrypt: true,
        kms_key_id: "k",
      },
    });
  });

  test("the S3 backend does not set use_lockfile when lockFile is false", () => {
    const backend = synthBackend({ kind: "s3", endpoint: "https://s3.example.org", bucket: "states", lockFile: false });
    expect(backend).not.toHaveProperty("s3.use_lockfile");
  });

  test("the S3 backend block contains no credentials", () => {
    const backend = synthBackend({ kind: "s3", endpoint: "https://s3.example.org", bucket: "states" });
    expect(JSON.stringify(backend)).not.toMatch(/access_key|secret_key|token|profile/);
  });
});

describe("encryption of the state", () => {
  const synthEncryption = (encryption?: "none" | "migrate" | "required") => {
    const state = { kind: "local" as const, ...(encryption === undefined ? {} : { encryption }) };
    return synthCluster(buildFile({ state })).terraform?.["encryption"];
  };
  const method = "method.aes_gcm.state";
  const keys = "${key_provider.pbkdf2.state}";

  test("state encryption is off by default", () => {
    expect(synthEncryption()).toBeUndefined();
  });

  test('state encryption "required" is enforced for state and plan, and the stack contains no key', () => {
    expect(synthEncryption("required")).toEqual({
      method: { aes_gcm: { state: { keys } } },
      state: { method, enforced: true },
      plan: { method, enforced: true },
    });
  });

  test('state encryption "migrate" falls back to reading an unencrypted state', () => {
    expect(synthEncryption("migrate")).toMatchObject({
      method: { unencrypted: { before: {} } },
      state: { method, fallback: { method: "method.unencrypted.before" } },
      plan: { method, enforced: true },
    });
  });
});

describe("providers", () => {
  test("provider version constraints come from the cluster file, not from the bindings", () => {
    const { terraform } = synthCluster(buildFile({ providers: { openstack: ">= 1.54, < 4", null: "3.2.4" } }));
    expect(terraform?.["required_providers"]).toEqual({
      openstack: { source: "terraform-provider-openstack/openstack", version: ">= 1.54, < 4" },
      null: { source: "null", version: "3.2.4" },
    });
  });

  test("by default, the provider block leaves the cloud and the credentials to the environment", () => {
    expect(json.provider).toEqual({ openstack: [{ max_retries: 5 }], null: [{}] });
  });

  test("the provider block gets the cloud, region, retries and endpoints from the cluster file", () => {
    // The provider puts "networks" and the like right behind an address.
    const endpoints = { network: "https://network.example.org/v2.0", volume: "https://volume.example.org/v3/p1/" };
    const { provider } = synthCluster(
      buildFile({ openstack: { cloud: "example", region: "site-1", provider: { maxRetries: 0, endpoints } } }),
    );
    expect(provider?.["openstack"]).toEqual([
      {
        cloud: "example",
        region: "site-1",
        max_retries: 0,
        endpoint_overrides: {
          network: "https://network.example.org/v2.0/",
          volumev3: "https://volume.example.org/v3/p1/",
        },
      },
    ]);
  });
});

test("every taggable resource gets the cluster's tag, followed by the tags of the cluster file", () => {
  const stack = synthCluster(
    buildFile({ openstack: { tags: ["team-a"] }, network: { create: { externalNetwork: "public" } } }),
  );
  const tagged = Object.entries(stack.resource ?? {}).flatMap(([type, bodies]) =>
    Object.values(bodies).map((body) => [type, body["tags"]] as const),
  );
  for (const [type, tags] of tagged) {
    const isTaggable =
      !/^null_|^terraform_|servergroup|volume_attach|router_interface|dns_recordset|blockstorage|secgroup_rule/.test(
        type,
      );
    expect({ type, tags }).toEqual({ type, tags: isTaggable ? ["cluster=demo", "team-a"] : undefined });
  }
});

test("no resource is tagged when openstack.tags is false", () => {
  expect(JSON.stringify(synthCluster(buildFile({ openstack: { tags: false } })))).not.toContain('"tags"');
});

test("warnings about the cluster and about the stack become annotations on the matching construct", () => {
  const state = { kind: "s3", bucket: "states", lockFile: false } as const;
  const stack = createClusterStack(
    buildFile({ state, controlPlane: { flavor: "m1.large", count: 1 }, workers: { a: buildPool() } }),
  );
  const warnings = ({ node }: Construct) =>
    node.metadata.filter(({ type }) => type === "@cdktf/warn").map(({ data }) => data as unknown);
  expect(warnings(stack)).toEqual([expect.stringMatching(/^state\.lockFile: /)]);
  expect(warnings(stack.cluster)).toEqual([expect.stringMatching(/^controlPlane\.count: /)]);
});

test("synthesizing the same stack twice gives identical JSON", () => {
  const stack = createClusterStack(loadFileAt("__tests__/fixtures/full.yaml"));
  expect(Testing.synth(stack, true)).toBe(Testing.synth(stack, true));
});

test("two stacks built from the same cluster file give identical JSON", () => {
  const run = () => Testing.synth(createClusterStack(loadFileAt("cluster.yaml")));
  expect(run()).toBe(run());
});

test("the stack's JSON does not contain the repository's path", () => {
  expect(JSON.stringify(json).includes(ROOT)).toBe(false);
});

// The first provider version with what the constructs use, and the newest.
const schemas = readdirSync(SCHEMAS_DIRECTORY).map((file) => readSchema(join(SCHEMAS_DIRECTORY, file)));

test.each(CLUSTERS)("every attribute of %s is one that each provider version takes", (_name, cluster) => {
  const stack = synthCluster(cluster());
  expect(schemas.flatMap((schema) => findSchemaProblems(stack, schema))).toEqual([]);
});
