import { registerCloudProviderTests } from "./parts/cloud-provider";

describe("volumes and load balancers work in a new cluster", () => {
  registerCloudProviderTests({
    chapter: "cloud-provider",
    intro: "One control plane and a worker in each of three zones.",
  });
});
