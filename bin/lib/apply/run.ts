import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import { type Plan, requirePlan } from "../../../constructs/review/plan";
import { reviewPlan } from "../../../constructs/review/review";
import { shellQuote } from "../../../runtime/common/text";
import { findCloudsFile } from "../../../runtime/openstack/clouds";
import { Failure, UsageError } from "../../../runtime/result";
import { getFirstApplyMarker } from "../../../runtime/tofu";
import { adaptCommands } from "../cli/adapt-commands";
import { getClusterFile } from "../cli/cluster-file";
import { buildTofuExports } from "../openstack/exports";
import { runPreflight } from "../preflight/preflight";
import { formatPreflight } from "../preflight/screen";
import { formatReview } from "../review/screen";
import { synthesize } from "../synth/synth";
import type { State } from "../tofu/stack";
import { StackDirectory } from "../tofu/stack-directory";
import { parseTofuArguments, type TofuArguments } from "./arguments";
import { formatDestroyReview } from "./destroy-review";
import { explainTofuFailure, type FailedCommand, listWarnings, needsInit } from "./diagnostics";
import { formatNextSteps } from "./next-steps";
import { formatDuration, Progress } from "./progress";
import { Screen } from "./screen";
import { type TofuResult, TofuSession } from "./session";

/** A call of `plan`, `apply` or `destroy`. */
export interface Request {
  readonly name: FailedCommand["name"];
  readonly tofuArguments: readonly string[];
  readonly isApproved?: boolean;
  readonly skipsPreflight?: boolean;
}

/** Ends a command whose cause has been printed. */
class Exit extends Error {
  public constructor(public readonly status: number) {
    super();
  }
}

/** Synthesizes the cluster file, plans, shows the review and, unless the command is `plan`, asks and applies that plan. */
export async function runWorkflow(request: Request): Promise<void> {
  const args = parseTofuArguments(request.tofuArguments);
  if (request.name !== "plan" && (args.planFile !== undefined || args.hasDetailedExitCode))
    throw new UsageError("-out and -detailed-exitcode are for npm run plan");
  const { resolved, directory } = synthesize(getClusterFile(), { quiet: true });
  // OpenTofu runs in the stack's directory, and must use the clouds.yaml that the preflight reads.
  const clouds = buildTofuExports(resolved.settings).length > 0 ? findCloudsFile(process.env) : undefined;
  if (clouds !== undefined) process.env["OS_CLIENT_CONFIG_FILE"] = resolve(clouds);
  try {
    await new Workflow(request, args, resolved, new TofuSession(directory, request.name)).run();
  } catch (error) {
    if (!(error instanceof Exit)) throw error;
    process.exitCode = error.status;
  }
}

const hasResource = (state: State | undefined, type: string, name?: string): boolean =>
  (state?.resources ?? []).some(
    (one) =>
      one.type === type && one.name === (name ?? one.name) && one.instances.some(({ status }) => status !== "tainted"),
  );

class Workflow {
  private readonly screen = new Screen();
  private readonly stack: StackDirectory;
  private readonly cluster: string;
  private readonly isDestroy: boolean;
  private readonly planFile: string;
  private isInitialized = false;

  public constructor(
    private readonly request: Request,
    private readonly args: TofuArguments,
    private readonly resolved: ResolvedFile,
    private readonly tofu: TofuSession,
  ) {
    this.cluster = resolved.config.name;
    this.stack = new StackDirectory(this.cluster);
    this.isDestroy = request.name === "destroy" || args.isDestroy;
    this.planFile = args.planFile ?? join(tofu.scratch, "plan");
    tofu.onInterrupt = () => {
      this.print("OpenTofu is stopping, and saves the state. A second Ctrl-C ends it at once, and may lose resources.");
    };
  }

  public async run(): Promise<void> {
    const isApply = this.request.name === "apply" && !this.isDestroy;
    if (!existsSync(join(this.tofu.directory, ".terraform"))) await this.init();
    const before = isApply ? await this.readState() : undefined;
    if (isApply && this.request.skipsPreflight !== true && !hasResource(before, "openstack_compute_instance_v2"))
      await this.preflight();
    // The rollout is no sign: an interrupted upgrade leaves the state without it too.
    const isFirst =
      !hasResource(before, "null_resource", "talos_secrets") ||
      existsSync(join(this.tofu.directory, getFirstApplyMarker(this.cluster)));
    const plan = await this.plan();
    if (plan === undefined) {
      this.print(`${this.cluster}: ${this.isDestroy ? "there is nothing to destroy" : "no changes"}`);
      if (isApply) this.printNextSteps(before, false);
      return;
    }
    this.review(plan);
    if (this.request.name === "plan") {
      const saved = `tofu -chdir=${shellQuote(this.tofu.directory)} apply ${shellQuote(this.planFile)}`;
      if (this.args.planFile !== undefined) this.print(`To apply the saved plan: ${saved}`);
      process.exitCode = this.args.hasDetailedExitCode ? 2 : 0;
      return;
    }
    await this.confirm();
    await this.apply(plan);
    if (isApply) this.printNextSteps(await this.stack.readState(), isFirst);
  }

  private print(text: string): void {
    this.screen.print(adaptCommands(text));
  }

  private printNextSteps(state: State | undefined, isFirst: boolean): void {
    const lines = formatNextSteps(state, this.tofu.directory, isFirst);
    if (lines.length > 0) this.print(`\n${lines.join("\n")}`);
  }

