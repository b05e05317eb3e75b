import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ResolvedClusterConfig } from "../constructs/config/cluster";
import { nodeNames } from "../constructs/config/nodes";
import { loadConfig } from "../constructs/load";
import { find, type Found, type CloudResource } from "./lib/adopt/find";
import { stateWith, tainted, untainted } from "./lib/adopt/new-state";
import { CLUSTER_VARIABLES, clusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { asCalled } from "./lib/cli/as-called";
import { type Cloud, StackCloud } from "./lib/openstack/resources/cloud";
import { type Leftover, leftovers } from "./lib/openstack/resources/leftovers";
import { type Namesake, NAMESAKE_ADVICE, namesakes } from "./lib/openstack/resources/namesakes";
import { type State, without } from "./lib/tofu/stack";
import { StackDirectory } from "./lib/tofu/stack-directory";

const line = ({ kind, name, id }: CloudResource): string => `  ${kind.what} ${name}: ${id}`;

const creation = ({ createdAt: date }: CloudResource): string => `made ${date ?? "at an unknown time"}`;

/** Command that deletes a resource. That of a record also needs its zone. */
const removal = ({ kind, id, cloudId }: CloudResource): string =>
  `openstack ${kind.command} delete ${kind.command === "recordset" ? id.replace("/", " ") : cloudId}`;

function reportTrouble({ ambiguous, unfinished, failed, unproven }: Found): void {
  if (failed.length > 0) {
    console.log("These resources have failed or are incomplete. Delete or repair them, and run this command again:");
    for (const resource of failed) {
      console.log(`${line(resource)}, ${resource.status ?? ""}, ${creation(resource)}\n    ${removal(resource)}`);
    }
  }
  if (unfinished.length > 0) {
    console.log("OpenStack is still changing these resources. Run this command again when they are active or stopped:");
    for (const resource of unfinished) console.log(`${line(resource)}, ${resource.status ?? ""}`);
  }
  for (const resources of ambiguous) {
    console.log(
      "The cluster needs one of these, but cannot tell which. Delete the others, and run this command again:",
    );
    for (const resource of resources) console.log(`${line(resource)}, ${creation(resource)}`);
  }
  if (unproven.length > 0) {
    console.log(
      "These have the name of a missing resource, but no tag or relation that shows that they belong to this cluster:",
    );
    for (const resource of unproven) console.log(`${line(resource)}, ${creation(resource)}`);
    console.log("If some belong to it, run this command again with their IDs; if none do, choose another name:");
    console.log(asCalled(`  npm run adopt -- ${unproven.map(({ cloudId }) => `--also ${cloudId}`).join(" ")}`));
  }
}

/** Resources of other owners stay; the next apply creates the missing ones beside them. */
function reportOthers({ theirs, absent }: Found): void {
  if (theirs.length > 0) {
    console.log("These have the name of a missing resource, but tags of another owner. They stay unchanged:");
    for (const resource of theirs) console.log(line(resource));
  }
  if (absent.length > 0) console.log(`Missing in OpenStack too, to be created by the next apply: ${absent.length}.`);
}

function reportNamesakes(servers: readonly Namesake[]): void {
  if (servers.length === 0) return;
  console.log(`These servers have the name of one of the cluster's, but not its port; ${NAMESAKE_ADVICE}:`);
  for (const { name, id } of servers) console.log(`  server ${name}: ${id}`);
}

/** Resources of the cluster that later ones have replaced. */
function reportLeftovers(left: readonly Leftover[], wanted: ReadonlySet<string>): void {
  if (left.length === 0) return;
  console.log(
    "OpenStack has resources of this cluster that are not in its state: a killed apply made them, and a later one made them again.",
  );
  console.log(
    "Delete those that are not needed, in this order. Check the content of volumes first, and the owner of those with 'only the name matches':",
  );
  for (const { what, name, id, createdAt: date, proven, used, removal } of left) {
    console.log(
      `  ${what} ${name}: ${id}, made ${date ?? "at an unknown time"}${proven ? "" : ", only the name matches"}`,
    );
    if (used) console.log("    A server in the state uses it. Replace that server first; the next plan says how.");
    else for (const command of removal) console.log(`    ${command}`);
  }
  const blocking = left.filter(({ name }) => wanted.has(name));
  if (blocking.length === 0) return;
  console.log(`Until then, a plan refuses to make ${blocking.map(({ name }) => name).join(", ")} again.`);
  process.exitCode = 1;
}

/** Names of the ports and subnets that the next apply will create. */
const toBeMade = ({ absent }: Found): ReadonlySet<string> =>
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
  const nodes = new Set(nodeNames(config));
  return (
    adopted.some(({ wanted, name }) => wanted.type === "openstack_compute_instance_v2" && nodes.has(name)) &&
    !state?.resources.some(({ type, name }) => type === "null_resource" && name === "talos_secrets") &&
    !existsSync(secretsFile(config))
  );
}

