import { execFileSync } from "node:child_process";
import { hostname } from "node:os";
import { join } from "node:path";
import { writePrivate, copyPrivate, removeWorkDir, hashFile, ensureWorkDir } from "../../runtime/files";
import { getStartTime } from "../../runtime/process";
import { Operator } from "../support/operator";
import fs, { chmodSync, mkdirSync, readdirSync, symlinkSync, utimesSync } from "node:fs";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

const runGit = (...args: readonly string[]) =>
  execFileSync("git", ["-C", operator.directory, ...args], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });

/** Process identities: one that has exited, one whose PID has been reused, and one that is running. */
const ENDED = `${hostname()}.1.0`;
const REUSED_PID = `${hostname()}.${process.ppid}.0`;
const ALIVE = `${hostname()}.${process.ppid}.${getStartTime(process.ppid)}`;

describe("writing a private file", () => {
  test.each([
    [
      "text",
      (path: string) => {
        writePrivate(path, "content");
      },
    ],
    [
      "content copied from a world-readable file",
      (path: string) => {
        chmodSync(operator.write("from", "content"), 0o644);
        copyPrivate(path, "from");
      },
    ],
  ])("a private file with %s gets mode 600, its directories 700, and no temporary file is left", (_name, write) => {
    write("some/where/to");
    expect([operator.read("some/where/to"), operator.mode("some/where/to")]).toEqual(["content", "600"]);
    expect([operator.mode("some/where"), operator.mode("some")]).toEqual(["700", "700"]);
    expect(readdirSync("some/where")).toEqual([".gitignore", "to"]);
  });

  test("writing a private file does not follow a symlink at its path", () => {
    mkdirSync("some");
    symlinkSync("../elsewhere", "some/to");
    writePrivate("some/to", "content");
    expect([operator.exists("elsewhere"), operator.read("some/to")]).toEqual([false, "content"]);
  });

  test("writing a private file removes temporary files of killed processes, but not of running ones", () => {
    for (const writer of [ENDED, REUSED_PID, ALIVE]) operator.write(`some/.to.new.${writer}.abc`, "half");
    writePrivate("some/to", "content");
    expect(readdirSync("some")).toEqual([`.to.new.${ALIVE}.abc`, "to"]);
  });

  test("a private file is synced to disk before it is renamed into place", () => {
    const order: string[] = [];
    for (const name of ["fsyncSync", "renameSync"] as const) {
      const real = fs[name] as (...args: unknown[]) => void;
      jest.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
        order.push(name);
        real(...args);
      });
    }
    writePrivate("some/to", "content");
    expect(order).toEqual(["fsyncSync", "renameSync"]);
  });

  test("writing a private file into a world-writable directory prints a warning", async () => {
    mkdirSync("some");
    chmodSync("some", 0o777);
    const { output } = await operator.run(() => {
      writePrivate("some/to", "content");
    });
    expect(output).toMatch(/^warning: every user of this machine can write to some, .*chmod 700 some\n$/);
  });
});

describe("keeping secrets out of git", () => {
  beforeEach(() => {
    runGit("init", "--quiet");
  });

  test.each(["talos", "clusters/blue/keys", "kube"])(
    "git ignores a directory that a step has created: %s",
    (directory) => {
      writePrivate(`${directory}/kubeconfig-demo`, "secret");
      writePrivate(`${directory}/nodes/a.yaml`, "secret");
      expect(runGit("ls-files", "--others", "--exclude-standard", directory)).toBe("");
    },
  );

  test("git ignores a directory that the user created for secrets.yaml, even with a .DS_Store in it", () => {
    operator.write("talos/secrets.yaml", "secret");
    operator.write("talos/.DS_Store");
    ensureWorkDir("talos/secrets.yaml");
    expect(runGit("ls-files", "--others", "--exclude-standard", "talos")).toBe("");
  });

  test("a directory with other files gets no .gitignore, and a warning says that git sees the keys", async () => {
    operator.write("some/readme", "mine");
    const { output } = await operator.run(() => {
      writePrivate("some/kubeconfig-demo", "secret");
    });
    expect(output).toBe(
      "warning: git does not ignore some/kubeconfig-demo, which holds keys; add it to a .gitignore\n",
    );
    expect(readdirSync("some")).toEqual(["kubeconfig-demo", "readme"]);
  });
});

describe("the work directory", () => {
  test("the work directory is created next to the secrets with mode 700, and is removed afterwards", () => {
    const work = ensureWorkDir("talos/secrets.yaml");
    operator.write(join(work, "key"), "secret");
    expect([work, operator.mode(work)]).toEqual([expect.stringMatching(/^talos\/\.work\/./), "700"]);
    removeWorkDir();
    expect(readdirSync("talos/.work")).toEqual([]);
  });

  test("the work directory of a killed process is removed, but not that of a running one", () => {
    for (const writer of [ENDED, REUSED_PID, ALIVE]) operator.write(`talos/.work/${writer}/key`, "secret");
    ensureWorkDir("talos/secrets.yaml");
    removeWorkDir();
    expect(readdirSync("talos/.work")).toEqual([ALIVE]);
  });

  test("the work directory of another machine is removed after a day", () => {
    for (const writer of ["elsewhere.1.1", "elsewhere.2.2"]) operator.write(`talos/.work/${writer}/key`, "secret");
    const yesterday = Date.now() / 1000 - 90_000;
    utimesSync("talos/.work/elsewhere.1.1", yesterday, yesterday);
    ensureWorkDir("talos/secrets.yaml");
    removeWorkDir();
    expect(readdirSync("talos/.work")).toEqual(["elsewhere.2.2"]);
  });
});

test.each([
  ["a whole file", undefined, "abc"],
  ["the first bytes of a file", 2, "ab"],
  ["zero bytes of a file", 0, ""],
])("the SHA-256 of %s matches sha256sum", async (_name, length, content) => {
  operator.write("file", "abc");
  operator.write("part", content);
  const [sum] = execFileSync("sha256sum", ["part"], { encoding: "utf8" }).split(" ");
  expect(await hashFile("file", length)).toBe(sum);
});
