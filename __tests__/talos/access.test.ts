import { Resource } from "@cdktf/provider-null/lib/resource";
import { Access } from "../../constructs/talos/access";
import { createClusterApi, createTestNode } from "../support/api";
import { getStepInput, findOnly, synth } from "../support/synth";

const json = synth((stack) => {
  const { done } = new Access(stack, "access", {
    api: createClusterApi(stack, [createTestNode("control-plane")]),
    files: {
      talosconfigPath: "talosconfig/talosconfig",
      kubeconfigPath: "kubeconfigs/kubeconfig-demo.example.org",
    },
    bootstrap: new Resource(stack, "bootstrap"),
  });
  done.overrideLogicalId("access");
});
const body = findOnly(json, "terraform_data", "access");

test("talosconfig and kubeconfig are written to the given paths, and again after a new bootstrap", () => {
  expect(getStepInput(body, "restore-access")).toMatchObject({
    talosconfig: "talosconfig/talosconfig",
    kubeconfig: "kubeconfigs/kubeconfig-demo.example.org",
  });
  expect(body["lifecycle"]).toMatchObject({ replace_triggered_by: ["null_resource.bootstrap"] });
});

test("a plan warns before talosconfig and kubeconfig expire, and suggests -replace to renew them", () => {
  expect(body).toMatchObject({ input: { made: "${plantimestamp()}" }, lifecycle: { ignore_changes: ["input"] } });
  expect(json).toMatchObject({
    check: {
      access_demo: {
        assert: [
          {
            condition: '${timecmp(plantimestamp(), timeadd(terraform_data.access.input.made, "1440h")) < 0}',
            error_message: expect.stringMatching(
              /expires after 90 days\. To create new ones, apply with -replace=terraform_data\.access$/,
            ) as string,
          },
        ],
      },
    },
  });
});

test.each([
  [8, /\\"6h\\".*the kubeconfig expires after 8 hours/],
  [8760, /\\"1440h\\".*the talosconfig expires after 90 days/],
])(
  "with a kubeconfig valid for %i hours, the expiry warning names the file that expires first",
  (kubeconfigHours, warning) => {
    const made = synth((stack) => {
      new Access(stack, "access", {
        api: createClusterApi(stack, [createTestNode("control-plane")]),
        files: { talosconfigPath: "talosconfig", kubeconfigPath: "kubeconfig" },
        bootstrap: new Resource(stack, "bootstrap"),
        kubeconfigHours,
      });
    });
    expect(JSON.stringify(made)).toMatch(warning);
  },
);
