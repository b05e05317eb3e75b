import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { renderMachineConfig } from "../../steps/machine-config";
import { generateIncompressible } from "../support/clusters";
import { LoopbackServer } from "../support/loopback";
import { Operator, refusal } from "../support/operator";

const OUTPUT = "talos/nodes/demo-general-0.yaml";

let operator: Operator;
/** Patches in the order in which talosctl merges them, and the config that it makes of them. */
let patches: string[];
let config: string | ReturnType<typeof refusal>;
let validation: string | ReturnType<typeof refusal>;
beforeEach(() => {
  operator = new Operator();
  operator.write("talos/secrets.yaml", "token: 8rqsnr.i6vqzvx9kuww2dnc\n");
  [patches, config, validation] = [[], "version: v1alpha1\n", ""];
  operator.install("talosctl", (args) => {
    if (args[0] === "validate") return validation;
    if (args.includes("talosconfig")) return "";
    patches = args.filter((word) => word.startsWith("@")).map((word) => readFileSync(word.slice(1), "utf8"));
    return config;
  });
});
afterEach(() => {
  operator.leave();
});

const run = (changes: Partial<Parameters<typeof renderMachineConfig>[0]> = {}) =>
  operator.run(() =>
    renderMachineConfig({
      node: "demo-general-0",
      cluster: "demo",
      secrets: "talos/secrets.yaml",
      machineType: "worker",
      endpoint: "demo.example.org",
      endpointAddresses: [],
      sans: ["192.0.2.10", "demo.example.org"],
      kubernetesVersion: "v1.36.3",
      contract: "v1.13",
      secretPatches: [],
      pinnedManifests: [],
      rolePatches: ['{"machine":{"type":"worker"}}', '{"cluster":{"text":"a\\nb \\"c\\""}}'],
      nodePatches: ['{"machine":{"env":{"A":"$HOME `b`"}}}'],
      ownAddresses: [],
      interfaces: [],
      volumes: [],
      images: [],
      registryCredentials: [],
      encryptsDisks: false,
      blocksMetadata: false,
      maxBytes: 65_535,
      output: OUTPUT,
      ...changes,
    }),
  );

test("the machine config is written with mode 600, and no work files are left", async () => {
  const { output, failure } = await run();
  expect([failure, output]).toEqual([
    undefined,
    expect.stringMatching(/ of demo-general-0: \d+ bytes of user data\n$/),
  ]);
  expect([operator.read(OUTPUT), operator.mode(OUTPUT)]).toEqual(["version: v1alpha1\n", "600"]);
  expect(readdirSync("talos/.work")).toEqual([]);
});

test("each patch is passed to talosctl as a separate file, in order and unchanged", async () => {
  await run();
  expect(patches).toEqual([
    '{"machine":{"type":"worker"}}',
    '{"cluster":{"text":"a\\nb \\"c\\""}}',
    '{"machine":{"env":{"A":"$HOME `b`"}}}',
  ]);
});

test("built-in patches are applied before the user's patches", async () => {
  await run({ blocksMetadata: true, endpointAddresses: ["10.0.0.10"] });
  expect(patches.map((text) => (JSON.parse(text) as { kind?: string }).kind)).toEqual([
    "StaticHostConfig",
    "BlackholeRouteConfig",
    undefined,
    undefined,
    undefined,
  ]);
});

test("a machine config renders without any patch", async () => {
  expect(await run({ rolePatches: [], nodePatches: [] })).toMatchObject({ failure: undefined });
  expect(patches).toEqual([]);
});

