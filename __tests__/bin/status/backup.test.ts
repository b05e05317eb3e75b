import { clusterFindings } from "../../../bin/lib/status/cluster-findings";
import type { ClusterAnswers } from "../../../bin/lib/status/query";
import { StoredCluster } from "../../../bin/lib/status/stored-cluster";
import { fileAt } from "../../support/synth";

// It has backup.etcd.
const { config } = fileAt("__tests__/fixtures/full.yaml");

/** What is said of a cluster whose CronJob answers this; undefined where Kubernetes was not asked. */
const findings = (backup: ClusterAnswers["backup"]) => findingsOf({ backup });

function findingsOf(answers: Partial<ClusterAnswers>) {
  const found = clusterFindings({
    config,
    directory: "stacks/full",
    stored: new StoredCluster(config, { version: 4, serial: 1, lineage: "line", resources: [] }),
    answers: { changed: [], nodes: new Map(), ...answers },
    servers: undefined,
    next: undefined,
    stateTrouble: undefined,
    isMade: true,
    api: undefined,
    turn: null,
    unasked: undefined,
    certificates: [],
  });
  return found.map(({ level, text }) => `${level}: ${text}`);
}

test.each([
  ["has succeeded", { due: "2026-12-01T06:00:00Z", succeeded: "2026-12-01T06:01:00Z" }],
  ["is not over yet", { due: new Date().toISOString(), succeeded: "2026-12-01T06:01:00Z" }],
  ["was never due", {}],
  ["is not known", undefined],
])("nothing is to be said of a backup that %s", (_name, backup) => {
  expect(findings(backup)).toEqual([]);
});

test("one that was due and has not succeeded needs attention, with the last one that did", () => {
  expect(findings({ due: "2026-12-01T18:00:00Z", succeeded: "2026-12-01T06:01:00Z" })).toEqual([
    "attention: the backup of etcd that was due at 2026-12-01T18:00:00Z has not succeeded, the last successful one is of 2026-12-01T06:01:00Z; see kubectl -n etcd-backup get jobs",
  ]);
});

test("a cluster that takes none, and whose file wants some, needs attention", () => {
  expect(findings(null)).toEqual([expect.stringMatching(/^attention: it takes no backups of etcd/)]);
});

test("an etcd that refuses every change needs attention, though all nodes are well", () => {
  expect(findingsOf({ alarm: "NOSPACE" })).toEqual([
    'attention: etcd has the alarm NOSPACE and refuses every change; run npm run defragment; if that does not help, see "etcd is full" in docs/backup.md',
  ]);
  expect(findingsOf({ alarm: "" })).toEqual([]);
});

test("a rotation that holds the lock needs attention, with the command that finishes it", () => {
  const changed = [{ node: "all nodes", apply: "killed", hasFailed: false, isRotation: true }];
  expect(findingsOf({ changed })).toContainEqual(expect.stringMatching(/^attention: a rotation .*: npm run rotate$/));
});

test("a manifest that Talos cannot load needs attention, and no answer about manifests is said", () => {
  expect(findingsOf({ manifests: { known: true, value: ["shop is not loaded"] } })).toEqual([
    "attention: shop is not loaded",
  ]);
  expect(findingsOf({ manifests: { known: false, reason: "timeout" } })).toEqual([
    "unknown: its manifests are not checked: timeout",
  ]);
});
