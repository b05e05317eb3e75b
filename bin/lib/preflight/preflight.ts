import type { ResolvedFile } from "../../../constructs/config/cluster";
import { OpenStack } from "../../../runtime/openstack/client";
import { credentials } from "../../../runtime/openstack/clouds";
import { LoginError } from "../../../runtime/openstack/login";
import { messageOf } from "../../../runtime/result";
import { attention, type CheckResult, told, worst } from "../cluster/checks";
import type { Trouble, Verdict } from "../cluster/trouble";
import { missing } from "../tofu/resources";
import type { Stack, State } from "../tofu/stack";
import { synthesized } from "../tofu/synthesized";
import type { Check, CheckContext } from "./check";
import { CLOUD_CHECKS, OTHER_CHECKS } from "./checks";
import { storedState } from "./stored-state";
import { serversOf } from "./wanted";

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
const SECONDS = 60;

/** Runs all checks of a file and its stack in parallel. Changes nothing, except for test objects in S3. */
export async function preflight(resolved: ResolvedFile, stack = synthesized(resolved)): Promise<Preflight> {
  const { context, stateTrouble } = await aboutOf(resolved, stack);
  const cloud = login(resolved);
  const results = await Promise.all([
    ...CLOUD_CHECKS.filter(({ needed }) => needed?.(context) ?? true).map(async ({ name, ask }) => {
      const reached = await cloud;
      // A failed login is reported once, by the check of the credentials.
      if ("reason" in reached) return name === "credentials" ? noLogin(reached.reason) : unknown(name, "need a login");
      return resultOf(name, () => ask(context, reached));
    }),
    ...OTHER_CHECKS.filter(({ needed }) => needed?.(context) ?? true).map(({ name, ask }: Check) =>
      resultOf(name, () => ask(context)),
    ),
  ]);
  const checks = results.map((result) =>
    result.name === "state" && result.status === "well" && stateTrouble !== undefined
      ? unknown("state", `${stateTrouble}; existing resources of the cluster are counted as missing`)
      : result,
  );
  return { format: 1, cluster: resolved.config.name, status: worst(checks), checks };
}

/** Context of all checks; without a readable state, every resource counts as missing. */
async function aboutOf(
  resolved: ResolvedFile,
  stack: Stack,
): Promise<{ context: CheckContext; stateTrouble: string | undefined }> {
  const wanted = missing(stack, undefined);
  const stored: State | undefined | { reason: string } = await storedState(resolved).catch((error: unknown) => ({
    reason: messageOf(error),
  }));
  const isRead = stored === undefined || !("reason" in stored);
  const context = {
    ...resolved,
    stack,
    wanted,
    missing: isRead ? missing(stack, stored) : wanted,
    state: stored,
    servers: serversOf(wanted),
  };
  return { context, stateTrouble: isRead ? undefined : stored.reason };
}

async function login({ settings }: ResolvedFile): Promise<OpenStack | { readonly reason: Trouble }> {
  try {
    return await OpenStack.login(credentials(settings));
  } catch (error) {
    if (error instanceof LoginError) return { reason: error };
    return { reason: { text: messageOf(error), remedy: "correct clouds.yaml, or the OS_* variables" } };
  }
}

const noLogin = ({ text, remedy }: Trouble): CheckResult => attention("credentials", [{ text, remedy }]);

const unknown = (name: string, text: string): CheckResult => told(name, "unknown", text);

/** Runs a check with a time limit; errors make its result unknown. */
async function resultOf(name: string, ask: () => Promise<Verdict>): Promise<CheckResult> {
  let bound: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    bound = setTimeout(() => {
      reject(new Error(`no answer in ${SECONDS} seconds`));
    }, SECONDS * 1000);
  });
  try {
    const said = await Promise.race([ask(), late]);
    return typeof said === "string" ? told(name, "well", said) : attention(name, said);
  } catch (error) {
    return unknown(name, messageOf(error));
  } finally {
    clearTimeout(bound);
  }
}
