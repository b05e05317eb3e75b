import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { parse } from "yaml";
import { programs } from "../../runtime/exec";
import { api, bootstrap } from "../../steps/bootstrap";
import { FakeCluster, createFakeNode, UNHEALTHY_SERVICE, HEALTHY_SERVICE } from "../support/fake-cluster";
import { refusal } from "../support/operator";
import { ROOT } from "../support/root";
import { createSnapshot } from "../support/snapshot";
import { TALOSCTL_VERSIONS } from "../support/talosctl";

const readPem = (name: string) => readFileSync(join(ROOT, "__tests__/fixtures/cloud", `${name}.pem`));

/** What the Kubernetes API answers through its load balancer; a connection is closed while no API server is there. */
let result: number | "closed" = 401;
const server = createServer({ cert: readPem("certificate"), key: readPem("key") }, (_, response) => {
  response.writeHead(Number(result)).end();
});
server.prependListener("connection", (socket) => {
  if (result === "closed") socket.destroy();
});
beforeAll(() => new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening)));
afterAll(() => server.close());

const PREPARING = ["Preparing", "?", "Running pre state"] as const;
const NEW_WORKER = ["kubelet-client.key.tmp", "kubelet.crt", "kubelet.key"];

let cluster: FakeCluster;
beforeEach(() => {
  result = 401;
  cluster = new FakeCluster();
  jest.replaceProperty(api, "port", (server.address() as AddressInfo).port);
  for (const node of cluster.nodes) {
    if (node.machineType === "controlplane") node.services.etcd = PREPARING;
    else node.files["/var/lib/kubelet/pki"] = NEW_WORKER;
  }
});
afterEach(() => {
  cluster.operator.leave();
});

const run = (changes: Partial<Parameters<typeof bootstrap>[0]> = {}) =>
  cluster.operator.run(() =>
    bootstrap({
      ...cluster.input,
      loadBalancer: "127.0.0.1",
      talosconfig: "talos/talosconfig",
      clusterMarker: "",
      talosApiSeconds: 60,
      kubernetesApiSeconds: 1,
      ...changes,
    }),
  );

/** The bootstrap calls: the node's address and the arguments. */
const listBootstraps = () =>
  cluster.operator.calls.flatMap((call) => / --nodes (\S+ bootstrap\b.*)/.exec(call)?.[1] ?? []);

test("only the first control plane is bootstrapped", async () => {
  expect(await run()).toMatchObject({ failure: undefined });
  expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap"]);
});

describe("the stored state", () => {
  const servers = [0, 1].map((index) => ({ name: `cp-${index}`, id: `server-${index}`, portId: `port-${index}` }));
  const PORTS = servers.map(({ name, portId }) => ["openstack_networking_port_v2", name, portId] as const);
  const SERVERS = servers.map(({ name, id }) => ["openstack_compute_instance_v2", name, id] as const);
  const RECORD = ["openstack_dns_recordset_v2", "api", "zone/record"] as const;
  type Stored = readonly (readonly [type: string, name: string, id: string])[];

  /** Lets the state have these resources, and from a later second on all of them. Returns the second at which etcd begins. */
  const runWith = async (first: Stored, completeAt: number) => {
    const { operator } = cluster;
    operator.install("tofu", () => {
      const stored = operator.seconds < completeAt ? first : [...PORTS, ...SERVERS, RECORD];
      const resources = stored.map(([type, name, id]) => ({
        mode: "managed",
        type,
        name,
        instances: [{ attributes: { name, id } }],
      }));
      return JSON.stringify({ resources });
    });
    let begins: number | undefined;
    operator.before = (call) => {
      if (call.endsWith(" bootstrap")) begins = operator.seconds;
    };
    return { ...(await run({ servers, resources: ["openstack_dns_recordset_v2.api"] })), begins };
  };

  test.each<[string, Stored]>([
    ["their servers", [...PORTS, ...SERVERS, RECORD]],
    ["only their ports, from which a plan imports the servers", [...PORTS, RECORD]],
  ])("etcd begins at once if the stored state of the control planes has %s", async (_, stored) => {
    expect(await runWith(stored, Infinity)).toMatchObject({ failure: undefined, begins: 0 });
  });

  test.each<[string, Stored]>([
    ["lacks the DNS record, which the next apply could not create again", [...PORTS, ...SERVERS]],
    ["lacks the port of a control plane", [...PORTS.slice(0, 1), RECORD]],
    [
      "has another port for a control plane",
      [...PORTS.slice(0, 1), ["openstack_networking_port_v2", "cp-1", "port-10"], RECORD],
    ],
    [
      "has an earlier server of a control plane",
      [...PORTS, ["openstack_compute_instance_v2", "cp-1", "server-10"], RECORD],
    ],
  ])("etcd does not begin while the stored state %s", async (_, stored) => {
    const { output, ...result } = await runWith(stored, 22);
    expect(result).toEqual({ failure: undefined, begins: 22 });
    expect(output).not.toContain("warning");
  });

  test("etcd begins with a warning if OpenTofu stores no state during the apply", async () => {
    const { output, ...result } = await runWith([], Infinity);
    expect(result).toEqual({ failure: undefined, begins: 30 });
    expect(output).toContain("warning: new resources may not be in the stored state yet: the stored state lacks cp-0");
  });
});

