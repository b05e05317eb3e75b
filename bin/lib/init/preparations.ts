import { toPrintable } from "../../../constructs/config/reader/characters";
import { PACKAGE } from "../cli/commands";
import type { Offer } from "./offer";
import { hasStateStore } from "./services";

/** What has to be done before a cluster file with these answers can be applied; undefined if nothing is known. */
export function formatPreparations(
  answers: Readonly<Record<"load-balancer" | "key-pair" | "state" | "bucket", string>>,
  { privateKeys }: Offer,
): string | undefined {
  const name = answers["key-pair"];
  const key = answers["load-balancer"] === "haproxy" ? privateKeys?.get(name) : undefined;
  const steps = [
    ...(key?.status === "missing" ? [`Key pair ${name}: ${key.text}; ${key.remedy}`] : []),
    ...(key?.status === "doubtful" ? [`Key pair ${name}: ${key.text}`] : []),
    ...(hasStateStore(answers)
      ? [
          "Export the keys of the S3 store as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; for the cloud's own store, openstack ec2 credentials create prints them",
          `Create and test the bucket ${answers.bucket}: npx ${PACKAGE} bucket (with -f FILE, unless that is cluster.yaml or CLUSTER_FILE)`,
        ]
      : []),
  ];
  if (steps.length === 0) return undefined;
  return `\nBefore the first apply:\n${steps.map((step) => `- ${toPrintable(step)}\n`).join("")}`;
}
