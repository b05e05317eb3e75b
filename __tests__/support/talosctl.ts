/** Prints a table as Go's tabwriter does, with three blanks between columns. */
function formatTable(rows: readonly (readonly string[])[]): string {
  const width = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0)) + 3;
  const cell = (text: string, column: number, row: readonly string[]) =>
    column === row.length - 1 ? text : text.padEnd(width(column));
  return rows.map((row) => `${row.map(cell).join("")}\n`).join("");
}

/** A service as Talos has it: state, health, its newest event, and what its last check said. */
export type FakeService = readonly [state: string, health: string, event?: string, lastMessage?: string];

/** A member of etcd; one that has not started yet has no name. */
export interface FakeMember {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

/** A member of etcd that is asked for its database; sizes as Talos rounds them. */
export interface FakeDatabase {
  readonly member: string;
  readonly leader: string;
  readonly size: string;
  readonly inUse: string;
}

/**
 * What a version of talosctl prints when it asks one node: as 1.13.9 did it, and as the source of 1.14.1 says.
 *
 * @see https://github.com/siderolabs/talos/tree/v1.14.1/cmd/talosctl/cmd/talos
 */
export interface Talosctl {
  readonly version: string;
  /** `talosctl list DIRECTORY`; the directory itself, a dot, is the first of its names. */
  readonly list: (node: string, ...names: readonly string[]) => string;
  /** `talosctl service NAME` */
  readonly service: (node: string, name: string, service: FakeService) => string;
  /** `talosctl service` */
  readonly services: (node: string, services: Readonly<Record<string, FakeService>>) => string;
  /** `talosctl etcd members` */
  readonly members: (node: string, ...members: readonly FakeMember[]) => string;
  /** `talosctl etcd alarm list` */
  readonly alarms: (node: string, ...alarms: readonly string[]) => string;
  /** `talosctl etcd status` */
  readonly status: (node: string, database: FakeDatabase) => string;
}

const MEMBERS = ["NODE", "ID", "HOSTNAME", "PEER URLS", "CLIENT URLS", "LEARNER"];

const STATUS =
  "NODE,MEMBER,DB SIZE,IN USE,LEADER,RAFT INDEX,RAFT TERM,RAFT APPLIED INDEX,LEARNER,PROTOCOL,STORAGE,ERRORS".split(
    ",",
  );

const buildMemberRow = (node: string, { id, name, peerUrls, isLearner }: FakeMember): readonly string[] => {
  const clientUrls = peerUrls.map((url) => url.replace(":2380", ":2379"));
  return [node, id, name, peerUrls.join(","), clientUrls.join(","), String(isLearner)];
};

/** 1.12 prints the same. */
export const TALOSCTL_1_13: Talosctl = {
  version: "v1.13",
  list: (node, ...names) => formatTable([["NODE", "NAME"], ...names.map((name) => [node, name])]),
  service: (node, name, [state, health, event = "Starting service", lastMessage = ""]) =>
    formatTable([
      ["NODE", node],
      ["ID", name],
      ["STATE", state],
      ["HEALTH", health],
      ...(lastMessage === "" ? [] : [["LAST HEALTH MESSAGE", lastMessage]]),
      ["EVENTS", `[${state}]: ${event} (2s ago)`],
      ["", "[Starting]: Starting service (1m3s ago)"],
    ]),
  services: (node, services) =>
    formatTable([
      ["NODE", "SERVICE", "STATE", "HEALTH", "LAST CHANGE", "LAST EVENT"],
      ...Object.entries(services).map(([name, [state, health, event = ""]]) => [
        node,
        name,
        state,
        health,
        "1m3s ago",
        event,
      ]),
    ]),
  members: (node, ...members) =>
    members.length === 0 ? "" : formatTable([MEMBERS, ...members.map((member) => buildMemberRow(node, member))]),
  alarms: (node, ...alarms) =>
    alarms.length === 0
      ? ""
      : formatTable([["NODE", "MEMBER", "ALARM"], ...alarms.map((alarm) => [node, "d1e3e8b7f6c2a9f0", alarm])]),
  status: (node, { member, leader, size, inUse }) =>
    formatTable([
      STATUS,
      [node, member, size, `${inUse} (49.62%)`, leader, "5471", "2", "5471", "false", "3.6.12", "3.6.0", ""],
    ]),
};

export const TALOSCTL_1_14: Talosctl = {
  ...TALOSCTL_1_13,
  version: "v1.14",
  list: (_node, ...names) => names.map((name) => `${name}\n`).join(""),
  members: (node, ...members) => formatTable([MEMBERS, ...members.map((member) => buildMemberRow(node, member))]),
};

export const TALOSCTL_VERSIONS: readonly Talosctl[] = [TALOSCTL_1_13, TALOSCTL_1_14];
