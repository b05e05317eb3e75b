import { TerraformVariable } from "cdktf";
import { TalosSecrets } from "../../constructs/talos/talos-secrets";
import { getStepInput, getLocalExec, getBlockName, findOnly, resolve, synth } from "../support/synth";

function synthSecrets() {
  let file: unknown;
  let fingerprint: unknown;
  const json = synth((stack) => {
    const directory = new TerraformVariable(stack, "dir", { type: "string" }).stringValue;
    const made = new TalosSecrets(stack, "secrets", { cluster: "demo", directory, contract: "v1.13" });
    file = resolve(stack, made.file);
    fingerprint = resolve(stack, made.caFingerprint);
  });
  const made = { name: getBlockName(json, "null_resource"), ...findOnly(json, "null_resource") };
  return { json, file, fingerprint, made };
}

test("TalosSecrets exposes the path of secrets.yaml in the given directory", () => {
  expect(synthSecrets().file).toBe("${var.dir}/secrets.yaml");
});

test("the make-secrets step gets the path of secrets.yaml and the version contract", () => {
  expect(getStepInput(synthSecrets().made, "make-secrets")).toMatchObject({
    file: "${var.dir}/secrets.yaml",
    contract: "v1.13",
  });
});

test("the secrets are never regenerated while they are in the state, since triggers are ignored", () => {
  expect(synthSecrets().made).toMatchObject({
    triggers: { cluster: "demo" },
    lifecycle: { ignore_changes: ["triggers"] },
  });
});

test("the CA fingerprint is a certificate hash, read after secrets.yaml exists or during the apply", () => {
  const { fingerprint, made } = synthSecrets();
  const id = `substr(null_resource.${made.name}.id, 0, 0)`;
  const hash = (nothing: string) =>
    `\${try(sha256(base64decode(yamldecode(file(format("%s/secrets.yaml%s", var.dir, ${nothing}))).certs.os.crt)), "")}`;
  expect(fingerprint).toEqual({ now: hash(id), late: hash(`"\${${id}}\${substr(timestamp(), 0, 0)}"`) });
});

test("destroying the cluster removes no secret", () => {
  expect(getLocalExec(synthSecrets().made).when).toBeUndefined();
});
