import { isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { findLeftovers, Trial } from "./trial";

describe(`a small cluster on the cloud ${process.env["OS_CLOUD"] ?? ""}`, () => {
  const scenario = createScenario();
  const { step } = scenario;
  let trial: Trial;

  const readyNodes = async () => {
    const nodes = await (await trial.client()).nodes();
    return Array.from(nodes, ([name, node]) => `${name} ${isReady(node) ? "Ready" : "NotReady"}`).sort();
  };

  step("the login succeeds, and the cloud has no resource with the cluster's name", async () => {
    trial = await Trial.begin();
    expect(await trial.leftovers()).toEqual({});
  });

  step("the cluster file synthesizes, and tofu init finds the providers", async () => {
    await trial.synth({ workers: 1 });
    await trial.tofu("init", "-input=false");
  });

  step("one apply brings up a control plane and a worker, both Ready", async () => {
    await trial.tofu("apply", "-input=false", "-auto-approve");
    expect(await readyNodes()).toEqual([`${trial.name}-control-plane-0 Ready`, `${trial.name}-e2e-0 Ready`]);
  });

  step("talosctl reaches the control plane with the written talosconfig", async () => {
    expect(await (await trial.client()).talosctl("version", "--short")).toContain("Tag:");
  });

  step("npm run check finds that everything works", () => trial.check());

  step("a plan after the first apply shows no changes", () => trial.expectNoDiff());

  step("an added worker is Ready after one apply", async () => {
    await trial.synth({ workers: 2 });
    await trial.tofu("apply", "-input=false", "-auto-approve");
    expect(await readyNodes()).toContain(`${trial.name}-e2e-1 Ready`);
    await trial.expectNoDiff();
  });

  step("a destroy leaves no resource with the cluster's name", async () => {
    await trial.tofu("destroy", "-input=false", "-auto-approve");
    expect(await trial.leftovers()).toEqual({});
  });

  afterAll(() => {
    if (scenario.passed()) trial.removeFiles();
    else process.stderr.write(`\n${trial.describeCleanup()}\n`);
  });
});

test("a cluster's leftovers are the resources whose name or tags contain the cluster's name", () => {
  const found = { servers: ["e2e-1-lb", "other"], "floating IPs": ["192.0.2.7 cluster=e2e-1"], images: ["debian-12"] };
  expect(findLeftovers(found, "e2e-1")).toEqual({ servers: ["e2e-1-lb"], "floating IPs": ["192.0.2.7 cluster=e2e-1"] });
});