  /** Shows what is going on while something without events of its own runs. */
  private async announce<T>(what: string, run: () => Promise<T>): Promise<T> {
    if (this.screen.isLive) this.screen.setStatus([`...    ${what}`]);
    else this.print(`...    ${what}`);
    try {
      return await run();
    } finally {
      this.screen.setStatus([]);
    }
  }

  private fail(result: TofuResult, isApplying = false): never {
    const { name } = this.request;
    const { directory, log, isInterrupted } = this.tofu;
    const cause = explainTofuFailure(result, { name, directory, isApplying });
    const stopped = isApplying ? `run the ${name} again to continue` : "nothing was changed";
    // Steps and providers report an interruption as errors of their own, but a state that was not saved is news.
    const isNoise = isInterrupted && !/state/i.test(result.events.map((one) => one.diagnostic?.summary).join());
    const text = isNoise ? `error: the ${name} was interrupted; ${stopped}` : cause;
    new Screen(process.stderr).print(adaptCommands(`\nThe whole output is in ${log}\n${text}`));
    throw new Exit(result.status === 0 || (isInterrupted && !isApplying) ? 1 : result.status);
  }

  private async init(): Promise<void> {
    this.isInitialized = true;
    const result = await this.announce("tofu init", () => this.tofu.run("init", []));
    if (result.status === 0 && !this.tofu.isInterrupted) return;
    if (this.resolved.settings.state.kind === "s3")
      this.print("npm run preflight checks the bucket and its credentials.");
    this.fail(result);
  }

  private async readState(): Promise<State | undefined> {
    try {
      return await this.stack.readState();
    } catch (error) {
      if (this.isInitialized) throw error;
      await this.init();
      return this.stack.readState();
    }
  }

  private async preflight(): Promise<void> {
    const result = await this.announce("preflight", () => runPreflight(this.resolved));
    const checks = result.checks.filter(({ status }) => status !== "well");
    if (checks.length > 0) this.print(`${formatPreflight({ ...result, checks })}\n`);
    if (result.status === "attention")
      throw new Failure(
        "nothing was created: correct what needs attention, or go on with npm run apply -- --skip-preflight",
      );
    this.print(`preflight: ${result.checks.length - checks.length} of ${result.checks.length} checks ok\n`);
  }

  /** Saves a plan; returns it, unless it has no changes. */
  private async plan(): Promise<Plan | undefined> {
    const args = [
      "-detailed-exitcode",
      `-out=${this.planFile}`,
      ...(this.isDestroy ? ["-destroy"] : []),
      ...this.args.plan,
    ];
    const result = await this.announce("plan", () => this.tofu.run("plan", args));
    if (needsInit(result) && !this.isInitialized && !this.tofu.isInterrupted) {
      await this.init();
      return this.plan();
    }
    // The status of a crash may be 2 as well, so the plan has to exist.
    if (![0, 2].includes(result.status) || !existsSync(this.planFile) || this.tofu.isInterrupted)
      this.fail(result.status === 2 ? { ...result, status: 1 } : result);
    for (const warning of listWarnings(result)) this.print(warning);
    return result.status === 0 ? undefined : requirePlan(await this.tofu.show(this.planFile));
  }

  private review(plan: Plan): void {
    const review = this.isDestroy ? undefined : reviewPlan(plan, this.resolved, { stack: this.stack.stack });
    const { keepPersistentVolumes } = this.resolved.config.openstack;
    this.print(
      review === undefined ? formatDestroyReview(this.cluster, plan, keepPersistentVolumes) : formatReview(review),
    );
    this.print(`\nThe whole plan is in ${this.tofu.log}`);
    if (review?.status === "attention")
      throw new Failure("the review refuses this plan, and nothing was changed: follow the lines marked refused");
  }

  private async confirm(): Promise<void> {
    if (this.request.isApproved === true || this.args.isApproved) return;
    process.stdout.write(`${this.isDestroy ? `Destroy ${this.cluster}` : "Apply this plan"}? Only yes is accepted: `);
    const reader = createInterface({ input: process.stdin, terminal: false });
    const answer = await reader[Symbol.asyncIterator]().next();
    reader.close();
    if (answer.done === true || !process.stdin.isTTY) process.stdout.write("\n");
    if (answer.done === true) throw new Failure("there was no answer, so nothing was changed; in a script, add --yes");
    if (answer.value.trim() !== "yes") throw new Failure("the answer was not yes, so nothing was changed");
  }

  private async apply(plan: Plan): Promise<void> {
    this.print("");
    const start = performance.now();
    const progress = new Progress(plan, this.screen);
    const timer = setInterval(() => {
      progress.refresh();
    }, 500);
    // What a destroy keeps was in its review, and is no error.
    const args = [...(this.isDestroy ? ["-suppress-forget-errors"] : []), ...this.args.apply, this.planFile];
    const result = await this.tofu
      .run("apply", args, (event) => {
        progress.handle(event);
      })
      .finally(() => {
        clearInterval(timer);
      });
    progress.finish(result.status === 0);
    for (const warning of listWarnings(result)) this.print(warning);
    if (result.status !== 0) this.fail(result, true);
    const duration = formatDuration((performance.now() - start) / 1000);
    const outcome = this.isDestroy ? "The destroy" : "The apply";
    this.print(
      `\n${outcome} of ${this.cluster} is complete after ${duration}. The whole output is in ${this.tofu.log}`,
    );
  }
}
