import { buildFile, findOnly, getStepInput, synthCluster } from "../support/synth";

const getUsage = (directories = {}) => String(synthCluster(buildFile({ directories })).output?.["usage"]?.["value"]);

test("the output usage sorts last, so that an apply ends with it", () => {
  const { output = {} } = synthCluster(buildFile());
  expect(Object.keys(output).sort().at(-1)).toBe("usage");
});

test("the output usage has paths below the shell's directory, and none of this machine", () => {
  expect(getUsage()).toMatch(/\nexport KUBECONFIG=.*"\\"\$PWD\\"\/kubeconfigs".* TALOSCONFIG=.*\/talosconfig\/demo"/);
  expect(getUsage()).not.toMatch(/abspath|path\.(cwd|root)/);
  expect(getUsage()).not.toContain(process.cwd());
});

test("the output usage keeps an absolute directory, and quotes it for the shell", () => {
  expect(getUsage({ kubeconfigs: "/srv/$(a) b" })).toContain(`? "'/srv/$(a) b'" :`);
});

test("the rollout ends with the step that prints the next steps, with the paths of both files", () => {
  const json = synthCluster(buildFile());
  expect(getStepInput(findOnly(json, "null_resource", "rollout"), "next-steps")).toEqual({
    cluster: "demo",
    secrets: "${var.talosconfig_dir}/secrets.yaml",
    kubeconfig: json.output?.["kubeconfig"]?.["value"],
  });
});