test("talosctl's command line has names, versions and the secrets' path, but no secret or patch", async () => {
  await run();
  const generate = operator.calls.find((call) => call.includes("--output-types worker")) ?? "";
  expect(generate).toContain("gen config demo https://demo.example.org:6443 --with-secrets talos/secrets.yaml");
  expect(generate).toContain("--additional-sans 192.0.2.10,demo.example.org --kubernetes-version 1.36.3");
  expect(generate).toContain("--output-types worker --output -");
  expect(operator.calls.join("\n")).not.toMatch(/8rqsnr|\{/);
});

test("the content of a rendered machine config is never printed", async () => {
  config = "token: 8rqsnr.i6vqzvx9kuww2dnc\n";
  expect((await run()).output).not.toContain("8rqsnr");
});

describe("a registry with a password", () => {
  const registryCredentials = [{ host: "registry.example.org:5000", file: "keys/of a registry" }];

  test("a registry password is read from its file into the machine config, and is never printed", async () => {
    operator.write("keys/of a registry", 'robot$ci:hunter"2\n');
    const { output, failure } = await run({ registryCredentials });
    expect([failure, JSON.parse(patches[0] ?? "")]).toEqual([
      undefined,
      {
        apiVersion: "v1alpha1",
        kind: "RegistryAuthConfig",
        name: "registry.example.org:5000",
        auth: Buffer.from('robot$ci:hunter"2').toString("base64"),
      },
    ]);
    expect(output + operator.calls.join("\n")).not.toContain("hunter");
  });

  test("a registry password file with Windows line endings gives the same password", async () => {
    operator.write("keys/of a registry", "robot:hunter2\r\n");
    await run({ registryCredentials });
    expect(JSON.parse(patches[0] ?? "")).toMatchObject({ auth: Buffer.from("robot:hunter2").toString("base64") });
  });

  test("a missing or malformed registry password file is named in the error", async () => {
    const { failure } = await run({ registryCredentials });
    expect(failure).toMatch(/^keys\/of a registry cannot be read on this machine; registries names it/);
    operator.write("keys/of a registry", "hunter2\n");
    expect((await run({ registryCredentials })).failure).toBe(
      "keys/of a registry must have one line, user:password; registries names it",
    );
  });
});

describe("a file of patches.secret", () => {
  const file = "keys/registry.yaml";
  const secretPatches = [file];

  test("a patches.secret file is merged last, and its content appears in no command line or error", async () => {
    operator.write(file, "password: hunter2\n");
    expect(await run({ secretPatches })).toMatchObject({ failure: undefined });
    expect(patches.at(-1)).toBe("password: hunter2\n");
    expect(operator.calls.join("\n")).not.toContain("hunter2");
    config = refusal("cannot unmarshal hunter2");
    const { output, failure } = await run({ secretPatches });
    expect(failure).toContain("the files of patches.secret");
    expect(output + (failure ?? "")).not.toContain("hunter2");
  });

  test("a patches.secret file is not quoted when the merged config is invalid", async () => {
    operator.write(file, "password: hunter2\n");
    validation = refusal('1 error occurred:\n\t* invalid key "hunter2"\n');
    expect((await run({ secretPatches })).failure).toBe(
      "the machine config of demo-general-0 is not valid, for a reason that may quote patches.secret; npm run preflight names the patch",
    );
  });

  test("a missing patches.secret file is named in the error", async () => {
    expect((await run({ secretPatches })).failure).toMatch(
      /^keys\/registry\.yaml cannot be read on this machine; patches\.secret/,
    );
  });
});

describe("a manifest of manifests.pinned", () => {
  const MANIFEST = '  # begins with blanks\nkind: Namespace\n\nmetadata: { name: "a: b" }\n';
  const sum = createHash("sha256").update(MANIFEST).digest("hex");

  class Site extends LoopbackServer {
    public manifest = MANIFEST;
    public exists = true;

    protected override answer({ url }: IncomingMessage, _body: string, response: ServerResponse): void {
      response.writeHead(this.exists && url === "/a.yaml?b=$c" ? 200 : 404).end(this.manifest);
    }
  }
  let site: Site;
  beforeEach(async () => {
    site = await new Site().start();
  });
  afterEach(() => {
    site.close();
  });
  const render = () => run({ pinnedManifests: [{ sha256: sum, url: `${site.url}/a.yaml?b=$c` }] });

  test("a pinned manifest with the right checksum is fetched and inlined unchanged", async () => {
    expect(await render()).toMatchObject({ failure: undefined });
    expect(JSON.parse(patches[0] ?? "")).toEqual({
      cluster: { inlineManifests: [{ name: `pinned-${sum.slice(0, 12)}`, contents: MANIFEST }] },
    });
  });

  test("a pinned manifest with the wrong checksum is refused, and no machine config is written", async () => {
    site.manifest = `${MANIFEST}---\nkind: ClusterRoleBinding\n`;
    expect((await render()).failure).toMatch(
      /^the manifest 127\.0\.0\.1:\d+\/a\.yaml is not the one that manifests\.pinned names: .* instead of/,
    );
    expect(operator.exists(OUTPUT)).toBe(false);
  });

  test("a pinned manifest that cannot be fetched is named in the error, with the reason", async () => {
    site.exists = false;
    expect((await render()).failure).toMatch(
      /^the manifest 127\.0\.0\.1:\d+\/a\.yaml cannot be fetched: HTTP 404; make it reachable/,
    );
  });

  test("the error for a pinned manifest that cannot be fetched omits the credentials in its URL", async () => {
    const url = `${site.url.replace("//", "//ci:token@")}/a.yaml?key=secret`;
    site.close();
    const { failure } = await run({ pinnedManifests: [{ sha256: sum, url }] });
    expect(failure).toMatch(/cannot be fetched: GET http:\/\/127\.0\.0\.1:\d+\/a\.yaml: .*ECONNREFUSED/);
    expect(failure).not.toMatch(/token|secret/);
  });
});

test("rendering fails without secrets.yaml, asks to restore it, and creates no new secrets", async () => {
  expect((await run({ secrets: "gone/secrets.yaml" })).failure).toMatch(
    /^gone\/secrets\.yaml is missing, .*restore it from your backup, .*not created again/,
  );
  expect(operator.calls).toEqual([]);
});

test("the error says when talosctl is too old for blocking the metadata service or for an etcd volume", async () => {
  config = refusal('"BlackholeRouteConfig" "v1alpha1": not registered');
  expect((await run({ blocksMetadata: true })).failure).toMatch(/it is older than 1\.13; install the version/);
  [config, validation] = ["", refusal("VolumeConfig/ETCD: only EPHEMERAL is known")];
  expect((await run({ etcdVolumeGiB: 20 })).failure).toMatch(/it is older than 1\.14; install the version/);
});

test("a machine config that talosctl refuses fails the step, and the previous file is kept", async () => {
  operator.write(OUTPUT, "before");
  validation = refusal("1 error occurred:\n\t* no CA key\n");
  expect((await run()).failure).toBe(
    "the machine config of demo-general-0 is not valid: 1 error occurred: * no CA key",
  );
  expect(operator.read(OUTPUT)).toBe("before");
});

test("a machine config too large for user data fails with its size and the limit", async () => {
  config = generateIncompressible(2_000);
  expect((await run({ maxBytes: 1000 })).failure).toMatch(
    /takes \d+ bytes of user data, and the limit is 1000: make its patches smaller/,
  );
  expect(operator.exists(OUTPUT)).toBe(false);
});
