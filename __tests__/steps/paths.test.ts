import { execFileSync } from "node:child_process";
import { mkdirSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { log } from "../../runtime/log";
import { Failure } from "../../runtime/result";
import { type StepName, STEPS } from "../../steps";
import { locateAdvice, resolvePaths } from "../../steps/paths";
import { runStep } from "../../steps/run-step";
import { Operator } from "../support/operator";
import { decodeStepInput, loadFileAt, synthCluster } from "../support/synth";

const listTexts = (value: unknown): readonly string[] =>
  typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(listTexts);

test("every path in the input of a step of the full cluster file becomes absolute", () => {
  const inputs = listTexts(synthCluster(loadFileAt("__tests__/fixtures/full.yaml"))).map(decodeStepInput);
  const listPaths = (value: unknown) => listTexts(value).filter((text) => /^(\.\.\/|\$\{var\.\w+_dir\})/.test(text));
  expect(listPaths(inputs)).not.toEqual([]);
  expect(listPaths(resolvePaths(inputs))).toEqual([]);
});

test("empty paths, other texts and Kubernetes objects in the input of a step stay as they are", () => {
  const input = { keyFile: "", program: "dns.sh", volumes: { objects: [{ file: "a" }], credentialsFile: "../b" } };
  expect(resolvePaths(input)).toEqual({ ...input, volumes: { ...input.volumes, credentialsFile: resolve("../b") } });
});

describe("in the stack of a project whose name needs quotes", () => {
  const NAME = "it's $(a) project";
  const FILES = { cluster: "demo", secrets: "../../../talos/secrets.yaml", kubeconfig: "../../../kube/config" };
  const { adapt } = log;
  let operator: Operator;
  let project: string;
  beforeEach(() => {
    operator = new Operator();
    project = join(realpathSync(operator.directory), NAME);
    mkdirSync(join(project, "cdktf.out/stacks/demo"), { recursive: true });
    process.chdir(join(project, "cdktf.out/stacks/demo"));
  });
  afterEach(() => {
    log.adapt = adapt;
    process.exitCode = undefined;
    operator.leave();
  });

  const write = (...paths: readonly string[]) => paths.map((path) => operator.write(join(project, path)));
  const recordClusterFile = () => {
    write("prod/cluster.yaml");
    operator.write(resolve("cluster-file"), "../../../prod/cluster.yaml\n");
  };
  const run = async (name: StepName, input: object) => {
    operator.export({ CI: "", STEP_INPUT: gzipSync(JSON.stringify(input)).toString("base64") });
    return (await operator.run(() => runStep(name))).output.split("\n").slice(0, -1);
  };
  const paste = (script: string) => execFileSync("sh", ["-c", script], { cwd: "/", encoding: "utf8" }).split("\n");
  const splitWords = (command: string) => paste(`printf '%s\\n' ${command}`).slice(0, -1);

  test("the last step prints a line that exports both files in any directory", async () => {
    const files = write("kube/config", "talos/talosconfig");
    const [line = "", ...others] = await run("next-steps", FILES);
    expect([line, others]).toEqual([expect.stringMatching(/^Next: export /), []]);
    expect(paste(`${line.slice("Next: ".length)}; printenv KUBECONFIG; printenv TALOSCONFIG`)).toEqual([...files, ""]);
  });

  test("the last step names only the files that this machine has", async () => {
    expect(await run("next-steps", FILES)).toEqual([]);
    write("talos/talosconfig");
    expect(await run("next-steps", FILES)).toEqual([expect.stringMatching(/^Next: export TALOSCONFIG=/)]);
  });

  test("the last step advises a copy of secrets.yaml after the first apply only", async () => {
    write("talos/secrets.yaml");
    operator.install("talosctl", () => "");
    await run("make-secrets", { cluster: "demo", file: FILES.secrets, contract: "v1.13" });
    expect(await run("next-steps", FILES)).toEqual([
      `Next: keep a copy of ${project}/talos/secrets.yaml in a safe place: it holds every key of the cluster`,
    ]);
    expect(await run("next-steps", FILES)).toEqual([]);
  });

  test("the error for a missing secrets.yaml has its absolute path, and a command that writes there", async () => {
    const [error = ""] = await run("restore-access", { ...FILES, endpoint: "api", nodes: [] });
    const file = join(project, "talos/secrets.yaml");
    expect(error).toContain(`error: ${file} is missing`);
    expect(splitWords(/--output-file (.*)\); then/.exec(error)?.[1] ?? "")).toEqual([file]);
  });

  test("an error that recommends kubectl follows the line that exports its kubeconfig, and names the stack", async () => {
    write("kube/config");
    jest.spyOn(STEPS, "nodes-ready").mockRejectedValue(new Failure("see 'kubectl get nodes', then tofu apply"));
    expect(await run("nodes-ready", FILES)).toEqual([
      expect.stringMatching(/^Next: export KUBECONFIG=/),
      expect.stringMatching(/^error: see 'kubectl get nodes', then tofu -chdir=/),
    ]);
  });

  test.each(["apply", "destroy"])("advice to run tofu %s gets the directory of the stack", (action) => {
    const words = ["FORCE_NODES=a", "tofu", `-chdir=${project}/cdktf.out/stacks/demo`, action];
    expect(splitWords(locateAdvice(`FORCE_NODES=a tofu ${action}`))).toEqual(words);
  });

  test.each([
    ["a clone", "bin/run.mjs", "npm run restore --"],
    ["an installed package", "node_modules/talos-openstack/package.json", "npx talos-openstack restore"],
  ])("with %s, advice to run a command gets the cluster file of the stack", (_, file, command) => {
    write(file);
    recordClusterFile();
    const words = [...command.split(" "), "-f", `${project}/prod/cluster.yaml`, "SNAPSHOT"];
    expect(splitWords(locateAdvice("npm run restore -- SNAPSHOT"))).toEqual(words);
  });

  test("a page of the manual gets its path in the installed package, and an unknown page stays as it is", () => {
    const [page = ""] = write("node_modules/talos-openstack/docs/clouds.md");
    expect(locateAdvice("see docs/clouds.md#logins or docs/own.md")).toBe(`see ${page}#logins or docs/own.md`);
  });
});
