import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { ROOT } from "../support/root";
import { Shell } from "../support/shell";
import { listCalls, createShellWithClone } from "./support";

const DIRECTORY = join(ROOT, "examples", "pipelines");
const read = (file: string) => readFileSync(join(DIRECTORY, file), "utf8");

describe.each(["github.yaml", "gitlab.yaml"])("%s", (file) => {
  test("an example pipeline calls exactly the six shipped scripts", () => {
    expect(read(file)).toContain("\n  SCRIPTS: examples/pipelines\n");
    const scripts = [...read(file).matchAll(/\$SCRIPTS\/([\w-]+\.sh)/g)].map(([, name = ""]) => name);
    expect([...new Set(scripts)].sort()).toEqual([
      "apply.sh",
      "comment.sh",
      "nightly.sh",
      "plan.sh",
      "tools.sh",
      "wait.sh",
    ]);
    expect(scripts.filter((name) => !existsSync(join(DIRECTORY, name)))).toEqual([]);
  });

  test("an example pipeline saves no credentials as artifacts", () => {
    expect(read(file)).not.toMatch(/kubeconfig|talosconfig|upload-artifact/);
  });
});

interface Job {
  readonly if?: string;
  readonly concurrency?: string;
  readonly permissions?: Readonly<Record<string, string>>;
  readonly steps: readonly {
    readonly if?: string;
    readonly run?: string;
    readonly env?: Readonly<Record<string, string>>;
  }[];
}

