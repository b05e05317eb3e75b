import { readFileSync } from "node:fs";
import { join } from "node:path";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { LOGIN_CASES } from "../../support/logins/cases";
import { runLoginCase, readRecording, type LoginSetup } from "../../support/logins/record";
import { ROOT } from "../../support/root";

const { provider, outcomes } = readRecording();

/** The path requested from each service, as in the recording. */
const PROBE_PATHS = {
  compute: "/os-availability-zone",
  network: "/v2.0/networks",
  image: "/v2/images",
  volumev3: "/os-availability-zone",
  "load-balancer": "/v2.0/lbaas/flavors",
  dns: "/v2/zones",
};

const NO_KEYSTONE =
  "Error creating OpenStack identity client: No suitable endpoint could be found in the service catalog.";

/** Logs in, and asks every service that is there; returns what the provider would miss. */
async function loginAndProbe(
  { directory, variables }: LoginSetup,
  choice: object | undefined,
): Promise<string | undefined> {
  const cloud = await OpenStack.login(resolveCredentials(choice, variables, directory));
  const available = Object.entries(PROBE_PATHS).filter(([service]) => cloud.has(service));
  await Promise.all(available.map(([service, path]) => cloud.get(service, path)));
  return cloud.has("identity") ? undefined : NO_KEYSTONE;
}

test("the login recording covers every case and comes from the installed provider version", () => {
  const { dependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
    dependencies: Record<string, string>;
  };
  expect(provider).toBe(dependencies["@cdktf/provider-openstack"]);
  expect(Object.keys(outcomes).sort()).toEqual(Object.keys(LOGIN_CASES).sort());
});

describe("logins compared with the recording of the provider", () => {
  test.each(Object.entries(LOGIN_CASES))(
    "the client logs in and picks endpoints like the provider: %s",
    async (name, { choice, says, ...one }) => {
      await runLoginCase(one, async (stage) => {
        const output = await loginAndProbe(stage, choice).catch((error: unknown) => (error as Error).message);
        const { error, ...done } = outcomes[name] ?? {};
        expect(stage.seen()).toEqual(done);
        if (says === undefined) expect(output).toBe(error);
        else expect([error, output]).toEqual([expect.any(String), expect.stringMatching(says)]);
        expect(output ?? "").not.toContain("s3cr3t");
      });
    },
  );
});
