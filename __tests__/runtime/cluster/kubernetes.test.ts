import { dirname } from "node:path";
import { Cluster } from "../../../runtime/cluster/cluster";
import { programs } from "../../../runtime/exec";
import { FakeCluster } from "../../support/fake-cluster";

test("kubectl keeps its cache in the work directory, so that it knows no kinds of an earlier cluster", async () => {
  const cluster = new FakeCluster();
  let workDir = "";
  await cluster.operator.run(async () => {
    const opened = await Cluster.open(cluster.input);
    ({ workDir } = opened);
    await opened.kubernetes.list(["nodes"]);
  });
  const call = jest.mocked(programs.run).mock.calls.find(([{ program }]) => program === "kubectl")?.[0];
  cluster.operator.leave();
  expect(dirname(call?.environment?.["KUBECACHEDIR"] ?? "")).toBe(workDir);
});