describe("on GitHub", () => {
  const { permissions, jobs } = parse(read("github.yaml")) as Job & { jobs: Readonly<Record<string, Job>> };

  test("every GitHub action is pinned by SHA, with its version in a comment", () => {
    const uses = read("github.yaml").match(/uses: .*/g) ?? [];
    expect(uses.length).toBeGreaterThan(0);
    expect(uses.filter((line) => !/@[0-9a-f]{40} # v\d+\.\d+\.\d+$/.test(line))).toEqual([]);
  });

  test("only the GitHub plan job has write permission, and only for pull requests", () => {
    expect(permissions).toEqual({ contents: "read" });
    expect(Object.entries(jobs).flatMap(([name, job]) => (job.permissions ? [[name, job.permissions]] : []))).toEqual([
      ["plan", { contents: "read", "pull-requests": "write" }],
    ]);
  });

  test("the GitHub plan job gets no decryption key, and the install step gets no secrets", () => {
    const listVariables = (job: string, script: string) =>
      Object.keys(jobs[job]?.steps.find(({ run }) => run?.includes(script))?.env ?? {});
    expect(listVariables("plan", "plan.sh")).not.toContain("SOPS_AGE_KEY");
    expect(listVariables("apply", "apply.sh")).toContain("SOPS_AGE_KEY");
    expect(Object.keys(jobs).flatMap((job) => listVariables(job, "tools.sh"))).toEqual([]);
  });

  test("GitHub jobs that decrypt secrets always clean the clone at the end", () => {
    const last = Object.entries(jobs)
      .filter(([, { steps }]) => steps.some(({ env }) => env !== undefined && "SOPS_AGE_KEY" in env))
      .map(([name, { steps }]) => [name, steps.at(-1)]);
    expect(last).toEqual([
      ["apply", { if: "always()", run: "$SCRIPTS/wait.sh && git clean -ffdxq" }],
      ["nightly", { if: "always()", run: "git clean -ffdxq" }],
    ]);
  });

  test("GitHub runs plan.sh and apply.sh with exec, so they receive the cancel signal", () => {
    const runs = Object.values(jobs).flatMap(({ steps }) => steps.map(({ run = "" }) => run));
    expect(runs.filter((run) => /\/(plan|apply)\.sh/.test(run))).toEqual([
      "exec $SCRIPTS/plan.sh",
      "exec $SCRIPTS/apply.sh",
    ]);
  });

  test("the GitHub workflow passes every variable in docs/pipelines.md to the jobs that need it", () => {
    const [, table = ""] = readFileSync(join(ROOT, "docs", "pipelines.md"), "utf8").split("\n## Variables\n");
    const desired = [...table.matchAll(/^\| (`[A-Z_`, ]+) +\| ([^|]+) \|/gm)].flatMap(([, names = "", where = ""]) =>
      (where.startsWith("all") ? Object.keys(jobs) : (where.match(/\w+/g) ?? [])).flatMap((job) =>
        (names.match(/\w+/g) ?? []).map((name) => [job, name] as const),
      ),
    );
    expect(desired).toContainEqual(["nightly", "CLUSTER_FILE"]);
    const isPassed = (job: string, name: string) =>
      jobs[job]?.steps.some(
        ({ env }) => env?.[name] === `\${{ vars.${name} }}` || env?.[name] === `\${{ secrets.${name} }}`,
      );
    expect(desired.filter(([job, name]) => name !== "GITLAB_TOKEN" && !isPassed(job, name))).toEqual([]);
  });

  test("the GitHub plan job fails for a fork instead of being skipped, which would count as a pass", () => {
    const [first] = jobs["plan"]?.steps ?? [];
    expect(jobs["plan"]?.if).not.toContain("head.repo");
    expect(first?.if).toMatch(/head\.repo\.full_name != github\.repository$/);
    const shell = new Shell();
    const { status, stdout } = shell.runText(first?.run ?? "", { GITHUB_REPOSITORY: "o/r" });
    shell.remove();
    expect([status, stdout]).toEqual([1, expect.stringMatching(/^::error::A fork gets no variables.* o\/r\n$/)]);
  });
});

describe("in GitLab", () => {
  const { plan, apply, nightly } = parse(read("gitlab.yaml")) as Record<
    string,
    { readonly script: string[]; readonly after_script?: string[]; readonly resource_group?: string }
  >;

  test("GitLab jobs that decrypt secrets clean the clone in after_script", () => {
    expect([apply?.after_script, nightly?.after_script]).toEqual([
      ["$SCRIPTS/wait.sh", "git clean -ffdxq"],
      ["git clean -ffdxq --exclude=report.md"],
    ]);
  });

  test.each([
    ["a refused plan", 2, 0, 2],
    ["a failed comment", 0, 22, 22],
    ["a successful plan and comment", 0, 0, 0],
  ])("the GitLab plan job runs comment.sh and passes on the exit status of %s", (_, planned, commented, status) => {
    const shell = new Shell();
    shell.write("plan.sh", `#!/bin/bash\nexit ${planned}\n`, 0o700);
    shell.write("comment.sh", `#!/bin/bash\necho commented\nexit ${commented}\n`, 0o700);
    const text = ["set -eo pipefail", ...(plan?.script ?? [])].join("\n");
    const ended = shell.runText(text, { SCRIPTS: ".", CI_MERGE_REQUEST_IID: "7" });
    shell.remove();
    expect(ended).toMatchObject({ status, stdout: "commented\n" });
  });
});

test("plan jobs of one branch run one at a time, so an older plan cannot overwrite the comment", () => {
  const github = parse(read("github.yaml")) as { jobs: Readonly<Record<string, Job>> };
  const gitlab = parse(read("gitlab.yaml")) as Record<string, { readonly resource_group?: string }>;
  expect([github.jobs["plan"]?.concurrency, gitlab["plan"]?.resource_group]).toEqual([
    "plan-${{ github.ref }}",
    "plan-$CI_COMMIT_REF_SLUG",
  ]);
});

describe("the tools", () => {
  let shell: Shell;
  const PROGRAM = "a program\n";
  const SUM = "5b4b5e4c0fdfb0b7f4a3b4c8f1a1ac4b";
  beforeEach(() => {
    shell = createShellWithClone();
    for (const name of ["apt-get", "sudo", "tar"]) shell.stub(name, "");
    shell.stub("id", "echo 0");
    shell.stub("uname", "echo x86_64");
    // Checksums and programs have different URLs.
    shell.stub(
      "curl",
      `case "\${@: -1}" in *SUMS | *sum* | *.sha256) [ ! -e forged ] || { echo ${SUM}; exit; }; printf '${PROGRAM.trim()}\\n' | sha256sum | cut -d' ' -f1 ;; *) printf '${PROGRAM.trim()}\\n' ;; esac`,
    );
  });
  afterEach(() => {
    shell.remove();
  });
  const install = () => shell.runText(`exec bash ${join(DIRECTORY, "tools.sh")} programs`, {});

  test("tools.sh installs the tools if their checksums match the published ones", () => {
    expect(install()).toMatchObject({ status: 0, stderr: "" });
    expect(["talosctl", "kubectl", "sops"].map((name) => shell.mode(`programs/${name}`))).toEqual([
      "755",
      "755",
      "755",
    ]);
  });

  test("tools.sh fails if a checksum differs from the published one", () => {
    shell.write("forged", "");
    expect(install()).toMatchObject({
      status: 1,
      last: expect.stringMatching(/does not match its published checksum$/) as unknown,
    });
    expect(listCalls(shell, "npm")).toEqual([]);
  });
});
