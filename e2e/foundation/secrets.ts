import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { CLUSTER, NODES } from "../lab/cluster";
import type { Run } from "../lab/run";
import { extractNeedles, type Haystack, readHaystacks, listFiles, readPublicOutputs, search } from "../lab/secrets";
import type { Scenario } from "../support/scenario";

/** Looks for the cluster's secrets where none may be. `plan` is the saved plan. */
export function registerSecretChecks({ check }: Scenario, run: Run, plan: string): void {
  const secrets = () => extractNeedles(run.first.read("talosconfig", CLUSTER, "secrets.yaml"));
  let places: Haystack[];

  check("no secret appears in the state, the plan, cdktf.out or the logs", async () => {
    const { project, first } = run;
    const unzipped = join(project.directory, "plan");
    await project.commands.run("python3", ["-m", "zipfile", "-e", join(first.stack, plan), unzipped]);
    places = [
      ...readHaystacks(listFiles(unzipped)),
      { name: "plan as JSON", text: await first.tofu("show", "-json", plan) },
      ...readPublicOutputs(project, first),
    ];
    const full = places.filter(({ text }) => text.length > 1000).map(({ name }) => name);
    const important = ["state", join(unzipped, "tfplan"), "plan as JSON", join(first.stack, "cdk.tf.json")];
    expect(full).toEqual(expect.arrayContaining([...important, project.commands.log]));
    expect(secrets().length).toBeGreaterThan(30);
    expect(search(places, secrets())).toEqual([]);
  });

  check("the secret scan finds every planted secret, in plain text or gzipped like user data", () => {
    for (const { what, text } of secrets()) {
      for (const planted of [text, gzipSync(`key: ${text}\n`).toString("base64")]) {
        const place = { name: "planted", text: `{"value":"${planted}"}` };
        expect(search([place], [{ what, text }])).toEqual([`planted: ${what}`]);
      }
    }
    const [secret] = secrets();
    const copies = places.map(({ name, text }) => ({
      name,
      text: `${text.slice(0, text.length / 2)}${secret?.text ?? ""}${text.slice(text.length / 2)}`,
    }));
    const found = search(copies, secrets());
    for (const { name } of places) expect(found).toContain(`${name}: ${secret?.what ?? ""}`);
  });

  check("files that contain secrets are readable only by their owner", () => {
    const { talosconfigDir } = run.first;
    const files = listFiles(talosconfigDir);
    expect(files).toEqual(
      expect.arrayContaining([
        join(talosconfigDir, "secrets.yaml"),
        ...NODES.map((name) => join(talosconfigDir, "nodes", `${name}.yaml`)),
      ]),
    );
    const paths = [...files, ...files.map((file) => dirname(file)), dirname(talosconfigDir)];
    const modes = paths.map((path) => [path, statSync(path).mode & 0o077]);
    expect(modes.filter(([, others]) => others !== 0)).toEqual([]);
  });
}
