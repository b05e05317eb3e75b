import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ResolvedClusterConfig } from "../constructs/config/cluster";
import { listNodeNames } from "../constructs/config/nodes";
import { loadConfig } from "../constructs/load";
import { type AdoptionResult, type CloudResource, find } from "./lib/adopt/find";
import { addToState, findTainted, untaint } from "./lib/adopt/new-state";
import { adaptCommands } from "./lib/cli/adapt-commands";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { type Cloud, StackCloud } from "./lib/openstack/resources/cloud";
import {
  findLeftovers,
  findNameConflicts,
  type Leftover,
  NAME_CONFLICT_ADVICE,
} from "./lib/openstack/resources/leftovers";
import { omitResources, type State } from "./lib/tofu/stack";
import { StackDirectory } from "./lib/tofu/stack-directory";

const formatResource = ({ kind, name, id }: CloudResource): string => `  ${kind.what} ${name}: ${id}`;

const describeCreation = ({ createdAt }: CloudResource | Leftover): string =>
  `made ${createdAt ?? "at an unknown time"}`;

/** Command that deletes a resource. That of a record also needs its zone. */
const formatDeleteCommand = ({ kind, id, cloudId }: CloudResource): string =>
  `openstack ${kind.command} delete ${kind.command === "recordset" ? id.replace("/", " ") : cloudId}`;

/** Prints a heading and its entries; nothing if there are none. */
function printSection(heading: string, entries: readonly string[]): void {
  if (entries.length > 0) for (const line of [heading, ...entries]) console.log(line);
}

const formatWithStatus = (resource: CloudResource): string => `${formatResource(resource)}, ${resource.status ?? ""}`;
const formatWithDate = (resource: CloudResource): string =>
  `${formatResource(resource)}, ${describeCreation(resource)}`;

function reportProblems({ ambiguous, unfinished, failed, unproven }: AdoptionResult): void {
  printSection(
    "These resources have failed or are incomplete. Delete or repair them, and run this command again:",
    failed.map((one) => `${formatWithStatus(one)}, ${describeCreation(one)}\n    ${formatDeleteCommand(one)}`),
  );
  printSection(
    "OpenStack is still changing these resources. Run this command again when they are active or stopped:",
    unfinished.map(formatWithStatus),
  );
  for (const resources of ambiguous) {
    printSection(
      "The cluster needs one of these, but cannot tell which. Delete the others, and run this command again:",
      resources.map(formatWithDate),
    );
  }
  if (unproven.length === 0) return;
  printSection(
    "These have the name of a missing resource, but no tag or relation that shows that they belong to this cluster:",
    unproven.map(formatWithDate),
  );
  console.log("If some belong to it, run this command again with their IDs; if none do, choose another name:");
  console.log(adaptCommands(`  npm run adopt -- ${unproven.map(({ cloudId }) => `--also ${cloudId}`).join(" ")}`));
}

/** Resources of other owners stay; the next apply creates the missing ones beside them. */
function reportOthers({ theirs, absent }: AdoptionResult): void {
  printSection(
    "These have the name of a missing resource, but tags of another owner. They stay unchanged:",
    theirs.map(formatResource),
  );
  if (absent.length > 0) console.log(`Missing in OpenStack too, to be created by the next apply: ${absent.length}.`);
}

/** Resources of the cluster that later ones have replaced. */
function reportLeftovers(left: readonly Leftover[], desired: ReadonlySet<string>): void {
  if (left.length === 0) return;
  console.log(
    "OpenStack has resources of this cluster that are not in its state: a killed apply made them, and a later one made them again.",
  );
  console.log(
    "Delete those that are not needed, in this order. Check the content of volumes first, and the owner of those with 'only the name matches':",
  );
  for (const leftover of left) {
    const { what, name, id, proven, used, removal } = leftover;
    console.log(`  ${what} ${name}: ${id}, ${describeCreation(leftover)}${proven ? "" : ", only the name matches"}`);
    if (used) console.log("    A server in the state uses it. Replace that server first; the next plan says how.");
    else for (const command of removal) console.log(`    ${command}`);
  }
  const blocking = left.filter(({ name }) => desired.has(name));
  if (blocking.length === 0) return;
  console.log(`Until then, a plan refuses to make ${blocking.map(({ name }) => name).join(", ")} again.`);
  process.exitCode = 1;
}

/** Names of the ports and subnets that the next apply will create. */
const listNamesToCreate = ({ absent }: AdoptionResult): ReadonlySet<string> =>
  new Set(
    absent
      .filter(({ type }) => /^openstack_networking_(port|subnet)_v2$/.test(type))
      .flatMap(({ body }) => (typeof body["name"] === "string" ? [body["name"]] : [])),
  );

