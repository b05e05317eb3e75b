import { cpSync } from "node:fs";
import { Checkout } from "../lab/checkout";
import { CLUSTER } from "../lab/cluster";
import { registerCloudProviderTests } from "./parts/cloud-provider";
import { checkOutRelease, RELEASED } from "./support/releases";

const COMMIT = RELEASED["state format 2"];

describe("volumes and load balancers work in a cluster from an earlier release", () => {
  registerCloudProviderTests({
    chapter: "cloud-provider-later",
    intro: `The cluster of the chapter above, applied with ${COMMIT} first.`,
    before: async (project, first, file) => {
      const released = new Checkout(project, "released", CLUSTER, checkOutRelease(COMMIT, project.directory));
      await released.prepare(file);
      await released.tofu("apply", "-input=false", "-auto-approve");
      first.copySecretsFrom(released);
      cpSync(released.kubeconfigsDir, first.kubeconfigsDir, { recursive: true });
    },
  });
});