// Talos moves the address, and needs etcd for that.
test("with a shared address, bootstrap contacts control planes at their own addresses", async () => {
  expect(await run({ sharedAddress: true })).toMatchObject({ failure: undefined });
  const endpoints = new Set(cluster.operator.calls.flatMap((call) => / --endpoints (\S+) /.exec(call)?.[1] ?? []));
  expect([...endpoints]).toEqual(["10.0.0.10,10.0.0.11,10.0.0.12"]);
  expect(parse(cluster.operator.read("talos/talosconfig"))).toMatchObject({
    contexts: { demo: { endpoints: ["10.0.0.10", "10.0.0.11", "10.0.0.12"] } },
  });
});

test("bootstrap saves the talosconfig with mode 600 and leaves no work files", async () => {
  await run();
  expect(cluster.operator.mode("talos/talosconfig")).toBe("600");
  expect(readdirSync("talos/.work")).toEqual([]);
});

test("bootstrap succeeds if the node is already bootstrapped", async () => {
  cluster.answers.push([
    " bootstrap",
    refusal("rpc error: code = AlreadyExists desc = etcd data directory is not empty"),
  ]);
  expect(await run()).toMatchObject({ failure: undefined });
});

test.each([
  ["runs", HEALTHY_SERVICE],
  ["runs but is unhealthy", UNHEALTHY_SERVICE],
])("bootstrap is skipped if etcd %s on any control plane, to avoid a second etcd cluster", async (_name, etcd) => {
  cluster.node("cp-1").services.etcd = etcd;
  const { output, failure } = await run();
  expect([failure, listBootstraps()]).toEqual([undefined, []]);
  expect(output).toContain("cp-1 is already a member of etcd: nothing to bootstrap");
});

describe.each(TALOSCTL_VERSIONS)("with talosctl $version", (output) => {
  beforeEach(() => {
    cluster.output = output;
  });

  test("bootstrap is skipped if a control plane has etcd data, even if etcd is not up yet", async () => {
    cluster.node("cp-2").files["/var/lib/etcd"] = ["member"];
    expect((await run()).output).toContain("cp-2 is already a member of etcd");
    expect(listBootstraps()).toEqual([]);
  });

  test("bootstrap is refused if a control plane's etcd directory cannot be listed", async () => {
    cluster.answers.push(["--nodes 10.0.0.12 list", output.list("10.0.0.12")]);
    expect((await run()).failure).toMatch(/^cp-2 does not report whether it is a member of etcd/);
    expect(listBootstraps()).toEqual([]);
  });

  test("bootstrap is refused if etcd has failed and its data volume is not mounted", async () => {
    cluster.node("cp-2").services.etcd = ["Failed", "?", "Failed to pull image"];
    cluster.answers.push(["volumestatus ETCD", '{"metadata": {"id": "ETCD"}, "spec": {"type": "disk"}}\n']);
    expect((await run()).failure).toMatch(/^cp-2 does not report .*: etcd on 10\.0\.0\.12 has failed, and the volume /);
    expect(listBootstraps()).toEqual([]);
  });

  test("bootstrap proceeds if etcd has given up waiting to join and has no separate volume", async () => {
    for (const n of [0, 1, 2]) cluster.node(`cp-${n}`).services.etcd = ["Failed", "?", "Failed to join"];
    expect(await run()).toMatchObject({ failure: undefined });
    expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap"]);
  });
});

