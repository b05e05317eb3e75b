import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { parse } from "yaml";
import { programs } from "../../runtime/exec";
import { api, bootstrap } from "../../steps/bootstrap";
import { FakeCluster, fakeNode, ILL, WELL } from "../support/fake-cluster";
import { refusal } from "../support/operator";
import { ROOT } from "../support/root";
import { snapshotOf } from "../support/snapshot";
import { TALOSCTL_VERSIONS } from "../support/talosctl";

const pem = (name: string) => readFileSync(join(ROOT, "__tests__/fixtures/cloud", `${name}.pem`));

/** What the Kubernetes API answers through its load balancer; a connection is closed while no API server is there. */
let answer: number | "closed" = 401;
const server = createServer({ cert: pem("certificate"), key: pem("key") }, (_, response) => {
  response.writeHead(Number(answer)).end();
});
server.prependListener("connection", (socket) => {
  if (answer === "closed") socket.destroy();
});
beforeAll(() => new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening)));
afterAll(() => server.close());

const PREPARING = ["Preparing", "?", "Running pre state"] as const;
const NEW_WORKER = ["kubelet-client.key.tmp", "kubelet.crt", "kubelet.key"];

let cluster: FakeCluster;
beforeEach(() => {
  answer = 401;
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
      ...{ ...cluster.input, loadBalancer: "127.0.0.1", talosconfig: "talos/talosconfig", whole: "" },
      ...{ talosApiSeconds: 60, kubernetesApiSeconds: 1, ...changes },
    }),
  );

/** Who was told to bootstrap, and how. */
const bootstraps = () => cluster.operator.calls.flatMap((call) => / --nodes (\S+ bootstrap\b.*)/.exec(call)?.[1] ?? []);

test("bootstraps the first control plane, and no other", async () => {
  expect(await run()).toMatchObject({ failure: undefined });
  expect(bootstraps()).toEqual(["10.0.0.10 bootstrap"]);
});

// Talos moves the address, and needs etcd for that.
test("asks control planes at their own addresses where they share one", async () => {
  expect(await run({ sharedAddress: true })).toMatchObject({ failure: undefined });
  const endpoints = new Set(cluster.operator.calls.flatMap((call) => / --endpoints (\S+) /.exec(call)?.[1] ?? []));
  expect([...endpoints]).toEqual(["10.0.0.10,10.0.0.11,10.0.0.12"]);
  expect(parse(cluster.operator.read("talos/talosconfig"))).toMatchObject({
    contexts: { demo: { endpoints: ["10.0.0.10", "10.0.0.11", "10.0.0.12"] } },
  });
});

test("saves the talosconfig, for its owner only, and leaves nothing else", async () => {
  await run();
  expect(cluster.operator.mode("talos/talosconfig")).toBe("600");
  expect(readdirSync("talos/.work")).toEqual([]);
});

test("a node that is bootstrapped already is success", async () => {
  cluster.answers.push([
    " bootstrap",
    refusal("rpc error: code = AlreadyExists desc = etcd data directory is not empty"),
  ]);
  expect(await run()).toMatchObject({ failure: undefined });
});

test.each([
  ["runs", WELL],
  ["runs and is not healthy", ILL],
])("bootstraps nothing when etcd %s on any control plane, else there would be two", async (_name, etcd) => {
  cluster.node("cp-1").services.etcd = etcd;
  const { said, failure } = await run();
  expect([failure, bootstraps()]).toEqual([undefined, []]);
  expect(said).toContain("cp-1 is already a member of etcd: nothing to bootstrap");
});

