import { askCluster, type ClusterAnswers } from "../../../bin/lib/status/query";
import { FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { runRollout } from "../../support/rollout";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const [LOADS, CREATES] = ["k8s.ExtraManifestController", "k8s.ManifestApplyController"];
const fields = (controller: string) => `"component": "controller-runtime", "controller": "${controller}"`;
const starting = (controller: string) => `2026-12-26T11:44:51.000Z DEBUG controller starting {${fields(controller)}}`;
function failed(controller: string, ...errors: readonly string[]): string {
  const error = `${errors.length} errors occurred:${errors.map((one) => `\n\t* ${one}`).join("")}\n\n`;
  return `2026-12-26T11:44:52.000Z ERROR controller failed {${fields(controller)}, "error": ${JSON.stringify(error)}}`;
}
function log(...lines: readonly string[]): void {
  for (const node of cluster.nodes) node.log = lines;
}

const NO_JSON =
  "error loading JSON manifest into unstructured: invalid character 'a' looking for beginning of object key string";
const UNREAD = failed(LOADS, `error updating manifests: ${NO_JSON}`);
const failure = async () => (await runRollout(cluster, { only: [] })).failure;

describe("manifest errors in the Talos log", () => {
  test("an unreadable inline manifest fails the apply with Talos' reason", async () => {
    cluster.urls = ["shop"];
    log(starting(LOADS), UNREAD, starting(LOADS));
    expect(await failure()).toBe(
      `shop does not follow its manifest: control planes cannot read it: ${NO_JSON}. Correct it, then apply again`,
    );
  });

  test("a failed manifest download fails the apply without printing the credentials in its URL", async () => {
    const url = "https://me:hunter2@example.org/a.yaml?token=hunter2";
    cluster.urls = [url];
    log(failed(LOADS, `error downloading "${url}": Get "${url.replace("hunter2", "***")}": no such host`));
    expect(await failure()).toBe(
      'example.org/a.yaml does not follow its manifest: control planes cannot fetch it: Get "example.org/a.yaml": no such host. Correct manifests.extra, then apply again',
    );
  });

  test("an edit that makes a manifest unreadable fails the apply, although Talos keeps the old objects", async () => {
    cluster.manifests["99-shop"] = [];
    expect(await failure()).toBeUndefined();
    log(UNREAD);
    expect(await failure()).toBe(`control planes cannot install a manifest: ${NO_JSON}. Correct it, then apply again`);
  });

  test.each([
    'error creating /v1/ConfigMap/app: namespaces "shop" not found',
    'error creating mapping for object apps/v2/Deployment/app: no matches for kind "Deployment" in version "apps/v2"',
  ])("an object that Talos cannot create fails the first apply: %s", async (error) => {
    log(failed(CREATES, error));
    expect(await failure()).toContain(`cannot install a manifest: ${error}. `);
  });

  test("a manifest error fails the apply even if Talos is in the middle of a retry", async () => {
    log(UNREAD, starting(LOADS));
    cluster.later(5, () => {
      log(UNREAD, starting(LOADS), UNREAD);
    });
    expect(await failure()).toContain(NO_JSON);
  });

  test.each<[string, string, string]>([
    [LOADS, `error updating manifests: Object 'Kind' is missing in '{"data":{"a":"hunter2"}}'`, "'Kind' is missing. "],
    [LOADS, "error updating manifests: yaml: unknown anchor 'hunter2' referenced", "unknown anchor. "],
    [LOADS, "error updating manifests: unsupported map key of type: nil, key: <nil>, value: hunter2", "type: nil. "],
    ...[
      ['.data.a: expected string, got "hunter2"', ": .data.a: expected string"],
      [
        'failed to create typed patch object (a/db; /v1, Kind=Pod): .spec.env[name="hunter2"].value: expected string, got hunter2',
        ": .spec.env[].value: expected string",
      ],
      ['Pod "db" is invalid: spec.env[0].name: Invalid value: "a: hunter2": no', ": spec.env[0].name: Invalid value"],
      ['Pod "db" is invalid: [spec.a: Unsupported value: "hunter2", spec.b: Too long]', ": spec.a: Unsupported value"],
      [
        'Pod in version "v1" cannot be handled as a Pod: json: cannot unmarshal number hunter2 into Go struct field Pod.a of type int32',
        ": cannot unmarshal number into Go struct field Pod.a of type int32",
      ],
      ['admission webhook "gate" denied the request: hunter2 is weak', ': admission webhook "gate" denied the request'],
      ["hunter2 is no quantity", ""],
    ].map(([reason = "", shown = ""]): [string, string, string] => [
      CREATES,
      `error creating /v1/Pod/db: ${reason}`,
      `error creating /v1/Pod/db${shown} ('talosctl logs controller-runtime' says more). `,
    ]),
  ])("a manifest error is reported without values that may be secret: %s, %s", async (controller, error, kept) => {
    log(failed(controller, error));
    const message = await failure();
    expect(message).toContain(kept);
    expect(message).not.toContain("hunter2");
  });
});

test.each([
  ["an error that a retry has resolved", [UNREAD, starting(LOADS)]],
  ["an error of another controller", [failed("k8s.EndpointController", "error creating endpoints: refused")]],
  [
    "an object whose CRD comes later",
    [failed(CREATES, "error creating mapping for object example.org/v1/Thing/a: no matches")],
  ],
  ["an object whose webhook starts later", [failed(CREATES, "error creating /v1/Pod/a: failed calling webhook")]],
])("an apply succeeds although the Talos log shows %s", async (_, lines) => {
  log(...lines);
  expect(await failure()).toBeUndefined();
});

test("an apply waits for Talos to retry a corrected manifest", async () => {
  log(UNREAD);
  cluster.later(90, () => {
    log(UNREAD, starting(LOADS));
  });
  expect(await failure()).toBeUndefined();
});

test("an apply fails if the Talos controller log cannot be read", async () => {
  cluster.answers.push(["logs controller-runtime", refusal("connection reset")]);
  expect(await failure()).toBe("the log of cp-0 cannot be read: connection reset. Apply again");
});

test("the status names a manifest that Talos cannot load, with its reason", async () => {
  const ask = async () => {
    let answers: ClusterAnswers | undefined;
    await cluster.operator.run(async () => {
      answers = await askCluster({ ...cluster.input, wanted: [] });
    });
    return answers?.manifests;
  };
  expect(await ask()).toEqual({ known: true, value: [] });
  cluster.urls = ["shop"];
  log(UNREAD);
  expect(await ask()).toEqual({
    known: true,
    value: [`the manifest shop is not loaded: control planes cannot read it: ${NO_JSON}. Correct it, then apply again`],
  });
});
