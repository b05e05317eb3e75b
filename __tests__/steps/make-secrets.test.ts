import { readdirSync, writeFileSync } from "node:fs";
import { createSecrets } from "../../steps/make-secrets";
import { Operator, refusal } from "../support/operator";

const FILE = "talos/secrets.yaml";
const GENERATED = "certs: made\n";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
  operator.export({ CI: "" });
  operator.install("talosctl", (args) => {
    // Treats the secrets as complete unless the file is empty or contains the word half.
    if (args[1] === "config") return /half|^$/.test(operator.read(FILE)) ? refusal(INCOMPLETE_ERROR) : "";
    writeFileSync(args.at(-1) ?? "", GENERATED);
    return "";
  });
});
afterEach(() => {
  operator.leave();
});

const INCOMPLETE_ERROR = "failed:\n\t* certs.os is required\n\t* cannot unmarshal 8rqsnr.i6vqzvx9";

const run = () => operator.run(() => createSecrets({ cluster: "demo", file: FILE, contract: "v1.13" }));
const wasGenerated = () => operator.calls.some((call) => call.startsWith("talosctl gen secrets "));

test("new secrets are created with mode 600, with a reminder to keep a copy", async () => {
  const { output, failure } = await run();
  expect([failure, output]).toEqual([undefined, expect.stringContaining("keep a copy")]);
  expect([operator.mode("talos"), operator.mode(FILE)]).toEqual(["700", "600"]);
  expect(operator.calls).toEqual([expect.stringMatching(/^talosctl gen secrets .*--talos-version v1\.13 /)]);
  expect([readdirSync("talos"), readdirSync("talos/.work")]).toEqual([[".gitignore", ".work", "secrets.yaml"], []]);
});

test("a restored secrets.yaml is used unchanged, and its mode is set to 600", async () => {
  operator.write(FILE, "restored", 0o644);
  expect(await run()).toMatchObject({ failure: undefined });
  expect([operator.read(FILE), operator.mode(FILE), wasGenerated()]).toEqual(["restored", "600", false]);
});

test("a secrets.yaml is refused if the talosconfig next to it belongs to another cluster", async () => {
  operator.write(FILE, "restored");
  const talosconfig = (...names: readonly string[]) => {
    operator.write("talos/talosconfig", `context: x\ncontexts:\n${names.map((name) => `  ${name}: {}\n`).join("")}`);
  };
  talosconfig("blue");
  expect((await run()).failure).toMatch(
    /^talos\/secrets\.yaml belongs to blue, .* demo would have the same keys\. Give this cluster its own directory/,
  );
  talosconfig("blue", "demo");
  expect((await run()).failure).toBeUndefined();
  operator.write("talos/talosconfig", "contexts: {");
  expect((await run()).failure).toBeUndefined();
});

test.each(["half a fi", ""])("an incomplete secrets.yaml is refused and left unchanged: %j", async (content) => {
  operator.write(FILE, content);
  const { output, failure } = await run();
  expect(failure).toMatch(
    /^talos\/secrets\.yaml is not a complete secrets\.yaml \(certs\.os is required\): restore it from your backup, or recreate it/,
  );
  expect(failure).toContain(
    "talosctl gen secrets --from-controlplane-config CONTROL_PLANE.yaml --output-file talos/secrets.yaml",
  );
  expect(output + (failure ?? "")).not.toContain("8rqsnr");
  expect(operator.read(FILE)).toBe(content);
});

test.each(["true", "1", "yes"])(
  "with CI=%s, missing secrets are not created, and the error shows two ways to get them",
  async (CI) => {
    operator.export({ CI });
    const { failure } = await run();
    expect(failure).toMatch(/^talos\/secrets\.yaml is missing, and this is a pipeline/);
    expect(failure).toContain("talosctl gen secrets --talos-version v1.13 --output-file talos/secrets.yaml");
    expect(failure).toContain(
      "talosctl gen secrets --from-controlplane-config CONTROL_PLANE.yaml --output-file talos/secrets.yaml",
    );
    expect(operator.calls).toEqual([]);
  },
);

test.each(["false", "0"])("CI=%j does not count as a pipeline, so secrets are created", async (CI) => {
  operator.export({ CI });
  expect(await run()).toMatchObject({ failure: undefined });
});

test("a pipeline uses an existing secrets.yaml", async () => {
  operator.export({ CI: "true" });
  operator.write(FILE, "restored");
  expect(await run()).toMatchObject({ failure: undefined });
});

test("a missing secrets.yaml is an error if machine configs already exist", async () => {
  operator.write("talos/nodes/demo-general-0.yaml", "config");
  expect((await run()).failure).toMatch(/^talos\/secrets\.yaml is missing, .*restore it from your backup/);
  expect(operator.exists(FILE)).toBe(false);
});

test("if talosctl fails, no partial secrets.yaml is left and the reason is reported", async () => {
  operator.install("talosctl", (args) => {
    writeFileSync(args.at(-1) ?? "", "half");
    return refusal("no space left on device");
  });
  expect((await run()).failure).toBe("talosctl cannot make the cluster's secrets: no space left on device");
  expect([readdirSync("talos"), readdirSync("talos/.work")]).toEqual([[".gitignore", ".work"], []]);
});
