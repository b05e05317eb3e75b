import { type Run, readScript, Shell } from "../../../support/shell";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.write("etc/keepalived.conf", "before\n");
  // A configuration is good unless it says "bad"; keepalived ends with one that says "broken".
  shell.stub("keepalived", 'for last; do :; done; ! grep -q bad "${last#--use-file=}"');
  shell.stub(
    "systemctl",
    `case $1 in
    is-active) [ -e runs ] ;;
    reload-or-restart) if grep -q broken etc/keepalived.conf; then rm -f runs; else touch runs; fi ;;
    esac`,
  );
  shell.stub("ip", "[ ! -e here ] || echo eth0");
  shell.write("here", "");
});
afterEach(() => {
  shell.remove();
});

/** The script's directory is fixed; here it is one of ours. */
const install = (configuration: string): Run =>
  shell.runText(
    `set -- 127.0.0.1\n${readScript("openstack/load-balancer/on-server/install-keepalived.sh").replaceAll(
      "/etc/keepalived/",
      shell.path("etc/"),
    )}`,
    {},
    configuration,
  );
const countReloads = () => shell.calls.filter((call) => call.startsWith("systemctl reload")).length;
const listFiles = () => shell.runText("ls -A etc", {}).stdout.split("\n").filter(Boolean);

test("a valid keepalived configuration is installed, and the service is reloaded and enabled", () => {
  expect(install("after\n")).toMatchObject({ status: 0, stdout: "keepalived uses the new configuration\n" });
  expect([shell.read("etc/keepalived.conf"), shell.mode("etc/keepalived.conf"), countReloads()]).toEqual([
    "after\n",
    "644",
    1,
  ]);
  expect(shell.calls).toContain("systemctl enable --quiet keepalived");
});

test("an invalid keepalived configuration is refused, and the previous one stays in place", () => {
  expect(install("bad\n")).toMatchObject({
    status: 1,
    last: expect.stringMatching(/^keepalived refuses it/) as string,
  });
  expect([shell.read("etc/keepalived.conf"), countReloads(), listFiles()]).toEqual([
    "before\n",
    0,
    ["keepalived.conf"],
  ]);
});

test("installing the keepalived configuration that is already in use causes no reload", () => {
  install("after\n");
  expect(install("after\n")).toMatchObject({ status: 0, stdout: "keepalived uses this configuration already\n" });
  expect(countReloads()).toBe(1);
});

test("keepalived is started if it is not running, even when its configuration is unchanged", () => {
  expect(install("before\n").status).toBe(0);
  expect([countReloads(), shell.exists("runs")]).toEqual([1, true]);
});

test("a keepalived configuration is rolled back when keepalived exits with it", () => {
  install("after\n");
  const { status, last } = install("broken\n");
  expect([status, last]).toEqual([1, "keepalived does not run with it; the previous configuration is restored"]);
  expect([shell.read("etc/keepalived.conf"), shell.exists("runs")]).toEqual(["after\n", true]);
});

test("installing keepalived fails with advice when the virtual address is neither local nor reachable", () => {
  shell.runText("rm here", {});
  shell.stub("timeout", "exit 1");
  const { status, last } = install("after\n");
  expect([status, last]).toEqual([
    1,
    "the virtual address 127.0.0.1 is neither here, nor does it answer from here: a network in which addresses cannot move between servers needs loadBalancer.virtualAddress: false",
  ]);
});
