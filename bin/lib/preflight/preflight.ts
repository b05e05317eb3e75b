import type { ResolvedFile } from "../../../constructs/config/cluster";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { LoginError } from "../../../runtime/openstack/login";
import { getMessage } from "../../../runtime/result";
import {
  type CheckResult,
  createAttentionResult,
  createResult,
  findWorstStatus,
  type Problem,
} from "../cluster/checks";
import { findMissingResources } from "../tofu/resources";
import type { Stack } from "../tofu/stack";
import { synthesizeStack } from "../tofu/synthesized";
import { backupCheck } from "./backup";
import { bastionCheck } from "./bastion";
import { type Check, type CheckContext, type CloudCheck, listDesiredServers, type Outcome } from "./check";
import { cloudProviderCheck } from "./cloud-provider";
import { credentialsCheck, timeCheck } from "./credentials";
import { factoryCheck } from "./factory";
import { flavorsCheck } from "./flavors";
import { guestAgentCheck, imagesCheck, uploadCheck } from "./images";
import { keyPairCheck } from "./key-pair";
import { floatingIpCheck, octaviaCheck } from "./load-balancer";
import { diskSpaceCheck, filesCheck, toolsCheck, upgradeCheck } from "./machine";
import { networksCheck } from "./networks";
import { patchesCheck } from "./patches";
import { addressesCheck, portsCheck } from "./ports";
import { balancerQuota, computeQuota, networkQuota, volumeQuota } from "./quota";
import { accessCheck, proxyCheck, routeCheck } from "./reach";
import { designateCheck, nameServerCheck } from "./records";
import { resolverCheck } from "./resolver";
import { leftoversCheck, readStoredState, stateCheck } from "./state";
import { computeZones, volumeTypes, volumeZones } from "./zones";

/** Checks that query OpenStack, in the order of the output. */
const CLOUD_CHECKS: readonly CloudCheck[] = [
  credentialsCheck,
  timeCheck,
  computeQuota,
  volumeQuota,
  networkQuota,
  balancerQuota,
  flavorsCheck,
  computeZones,
  volumeZones,
  volumeTypes,
  networksCheck,
  portsCheck,
  addressesCheck,
  floatingIpCheck,
  octaviaCheck,
  cloudProviderCheck,
  imagesCheck,
  guestAgentCheck,
  uploadCheck,
  keyPairCheck,
  accessCheck,
  designateCheck,
  leftoversCheck,
];

/** All other checks. */
const OTHER_CHECKS: readonly Check[] = [
  nameServerCheck,
  resolverCheck,
  routeCheck,
  bastionCheck,
  proxyCheck,
  stateCheck,
  upgradeCheck,
  backupCheck,
  factoryCheck,
  filesCheck,
  patchesCheck,
  toolsCheck,
  diskSpaceCheck,
];

/** Output of `npm run preflight -- --json`. */
export interface Preflight {
  /** Incremented when a key is removed or changes its meaning, but not for new keys. */
  readonly format: 1;
  readonly cluster: string;
  /** Worst status of the checks. */
  readonly status: "well" | "unknown" | "attention";
  readonly checks: readonly CheckResult[];
}

/** Time limit of a check in seconds, after which its result is unknown. */
const CHECK_TIMEOUT = 60;

/** Runs all checks of a file and its stack in parallel. Changes nothing, except for test objects in S3. */
export async function runPreflight(resolved: ResolvedFile, stack = synthesizeStack(resolved)): Promise<Preflight> {
  const context = await buildContext(resolved, stack);
  const { state } = context;
  const cloud = login(resolved);
  const results = await Promise.all([
    ...CLOUD_CHECKS.filter(({ isNeeded }) => isNeeded?.(context) ?? true).map(async ({ name, run }) => {
      const session = await cloud;
      // A failed login is reported once, by the check of the credentials.
      if ("reason" in session)
        return name === "credentials" ? toLoginFailure(session.reason) : toUnknownResult(name, "need a login");
      return runCheck(name, () => run(context, session));
    }),
    ...OTHER_CHECKS.filter(({ isNeeded }) => isNeeded?.(context) ?? true).map(({ name, run }) =>
      runCheck(name, () => run(context)),
    ),
  ]);
  const checks = results.map((result) =>
    result.name === "state" && result.status === "well" && state !== undefined && "reason" in state
      ? toUnknownResult("state", `${state.reason}; existing resources of the cluster are counted as missing`)
      : result,
  );
  return { format: 1, cluster: resolved.config.name, status: findWorstStatus(checks), checks };
}

/** Context of all checks; without a readable state, every resource counts as missing. */
async function buildContext(resolved: ResolvedFile, stack: Stack): Promise<CheckContext> {
  const desired = findMissingResources(stack, undefined);
  const state = await readStoredState(resolved).catch((error: unknown) => ({ reason: getMessage(error) }));
  const missing = state !== undefined && "reason" in state ? desired : findMissingResources(stack, state);
  return { ...resolved, stack, desired, missing, state, servers: listDesiredServers(desired) };
}

async function login({ settings }: ResolvedFile): Promise<OpenStack | { readonly reason: Problem }> {
  try {
    return await OpenStack.login(resolveCredentials(settings));
  } catch (error) {
    if (error instanceof LoginError) return { reason: error };
    return { reason: { text: getMessage(error), remedy: "correct clouds.yaml, or the OS_* variables" } };
  }
}

const toLoginFailure = ({ text, remedy }: Problem): CheckResult =>
  createAttentionResult("credentials", [{ text, remedy }]);

const toUnknownResult = (name: string, text: string): CheckResult => createResult(name, "unknown", text);

/** Runs a check with a time limit; errors make its result unknown. */
async function runCheck(name: string, check: () => Promise<Outcome>): Promise<CheckResult> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`no answer in ${CHECK_TIMEOUT} seconds`));
    }, CHECK_TIMEOUT * 1000);
  });
  try {
    const outcome = await Promise.race([check(), timeout]);
    if (typeof outcome === "string") return createResult(name, "well", outcome);
    return "note" in outcome ? createResult(name, "note", outcome.note) : createAttentionResult(name, outcome);
  } catch (error) {
    return toUnknownResult(name, getMessage(error));
  } finally {
    clearTimeout(timer);
  }
}
