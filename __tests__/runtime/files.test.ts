import { execFileSync } from "node:child_process";
import { hostname } from "node:os";
import { join } from "node:path";
import { keep, keepCopy, removeWork, sha256Of, workBeside } from "../../runtime/files";
import { startOf } from "../../runtime/process";
import { Operator } from "../support/operator";
import fs, { chmodSync, mkdirSync, readdirSync, symlinkSync, utimesSync } from "node:fs";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

const git = (...args: readonly string[]) =>
  execFileSync("git", ["-C", operator.directory, ...args], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });

/** What processes call their own: one that has ended long ago, one of an earlier use of the same number, and one that lives. */
const ENDED = `${hostname()}.1.0`;
const EARLIER = `${hostname()}.${process.ppid}.0`;
const ALIVE = `${hostname()}.${process.ppid}.${startOf(process.ppid)}`;

describe("a file that is kept", () => {
  test.each([
    [
      "text",
      (path: string) => {
        keep(path, "content");
      },
    ],
    [
      "the content of another file, which everybody may read",
      (path: string) => {
        chmodSync(operator.write("from", "content"), 0o644);
        keepCopy(path, "from");
      },
    ],
  ])("has %s, for its owner only, directories too, without a half of it beside", (_name, write) => {
    write("some/where/to");
    expect([operator.read("some/where/to"), operator.mode("some/where/to")]).toEqual(["content", "600"]);
    expect([operator.mode("some/where"), operator.mode("some")]).toEqual(["700", "700"]);
    expect(readdirSync("some/where")).toEqual([".gitignore", "to"]);
  });

  test("follows no planted link", () => {
    mkdirSync("some");
    symlinkSync("../elsewhere", "some/to");
    keep("some/to", "content");
    expect([operator.exists("elsewhere"), operator.read("some/to")]).toEqual([false, "content"]);
  });

  test("removes files of killed processes, but not of running ones", () => {
    for (const writer of [ENDED, EARLIER, ALIVE]) operator.write(`some/.to.new.${writer}.abc`, "half");
    keep("some/to", "content");
    expect(readdirSync("some")).toEqual([`.to.new.${ALIVE}.abc`, "to"]);
  });

  test("is on the disk before it has its name", () => {
    const order: string[] = [];
    for (const name of ["fsyncSync", "renameSync"] as const) {
      const real = fs[name] as (...args: unknown[]) => void;
      jest.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
        order.push(name);
        real(...args);
      });
    }
    keep("some/to", "content");
    expect(order).toEqual(["fsyncSync", "renameSync"]);
  });

  test("warns of a directory that everybody can write to", async () => {
    mkdirSync("some");
    chmodSync("some", 0o777);
    const { said } = await operator.run(() => {
      keep("some/to", "content");
    });
    expect(said).toMatch(/^warning: every user of this machine can write to some, .*chmod 700 some\n$/);
  });
});

describe("git takes nothing", () => {
  beforeEach(() => {
    git("init", "--quiet");
  });

  test.each(["talos", "clusters/blue/keys", "kube"])("of a directory that a step has made: %s", (directory) => {
    keep(`${directory}/kubeconfig-demo`, "secret");
    keep(`${directory}/nodes/a.yaml`, "secret");
    expect(git("ls-files", "--others", "--exclude-standard", directory)).toBe("");
  });

  test("of one that the operator has made for secrets.yaml, and looked at on macOS", () => {
    operator.write("talos/secrets.yaml", "secret");
    operator.write("talos/.DS_Store");
    workBeside("talos/secrets.yaml");
    expect(git("ls-files", "--others", "--exclude-standard", "talos")).toBe("");
  });

  test("but a directory with other files in it is left as it is, and git's taking is said", async () => {
    operator.write("some/readme", "mine");
    const { said } = await operator.run(() => {
      keep("some/kubeconfig-demo", "secret");
    });
    expect(said).toBe("warning: git does not ignore some/kubeconfig-demo, which holds keys; add it to a .gitignore\n");
    expect(readdirSync("some")).toEqual(["kubeconfig-demo", "readme"]);
  });
});

describe("a directory for the work", () => {
  test("is below that of the secrets, for its owner only, and is removed", () => {
    const work = workBeside("talos/secrets.yaml");
    operator.write(join(work, "key"), "secret");
    expect([work, operator.mode(work)]).toEqual([expect.stringMatching(/^talos\/\.work\/./), "700"]);
    removeWork();
    expect(readdirSync("talos/.work")).toEqual([]);
  });

  test("of a process that was killed is removed by the next one; that of another one is not", () => {
    for (const writer of [ENDED, EARLIER, ALIVE]) operator.write(`talos/.work/${writer}/key`, "secret");
    workBeside("talos/secrets.yaml");
    removeWork();
    expect(readdirSync("talos/.work")).toEqual([ALIVE]);
  });

  test("of another machine is removed after a day", () => {
    for (const writer of ["elsewhere.1.1", "elsewhere.2.2"]) operator.write(`talos/.work/${writer}/key`, "secret");
    const yesterday = Date.now() / 1000 - 90_000;
    utimesSync("talos/.work/elsewhere.1.1", yesterday, yesterday);
    workBeside("talos/secrets.yaml");
    removeWork();
    expect(readdirSync("talos/.work")).toEqual(["elsewhere.2.2"]);
  });
});

test.each([
  ["all of a file", undefined, "abc"],
  ["its beginning", 2, "ab"],
  ["nothing of it", 0, ""],
])("the checksum of %s is that of its bytes", async (_name, length, content) => {
  operator.write("file", "abc");
  operator.write("part", content);
  const [sum] = execFileSync("sha256sum", ["part"], { encoding: "utf8" }).split(" ");
  expect(await sha256Of("file", length)).toBe(sum);
});
