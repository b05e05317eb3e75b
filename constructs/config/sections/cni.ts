/** The pod network. */
import { z } from "zod";
import { createVersionSchema } from "../primitives";
import { section } from "../section";
import { containerImage, freeMapping, ociChart } from "../texts";

const schema = z
  .strictObject({
    kind: z.enum(["cilium", "flannel", "none"]).default("cilium").meta({
      description: "Cilium, which replaces kube-proxy; the flannel of Talos; or none, to install your own.",
    }),
    waitForReady: z.boolean().default(true).meta({
      description: "Let the apply wait until every node is Ready; no effect with kind none.",
    }),
    cilium: z
      .strictObject({
        install: z.boolean().default(true).meta({
          description:
            "Install Cilium, and upgrade it when version or values change; false if another tool manages the Helm release, for example Flux.",
        }),
        version: createVersionSchema("1.20.5").optional().meta({
          description:
            "Version of the chart. A running cluster is upgraded to the version that you write here, by one minor version at most. Default: the shipped version for a new cluster; the installed one for a running cluster.",
        }),
        chart: ociChart.optional().meta({
          description:
            "Address of the chart, for clouds without internet; @sha256:… at its end pins its digest. Default: oci://quay.io/cilium/charts/cilium.",
        }),
        helmImage: containerImage.optional().meta({
          description:
            "Image with the program helm, for registries with their own build; it runs with cluster-admin rights, so pin its digest. A mirror needs no other image. Default: that of the shipped manifest.",
        }),
        values: freeMapping.default({}).meta({
          description: "Helm values, merged over those of the shipped manifest.",
        }),
      })
      .prefault({})
      .meta({ id: "Cilium", description: "Installation of Cilium; no effect with another kind." }),
  })
  .prefault({})
  .meta({ id: "Cni", description: "The pod network." });

/** The pod network. */
export const cni = section({
  schema,
  resolve: (written) => written,
  *warnings({ kind, cilium: { values } }) {
    if (kind !== "cilium") return;
    for (const key of Object.keys(values).filter((name) => /^\w+(\.\w+)+$/.test(name))) {
      const parts = key.split(".");
      yield {
        path: ["cilium", "values", key],
        message: `has no effect, since dots separate keys only in helm --set; write ${parts.join(": { ")}: …${" }".repeat(parts.length - 1)}`,
      };
    }
  },
});
