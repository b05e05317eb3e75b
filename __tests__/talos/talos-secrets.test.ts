import { TerraformVariable } from "cdktf";
import { TalosSecrets } from "../../constructs/talos/talos-secrets";
import { inputOf, localExecOf, nameOf, only, resolve, synth } from "../support/synth";

function secrets() {
  let file: unknown;
  let fingerprint: unknown;
  const json = synth((stack) => {
    const directory = new TerraformVariable(stack, "dir", { type: "string" }).stringValue;
    const made = new TalosSecrets(stack, "secrets", { cluster: "demo", directory, contract: "v1.13" });
    file = resolve(stack, made.file);
    fingerprint = resolve(stack, made.caFingerprint);
  });
  const made = { name: nameOf(json, "null_resource"), ...only(json, "null_resource") };
  return { json, file, fingerprint, made };
}

test("TalosSecrets exposes the path of secrets.yaml in the given directory", () => {
  expect(secrets().file).toBe("${var.dir}/secrets.yaml");
});

test("the make-secrets step gets the path of secrets.yaml and the version contract", () => {
  expect(inputOf(secrets().made, "make-secrets")).toMatchObject({
    file: "${var.dir}/secrets.yaml",
    contract: "v1.13",
  });
});

test("the secrets are never regenerated while they are in the state, since triggers are ignored", () => {
  expect(secrets().made).toMatchObject({ triggers: { cluster: "demo" }, lifecycle: { ignore_changes: ["triggers"] } });
});

test("the CA fingerprint is a certificate hash, read after secrets.yaml exists or during the apply", () => {
  const { fingerprint, made } = secrets();
  const id = `substr(null_resource.${made.name}.id, 0, 0)`;
  const hash = (nothing: string) =>
    `\${try(sha256(base64decode(yamldecode(file(format("%s/secrets.yaml%s", var.dir, ${nothing}))).certs.os.crt)), "")}`;
  expect(fingerprint).toEqual({ now: hash(id), late: hash(`"\${${id}}\${substr(timestamp(), 0, 0)}"`) });
});

test("destroying the cluster removes no secret", () => {
  expect(localExecOf(secrets().made).when).toBeUndefined();
});
