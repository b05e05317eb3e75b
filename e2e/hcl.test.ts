import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App } from "cdktf";
import { good } from "../__tests__/config/good";
import { TEXTS } from "../__tests__/support/hostile-texts";
import { ROOT } from "../__tests__/support/root";
import { ClusterStack, loadConfig, parseFile, type ResolvedFile } from "../constructs";
import { escapeTemplate } from "../constructs/core/escape";
import { renderStack } from "../constructs/core/hcl/render";
import { splitTemplate } from "../constructs/core/native";
import { PROGRAMS } from "../install-tests/project";
import { AnyCloud } from "./hcl/any-cloud";
import { loadHostileFile } from "./hcl/hostile-files";
import { addLanguageStack, CHILD_MODULE } from "./hcl/language";
import * as plans from "./hcl/plans";
import { EXAMPLES } from "./lab/examples";

const FORMS = ["json", "hcl"] as const;
const directory = mkdtempSync(join(tmpdir(), "hcl-"));
const getStack = (form: string, name: string) => join(directory, form, "stacks", name);
const cloud = new AnyCloud();
const tofu = plans.createTofu(() => ({
  ...cloud.environment,
  HOME: directory,
  OS_USER_DOMAIN_NAME: "Default",
  OS_PROJECT_DOMAIN_NAME: "Default",
  TF_ENCRYPTION: 'key_provider "pbkdf2" "state" {\n passphrase = "only for this test"\n iterations = 200000\n}',
  // Whatever is not for loopback ends at the test's cloud too.
  HTTP_PROXY: cloud.url,
  HTTPS_PROXY: cloud.url,
  AWS_EC2_METADATA_DISABLED: "true",
}));

beforeAll(() => cloud.start());
afterAll(() => {
  cloud.close();
  rmSync(directory, { recursive: true });
});

function synth(outdir: string, form: string, add: (app: App) => unknown): void {
  const app = new App({ outdir: join(directory, outdir), hclOutput: form === "hcl" });
  add(app);
  app.synth();
}

async function expectSamePlan(name: string): Promise<void> {
  const [json, hcl] = await Promise.all(
    FORMS.map(async (form) => {
      const stack = getStack(form, name);
      plans.redirectStack(stack);
      await tofu(stack, "init");
      return plans.planStack(tofu, stack);
    }),
  );
  expect(json?.["resource_changes"]).not.toHaveLength(0);
  expect(hcl).toEqual(json);
  const provisioners = plans.listJsonProvisioners(plans.readStack(getStack("json", name)));
  expect(provisioners).not.toEqual({});
  expect(plans.listHclProvisioners(readFileSync(join(getStack("hcl", name), "cdk.tf"), "utf8"))).toEqual(provisioners);
}

async function expectSamePlanOfFile(name: string, file: ResolvedFile): Promise<void> {
  for (const form of FORMS) synth(form, form, (app) => new ClusterStack(app, name, file));
  expect(readdirSync(getStack("hcl", name)).filter((one) => one.endsWith(".tf.json"))).toEqual([]);
  cloud.project = file.config.openstack.project ?? "prod";
  await expectSamePlan(name);
}

test.each(["cluster.yaml", ...EXAMPLES.map((name) => `examples/${name}.yaml`)])(
  "HCL and JSON give the same plan for %s",
  (file) => expectSamePlanOfFile(file.replace(/\W/g, "-"), loadConfig(join(ROOT, file))),
);

test.each(["values", "keys"] as const)("HCL and JSON give the same plan for a file with hostile %s", (what) =>
  expectSamePlanOfFile(what, loadHostileFile(what).loaded),
);

describe("the example programs", () => {
  beforeAll(() => {
    const programs = PROGRAMS.map((name) => `require(${JSON.stringify(join(ROOT, "examples", `${name}.ts`))});`);
    for (const form of FORMS) {
      execFileSync(process.execPath, ["--require", require.resolve("tsx/cjs"), "--eval", programs.join("")], {
        cwd: directory,
        env: { PATH: process.env["PATH"], CDKTF_OUTDIR: form, SYNTH_HCL_OUTPUT: String(form === "hcl") },
      });
    }
  });

  // The stack helm-charts needs the provider of Helm, which the lab lacks.
  test.each([...PROGRAMS.filter((name) => name !== "fleet"), "staging", "west", "east"])(
    "HCL and JSON give the same plan for the stack %s",
    expectSamePlan,
  );
});

