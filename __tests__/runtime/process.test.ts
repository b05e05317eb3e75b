import child from "node:child_process";
import { getExecutable, getStartTime } from "../../runtime/process";

/** A process of a Mac, which has no /proc; its ps prints dates in the language and time zone of whoever runs it. */
const STARTED = new Date("2026-03-01T12:00:00Z");

beforeEach(() => {
  // Each test file has a process object of its own.
  Object.defineProperty(process, "platform", { value: "darwin", configurable: true });
  jest.spyOn(child, "spawnSync").mockImplementation((_program, ...rest: readonly unknown[]) => {
    const [args, { env = process.env }] = rest as [readonly string[], child.SpawnSyncOptions];
    const exists = args.at(-1) === "7";
    const started = STARTED.toLocaleString(env["LC_ALL"] === "C" ? "en" : env["LANG"], { timeZone: env["TZ"] });
    const stdout = `${args.includes("comm=") ? "/opt/tofu" : started}   \n`;
    return { stdout: exists ? stdout : "" } as ReturnType<typeof child.spawnSync>;
  });
});
afterEach(() => {
  jest.restoreAllMocks();
});

test("on macOS, a process's start time does not depend on the caller's locale or time zone", () => {
  const readStartWith = (variables: NodeJS.ProcessEnv) => {
    jest.replaceProperty(process, "env", variables);
    return getStartTime(7);
  };
  const here = readStartWith({ LANG: "sv-SE", TZ: "Europe/Stockholm" });
  expect(here).toMatch(/^\w+$/);
  expect(readStartWith({ LANG: "ja-JP", TZ: "Asia/Tokyo" })).toBe(here);
});

test("on macOS, a process's program is read from ps, and is empty if the process does not exist", () => {
  expect([getExecutable(7), getExecutable(8), getStartTime(8)]).toEqual(["/opt/tofu", "", ""]);
});