const secretsFile = ({ directories }: ResolvedClusterConfig) => join(directories.talosconfig, "secrets.yaml");

async function main(_: readonly string[], option: (name: string) => readonly string[]): Promise<void> {
  const { config } = loadConfig(clusterFile());
  const directory = new StackDirectory(config.name);
  const { stack, provider } = directory;
  const state = await directory.state();
  let login: Promise<Cloud> | undefined;
  const cloud = () => (login ??= StackCloud.login(stack));
  const gone = state === undefined || state.resources.length === 0 ? new Set<string>() : await directory.gone();
  const found = await find(stack, without(state, gone), cloud, new Set(option("also")));
  const { adopted, superfluous, ambiguous, unfinished, failed, unproven } = found;
  const matches = [adopted, superfluous, ...ambiguous, unfinished, failed].flat();
  const foreign = (await namesakes(stack, without(state, gone), cloud)).filter(
    ({ id }) => !matches.some(({ cloudId }) => cloudId === id),
  );
  reportNamesakes(foreign);
  reportTrouble(found);
  if ([failed, unfinished, ambiguous, unproven].some(({ length }) => length > 0)) {
    console.log("The state is unchanged.");
    process.exitCode = 1;
    return;
  }
  reportOthers(found);
  const mended = new Set([...tainted(state)].filter((address) => !gone.has(address)));
  const whole = state && untainted(state, mended);
  const after = adopted.length === 0 ? whole : stateWith(whole, adopted, stack, provider);
  if (after !== undefined && adopted.length + mended.size > 0) {
    const kept = await directory.push(state, { ...after, serial: (state?.serial ?? 0) + 1 });
    if (adopted.length > 0) console.log("Now in the state:");
    for (const resource of adopted) console.log(line(resource));
    for (const address of mended) console.log(`No longer marked for replacement, since it is complete: ${address}`);
    if (kept !== undefined) console.log(`The previous state is saved in ${kept}.`);
  } else console.log("The state lacks nothing that is in OpenStack.");
  const left = (await leftovers(stack, without(after, gone), cloud)).filter(
    ({ id }) => !foreign.some((server) => server.id === id),
  );
  const others = superfluous.filter(({ cloudId }) => !left.some(({ id }) => id === cloudId));
  if (others.length > 0) {
    console.log(
      "These have the same names as adopted resources, but no relation to the cluster. Delete them if they are not needed:",
    );
    for (const resource of others) console.log(`${line(resource)}\n    ${removal(resource)}`);
  }
  reportLeftovers(left, toBeMade(found));
  if (adopted.length === 0) return;
  if (state === undefined || state.resources.length === 0) {
    console.log(
      `The state was empty. If this project has another cluster ${config.name}, which is not yours, all of this belongs to it: choose a new name, and neither apply nor destroy with this state.`,
    );
  }
  if (lacksSecrets(config, state, adopted)) {
    console.log(
      `Restore ${secretsFile(config)} from your backup first: without it, the apply would create new secrets that do not match these nodes. If there is no backup because the cluster has never run: tofu -chdir=${directory.path} destroy, and then apply.`,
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