test("bootstrap is refused, with the reason, if a control plane's etcd is still waiting to start", async () => {
  cluster.node("cp-1").services.etcd = ["Waiting", "?", "Waiting for time sync"];
  expect((await run()).failure).toMatch(
    /^cp-1 does not report whether .*: etcd on 10\.0\.0\.11 is Waiting: Waiting for time sync\. See /,
  );
  expect(listBootstraps()).toEqual([]);
});

test("bootstrap is refused if a control plane is unreachable, since etcd may run there", async () => {
  cluster.node("cp-2").isDown = true;
  expect((await run()).failure).toMatch(
    /^the Talos API of cp-2 does not answer through demo\.example\.org:50000 after 60s: .*no route to host"?\. See /,
  );
  expect(listBootstraps()).toEqual([]);
});

describe("when all control planes are new", () => {
  const HAD_ETCD =
    /^no control plane has data of etcd, but the cluster had an etcd before.*: npm run restore -- SNAPSHOT\. .*: RESTORE_FROM=nothing tofu apply$/;
  const restoreFrom = (file: string, changes: Parameters<typeof run>[0] = {}) => {
    cluster.operator.export({ RESTORE_FROM: file });
    return run(changes);
  };

  test("etcd is restored from the snapshot that RESTORE_FROM names", async () => {
    cluster.operator.write("good.snapshot", createSnapshot());
    expect(await restoreFrom("good.snapshot")).toMatchObject({ failure: undefined });
    expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap --recover-from=good.snapshot"]);
  });

  test("etcd is restored from a copied database file without the hash check", async () => {
    const database = Buffer.alloc(1024);
    database.writeUInt32LE(0xed0cdaed, 16);
    cluster.operator.write("db", database);
    expect(await restoreFrom("db")).toMatchObject({ failure: undefined });
    expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap --recover-from=db --recover-skip-hash-check"]);
  });

  test.each([
    ["2000000000", false],
    ["1234", true],
  ])("a restore warns only if the snapshot's revision was not bumped: revision %s", async (revision, isWarned) => {
    cluster.operator.write("good.snapshot", createSnapshot());
    const output = `recovering from snapshot "good.snapshot": hash 1f, revision ${revision}, total keys 9, total size 1024\n`;
    cluster.answers.push([" bootstrap", output]);
    expect((await restoreFrom("good.snapshot")).output.includes("the revision of this snapshot was not raised")).toBe(
      isWarned,
    );
  });

  describe("the warning about the snapshot's revision", () => {
    const buildPreparedRevision = (secondsAgo: number) => `${Math.floor(Date.now() / 1000) - secondsAgo}000000`;
    const restore = async (revision: string) => {
      cluster.operator.write("good.snapshot", createSnapshot());
      cluster.answers.unshift([
        " bootstrap",
        `recovering from snapshot: hash 1f, revision ${revision}, total keys 9\n`,
      ]);
      return (await restoreFrom("good.snapshot")).output;
    };

    test("restoring twice gives no warning if the snapshot is freshly prepared each time", async () => {
      expect(await restore(buildPreparedRevision(600))).not.toContain("open watch");
      expect(await restore(buildPreparedRevision(60))).not.toContain("open watch");
    });

    test("restoring the same prepared snapshot twice warns that clients may miss changes", async () => {
      const revision = buildPreparedRevision(60);
      await restore(revision);
      expect(await restore(revision)).toMatch(
        /warning: this snapshot, .* was restored before .*, so clients with an open/,
      );
    });

    test.each([
      ["yesterday", buildPreparedRevision(86_400)],
      ["by a release that ignored the time", "2000000000"],
    ])("restoring a snapshot prepared %s warns about possible earlier restores", async (_name, revision) => {
      expect(await restore(revision)).toMatch(
        /not prepared within the last hour .* If the cluster has been restored before, clients/,
      );
    });

    test("a restore warns that the revision is unknown if talosctl does not print it", async () => {
      expect(await restore("")).toContain("warning: talosctl has not printed the revision");
    });

    test("restoring an unprepared snapshot warns even if the Kubernetes API does not come up", async () => {
      result = 503;
      expect(await restore("1234")).toContain("the revision of this snapshot was not raised");
    });
  });

  describe("when the check of a worker's kubelet certificate fails", () => {
    const W_1 = "--nodes 10.0.0.21 list";
    const LOAD_BALANCER = refusal("dial tcp 192.0.2.1:50000: connect: connection refused");
    beforeEach(() => {
      cluster.node("w-1").files["/var/lib/kubelet/pki"] = ["kubelet-client-current.pem"];
    });

    test.each([
      ["a refused connection to the load balancer", LOAD_BALANCER],
      ["a timeout", { status: "late" as const }],
    ])("the check whether a worker has joined a cluster before is retried after %s", async (_name, failure) => {
      const failures = [failure];
      cluster.answers.push([W_1, () => failures.pop()]);
      expect((await run()).failure).toMatch(HAD_ETCD);
    });

    test("no empty etcd is started if the check of a worker's certificate keeps timing out", async () => {
      cluster.answers.push([W_1, { status: "late" }]);
      expect((await run()).failure).toMatch(/not known whether .*: w-1 does not answer: .*RESTORE_FROM=nothing/);
      expect(listBootstraps()).toEqual([]);
    });

    test("no empty etcd is started if the load balancer goes down during the check of the workers", async () => {
      const isGone = () => cluster.operator.calls.some((call) => call.includes("list /var/lib/kubelet"));
      cluster.answers.push([" --nodes ", () => (isGone() ? LOAD_BALANCER : undefined)]);
      expect((await run()).failure).toMatch(/not known whether .*connection refused/);
      expect(listBootstraps()).toEqual([]);
    });

    test.each([
      ["Talos API", "dial tcp 10.0.0.21:50000: connect: connection refused"],
      ["kubelet directory", "lstat /var/lib/kubelet/pki: no such file or directory"],
    ])("bootstrap does not wait for a new worker that has no %s yet", async (_name, reason) => {
      cluster.answers.push([W_1, refusal(reason)]);
      expect([(await run()).failure, cluster.operator.seconds]).toEqual([undefined, 0]);
    });
  });

  describe("Talos discovery", () => {
    const OTHER = "--nodes 10.9.0.5 ";
    const discover = (type: string, spec: object = {}) => {
      const own = { hostname: "cp-0", machineType: "controlplane", addresses: ["10.0.0.10", "10.1.0.10"] };
      const other = { nodeId: "old", hostname: "old-0", machineType: "controlplane", addresses: ["10.9.0.5"], ...spec };
      const listed = [own, other].map((one, id) => JSON.stringify({ metadata: { id }, spec: one }));
      cluster.answers.push([`get ${type}`, listed.join("\n")]);
      cluster.elsewhere.push(createFakeNode("old-0", "controlplane", "10.9.0.5"));
    };

    test.each([
      ["a first apply", ""],
      ["an empty etcd on request", "nothing"],
      ["a restore", "good.snapshot"],
    ])(
      "%s is refused if discovery finds a running control plane that is not in the cluster file",
      async (_name, from) => {
        cluster.operator.write("good.snapshot", createSnapshot());
        discover("members");
        expect((await restoreFrom(from)).failure).toMatch(
          /^etcd is not started: .*secrets\.yaml: old-0 \(10\.9\.0\.5\)\. /,
        );
        expect(listBootstraps()).toEqual([]);
      },
    );

    test("bootstrap is refused if discovery finds a foreign control plane with the name of one of ours", async () => {
      discover("affiliates", { hostname: "cp-0" });
      expect((await run()).failure).toContain(": cp-0 (10.9.0.5). ");
    });

    test("bootstrap is refused if a foreign control plane in discovery responds only on a retry", async () => {
      const failures = [refusal("connection reset by peer")];
      cluster.answers.push([OTHER, () => failures.pop()]);
      discover("members");
      expect((await run()).failure).toContain("old-0 (10.9.0.5)");
    });

    test.each([
      ["that is deleted", {}, refusal("dial tcp 10.9.0.5:50000: connect: no route to host")],
      [
        "whose address another node has now",
        {},
        JSON.stringify({ metadata: { id: "local" }, spec: { nodeId: "new" } }),
      ],
      ["that is a worker", { machineType: "worker" }, ""],
      ["with the address of one of ours", { addresses: ["10.0.0.11"] }, ""],
    ])("bootstrap neither waits nor warns if discovery lists a node %s", async (_name, spec, reply) => {
      cluster.answers.push([OTHER, reply]);
      discover("members", spec);
      const { failure, output } = await run();
      expect([failure, cluster.operator.seconds, output.includes("warning: Talos")]).toEqual([undefined, 0, false]);
    });

    test("bootstrap proceeds with a warning if a foreign control plane in discovery times out", async () => {
      cluster.answers.push([OTHER, { status: "late" }]);
      discover("members");
      expect((await run()).output).toContain("warning: Talos' discovery lists the control plane old-0 (10.9.0.5)");
      expect(listBootstraps()).toHaveLength(1);
    });

    test("bootstrap does not wait if discovery is off or lists no nodes", async () => {
      cluster.answers.push(["get members", ""], ["get affiliates", ""]);
      expect([(await run()).failure, cluster.operator.seconds]).toEqual([undefined, 0]);
    });

    test("bootstrap is refused if discovery cannot be read", async () => {
      cluster.answers.push(["get members", { status: "late" }]);
      expect((await run()).failure).toMatch(/^etcd is not started, since it is not known whether another cluster/);
      expect(listBootstraps()).toEqual([]);
    });
  });

  test("a damaged snapshot is refused before anything is done", async () => {
    const damaged = createSnapshot();
    damaged.write("x", 100);
    cluster.operator.write("damaged.snapshot", damaged);
    expect((await restoreFrom("damaged.snapshot")).failure).toMatch(
      /^nothing is restored: damaged\.snapshot is damaged: /,
    );
    expect(cluster.operator.calls).toEqual([]);
  });

  test("a snapshot is not restored if a control plane already has etcd data", async () => {
    cluster.operator.write("good.snapshot", createSnapshot());
    cluster.node("cp-2").files["/var/lib/etcd"] = ["member"];
    expect((await restoreFrom("good.snapshot")).failure).toMatch(
      /^the snapshot is not restored: cp-2 already has etcd data/,
    );
    expect(listBootstraps()).toEqual([]);
  });

  test("if workers have joined a cluster before, an empty etcd starts only with RESTORE_FROM=nothing", async () => {
    cluster.node("w-1").files["/var/lib/kubelet/pki"] = ["kubelet-client-current.pem"];
    // An unreachable worker must not hide the evidence on the others.
    cluster.node("w-0").isDown = true;
    expect((await run()).failure).toMatch(HAD_ETCD);
    expect(listBootstraps()).toEqual([]);
    expect(await restoreFrom("nothing")).toMatchObject({ failure: undefined });
    expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap"]);
  });

  describe("without workers, the state shows whether the cluster is new", () => {
    const clusterMarker = "terraform_data.members_whole_6E43DA66";
    beforeEach(() => {
      cluster.nodes.splice(3);
    });

    test("after an interrupted restore, an empty etcd starts only on request", async () => {
      cluster.operator.install("tofu", () => `null_resource.talos_secrets\n${clusterMarker}\n`);
      expect((await run({ clusterMarker })).failure).toMatch(HAD_ETCD);
      expect(listBootstraps()).toEqual([]);
      expect(await restoreFrom("nothing", { clusterMarker })).toMatchObject({ failure: undefined });
      expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap"]);
    });

    test("a snapshot is restored even if the state shows that the cluster existed before", async () => {
      cluster.operator.install("tofu", () => `${clusterMarker}\n`);
      cluster.operator.write("good.snapshot", createSnapshot());
      expect(await restoreFrom("good.snapshot", { clusterMarker })).toMatchObject({ failure: undefined });
    });

    test("a new cluster gets an empty etcd even if the state file is being written at that moment", async () => {
      const answers = [refusal("No state file was found!")];
      cluster.operator.install("tofu", () => answers.pop() ?? "null_resource.talos_secrets\n");
      expect(await run({ clusterMarker })).toMatchObject({ failure: undefined });
      expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap"]);
    });

    test("a new cluster gets an empty etcd even if its first state is stored only when the apply ends", async () => {
      cluster.operator.install("tofu", () =>
        refusal("\nError: No state file was found\n\nState management commands …"),
      );
      expect(await run({ clusterMarker })).toMatchObject({ failure: undefined });
      expect(listBootstraps()).toEqual(["10.0.0.10 bootstrap"]);
    });

    test("a cluster without workers is not bootstrapped while the state cannot be read", async () => {
      cluster.operator.install("tofu", () => refusal("Error: Failed to load state: timeout"));
      expect((await run({ clusterMarker })).failure).toMatch(
        /^no control plane .* not known whether .*: Failed to load state: timeout\. .*: RESTORE_FROM=nothing tofu apply$/,
      );
      expect(listBootstraps()).toEqual([]);
    });
  });

  test.each([
    [60, 600],
    [7200, 7200],
  ])("the restore timeout is timeouts.talosApi (%ds), but at least ten minutes", async (talosApiSeconds, limit) => {
    cluster.operator.write("good.snapshot", createSnapshot());
    await restoreFrom("good.snapshot", { talosApiSeconds });
    const calls = jest.mocked(programs.run).mock.calls.map(([call]) => call);
    expect(calls.find(({ args }) => args.includes("bootstrap"))?.timeoutSeconds).toBe(limit);
  });
});

