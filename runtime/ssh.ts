import { existsSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";

/** Arguments of ssh for settings such as `BatchMode=yes`. */
export const toOptions = (...settings: readonly string[]): readonly string[] => settings.flatMap((one) => ["-o", one]);

/**
 * Options of every connection, for an ssh that runs in `directory`.
 *
 * ssh splits file names at spaces and expands %, $ and ~ in them, and the quoting depends on its version. So it gets symbolic
 * links with plain names in that directory, which must be private.
 *
 * @param keyFile - Path of the private key; empty to use the SSH agent
 */
export function prepareSshOptions(directory: string, knownHostsFile: string, keyFile: string): readonly string[] {
  const link = (file: string, name: string) => {
    symlinkSync(resolve(file), join(directory, name));
  };
  link(knownHostsFile, "known_hosts");
  if (keyFile !== "") {
    for (const suffix of ["", ".pub", "-cert.pub"]) {
      if (existsSync(keyFile + suffix)) link(keyFile + suffix, `key${suffix}`);
    }
  }
  return [
    // Only the cluster file configures the connection. ~/.ssh/config could forward an agent or ports to an unknown machine, run
    // commands, or share a connection.
    "-F",
    "/dev/null",
    ...toOptions("ForwardAgent=no", "ClearAllForwardings=yes", "ControlPath=none"),
    ...toOptions("BatchMode=yes", "ServerAliveInterval=5", "ServerAliveCountMax=3", "LogLevel=ERROR"),
    // The first host key is stored; a different one is refused later.
    ...toOptions("StrictHostKeyChecking=accept-new", "UserKnownHostsFile=known_hosts"),
    ...(keyFile === "" ? [] : ["-o", "IdentitiesOnly=yes", "-i", "key"]),
  ];
}
