import { formatSummary } from "../../../bin/lib/cluster/summary";
import { parseFile } from "../../../constructs/load";
import { good } from "../../config/good";

test("the cluster summary has one line for each main property of the cluster", () => {
  expect(formatSummary(parseFile(good))).toMatchInlineSnapshot(`
    "  cluster        demo
      API            https://demo.k8s.example.org:6443
      versions       Talos v1.13.9, Kubernetes v1.36.3, CNI cilium
      control-plane  3 x m1.large
      load balancer  HAProxy on m1.small, without a floating IP
      network        existing, nodes
      DNS            external records, demo.k8s.example.org
      open           Kubernetes API to 10.0.0.0/8
                     Talos API to 10.0.0.0/8
                     SSH of the load balancer to 10.0.0.0/8
      state          terraform.demo.tfstate"
  `);
});

test("the cluster summary shows root volumes, zones, the CIDR and an S3 state if they are set", () => {
  const text = formatSummary(
    parseFile({
      ...good,
      controlPlane: { ...good.controlPlane, rootVolume: { sizeGiB: 20 }, zones: ["a", "b", "c"] },
      network: { name: "lan", cidr: "10.9.0.0/16" },
      state: { kind: "s3", bucket: "states" },
    }),
  );
  expect(text).toMatch(/control-plane +3 x \S+, root volume of 20 GiB, in a b c$/m);
  expect(text).toMatch(/network +existing, lan, 10\.9\.0\.0\/16$/m);
  expect(text).toMatch(/state +s3:\/\/states\/\S+$/m);
});