test("bootstrap fails at once on a node that is not a control plane", async () => {
  const reason = "rpc error: code = Unimplemented desc = bootstrap is only available on control plane nodes";
  cluster.answers.push([" bootstrap", refusal(reason)]);
  expect((await run()).failure).toMatch(/^cp-0 is no control plane/);
  expect(cluster.operator.seconds).toBe(0);
});

describe("the error when the Kubernetes API does not come up", () => {
  const failure = async (apiResponse: typeof result) => {
    cluster.members = [["10.0.0.10"]];
    result = apiResponse;
    return (await run()).failure;
  };

  test.each([
    ["an unexpected HTTP status", 503, "the API server answered with HTTP 503; "],
    ["a load balancer without a backend", "closed", "the load balancer has no running API server yet; "],
  ] as const)(
    "the Kubernetes API timeout error reports %s and the state of etcd",
    async (_name, apiResponse, expected) => {
      expect(await failure(apiResponse)).toContain(
        `https://127.0.0.1:6443 does not answer 200 or 401 after 1s but ${expected}etcd on 10.0.0.10 is Preparing`,
      );
    },
  );

  test("the Kubernetes API timeout error puts an IPv6 address in brackets", async () => {
    result = "closed";
    expect((await run({ loadBalancer: "::ffff:127.0.0.1" })).failure).toContain(
      "https://[::ffff:127.0.0.1]:6443 does not answer",
    );
  });

  test("the Kubernetes API timeout error says when etcd is healthy and the API server is starting", async () => {
    cluster.node("cp-0").services.etcd = HEALTHY_SERVICE;
    expect(await failure("closed")).toContain(
      "; etcd of cp-0 is healthy, its kubelet is starting the API server. See ",
    );
  });

  test("the Kubernetes API timeout error names a crashing kubelet if etcd is healthy", async () => {
    Object.assign(cluster.node("cp-0").services, {
      etcd: HEALTHY_SERVICE,
      kubelet: ["Running", "Fail", "Started task kubelet"],
    });
    expect(await failure("closed")).toContain(
      "; kubelet on 10.0.0.10 is Running, health Fail: Started task kubelet. See ",
    );
  });
});

test("bootstrap fails without secrets.yaml, and asks to restore it", async () => {
  expect((await run({ secrets: "gone.yaml" })).failure).toMatch(/^gone\.yaml is missing, .*restore it/);
});