describe.each(TALOSCTL_VERSIONS)("with talosctl $version", (output) => {
  beforeEach(() => {
    cluster.output = output;
  });

  test("bootstraps nothing when a control plane has a member's data and etcd is not up yet", async () => {
    cluster.node("cp-2").files["/var/lib/etcd"] = ["member"];
    expect((await run()).said).toContain("cp-2 is already a member of etcd");
    expect(bootstraps()).toEqual([]);
  });

  test("bootstraps nothing while the answer of a control plane is none", async () => {
    cluster.answers.push(["--nodes 10.0.0.12 list", output.list("10.0.0.12")]);
    expect((await run()).failure).toMatch(/^cp-2 does not report whether it is a member of etcd/);
    expect(bootstraps()).toEqual([]);
  });

  test("bootstraps nothing while etcd has failed, and the volume with its data is not mounted", async () => {
    cluster.node("cp-2").services.etcd = ["Failed", "?", "Failed to pull image"];
    cluster.answers.push(["volumestatus ETCD", '{"metadata": {"id": "ETCD"}, "spec": {"type": "disk"}}\n']);
    expect((await run()).failure).toMatch(/^cp-2 does not report .*: etcd on 10\.0\.0\.12 has failed, and the volume /);
    expect(bootstraps()).toEqual([]);
  });

  test("bootstraps if etcd has stopped waiting for it, and has no separate volume", async () => {
    for (const n of [0, 1, 2]) cluster.node(`cp-${n}`).services.etcd = ["Failed", "?", "Failed to join"];
    expect(await run()).toMatchObject({ failure: undefined });
    expect(bootstraps()).toEqual(["10.0.0.10 bootstrap"]);
  });
});

test("fails before it bootstraps, when a control plane is not far enough to tell, and says why", async () => {
  cluster.node("cp-1").services.etcd = ["Waiting", "?", "Waiting for time sync"];
  expect((await run()).failure).toMatch(
    /^cp-1 does not report whether .*: etcd on 10\.0\.0\.11 is Waiting: Waiting for time sync\. See /,
  );
  expect(bootstraps()).toEqual([]);
});

test("fails before it bootstraps, when a control plane does not answer: etcd may run there", async () => {
  cluster.node("cp-2").isDown = true;
  expect((await run()).failure).toMatch(
    /^the Talos API of cp-2 does not answer through demo\.example\.org:50000 after 60s: .*no route to host"?\. See /,
  );
  expect(bootstraps()).toEqual([]);
});

