import { readFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { Change } from "../../../bin/lib/cluster/change";
import type { CheckResult } from "../../../bin/lib/cluster/checks";
import type { Preflight } from "../../../bin/lib/preflight/preflight";
import { formatPreflight } from "../../../bin/lib/preflight/screen";
import { programs } from "../../../runtime/exec";
import { runCommand, runProgram } from "../../support/program";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";
import { useTestbed } from "./support";

const buildCheck = (name: string, status: CheckResult["status"], text: string): CheckResult => ({
  name,
  status,
  text,
  troubles: [],
});
const buildFailedCheck = (
  name: string,
  text: string,
  remedy: string,
  changes: readonly Change[] = [],
): CheckResult => ({
  ...buildCheck(name, "attention", ""),
  troubles: [{ text, remedy, changes }],
});

test("preflight prints problems first, each with its remedy, as shown in docs/commands.md", () => {
  const shown = formatPreflight({
    format: 1,
    cluster: "demo",
    status: "attention",
    checks: [
      buildCheck("credentials", "well", "project prod, user ops, region north"),
      buildFailedCheck(
        "compute quota",
        "cores: 21 more needed, 16 of 20 free",
        "ask the cloud's operator for 25, free some, or make the cluster smaller",
      ),
      buildCheck("volume quota", "unknown", "GET volumev3/os-quota-sets/p1: 503 Service Unavailable"),
      buildFailedCheck(
        "flavors",
        "controlPlane: flavor m1.diskless has no disk",
        "add controlPlane.rootVolume, for example { sizeGiB: 20 }",
        [{ path: ["controlPlane", "rootVolume"], value: { sizeGiB: 20 } }],
      ),
      buildCheck("state", "well", "s3://states: versioned, and locks"),
    ],
  });
  expect(readFileSync(join(ROOT, "docs", "commands.md"), "utf8")).toContain(`\`\`\`\n${shown}\n\`\`\`\n`);
});

test("preflight prints checks that are unknown for the same reason on one line", () => {
  const unknown = ["flavors", "images"].map((name) => buildCheck(name, "unknown", "need a login"));
  expect(formatPreflight({ format: 1, cluster: "demo", status: "unknown", checks: unknown })).toMatch(
    /\n\nunknown {2}2 checks {2}need a login: flavors, images$/,
  );
});

describe("the command", () => {
  const testbed = useTestbed();
  let shell: Shell;
  beforeEach(() => {
    shell = new Shell();
    for (const tool of ["talosctl", "kubectl", "node", "ssh"]) shell.stub(tool, "");
    shell.stub("tofu", "echo OpenTofu v1.12.0");
    shell.write("cluster.yaml", stringify(testbed.file({ image: { name: "talos" } })));
  });
  afterEach(() => {
    shell.remove();
  });

  const run = (...args: string[]) => runProgram(shell, "bin/preflight.ts", args, testbed.cloud.environment);

  test("preflight exits with 0 on success and 2 on problems, supports --json, and leaves no files", async () => {
    const { status, stdout } = await run();
    expect([status, stdout]).toEqual([
      0,
      expect.stringMatching(/^demo {2}an apply can work, but read the notes\n\nnote /),
    ]);
    expect(stdout).toMatch(/^ok +credentials [^]*\n\nNext: npm run apply\n$/m);
    testbed.cloud.answers.set("/compute/os-keypairs/demo", 404);
    const second = await run("--json");
    expect(second.status).toBe(2);
    expect(JSON.parse(second.stdout) as Preflight).toMatchObject({ format: 1, cluster: "demo", status: "attention" });
    expect([shell.exists("cdktf.out"), shell.runText("ls tmp", {}).stdout]).toEqual([false, ""]);
  });

  describe("--write", () => {
    const write = (...args: string[]) =>
      runCommand(shell.directory, "bin/preflight.ts", ["--write", ...args], {
        PATH: shell.path("bin"),
        ...testbed.cloud.environment,
      });
    beforeEach(() => {
      jest.mocked(programs.run).mockRestore();
    });

    const FILE = `# The cluster of the shop.
name: demo
domain: k8s.example.org
network: { create: { externalNetwork: public } } # made for it
loadBalancer: { flavor: m1.small, image: debian-12, keyPair: demo }
dns: { kind: external }
access: { kubernetesApi: [10.0.0.0/8], talosApi: [10.0.0.0/8] }

controlPlane:
  count: 1   # one will do
  flavor: "m1.diskless"   # has none

image: { name: talos }
# The end.
`;

    test("preflight --write changes only the proposed lines, and a second run changes nothing", async () => {
      shell.write("cluster.yaml", FILE);
      testbed.cloud.answers.set("/network/v2.0/extensions", { extensions: [] });
      const shown = await write("--dry-run");
      expect(shown).toMatchObject({ status: 2, stdout: expect.stringContaining("has no disk") as unknown });
      expect(shell.read("cluster.yaml")).toBe(FILE);

      const written = await write();
      expect(written.stderr).toBe(`cluster.yaml:12
+   rootVolume: { sizeGiB: 20 }
cluster.yaml:15
+ openstack:
+   tags: false
cluster.yaml is written

`);
      expect(written).toMatchObject({
        status: 0,
        stdout: expect.stringMatching(/^demo {2}an apply can work/) as unknown,
      });
      const after = shell.read("cluster.yaml");
      expect(after).toBe(
        FILE.replace("# has none\n", "# has none\n  rootVolume: { sizeGiB: 20 }\n").replace(
          "{ name: talos }\n",
          "{ name: talos }\nopenstack:\n  tags: false\n",
        ),
      );

      expect((await write()).stderr).toBe("cluster.yaml: nothing to write\n\n");
      expect(shell.read("cluster.yaml")).toBe(after);
    });

    test("preflight --write does not edit a key whose value the operator has to choose", async () => {
      shell.write("cluster.yaml", FILE.replace("m1.diskless", "m1.huge"));
      const { status, stdout, stderr } = await write();
      expect([status, stderr]).toEqual([2, "cluster.yaml: nothing to write\n\n"]);
      expect(stdout).toContain("set controlPlane.flavor to one that fits");
    });
  });
});
