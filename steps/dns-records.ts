import { existsSync, lstatSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { ask, lastLine, programs } from "../runtime/exec";
import { say } from "../runtime/log";
import { type Answer, Failure, known, messageOf, orFail, unknown } from "../runtime/result";

/** Record set: all addresses of one type for a name. */
export interface RecordInput {
  readonly name: string;
  readonly type: string;
  /** None if the state of an earlier version does not record them. */
  readonly addresses: readonly string[];
}

/** Settings for dynamic updates (RFC 2136) or for the operator's own program. */
export interface ServiceInput {
  readonly zone: string;
  readonly ttl: string;
  /** Name server with an optional port, and the path of its key or an empty string. */
  readonly server: string;
  readonly keyFile: string;
  /** Directory of the cluster file, path of the program in it, and time limit of a call. */
  readonly directory: string;
  readonly program: string;
  readonly callSeconds: string;
}

export interface DnsRecordInput {
  readonly record: RecordInput;
  readonly service: ServiceInput;
}

export interface DnsRecordsInput {
  readonly records: readonly RecordInput[];
  readonly service: ServiceInput;
}

/** Creates a record, unless another owner has one of that name. */
export const createRecord = ({ record, service }: DnsRecordInput): Promise<void> =>
  service.program === "" ? createByUpdate(record, service) : createByProgram(record, service);

/** Replaces the addresses of records. */
export async function updateRecords({ records, service }: DnsRecordsInput): Promise<void> {
  if (service.program === "") {
    await replaceAll(records, service);
    return;
  }
  for (const record of records) {
    orFail(
      await call("update", record, service),
      (reason) =>
        `${service.program} did not update the ${record.type} record of ${record.name} to ${record.addresses.join(" ")}: ${reason}. Then apply again`,
    );
  }
}

/**
 * Removes a record that has left the cluster file, or whose cluster is destroyed. Only the cluster's own addresses are removed,
 * since the name may point elsewhere by now. An unreachable service only causes a warning: it must not block a destroy.
 */
export async function removeRecord({ record, service }: DnsRecordInput): Promise<void> {
  const { zone, server, program } = service;
  if (program === "") {
    // A missing nsupdate must not block a destroy either.
    const removed = await update(service, deletionsOf(record)).catch((error: unknown) => unknown(messageOf(error)));
    if (!removed.known) {
      say(
        `warning: the ${record.type === "AAAA" ? "AAAA " : ""}record of ${record.name} is still in zone ${zone} on ${server}: ${removed.reason}; remove it by hand`,
      );
    }
    return;
  }
  const removed = await call("delete", record, service);
  if (!removed.known) {
    say(
      `warning: ${program} did not remove the ${record.type} record of ${record.name} in zone ${zone}: ${removed.reason}; remove it by hand`,
    );
  }
}

const portOf = (server: string): readonly [host: string, port: string] => {
  const [, host = server, port = "53"] = /^(.*):(\d+)$/.exec(server) ?? [];
  return [host, port];
};

/** A single DNS message makes the update atomic: no moment without the record, and no race between two clusters. */
function update({ zone, server, keyFile }: ServiceInput, lines: readonly string[]): Promise<Answer<string>> {
  const input = [`server ${portOf(server).join(" ")}`, `zone ${zone}`, ...lines, "send", ""].join("\n");
  const key = keyFile === "" ? [] : ["-k", keyFile];
  return ask({ program: "nsupdate", args: ["-v", "-t", "20", ...key], input, seconds: 60, wholeReason: true });
}

const additionsOf = (record: RecordInput, { ttl }: ServiceInput): readonly string[] =>
  record.addresses.map((address) => `update add ${record.name}. ${ttl} ${record.type} ${address}`);

const deletionsOf = (record: RecordInput): readonly string[] =>
  record.addresses.length === 0
    ? [`update delete ${record.name}. A`]
    : record.addresses.map((address) => `update delete ${record.name}. ${record.type} ${address}`);

const refused = (name: string, { server, zone }: ServiceInput, reason: string): string =>
  `${server} refused the record of ${name} in zone ${zone}: ${reason}; check dns.server, dns.zone and the key in dns.keyFile`;

/** A record of another owner stays unchanged and fails the apply. */
async function createByUpdate(record: RecordInput, service: ServiceInput): Promise<void> {
  const { name, type } = record;
  const isNew = [`prereq nxrrset ${name}. ${type}`, `prereq nxrrset ${name}. CNAME`];
  // Left by an interrupted apply, or already pointed here by hand.
  const saysTheSame = record.addresses.map((address) => `prereq yxrrset ${name}. ${type} ${address}`);
  for (const condition of [isNew, saysTheSame]) {
    const made = await update(service, [...condition, ...additionsOf(record, service)]);
    if (made.known) {
      say(`${service.server} has the record of ${name}`);
      return;
    }
    if (!made.reason.includes("XRRSET")) throw new Failure(refused(name, service, made.reason));
  }
  throw new Failure(
    `${name} has a record that this cluster did not make${await whose(record, service)}. It stays unchanged. If the name is free, delete that record; if it moves to this cluster, set it to ${record.addresses.join(" ")}; then apply again`,
  );
}

/** Current addresses of a name, and the owner that external-dns notes in a TXT record. */
async function whose({ name, type }: RecordInput, { server }: ServiceInput): Promise<string> {
  const [host, port] = portOf(server);
  const lookUp = async (asked: string, kind: string): Promise<string> => {
    const args = ["+short", "+norecurse", "+time=3", "+tries=1", "-p", port, `@${host}`, asked, kind];
    const { status, stdout } = await programs.run({ program: "dig", args, seconds: 10 });
    return status === 0
      ? stdout
          .split("\n")
          .filter((line) => line !== "" && !line.startsWith(";"))
          .join(" ")
      : "";
  };
  const record = await lookUp(name, type);
  const notes = `${await lookUp(name, "TXT")} ${await lookUp(`${type.toLowerCase()}-${name}`, "TXT")}`;
  const note = /heritage=[^"]*/.exec(notes)?.[0];
  return (record === "" ? "" : `: ${record}`) + (note === undefined ? "" : ` (${note})`);
}

async function replaceAll(records: readonly RecordInput[], service: ServiceInput): Promise<void> {
  const name = records[0]?.name ?? "";
  const lines = records.flatMap((record) => [
    `update delete ${record.name}. ${record.type}`,
    ...additionsOf(record, service),
  ]);
  orFail(await update(service, lines), (reason) => refused(name, service, reason));
  say(`${service.server} has the record of ${name}`);
}

async function createByProgram(record: RecordInput, service: ServiceInput): Promise<void> {
  orFail(
    await call("create", record, service),
    (reason) =>
      `${service.program} did not create the ${record.type} record of ${record.name} with ${record.addresses.join(" ")}: ${reason}. Then apply again`,
  );
}

/**
 * The program must lie in or below the directory of the cluster file, without symbolic links, so that it is reviewed together
 * with the file.
 */
function findProgram({ directory, program }: ServiceInput): Answer<string> {
  const path = join(directory, program);
  if (!existsSync(path)) return unknown("it does not exist on this machine");
  const way = relative(realpathSync(directory), realpathSync(dirname(path)));
  if (lstatSync(path).isSymbolicLink() || way.split("/")[0] === "..") {
    return unknown("it is a symbolic link, or behind one that leaves the directory of the cluster file");
  }
  const { mode } = statSync(path);
  if (!statSync(path).isFile() || (mode & 0o111) === 0) return unknown("it is not an executable file; run chmod +x");
  return known(realpathSync(path));
}

/** Runs the operator's program for a record. Only its last line is printed, since the others may hold secrets. */
async function call(action: string, record: RecordInput, service: ServiceInput): Promise<Answer<string>> {
  const found = findProgram(service);
  if (!found.known) return found;
  const { status, stdout } = await programs.run({
    // stdout and stderr are merged to keep the order of lines.
    program: "sh",
    args: ["-c", 'exec "$0" 2>&1', `./${basename(found.value)}`],
    directory: dirname(found.value),
    seconds: Number(service.callSeconds),
    environment: {
      DNS_ACTION: action,
      DNS_NAME: record.name,
      DNS_TYPE: record.type,
      DNS_ADDRESSES: record.addresses.join(" "),
      DNS_TTL: service.ttl,
      DNS_ZONE: service.zone,
    },
  });
  if (status === "late") return unknown(`it took longer than ${service.callSeconds}s`);
  const said = lastLine(stdout) || `it exited with status ${status}`;
  if (status !== 0) return unknown(said);
  say(`${service.program}, ${action} ${record.type} of ${record.name}: ${said}`);
  return known(said);
}
