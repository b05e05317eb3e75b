import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { LOGIN_CASES, type LoginCase } from "../__tests__/support/logins/cases";
import { runLoginCase, type Outcome, readRecording, RECORDING } from "../__tests__/support/logins/record";
import { command } from "../bin/lib/cli/command";

const ROOT = join(__dirname, "..");

/** The version that the bindings are of. */
const readProviderVersion = (): string =>
  (JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { dependencies: Record<string, string> })
    .dependencies["@cdktf/provider-openstack"] ?? "";

/** A stack that asks each service for something. */
const buildStack = ({ choice = {} }: LoginCase) => ({
  terraform: {
    required_providers: {
      openstack: { source: "terraform-provider-openstack/openstack", version: readProviderVersion() },
    },
  },
  provider: { openstack: [choice] },
  data: {
    openstack_identity_auth_scope_v3: { one: { name: "one" } },
    openstack_compute_availability_zones_v2: { one: {} },
    openstack_networking_network_v2: { one: { name: "public" } },
    openstack_images_image_ids_v2: { one: {} },
    openstack_blockstorage_availability_zones_v3: { one: {} },
    openstack_loadbalancer_flavor_v2: { one: { name: "small" } },
    openstack_dns_zone_v2: { one: { name: "example.org." } },
  },
});

/** Runs OpenTofu with these variables instead of the caller's environment; returns its output. */
function runTofu(
  directory: string,
  data: string,
  variables: Readonly<Record<string, string>>,
  ...args: readonly string[]
) {
  const { PATH = "", TF_CLI_CONFIG_FILE = "" } = process.env;
  const env = { PATH, TF_CLI_CONFIG_FILE, TF_DATA_DIR: data, HOME: directory, CHECKPOINT_DISABLE: "1", ...variables };
  return new Promise<string>((resolve) => {
    execFile("tofu", [`-chdir=${directory}`, ...args, "-no-color"], { env }, (_, stdout, stderr) => {
      resolve(stdout + stderr);
    });
  });
}

/** The provider's own first message, without the frame around it. */
const findError = (output: string): string | undefined => /^[│\s]*Error: ([^\n]*)/m.exec(output)?.[1];

/** Parts that differ from run to run. */
const maskVolatileParts = (text: string, directory: string): string =>
  text.replaceAll(directory, "$DIR").replace(/127\.0\.0\.1:\d+/g, "$HOST");

/** Each case takes a second, mostly for startup. */
const CONCURRENCY = 8;

async function record(only: readonly string[]): Promise<void> {
  const own = [join(userInfo().homedir, ".config", "openstack"), "/etc/openstack"].find((place) => existsSync(place));
  if (own !== undefined)
    throw new Error(`the provider would read what is in ${own}: move it away, and back afterwards`);
  const work = mkdtempSync(join(tmpdir(), "logins-"));
  const data = join(work, "data");
  const lock = ".terraform.lock.hcl";
  try {
    writeFileSync(join(work, "main.tf.json"), JSON.stringify(buildStack({})));
    const output = await runTofu(work, data, {}, "init", "-input=false");
    if (!existsSync(join(work, lock))) throw new Error(`tofu init failed: ${output}`);
    const outcomes: Record<string, Outcome> = {};
    const waiting = Object.entries(LOGIN_CASES).filter(([name]) => only.length === 0 || only.includes(name));
    const runWorker = async () => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
        const [name, one] = next;
        outcomes[name] = await runLoginCase(one, async ({ directory, variables, seen }) => {
          writeFileSync(join(directory, "main.tf.json"), JSON.stringify(buildStack(one)));
          cpSync(join(work, lock), join(directory, lock));
          const error = findError(await runTofu(directory, data, variables, "plan", "-input=false", "-lock=false"));
          return { ...(error === undefined ? {} : { error: maskVolatileParts(error, directory) }), ...seen() };
        });
        console.error(`${name}: ${outcomes[name].error ?? "well"}`);
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, runWorker));
    const all = only.length === 0 ? outcomes : { ...readRecording().outcomes, ...outcomes };
    const sorted = Object.fromEntries(Object.keys(LOGIN_CASES).map((name) => [name, all[name]]));
    writeFileSync(
      RECORDING,
      `${JSON.stringify({ provider: readProviderVersion(), outcomes: sorted }, undefined, 1)}\n`,
    );
  } finally {
    rmSync(work, { recursive: true });
  }
}

void command(
  {
    usage: "npm run logins [-- CASE...]",
    does: `Lets the real provider of OpenStack log in at a small cloud on this machine, in every case of
__tests__/support/logins/cases.ts, and writes what it did into __tests__/fixtures/logins.json. npm test compares the commands with that.
Run it after a new version of the provider, or a new case. It needs tofu, and nothing of yours in ~/.config/openstack.`,
    example: 'npm run logins -- "a token that was left"',
    takes: [0, Number.POSITIVE_INFINITY],
  },
  (names) => record(names),
);
