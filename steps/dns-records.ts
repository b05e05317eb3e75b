import { existsSync, lstatSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { shellQuote } from "../runtime/common/text";
import { exec, getLastLine, programs } from "../runtime/exec";
import { log } from "../runtime/log";
import { err, Failure, getMessage, ok, type Result, unwrap } from "../runtime/result";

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
  service.program === "" ? createByUpdate(record, service) : setByProgram("create", record, service);

/** Replaces the addresses of records. */
export async function updateRecords({ records, service }: DnsRecordsInput): Promise<void> {
  if (service.program === "") await replaceAll(records, service);
  else for (const record of records) await setByProgram("update", record, service);
}

/**
 * Removes a record that has left the cluster file, or whose cluster is destroyed. Only the cluster's own addresses are removed,
 * since the name may point elsewhere by now. An unreachable service only causes a warning: it must not block a destroy.
 */
export async function removeRecord({ record, service }: DnsRecordInput): Promise<void> {
  const { zone, server, program } = service;
  const { name, type } = record;
  // A missing nsupdate must not block a destroy either.
  const removed =
    program === ""
      ? await update(service, buildDeletions(record)).catch((error: unknown) => err(getMessage(error)))
      : await runProgram("delete", record, service);
  if (removed.ok) return;
  const text =
    program === ""
      ? `the ${type === "AAAA" ? "AAAA " : ""}record of ${name} is still in zone ${zone} on ${server}`
      : `${program} did not remove the ${type} record of ${name} in zone ${zone}`;
  log.info(`warning: ${text}: ${removed.reason}; remove it by hand`);
}

const splitHostPort = (server: string): readonly [host: string, port: string] => {
  const [, host = server, port = "53"] = /^(.*):(\d+)$/.exec(server) ?? [];
  return [host, port];
};

/** A single DNS message makes the update atomic: no moment without the record, and no race between two clusters. */
function update({ zone, server, keyFile }: ServiceInput, lines: readonly string[]): Promise<Result<string>> {
  const input = [`server ${splitHostPort(server).join(" ")}`, `zone ${zone}`, ...lines, "send", ""].join("\n");
  const args = ["-v", "-t", "20", ...(keyFile === "" ? [] : ["-k", keyFile])];
  return exec({ program: "nsupdate", args, input, timeoutSeconds: 60, hasFullReason: true });
}

const buildAdditions = (record: RecordInput, { ttl }: ServiceInput): readonly string[] =>
  record.addresses.map((address) => `update add ${record.name}. ${ttl} ${record.type} ${address}`);

const buildDeletions = (record: RecordInput): readonly string[] =>
  record.addresses.length === 0
    ? [`update delete ${record.name}. A`]
    : record.addresses.map((address) => `update delete ${record.name}. ${record.type} ${address}`);

const formatRefusal = (name: string, { server, zone }: ServiceInput, reason: string): string =>
  `${server} refused the record of ${name} in zone ${zone}: ${reason}; check dns.server, dns.zone and the key in dns.keyFile`;

/** A record of another owner stays unchanged and fails the apply. */
async function createByUpdate(record: RecordInput, service: ServiceInput): Promise<void> {
  const { name, type } = record;
  const isNew = [`prereq nxrrset ${name}. ${type}`, `prereq nxrrset ${name}. CNAME`];
  // Left by an interrupted apply, or already pointed here by hand.
  const isIdentical = record.addresses.map((address) => `prereq yxrrset ${name}. ${type} ${address}`);
  for (const condition of [isNew, isIdentical]) {
    const created = await update(service, [...condition, ...buildAdditions(record, service)]);
    if (created.ok) {
      log.info(`${service.server} has the record of ${name}`);
      return;
    }
    if (!created.reason.includes("XRRSET")) throw new Failure(formatRefusal(name, service, created.reason));
  }
  throw new Failure(
    `${name} has a record that this cluster did not make${await describeExistingRecord(record, service)}. It stays unchanged. If the name is free, delete that record; if it moves to this cluster, set it to ${record.addresses.join(" ")}; then apply again`,
  );
}

/** Current addresses of a name, and the owner that external-dns notes in a TXT record. */
async function describeExistingRecord({ name, type }: RecordInput, { server }: ServiceInput): Promise<string> {
  const [host, port] = splitHostPort(server);
  const lookUp = async (queryName: string, kind: string): Promise<string> => {
    const args = ["+short", "+norecurse", "+time=3", "+tries=1", "-p", port, `@${host}`, queryName, kind];
    const { status, stdout } = await programs.run({ program: "dig", args, timeoutSeconds: 10 });
    const lines = status === 0 ? stdout.split("\n") : [];
    return lines.filter((line) => line !== "" && !line.startsWith(";")).join(" ");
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
    ...buildAdditions(record, service),
  ]);
  unwrap(await update(service, lines), (reason) => formatRefusal(name, service, reason));
  log.info(`${service.server} has the record of ${name}`);
}

async function setByProgram(action: "create" | "update", record: RecordInput, service: ServiceInput): Promise<void> {
  unwrap(
    await runProgram(action, record, service),
    (reason) =>
      `${service.program} did not ${action} the ${record.type} record of ${record.name} ${action === "create" ? "with" : "to"} ${record.addresses.join(" ")}: ${reason}. Then apply again`,
  );
}

/**
 * The program must lie in or below the directory of the cluster file, without symbolic links, so that it is reviewed together
 * with the file.
 */
function findProgram({ directory, program }: ServiceInput): Result<string> {
  const path = join(directory, program);
  if (!existsSync(path)) return err(`it does not exist on this machine, at ${path}`);
  const relativePath = relative(realpathSync(directory), realpathSync(dirname(path)));
  if (lstatSync(path).isSymbolicLink() || relativePath.split("/")[0] === "..") {
    return err("it is a symbolic link, or behind one that leaves the directory of the cluster file");
  }
  const { mode } = statSync(path);
  if (!statSync(path).isFile() || (mode & 0o111) === 0)
    return err(`it is not an executable file; run chmod +x ${shellQuote(path)}`);
  return ok(realpathSync(path));
}

/** Runs the operator's program for a record. Only its last line is printed, since the others may hold secrets. */
async function runProgram(action: string, record: RecordInput, service: ServiceInput): Promise<Result<string>> {
  const found = findProgram(service);
  if (!found.ok) return found;
  const { status, stdout } = await programs.run({
    // stdout and stderr are merged to keep the order of lines.
    program: "sh",
    args: ["-c", 'exec "$0" 2>&1', `./${basename(found.value)}`],
    directory: dirname(found.value),
    timeoutSeconds: Number(service.callSeconds),
    environment: {
      DNS_ACTION: action,
      DNS_NAME: record.name,
      DNS_TYPE: record.type,
      DNS_ADDRESSES: record.addresses.join(" "),
      DNS_TTL: service.ttl,
      DNS_ZONE: service.zone,
    },
  });
  if (status === "late") return err(`it took longer than ${service.callSeconds}s`);
  const output = getLastLine(stdout) || `it exited with status ${status}`;
  if (status !== 0) return err(output);
  log.info(`${service.program}, ${action} ${record.type} of ${record.name}: ${output}`);
  return ok(output);
}
