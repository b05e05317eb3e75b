import { existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { ResolvedClusterConfig } from "../constructs/config/cluster";
import { loadConfig } from "../constructs/load";
import { shellQuote } from "../runtime/common/text";
import { ensureWorkDir } from "../runtime/files";
import { Failure } from "../runtime/result";
import { runTofu } from "../runtime/tofu";
import { adaptCommands } from "./lib/cli/adapt-commands";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { INTERRUPTED } from "./lib/cli/exit-status";
import { fetchSnapshot, resolveStore } from "./lib/cluster/snapshots";
import { bumpRevision } from "./lib/restore/bump-revision";
import type { Stack } from "./lib/tofu/stack";
import { StackDirectory } from "./lib/tofu/stack-directory";

/** Resource whose step bootstraps etcd. It is always replaced, so that the step runs. */
const BOOTSTRAP = "null_resource.talos_bootstrap";

/** Options that render the machine configs of new servers again if their files are missing on this machine. */
function buildReplaceOptions({ resource }: Stack, { controlPlane, directories }: ResolvedClusterConfig): string[] {
  const files = controlPlane.nodes
    .map(({ name }) => `nodes/${name}.yaml`)
    .filter((file) => !existsSync(join(directories.talosconfig, file)));
  return Object.entries(resource?.["null_resource"] ?? {})
    .filter(([, body]) => files.some((file) => JSON.stringify(body).includes(`/${file}`)))
    .map(([name]) => `-replace=null_resource.${name}`);
}

/** Directory for decrypted snapshots, which is removed when this process ends. */
const createWorkDirectory = ({ directories }: ResolvedClusterConfig): string =>
  ensureWorkDir(join(resolve(directories.talosconfig), "secrets.yaml"));

/** Writes the snapshot to a file, with a revision above all that clients have seen. */
async function prepare(snapshot: string, to: string): Promise<void> {
  if (existsSync(snapshot)) {
    await bumpRevision(resolve(snapshot), to);
    return;
  }
  const { config } = loadConfig(getClusterFile());
  const store = resolveStore(config);
  if (store === undefined) {
    throw new Failure(`${snapshot} does not exist here, and the cluster file has no backup.etcd to fetch it from`);
  }
  const fetched = await fetchSnapshot(store, snapshot, createWorkDirectory(config));
  await bumpRevision(fetched, to);
  rmSync(fetched);
}

async function main([snapshot = ""]: readonly string[], to: string | undefined): Promise<void> {
  let isApplying = false;
  process.on("SIGINT", () => {
    // OpenTofu gets the signal too. It ends in order, and this process after it.
    if (!isApplying) process.exit(INTERRUPTED);
  });
  if (to !== undefined) {
    mkdirSync(dirname(resolve(to)), { recursive: true, mode: 0o700 });
    await prepare(snapshot, resolve(to));
    console.log(`Next: RESTORE_FROM=${resolve(to)} tofu apply`);
    return;
  }
  const { config } = loadConfig(getClusterFile());
  const { path, stack } = new StackDirectory(config.name);
  if (stack.resource?.["null_resource"]?.["talos_bootstrap"] === undefined) {
    const remedy = `npm run restore -- --to FILE ${snapshot}, then apply your own stack with RESTORE_FROM=FILE`;
    throw new Failure(`${path} is not the stack of a single cluster: ${remedy}`);
  }
  const file = join(createWorkDirectory(config), "bumped.snapshot");
  await prepare(snapshot, file);
  const args = [`-chdir=${path}`, "apply", `-replace=${BOOTSTRAP}`, ...buildReplaceOptions(stack, config)];
  isApplying = true;
  const environment = { RESTORE_FROM: file };
  const { status, stderr, reason } = await runTofu({
    args,
    environment,
    timeoutSeconds: Infinity,
    isInteractive: true,
  });
  // A tofu that has started writes to the terminal, so captured errors mean that it has not.
  if (typeof status !== "number" || stderr !== "") throw new Failure(reason);
  process.exitCode = status;
  if (status === 0) console.log(adaptCommands("Next: npm run status"));
  else {
    console.error(
      adaptCommands(
        `error: the restore is not complete. To continue: npm run restore -- ${shellQuote(snapshot)}. If that says that a control plane has data of etcd: tofu -chdir=${path} apply`,
      ),
    );
  }
}

void command(
  {
    usage: "npm run restore -- SNAPSHOT",
    clusterFile: "option",
    does: `Restores a cluster that has lost all its control planes: applies the cluster file, which creates new servers, and
starts etcd from SNAPSHOT: a file, the name of a snapshot in the store of backup.etcd, or latest.
tofu shows its plan and asks before it changes anything.
Needs the cluster's secrets.yaml. docs/backup.md has all steps.`,
    example: "npm run restore -- latest",
    options: { to: "only writes the snapshot to this file, for one apply with RESTORE_FROM" },
    environment: { ...CLUSTER_VARIABLES, OS_CLOUD: "the cloud, or other OS_* variables, as for tofu" },
    takes: [1, 1],
  },
  (args, option) => main(args, option("to").at(-1)),
);
