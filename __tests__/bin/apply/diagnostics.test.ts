import { explainTofuFailure } from "../../../bin/lib/apply/diagnostics";
import { readFailure } from "./support";

const explain = (recording: string) =>
  explainTofuFailure(readFailure(recording), { name: "destroy", directory: "out/my stack", isApplying: false });

test("the error of a step is printed once, without OpenTofu's copy of its output", () => {
  expect(explain("step-fails")).toBe("error: the Talos API does not answer: check access.talosApi");
});

describe("machine configs that are not valid", () => {
  const INVALID =
    "error: the machine config of prod-general-0 is not valid: etcd config is only allowed on control plane machines";
  const REFUSED = "error: cluster.yaml:99 (patches.global[1]): talosctl refuses this patch for prod-general-0";
  const explainSteps = (outputs: Readonly<Record<string, string>>) => {
    const events = Object.entries(outputs).map(([name, output]) => ({
      type: "provision_progress",
      hook: { resource: { addr: `null_resource.${name}` }, output },
    }));
    return explainTofuFailure({ status: 1, events, output: "" }, { name: "apply", directory: ".", isApplying: true });
  };

  test("a refused patch is reported once, with its line, and not for each machine config", () => {
    expect(explainSteps({ cluster_configs_general_0_FE2BD233: INVALID, cluster_patches_302B935B: REFUSED })).toBe(
      REFUSED,
    );
  });

  test("an invalid machine config is reported if the check of patches has not failed", () => {
    expect(explainSteps({ cluster_configs_general_0_FE2BD233: INVALID })).toBe(INVALID);
  });
});

test("a protected cluster gets one message that names the variable, and not OpenTofu's advice to exclude the guard", () => {
  expect(explain("protected")).toMatch(
    /^error: the cluster is protected, and this plan would remove pool general, demo-control-plane-0\. To confirm it: npm run destroy -- -var protect=false\. [^\n]+$/,
  );
});

test("a locked state ends with the command that unlocks it", () => {
  expect(explain("locked")).toMatch(
    /\nIf no other apply is running: tofu -chdir='out\/my stack' force-unlock [\da-f-]{36}$/,
  );
});

test.each([
  ['but got 409 instead: {"code": 409, "type": "duplicate_recordset", "message": "Duplicate RecordSet"}', true],
  ["Security group rule already exists. Rule id is 5b0c.", true],
  ["Router already has a port on subnet 5b0c", true],
  ["as that fixed IP already has a floating IP on external network 5b0c.", true],
  ["Port 5b0c is still in use.", true],
  ["Invalid volume: volume 5b0c is already attached to instances: 77aa", true],
  ["Invalid volume: volume 5b0c already attached", true],
  ["IP address 10.77.0.60 already allocated in subnet 5b0c", true],
  ["Another Listener on this Load Balancer is already using protocol TCP and protocol_port 6443", true],
  ["This listener already has a default pool", true],
  ["This pool already has a health monitor", true],
  ["Quota exceeded for resources: ['port'].", false],
])("an apply that OpenStack answers with %s advises npm run adopt: %s", (answer, advises) => {
  const diagnostic = { severity: "error", summary: `Error creating a resource: ${answer}`, detail: "" } as const;
  const result = { status: 1, events: [{ type: "diagnostic", diagnostic }], output: "" };
  const text = explainTofuFailure(result, { name: "apply", directory: ".", isApplying: true });
  expect(text.includes("npm run adopt")).toBe(advises);
  expect(text.includes("it continues where it stopped")).toBe(!advises);
  expect(text.includes("openstack.forceDelete")).toBe(answer.includes("still in use"));
});

test("commands in OpenTofu's advice name the stack's directory", () => {
  expect(explain("uninitialized")).toContain(`please run "tofu -chdir='out/my stack' init"`);
});

test("without a diagnostic, a failure shows the end of OpenTofu's output", () => {
  const crash = { status: 11, events: [], output: "panic: out of range\n" };
  expect(explainTofuFailure(crash, { name: "apply", directory: ".", isApplying: true })).toBe(
    "error: OpenTofu has ended with status 11:\npanic: out of range",
  );
});