test("HCL and JSON give the same plan for a program's own variables, modules, dynamic blocks, imports and checks", async () => {
  mkdirSync(join(directory, "child"));
  writeFileSync(join(directory, "child", "main.tf"), CHILD_MODULE);
  for (const form of FORMS) synth(form, form, addLanguageStack);
  const rest = readFileSync(join(getStack("hcl", "language"), "cdk.rest.tf.json"), "utf8");
  expect(JSON.parse(rest)).toEqual({
    resource: [{ openstack_networking_port_v2: { bare: expect.anything() as unknown } }],
  });
  await expectSamePlan("language");
});

test.each(["required", "migrate"] as const)(
  "a stack with a state in S3 and encryption %s goes from JSON to valid HCL without another init",
  async (encryption) => {
    const state = { kind: "s3", endpoint: `${cloud.url}/s3`, bucket: "states", region: "north", encryption } as const;
    const file = parseFile({ ...good, state }, { directory });
    const stack = getStack("both", encryption);
    const planned = [];
    for (const form of FORMS) {
      synth("both", form, (app) => new ClusterStack(app, encryption, file));
      if (form === "json") await tofu(stack, "init");
      planned.push(await plans.planStack(tofu, stack));
    }
    expect(await tofu(stack, "validate")).toBe("Success! The configuration is valid.\n");
    expect(planned[1]).toEqual(planned[0]);
    expect(readFileSync(join(stack, "plan"), "utf8")).toContain('"encrypted_data"');
  },
);

/** All texts of up to this many parts. */
const combine = (parts: readonly string[], length: number): string[] =>
  length === 0 ? [""] : ["", ...parts.flatMap((first) => combine(parts, length - 1).map((rest) => first + rest))];

test("OpenTofu reads every text the same in HCL and in JSON: as a template, as a key, and as a literal", async () => {
  const texts = [...Object.values(TEXTS), ...combine(["$", "%", "{", "\n", '"', "\\", "a"], 4), "\ufeffa", "EOT\n"];
  synth("texts", "json", (app) => new ClusterStack(app, "demo", loadConfig(join(ROOT, "cluster.yaml"))));
  // A plan does not show texts with addresses in them, such as the config of HAProxy.
  const unknown = Object.values<unknown>(plans.readStack(getStack("texts", "demo")).locals ?? {})
    .filter((text) => typeof text === "string")
    .map((text) => splitTemplate(text).reduce((all, part, at) => all + (at % 2 === 0 ? part : "${1}"), ""));
  const templates = [
    // In JSON, OpenTofu refuses a carriage return without a line feed.
    ...texts.filter((text) => !text.includes("\r")).map(escapeTemplate),
    ...unknown,
    ...combine(["\n", '"', "a\\", '${"}"}', '%{ if "a" != "" }b%{ endif }'], 3),
    'a ${~ "b" ~} c',
    '"${join("", [\n"a", # }"\n/* " */ "b"])}"',
    '"${trimspace(<<END\n}"\nEND\n)}"',
    "${1 +\n2}",
  ];
  // Only an argument becomes a heredoc.
  const lines = templates.filter((text) => text.endsWith("\n"));
  const locals = Object.fromEntries(lines.map((text, i) => [`l${i}`, text]));
  const json = {
    variable: { literal: { default: [texts, texts.map((text) => ({ [text]: 1 }))] } },
    locals,
    output: {
      arguments: { value: Object.keys(locals).map((name) => `\${local.${name}}`) },
      items: { value: templates.map((text) => ({ [text]: [text] })) },
      literal: { value: "${var.literal}" },
    },
  };
  const { hcl, rest } = renderStack(json);
  expect(rest).toBeUndefined();
  const [ofJson, ofHcl] = await Promise.all(
    Object.entries({ "main.tf.json": JSON.stringify(json), "main.tf": hcl }).map(async ([file, text]) => {
      const module = mkdtempSync(join(directory, "texts-"));
      writeFileSync(join(module, file), text);
      await tofu(module, "apply", "-auto-approve");
      return JSON.parse(await tofu(module, "output", "-json")) as unknown;
    }),
  );
  expect(ofJson).toHaveProperty("items.value.length", templates.length);
  expect(ofHcl).toEqual(ofJson);
});
