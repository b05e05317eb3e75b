import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Programs in the PATH that stand before talosctl and kubectl. */
export interface Interception {
  /** Variables of an apply that uses them. */
  readonly env: NodeJS.ProcessEnv;
  /** The calls that were delayed, or after which the apply was killed. */
  readonly calls: () => readonly string[];
  /** Names the process group to kill. */
  readonly aimAt: (pid: number) => void;
}

function intercept(directory: string, script: string): Interception {
  mkdirSync(directory);
  writeFileSync(join(directory, "calls"), "");
  const head = `#!/bin/bash\nhere=$(dirname "$0")\nreal() { PATH=\${PATH#*:} "\${0##*/}" "$@"; }\n`;
  for (const name of ["talosctl", "kubectl"]) writeFileSync(join(directory, name), head + script, { mode: 0o755 });
  return {
    env: { PATH: `${directory}:${process.env["PATH"] ?? ""}` },
    calls: () => readFileSync(join(directory, "calls"), "utf8").split("\n").filter(Boolean),
    aimAt: (pid) => {
      writeFileSync(join(directory, "pid"), String(pid));
    },
  };
}

/** Sends each call that takes a member out of etcd ten seconds late, as a slow runner would. */
export const delayRemovals = (directory: string): Interception =>
  intercept(
    directory,
    `case "$*" in *"etcd leave"* | *"etcd remove-member"*) echo "\${*:6}" >>"$here/calls" && sleep 10 ;; esac\nreal "$@"\n`,
  );

/**
 * Kills the apply after each call by which a leaving node changes something, the first time that it is made. A kill after a call that
 * only reads leaves the cluster as one after the change before it.
 */
export const killAfterChanges = (directory: string): Interception =>
  intercept(
    directory,
    `grep -q leave-cluster "/proc/$PPID/cmdline" || { real "$@"; exit; }
case "$*" in
*" -f -") input=$(cat); call="lease $(grep -o '"holderIdentity":"[^"]*"' <<<"$input")"; real "$@" <<<"$input" ;;
*" etcd leave"* | *" etcd remove-member"* | *" shutdown "*) call=\${*:6:3} && real "$@" ;;
*" cordon "* | *" drain "* | *" annotate "*=yes | *" delete "*) call=\${*:4} && real "$@" ;;
*) real "$@"; exit ;;
esac || exit
grep -qxF -- "$call" "$here/calls" && exit
echo "$call" >>"$here/calls"
kill -KILL -- "$PPID" "-$(cat "$here/pid")"
`,
  );
