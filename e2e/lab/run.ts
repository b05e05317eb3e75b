import type { ClusterFile } from "../../constructs/config/cluster";
import { type Inventory, takeInventory } from "../support/inventory";
import type { Scenario } from "../support/scenario";
import { Checkout } from "./checkout";
import { buildClusterFile } from "./cluster";
import { buildLabPart } from "./directory";
import { type ImageServer, startImageServer } from "./image-server";
import { createProject, type LabProject } from "./project";

/** What the tests of a scenario share. */
export interface Run<File = ReturnType<typeof buildClusterFile>> {
  readonly project: LabProject;
  readonly images: ImageServer;
  /** The cluster file. */
  readonly file: File;
  /** What the project had before the first apply. */
  readonly before: Inventory;
  /** The operator's first checkout, where everything is made. */
  readonly first: Checkout;
}

/** The lab builds last what belongs to Cilium, which is the default. */
export const hasCilium = ({ cni }: Partial<ClusterFile>): boolean => (cni?.kind ?? "cilium") === "cilium";

/** Destroys the cluster of the first checkout, and expects the cloud to have only what it had before. */
export async function destroyAndExpectEmpty({ first, project, before }: Run<unknown>): Promise<void> {
  await first.tofu("destroy", "-input=false", "-auto-approve");
  expect(await takeInventory(project.cloud)).toEqual(before);
}

/** Gives a scenario a project of its own, and takes it away at the end; what is returned is filled by the first step. */
export const useRun = (scenario: Scenario): Run => useRunWith(buildClusterFile, scenario);

/** The same with another cluster file. */
export function useRunWith<File extends Partial<ClusterFile>>(
  makeFile: (project: LabProject, factoryUrl: string) => File,
  scenario: Scenario,
): Run<File> {
  const { step, passed } = scenario;
  const run: { -readonly [K in keyof Run<File>]?: Run<File>[K] } = {};

  step("a project is made, with key pair, zone, bucket and an image factory", async () => {
    const project = (run.project = await createProject());
    run.images = await startImageServer();
    run.file = makeFile(project, run.images.url);
    if (hasCilium(run.file)) await buildLabPart("cilium");
    run.before = await takeInventory(project.cloud);
    run.first = new Checkout(project, "first");
  });

  afterAll(() => {
    run.images?.close();
    run.project?.delete(!passed());
    if (!passed() && run.project !== undefined) {
      process.stderr.write(
        `commands, state and files of the failed run, until the next one: ${run.project.directory}\n`,
      );
    }
  });

  return run as Run<File>;
}