describe("when all control planes are new", () => {
  const HAD_ETCD =
    /^no control plane has data of etcd, but the cluster had an etcd before.*: npm run restore -- SNAPSHOT\. .*: RESTORE_FROM=nothing tofu apply$/;
  const restoreFrom = (file: string, changes: Parameters<typeof run>[0] = {}) => {
    cluster.operator.export({ RESTORE_FROM: file });
    return run(changes);
  };

  test("etcd begins with the snapshot that the operator names", async () => {
    cluster.operator.write("good.snapshot", snapshotOf());
    expect(await restoreFrom("good.snapshot")).toMatchObject({ failure: undefined });
    expect(bootstraps()).toEqual(["10.0.0.10 bootstrap --recover-from=good.snapshot"]);
  });

  test("or with the database that was copied from a control plane, which has no sum", async () => {
    const database = Buffer.alloc(1024);
    database.writeUInt32LE(0xed0cdaed, 16);
    cluster.operator.write("db", database);
    expect(await restoreFrom("db")).toMatchObject({ failure: undefined });
    expect(bootstraps()).toEqual(["10.0.0.10 bootstrap --recover-from=db --recover-skip-hash-check"]);
  });

  test.each([
    ["2000000000", false],
    ["1234", true],
  ])("and clients with an open watch are considered: revision %s", async (revision, isWarned) => {
    cluster.operator.write("good.snapshot", snapshotOf());
    const said = `recovering from snapshot "good.snapshot": hash 1f, revision ${revision}, total keys 9, total size 1024\n`;
    cluster.answers.push([" bootstrap", said]);
    expect((await restoreFrom("good.snapshot")).said.includes("the revision of this snapshot was not raised")).toBe(
      isWarned,
    );
  });

  describe("and the snapshot was prepared", () => {
    const prepared = (secondsAgo: number) => `${Math.floor(Date.now() / 1000) - secondsAgo}000000`;
    const restore = async (revision: string) => {
      cluster.operator.write("good.snapshot", snapshotOf());
      cluster.answers.unshift([
        " bootstrap",
        `recovering from snapshot: hash 1f, revision ${revision}, total keys 9\n`,
      ]);
      return (await restoreFrom("good.snapshot")).said;
    };

    test("just now, there is no warning, nor when it is prepared again for the next restore", async () => {
      expect(await restore(prepared(600))).not.toContain("open watch");
      expect(await restore(prepared(60))).not.toContain("open watch");
    });

    test("once and is restored twice, the second restore warns of clients that miss changes", async () => {
      const revision = prepared(60);
      await restore(revision);
      expect(await restore(revision)).toMatch(
        /warning: this snapshot, .* was restored before .*, so clients with an open/,
      );
    });

    test.each([
      ["yesterday", prepared(86_400)],
      ["by a release that did not look at the time", "2000000000"],
    ])("%s, the warning depends on earlier restores, which this machine cannot know", async (_name, revision) => {
      expect(await restore(revision)).toMatch(
        /not prepared within the last hour .* If the cluster has been restored before, clients/,
      );
    });

    test("but talosctl prints no revision, the warning does not claim that it is too low", async () => {
      expect(await restore("")).toContain("warning: talosctl has not printed the revision");
    });

    test("by nobody, the warning comes even if the Kubernetes API does not", async () => {
      answer = 503;
      expect(await restore("1234")).toContain("the revision of this snapshot was not raised");
    });
  });

  describe("and a call for a worker's certificate fails", () => {
    const W_1 = "--nodes 10.0.0.21 list";
    const LOAD_BALANCER = refusal("dial tcp 192.0.2.1:50000: connect: connection refused");
    beforeEach(() => {
      cluster.node("w-1").files["/var/lib/kubelet/pki"] = ["kubelet-client-current.pem"];
    });

    test.each([
      ["at the load balancer", LOAD_BALANCER],
      ["by its time limit", { status: "late" as const }],
    ])("once, %s, the worker is asked again", async (_name, failure) => {
      const failures = [failure];
      cluster.answers.push([W_1, () => failures.pop()]);
      expect((await run()).failure).toMatch(HAD_ETCD);
    });

    test("by its time limit for good, no empty etcd starts", async () => {
      cluster.answers.push([W_1, { status: "late" }]);
      expect((await run()).failure).toMatch(/not known whether .*: w-1 does not answer: .*RESTORE_FROM=nothing/);
      expect(bootstraps()).toEqual([]);
    });

    test("because the load balancer has just gone, no empty etcd starts", async () => {
      const isGone = () => cluster.operator.calls.some((call) => call.includes("list /var/lib/kubelet"));
      cluster.answers.push([" --nodes ", () => (isGone() ? LOAD_BALANCER : undefined)]);
      expect((await run()).failure).toMatch(/not known whether .*connection refused/);
      expect(bootstraps()).toEqual([]);
    });

    test.each([
      ["Talos API", "dial tcp 10.0.0.21:50000: connect: connection refused"],
      ["directory of the kubelet", "lstat /var/lib/kubelet/pki: no such file or directory"],
    ])("because a new worker has no %s yet, etcd starts without a wait", async (_name, reason) => {
      cluster.answers.push([W_1, refusal(reason)]);
      expect([(await run()).failure, cluster.operator.seconds]).toEqual([undefined, 0]);
    });
  });

  describe("and discovery", () => {
    const OTHER = "--nodes 10.9.0.5 ";
    const discover = (type: string, spec: object = {}) => {
      const own = { hostname: "cp-0", machineType: "controlplane", addresses: ["10.0.0.10", "10.1.0.10"] };
      const other = { nodeId: "old", hostname: "old-0", machineType: "controlplane", addresses: ["10.9.0.5"], ...spec };
      const listed = [own, other].map((one, id) => JSON.stringify({ metadata: { id }, spec: one }));
      cluster.answers.push([`get ${type}`, listed.join("\n")]);
      cluster.elsewhere.push(fakeNode("old-0", "controlplane", "10.9.0.5"));
    };

    test.each([
      ["a first apply", ""],
      ["an empty etcd on request", "nothing"],
      ["a restore", "good.snapshot"],
    ])("knows a running control plane that is not in the file, %s is refused", async (_name, from) => {
      cluster.operator.write("good.snapshot", snapshotOf());
      discover("members");
      expect((await restoreFrom(from)).failure).toMatch(
        /^etcd is not started: .*secrets\.yaml: old-0 \(10\.9\.0\.5\)\. /,
      );
      expect(bootstraps()).toEqual([]);
    });

    test("knows one with the name of one of ours, as after a copied directory, no etcd starts", async () => {
      discover("affiliates", { hostname: "cp-0" });
      expect((await run()).failure).toContain(": cp-0 (10.9.0.5). ");
    });

    test("knows one, and the first call to it fails, no etcd starts", async () => {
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
      ["that had the port of one of ours", { addresses: ["10.0.0.11"] }, ""],
    ])("knows a node %s, etcd starts without a wait or a warning", async (_name, spec, reply) => {
      cluster.answers.push([OTHER, reply]);
      discover("members", spec);
      const { failure, said } = await run();
      expect([failure, cluster.operator.seconds, said.includes("warning: Talos")]).toEqual([undefined, 0, false]);
    });

    test("knows a control plane whose calls time out, etcd starts with a warning that names it", async () => {
      cluster.answers.push([OTHER, { status: "late" }]);
      discover("members");
      expect((await run()).said).toContain("warning: Talos' discovery lists the control plane old-0 (10.9.0.5)");
      expect(bootstraps()).toHaveLength(1);
    });

    test("is off or knows nobody, etcd starts without a wait", async () => {
      cluster.answers.push(["get members", ""], ["get affiliates", ""]);
      expect([(await run()).failure, cluster.operator.seconds]).toEqual([undefined, 0]);
    });

    test("cannot be read, no etcd starts", async () => {
      cluster.answers.push(["get members", { status: "late" }]);
      expect((await run()).failure).toMatch(/^etcd is not started, since it is not known whether another cluster/);
      expect(bootstraps()).toEqual([]);
    });
  });

  test("a damaged snapshot is refused before anything is done", async () => {
    const damaged = snapshotOf();
    damaged.write("x", 100);
    cluster.operator.write("damaged.snapshot", damaged);
    expect((await restoreFrom("damaged.snapshot")).failure).toMatch(
      /^nothing is restored: damaged\.snapshot is damaged: /,
    );
    expect(cluster.operator.calls).toEqual([]);
  });

  test("no snapshot replaces a running etcd", async () => {
    cluster.operator.write("good.snapshot", snapshotOf());
    cluster.node("cp-2").files["/var/lib/etcd"] = ["member"];
    expect((await restoreFrom("good.snapshot")).failure).toMatch(
      /^the snapshot is not restored: cp-2 already has etcd data/,
    );
    expect(bootstraps()).toEqual([]);
  });

  test("and workers have joined a cluster before, an empty etcd starts only on request", async () => {
    cluster.node("w-1").files["/var/lib/kubelet/pki"] = ["kubelet-client-current.pem"];
    // One that is dead does not speak for the others.
    cluster.node("w-0").isDown = true;
    expect((await run()).failure).toMatch(HAD_ETCD);
    expect(bootstraps()).toEqual([]);
    expect(await restoreFrom("nothing")).toMatchObject({ failure: undefined });
    expect(bootstraps()).toEqual(["10.0.0.10 bootstrap"]);
  });

  describe("and there are no workers, the state tells whether the cluster is new:", () => {
    const whole = "terraform_data.members_whole_6E43DA66";
    beforeEach(() => {
      cluster.nodes.splice(3);
    });

    test("after an interrupted restore, an empty etcd starts only on request", async () => {
      cluster.operator.install("tofu", () => `null_resource.talos_secrets\n${whole}\n`);
      expect((await run({ whole })).failure).toMatch(HAD_ETCD);
      expect(bootstraps()).toEqual([]);
      expect(await restoreFrom("nothing", { whole })).toMatchObject({ failure: undefined });
      expect(bootstraps()).toEqual(["10.0.0.10 bootstrap"]);
    });

    test("the snapshot starts all the same", async () => {
      cluster.operator.install("tofu", () => `${whole}\n`);
      cluster.operator.write("good.snapshot", snapshotOf());
      expect(await restoreFrom("good.snapshot", { whole })).toMatchObject({ failure: undefined });
    });

    test("a new cluster gets an empty etcd, also if the state is being written at this moment", async () => {
      const answers = [refusal("No state file was found!")];
      cluster.operator.install("tofu", () => answers.pop() ?? "null_resource.talos_secrets\n");
      expect(await run({ whole })).toMatchObject({ failure: undefined });
      expect(bootstraps()).toEqual(["10.0.0.10 bootstrap"]);
    });

    test("a new cluster gets an empty etcd, also if its first state is stored when the apply ends", async () => {
      cluster.operator.install("tofu", () =>
        refusal("\nError: No state file was found\n\nState management commands …"),
      );
      expect(await run({ whole })).toMatchObject({ failure: undefined });
      expect(bootstraps()).toEqual(["10.0.0.10 bootstrap"]);
    });

    test("nothing starts while the state cannot be read", async () => {
      cluster.operator.install("tofu", () => refusal("Error: Failed to load state: timeout"));
      expect((await run({ whole })).failure).toMatch(
        /^no control plane .* not known whether .*: Failed to load state: timeout\. .*: RESTORE_FROM=nothing tofu apply$/,
      );
      expect(bootstraps()).toEqual([]);
    });
  });

  test.each([
    [60, 600],
    [7200, 7200],
  ])("a snapshot may take as long as timeouts.talosApi: %ds, at least ten minutes", async (talosApiSeconds, limit) => {
    cluster.operator.write("good.snapshot", snapshotOf());
    await restoreFrom("good.snapshot", { talosApiSeconds });
    const calls = jest.mocked(programs.run).mock.calls.map(([call]) => call);
    expect(calls.find(({ args }) => args.includes("bootstrap"))?.seconds).toBe(limit);
  });
});