/** True if adopted nodes were made with a secrets.yaml that neither the state nor this machine has. */
function lacksSecrets(
  config: ResolvedClusterConfig,
  state: State | undefined,
  adopted: readonly CloudResource[],
): boolean {
  const nodes = new Set(listNodeNames(config));
  return (
    adopted.some(({ desired, name }) => desired.type === "openstack_compute_instance_v2" && nodes.has(name)) &&
    !state?.resources.some(({ type, name }) => type === "null_resource" && name === "talos_secrets") &&
    !existsSync(getSecretsPath(config))
  );
}

const getSecretsPath = ({ directories }: ResolvedClusterConfig) => join(directories.talosconfig, "secrets.yaml");

async function main(_: readonly string[], option: (name: string) => readonly string[]): Promise<void> {
  const { config } = loadConfig(getClusterFile());
  const directory = new StackDirectory(config.name);
  const { stack, provider } = directory;
  const state = await directory.readState();
  let login: Promise<Cloud> | undefined;
  const openCloud = () => (login ??= StackCloud.login(stack));
  const isEmpty = state === undefined || state.resources.length === 0;
  const deleted = isEmpty ? new Set<string>() : await directory.findDeleted();
  const living = omitResources(state, deleted);
  const found = await find(stack, living, openCloud, new Set(option("also")));
  const { adopted, superfluous, ambiguous, unfinished, failed, unproven } = found;
  const matches = [adopted, superfluous, ...ambiguous, unfinished, failed].flat();
  const foreign = (await findNameConflicts(stack, living, openCloud)).filter(
    ({ id }) => !matches.some(({ cloudId }) => cloudId === id),
  );
  printSection(
    `These servers have the name of one of the cluster's, but not its port; ${NAME_CONFLICT_ADVICE}:`,
    foreign.map(({ name, id }) => `  server ${name}: ${id}`),
  );
  reportProblems(found);
  if ([failed, unfinished, ambiguous, unproven].some(({ length }) => length > 0)) {
    console.log("The state is unchanged.");
    process.exitCode = 1;
    return;
  }
  reportOthers(found);
  const repaired = new Set([...findTainted(state)].filter((address) => !deleted.has(address)));
  const repairedState = state && untaint(state, repaired);
  const after = adopted.length === 0 ? repairedState : addToState(repairedState, adopted, stack, provider);
  if (after !== undefined && adopted.length + repaired.size > 0) {
    const backupFile = await directory.push(state, { ...after, serial: (state?.serial ?? 0) + 1 });
    printSection("Now in the state:", adopted.map(formatResource));
    for (const address of repaired) console.log(`No longer marked for replacement, since it is complete: ${address}`);
    if (backupFile !== undefined) console.log(`The previous state is saved in ${backupFile}.`);
  } else console.log("The state lacks nothing that is in OpenStack.");
  const left = (await findLeftovers(stack, omitResources(after, deleted), openCloud)).filter(
    ({ id }) => !foreign.some((server) => server.id === id),
  );
  const others = superfluous.filter(({ cloudId }) => !left.some(({ id }) => id === cloudId));
  printSection(
    "These have the same names as adopted resources, but no relation to the cluster. Delete them if they are not needed:",
    others.map((one) => `${formatResource(one)}\n    ${formatDeleteCommand(one)}`),
  );
  reportLeftovers(left, listNamesToCreate(found));
  if (adopted.length === 0) return;
  if (isEmpty) {
    console.log(
      `The state was empty. If this project has another cluster ${config.name}, which is not yours, all of this belongs to it: choose a new name, and neither apply nor destroy with this state.`,
    );
  }
  if (lacksSecrets(config, state, adopted)) {
    console.log(
      `Restore ${getSecretsPath(config)} from your backup first: without it, the apply would create new secrets that do not match these nodes. If there is no backup because the cluster has never run: tofu -chdir=${directory.path} destroy, and then apply.`,
    );
  }
  console.log(`Next: tofu -chdir=${directory.path} plan, and if that destroys nothing, apply.`);
}

void command(
  {
    usage: "npm run adopt [-- FILE]",
    clusterFile: "argument",
    does: `Adds resources of the cluster to the state that exist only in OpenStack: those that a killed apply made in its
last seconds, or all of them if the state is lost. The previous state is saved in a file.
Takes only resources that have the cluster's tag, or that belong to one that has it: it cannot take over a cluster
that another tool has made.
Changes nothing in OpenStack. Needs tofu, and an initialized stack.`,
    example: "npm run adopt -- blue.yaml",
    options: { also: "ID of a resource that belongs to this cluster although only its name matches; repeatable" },
    environment: { ...CLUSTER_VARIABLES, OS_CLOUD: "the cloud, or other OS_* variables, as for tofu" },
  },
  main,
);
