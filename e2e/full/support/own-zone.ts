import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getLabDirectory } from "../../lab/directory";
import { type LabProject, OPERATOR } from "../../lab/project";

/** The lab's BIND, where Designate does not stand in between. */
const NAME_SERVER = { host: "127.0.0.1", port: 15353 } as const;

/** A zone that takes dynamic updates from whoever signs them (RFC 2136, TSIG). */
export interface OwnZone {
  readonly name: string;
  /** The name server, as a cluster file names it. */
  readonly server: string;
  /** A records of a name, each with its time to live: `45 198.51.100.7`. */
  addresses(name: string): Promise<string[]>;
  /** Gives a name these addresses, or none, as somebody else does who has the key. */
  set(name: string, addresses: readonly string[]): Promise<void>;
  /** Sends an update that nobody has signed; what nsupdate says. */
  updateWithoutKey(name: string, address: string): Promise<string>;
  delete(): Promise<void>;
}

/** Gives the lab's BIND a zone, which the machines' resolver knows too, and writes its key into a file. */
export async function makeZone(project: LabProject, name: string, keyFile: string): Promise<OwnZone> {
  const { commands, directory } = project;
  const files = join(getLabDirectory(), "state", "etc", "bind");
  const zoneFile = join(directory, `${name}.zone`);
  writeFileSync(
    zoneFile,
    `$TTL 60
@ SOA ns admin 1 3600 600 86400 1
@ NS ns
ns A ${OPERATOR}
`,
  );
  copyFileSync(join(files, "rndc.key"), keyFile);
  const updateFile = (...lines: readonly string[]) => {
    const file = join(directory, "update");
    const { host, port } = NAME_SERVER;
    writeFileSync(file, [`server ${host} ${port}`, `zone ${name}`, ...lines, "send", ""].join("\n"));
    return file;
  };
  const rndc = (...args: string[]) => commands.run("rndc", ["-c", join(files, "rndc.conf"), ...args]);
  await rndc("addzone", name, `{ type master; file "${zoneFile}"; allow-update { key "lab-rndc"; }; };`);
  return {
    name,
    server: `${NAME_SERVER.host}:${NAME_SERVER.port}`,
    addresses: async (of) => {
      const question = [`@${NAME_SERVER.host}`, "-p", String(NAME_SERVER.port), of, "A", "+noall", "+answer"];
      const result = await commands.run("dig", question);
      return Array.from(result.matchAll(/\s(\d+)\s+IN\s+A\s+(\S+)/g), ([, ttl, address]) => `${ttl} ${address}`);
    },
    set: async (of, addresses) => {
      const additions = addresses.map((address) => `update add ${of}. 60 A ${address}`);
      await commands.run("nsupdate", ["-k", keyFile, updateFile(`update delete ${of}. A`, ...additions)]);
    },
    updateWithoutKey: async (of, address) =>
      (await commands.attempt("nsupdate", [updateFile(`update add ${of}. 60 A ${address}`)])).text,
    delete: async () => {
      await rndc("delzone", name);
      rmSync(zoneFile);
    },
  };
}