test("fails at once on a node that is no control plane", async () => {
  const reason = "rpc error: code = Unimplemented desc = bootstrap is only available on control plane nodes";
  cluster.answers.push([" bootstrap", refusal(reason)]);
  expect((await run()).failure).toMatch(/^cp-0 is no control plane/);
  expect(cluster.operator.seconds).toBe(0);
});

describe("while the Kubernetes API does not serve, says where it is stuck:", () => {
  const failure = async (given: typeof answer) => {
    cluster.members = [["10.0.0.10"]];
    answer = given;
    return (await run()).failure;
  };

  test.each([
    ["the answer is another one", 503, "the API server answered with HTTP 503; "],
    ["the load balancer has nobody", "closed", "the load balancer has no running API server yet; "],
  ] as const)("%s", async (_name, given, expected) => {
    expect(await failure(given)).toContain(
      `https://127.0.0.1:6443 does not answer 200 or 401 after 1s but ${expected}etcd on 10.0.0.10 is Preparing`,
    );
  });

  test("an IPv6 address is in brackets", async () => {
    answer = "closed";
    expect((await run({ loadBalancer: "::ffff:127.0.0.1" })).failure).toContain(
      "https://[::ffff:127.0.0.1]:6443 does not answer",
    );
  });

  test("etcd is up, and the API server comes next", async () => {
    cluster.node("cp-0").services.etcd = WELL;
    expect(await failure("closed")).toContain(
      "; etcd of cp-0 is healthy, its kubelet is starting the API server. See ",
    );
  });

  test("etcd is up, and the kubelet crashes", async () => {
    Object.assign(cluster.node("cp-0").services, { etcd: WELL, kubelet: ["Running", "Fail", "Started task kubelet"] });
    expect(await failure("closed")).toContain(
      "; kubelet on 10.0.0.10 is Running, health Fail: Started task kubelet. See ",
    );
  });
});

test("fails without secrets, and says what to restore", async () => {
  expect((await run({ secrets: "gone.yaml" })).failure).toMatch(/^gone\.yaml is missing, .*restore it/);
});
