import { symlinkSync } from "node:fs";
import { stringify } from "yaml";
import { editClusterText, replaceFile } from "../../../bin/lib/cluster/edited-file";
import { good } from "../../config/good";
import { Shell } from "../../support/shell";

const TEXT = stringify(good);
const provider = { path: ["providers", "openstack"], value: "~> 3.4" };

test("an edit of the cluster file lists the removed and added lines", () => {
  const { text, difference, refused } = editClusterText(TEXT, "cluster.yaml", [
    { path: ["controlPlane", "flavor"], value: "m1.huge" },
    provider,
  ]);
  const line = TEXT.split("\n").findIndex((one) => one.includes("m1.large")) + 1;
  expect(difference).toEqual([
    `cluster.yaml:${line}`,
    "-   flavor: m1.large",
    "+   flavor: m1.huge",
    `cluster.yaml:${TEXT.split("\n").length}`,
    "+ providers:",
    "+   openstack: ~> 3.4",
  ]);
  expect([text, refused]).toEqual([`${TEXT.replace("m1.large", "m1.huge")}providers:\n  openstack: ~> 3.4\n`, []]);
});

test("an edit skips a change that would make the cluster file invalid, and applies the rest", () => {
  const { text, refused } = editClusterText(TEXT, "cluster.yaml", [
    { path: ["controlPlane", "count"], value: 2 },
    provider,
  ]);
  expect(refused).toEqual([expect.stringMatching(/^controlPlane\.count: .*odd/)]);
  expect(text).toBe(`${TEXT}providers:\n  openstack: ~> 3.4\n`);
});

test("an edit skips a change that would also alter another key through a YAML alias", () => {
  const text = TEXT.replace("flavor: m1.small", "flavor: &flavor m1.small").replace("m1.large", "*flavor");
  const change = { path: ["loadBalancer", "flavor"], value: "m1.tiny" };
  expect(editClusterText(text, "cluster.yaml", [change])).toMatchObject({
    text,
    refused: ["loadBalancer.flavor: is written in a way that cannot be changed automatically; change it by hand"],
  });
});

describe("the file is replaced atomically", () => {
  let shell: Shell;
  beforeEach(() => {
    shell = new Shell();
  });
  afterEach(() => {
    shell.remove();
  });

  test("replaceFile keeps a symbolic link and the file's permissions", () => {
    shell.write("real/cluster.yaml", "a: 1\n", 0o664);
    const mode = shell.mode("real/cluster.yaml");
    symlinkSync("real/cluster.yaml", shell.path("cluster.yaml"));
    replaceFile(shell.path("cluster.yaml"), "a: 2\n");
    expect([shell.read("real/cluster.yaml"), shell.mode("real/cluster.yaml")]).toEqual(["a: 2\n", mode]);
    expect(shell.runText("ls real; readlink cluster.yaml", {}).stdout).toBe("cluster.yaml\nreal/cluster.yaml\n");
  });

  test("replaceFile fails on an unwritable file, and says that it is unchanged", () => {
    expect(() => {
      replaceFile("/proc/version", "a: 2\n");
    }).toThrow(/^\/proc\/version cannot be written, and is as it was: /);
  });
});
