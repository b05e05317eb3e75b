import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { backdate } from "../../../runtime/cluster/secrets";
import { clock } from "../../../runtime/wait";
import { CONFIG, FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { MARK, trackTouchedNodes, runRollout } from "../../support/rollout";
import { ROOT } from "../../support/root";

const readFixture = (name: string) => readFileSync(join(ROOT, "__tests__/fixtures", name), "utf8");
const EXPIRED = refusal("error reading server preface: remote error: tls: expired certificate");

test("a backdated certificate starts an hour earlier, keeps its expiry and is signed by its CA", () => {
  const before = new X509Certificate(readFixture("ed25519/admin.crt"));
  const after = new X509Certificate(backdate(readFixture("ed25519/admin.crt"), readFixture("ed25519/ca.key")));
  expect(Date.parse(before.validFrom) - Date.parse(after.validFrom)).toBe(3_600_000);
  expect([after.validTo, after.subject]).toEqual([before.validTo, before.subject]);
  expect(after.verify(new X509Certificate(readFixture("ed25519/ca.crt")).publicKey)).toBe(true);
});

test("a certificate is not backdated if its CA is not Ed25519", () => {
  expect(backdate(readFixture("cloud/certificate.pem"), readFixture("cloud/key.pem"))).toBe(
    readFixture("cloud/certificate.pem"),
  );
});

describe("a rollout", () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
  });
  afterEach(() => {
    cluster.operator.leave();
  });

  test("a rollout changes only the planned nodes even if Talos rejects its certificate at first", async () => {
    cluster.rendered = `${CONFIG}  sysctls: {}\n`;
    for (const node of cluster.nodes) if (node.name !== "w-0") node.annotations["talos-openstack/applied"] = MARK;
    cluster.answers.push(["talosctl --talosconfig", () => (clock.now() < 3 ? EXPIRED : undefined)]);
    const touched = trackTouchedNodes(cluster);
    expect([(await runRollout(cluster)).failure, touched]).toEqual([undefined, ["w-0"]]);
  });

  test("a rollout succeeds even if it lasts longer than its first client certificate is valid", async () => {
    let expiresAt = 0;
    cluster.operator.before = async (call) => {
      const hours = /gen crt .*--hours (\d+)/.exec(call)?.[1];
      if (hours !== undefined) expiresAt = clock.now() + Number(hours) * 3600;
      // Each of these workers stands for a hundred.
      if (call.includes(" drain ")) await clock.sleep(36_000);
    };
    cluster.answers.push(["talosctl --talosconfig", () => (clock.now() > expiresAt ? EXPIRED : undefined)]);
    const { failure } = await runRollout(cluster, { only: ["w-0", "w-1", "w-2"], desired: { version: "v1.13.10" } });
    expect([failure, cluster.operator.seconds > 86_400]).toEqual([undefined, true]);
  });
});
