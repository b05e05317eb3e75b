import { collectClusterFindings } from "../../../bin/lib/status/cluster-findings";
import type { ObservedCluster } from "../../../bin/lib/status/query";
import { StoredCluster } from "../../../bin/lib/status/stored-cluster";
import { loadFileAt } from "../../support/synth";

// It has backup.etcd.
const { config } = loadFileAt("__tests__/fixtures/full.yaml");

/** Findings for this status of the CronJob; undefined means that Kubernetes was not queried. */
const listBackupFindings = (backup: ObservedCluster["backup"]) => listFindings({ backup });

function listFindings(answers: Partial<ObservedCluster>) {
  const found = collectClusterFindings({
    config,
    directory: "stacks/full",
    stored: new StoredCluster(config, { version: 4, serial: 1, lineage: "line", resources: [] }),
    answers: { changed: [], nodes: new Map(), ...answers },
    servers: undefined,
    next: undefined,
    stateError: undefined,
    isCreated: true,
    api: undefined,
    turn: null,
    queryError: undefined,
    certificates: [],
  });
  return found.map(({ level, text }) => `${level}: ${text}`);
}

test.each([
  ["has succeeded", { due: "2026-12-01T06:00:00Z", succeeded: "2026-12-01T06:01:00Z" }],
  ["is still running", { due: new Date().toISOString(), succeeded: "2026-12-01T06:01:00Z" }],
  ["was never due", {}],
  ["is not known", undefined],
])("status reports nothing about a backup that %s", (_name, backup) => {
  expect(listBackupFindings(backup)).toEqual([]);
});

test("status reports an overdue backup, with the time of the last successful one", () => {
  expect(listBackupFindings({ due: "2026-12-01T18:00:00Z", succeeded: "2026-12-01T06:01:00Z" })).toEqual([
    "attention: the backup of etcd that was due at 2026-12-01T18:00:00Z has not succeeded, the last successful one is of 2026-12-01T06:01:00Z; see kubectl -n etcd-backup get jobs",
  ]);
});

test("status reports a cluster without backups if its file configures them", () => {
  expect(listBackupFindings(null)).toEqual([expect.stringMatching(/^attention: it takes no backups of etcd/)]);
});

test("status reports etcd's NOSPACE alarm, and suggests defragment", () => {
  expect(listFindings({ alarm: "NOSPACE" })).toEqual([
    'attention: etcd has the alarm NOSPACE and refuses every change; run npm run defragment; if that does not help, see "etcd is full" in docs/backup.md',
  ]);
  expect(listFindings({ alarm: "" })).toEqual([]);
});

test("status reports a rotation that holds the lock, with the command that finishes it", () => {
  const changed = [{ node: "all nodes", apply: "killed", hasFailed: false, isRotation: true }];
  expect(listFindings({ changed })).toContainEqual(expect.stringMatching(/^attention: a rotation .*: npm run rotate$/));
});

test("status reports a manifest that Talos cannot load, and a failed query for manifests", () => {
  expect(listFindings({ manifests: { ok: true, value: ["shop is not loaded"] } })).toEqual([
    "attention: shop is not loaded",
  ]);
  expect(listFindings({ manifests: { ok: false, reason: "timeout" } })).toEqual([
    "unknown: its manifests are not checked: timeout",
  ]);
});
