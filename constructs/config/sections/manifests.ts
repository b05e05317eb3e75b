/** What is installed in Kubernetes besides the pod network. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { getHostAndPath } from "../../../runtime/common/text";
import { section, type SectionRule } from "../section";
import { httpUrl, isPlainHttp, sha256 } from "../texts";

const schema = z
  .strictObject({
    kubeletServingCertApprover: z.boolean().default(true).meta({
      description:
        "Install an approver of the kubelets' serving certificates; without one, logs, exec and metrics fail.",
    }),
    metricsServer: z.boolean().default(true).meta({ description: "Install metrics-server." }),
    allowHttp: z.boolean().default(false).meta({
      description: "Accept plain http in extra, which lets others on the path replace the manifest.",
    }),
    extra: z.array(httpUrl).default([]).meta({
      description:
        "URLs of additional manifests, which the control planes fetch. Use URLs that name a version, or pinned: a file that changes at the same URL is not applied again.",
    }),
    pinned: z
      .array(
        z
          .strictObject({
            url: httpUrl.meta({ description: "URL, fetched by the machine that applies." }),
            sha256: sha256.meta({ description: "SHA-256 of the manifest." }),
          })
          .meta({ id: "PinnedManifest", description: "A manifest that is checked before any node gets it." }),
      )
      .default([])
      .meta({
        description:
          "Additional manifests with a checksum. They become part of the control planes' machine configs, which have a limit of 64 KiB.",
      }),
  })
  .prefault({})
  .meta({
    id: "Manifests",
    description: "What is installed in Kubernetes besides the pod network, and follows this file.",
  });

type ResolvedManifests = Immutable<z.output<typeof schema>>;

const manifestsHttp: SectionRule<unknown, ResolvedManifests> = {
  id: "manifests-http",
  *check({ extra, allowHttp }) {
    for (const [i, url] of extra.entries()) {
      if (isPlainHttp(url) && !allowHttp) {
        yield {
          path: ["extra", i],
          message: `must be https, since the control planes apply it with admin rights; got http://${getHostAndPath(url)}; use its https address, or confirm with manifests.allowHttp: true`,
        };
      }
    }
  },
};

/** What is installed in Kubernetes. */
export const manifests = section({
  schema,
  resolve: (written) => written,
  rules: [manifestsHttp],
  *warnings({ extra }) {
    for (const url of extra.filter((address) => /\/(main|master|latest|HEAD)\//.test(address))) {
      yield {
        path: ["extra"],
        message: `${getHostAndPath(url)} is not pinned and can change at any time; use the URL of a release`,
      };
    }
  },
});
