import { queryCluster, type ObservedCluster } from "../../../bin/lib/status/query";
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

const [LOAD_CONTROLLER, APPLY_CONTROLLER] = ["k8s.ExtraManifestController", "k8s.ManifestApplyController"];
const formatFields = (controller: string) => `"component": "controller-runtime", "controller": "${controller}"`;
const formatStartLine = (controller: string) =>
  `2026-12-26T11:44:51.000Z DEBUG controller starting {${formatFields(controller)}}`;
function formatFailureLine(controller: string, ...errors: readonly string[]): string {
  const error = `${errors.length} errors occurred:${errors.map((one) => `\n\t* ${one}`).join("")}\n\n`;
  return `2026-12-26T11:44:52.000Z ERROR controller failed {${formatFields(controller)}, "error": ${JSON.stringify(error)}}`;
}
function setLog(...lines: readonly string[]): void {
  for (const node of cluster.nodes) node.log = lines;
}

const JSON_ERROR =
  "error loading JSON manifest into unstructured: invalid character 'a' looking for beginning of object key string";
const UNREADABLE = formatFailureLine(LOAD_CONTROLLER, `error updating manifests: ${JSON_ERROR}`);
const getFailure = async () => (await runRollout(cluster, { only: [] })).failure;

describe("manifest errors in the Talos log", () => {
  test("an unreadable inline manifest fails the apply with Talos' reason", async () => {
    cluster.urls = ["shop"];
    setLog(formatStartLine(LOAD_CONTROLLER), UNREADABLE, formatStartLine(LOAD_CONTROLLER));
    expect(await getFailure()).toBe(
      `shop does not follow its manifest: control planes cannot read it: ${JSON_ERROR}. Correct it, then apply again`,
    );
  });

  test("a failed manifest download fails the apply without printing the credentials in its URL", async () => {
    const url = "https://me:hunter2@example.org/a.yaml?token=hunter2";
    cluster.urls = [url];
    setLog(
      formatFailureLine(
        LOAD_CONTROLLER,
        `error downloading "${url}": Get "${url.replace("hunter2", "***")}": no such host`,
      ),
    );
    expect(await getFailure()).toBe(
      'example.org/a.yaml does not follow its manifest: control planes cannot fetch it: Get "example.org/a.yaml": no such host. Correct manifests.extra, then apply again',
    );
  });

  test("an edit that makes a manifest unreadable fails the apply, although Talos keeps the old objects", async () => {
    cluster.manifests["99-shop"] = [];
    expect(await getFailure()).toBeUndefined();
    setLog(UNREADABLE);
    expect(await getFailure()).toBe(
      `control planes cannot install a manifest: ${JSON_ERROR}. Correct it, then apply again`,
    );
  });

  test.each([
    'error creating /v1/ConfigMap/app: namespaces "shop" not found',
    'error creating mapping for object apps/v2/Deployment/app: no matches for kind "Deployment" in version "apps/v2"',
  ])("an object that Talos cannot create fails the first apply: %s", async (error) => {
    setLog(formatFailureLine(APPLY_CONTROLLER, error));
    expect(await getFailure()).toContain(`cannot install a manifest: ${error}. `);
  });

  test("a manifest error fails the apply even if Talos is in the middle of a retry", async () => {
    setLog(UNREADABLE, formatStartLine(LOAD_CONTROLLER));
    cluster.later(5, () => {
      setLog(UNREADABLE, formatStartLine(LOAD_CONTROLLER), UNREADABLE);
    });
    expect(await getFailure()).toContain(JSON_ERROR);
  });

  test.each<[string, string, string]>([
    [
      LOAD_CONTROLLER,
      `error updating manifests: Object 'Kind' is missing in '{"data":{"a":"hunter2"}}'`,
      "'Kind' is missing. ",
    ],
    [LOAD_CONTROLLER, "error updating manifests: yaml: unknown anchor 'hunter2' referenced", "unknown anchor. "],
    [
      LOAD_CONTROLLER,
      "error updating manifests: unsupported map key of type: nil, key: <nil>, value: hunter2",
      "type: nil. ",
    ],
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
      APPLY_CONTROLLER,
      `error creating /v1/Pod/db: ${reason}`,
      `error creating /v1/Pod/db${shown} ('talosctl logs controller-runtime' says more). `,
    ]),
  ])("a manifest error is reported without values that may be secret: %s, %s", async (controller, error, kept) => {
    setLog(formatFailureLine(controller, error));
    const message = await getFailure();
    expect(message).toContain(kept);
    expect(message).not.toContain("hunter2");
  });
});

test.each([
  ["an error that a retry has resolved", [UNREADABLE, formatStartLine(LOAD_CONTROLLER)]],
  [
    "an error of another controller",
    [formatFailureLine("k8s.EndpointController", "error creating endpoints: refused")],
  ],
  [
    "an object whose CRD comes later",
    [formatFailureLine(APPLY_CONTROLLER, "error creating mapping for object example.org/v1/Thing/a: no matches")],
  ],
  [
    "an object whose webhook starts later",
    [formatFailureLine(APPLY_CONTROLLER, "error creating /v1/Pod/a: failed calling webhook")],
  ],
])("an apply succeeds although the Talos log shows %s", async (_, lines) => {
  setLog(...lines);
  expect(await getFailure()).toBeUndefined();
});

test("an apply waits for Talos to retry a corrected manifest", async () => {
  setLog(UNREADABLE);
  cluster.later(90, () => {
    setLog(UNREADABLE, formatStartLine(LOAD_CONTROLLER));
  });
  expect(await getFailure()).toBeUndefined();
});

test("an apply fails if the Talos controller log cannot be read", async () => {
  cluster.answers.push(["logs controller-runtime", refusal("connection reset")]);
  expect(await getFailure()).toBe("the log of cp-0 cannot be read: connection reset. Apply again");
});

test("the status names a manifest that Talos cannot load, with its reason", async () => {
  const queryManifestProblems = async () => {
    let answers: ObservedCluster | undefined;
    await cluster.operator.run(async () => {
      answers = await queryCluster({ ...cluster.input, desired: [] });
    });
    return answers?.manifests;
  };
  expect(await queryManifestProblems()).toEqual({ ok: true, value: [] });
  cluster.urls = ["shop"];
  setLog(UNREADABLE);
  expect(await queryManifestProblems()).toEqual({
    ok: true,
    value: [
      `the manifest shop is not loaded: control planes cannot read it: ${JSON_ERROR}. Correct it, then apply again`,
    ],
  });
});
