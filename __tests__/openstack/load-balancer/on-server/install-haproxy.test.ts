import { type Run, readScript, Shell } from "../../../support/shell";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
});
afterEach(() => {
  shell.remove();
});

describe("on the load balancer", () => {
  beforeEach(() => {
    shell.write("etc/haproxy.cfg", "before\n");
    // A configuration is good unless it says "bad"; a reload works unless the new one says "broken".
    shell.stub("haproxy", 'while [ "$1" != -f ]; do shift; done; ! grep -q bad "$2"');
    // Its master is process 1; a new worker comes with each reload, unless the configuration says "unbindable".
    shell.stub(
      "systemctl",
      `case $1 in
      show) echo 1 ;;
      reload-or-restart) ! grep -q broken etc/haproxy.cfg && { grep -q unbindable etc/haproxy.cfg || echo "$RANDOM" >worker; } ;;
      esac`,
    );
    shell.write("worker", "2\n");
    shell.stub("pgrep", "echo 1; cat worker");
  });

  /** The script's directory is fixed; here it is one of ours. */
  const install = (configuration: string): Run =>
    shell.runText(
      readScript("openstack/load-balancer/on-server/install-haproxy.sh").replaceAll(
        "/etc/haproxy/",
        shell.path("etc/"),
      ),
      {},
      configuration,
    );
  const countReloads = () => shell.calls.filter((call) => call.startsWith("systemctl reload")).length;
  const listFiles = () => shell.runText("ls -A etc", {}).stdout.split("\n").filter(Boolean);

  test("a valid HAProxy configuration is installed and reloaded, and the previous one is kept", () => {
    expect(install("after\n")).toMatchObject({ status: 0, stdout: "haproxy serves the new configuration\n" });
    expect([shell.read("etc/haproxy.cfg"), shell.read("etc/haproxy.cfg.previous")]).toEqual(["after\n", "before\n"]);
    expect([shell.mode("etc/haproxy.cfg"), countReloads(), listFiles().length]).toEqual(["644", 1, 3]);
  });

  test("an invalid HAProxy configuration is refused, and the previous one stays in place", () => {
    expect(install("bad\n").status).not.toBe(0);
    expect([shell.read("etc/haproxy.cfg"), countReloads(), listFiles()]).toEqual(["before\n", 0, ["haproxy.cfg"]]);
  });

  test("installing the HAProxy configuration that is already loaded causes no reload", () => {
    shell.write("etc/haproxy.cfg.loaded", "before\n");
    expect(install("before\n")).toMatchObject({ status: 0, stdout: "haproxy serves this configuration already\n" });
    expect([countReloads(), listFiles()]).toEqual([0, ["haproxy.cfg", "haproxy.cfg.loaded"]]);
  });

  describe("after a kill between writing the file and the reload", () => {
    beforeEach(() => {
      expect(install("before\n").status).toBe(0);
      // HAProxy serves what was before, and the file says something else.
      shell.write("etc/haproxy.cfg", "after\n");
    });

    test("an HAProxy configuration that was written but never loaded is reloaded by the next run", () => {
      expect(install("after\n")).toMatchObject({ status: 0, stdout: "haproxy serves the new configuration\n" });
      expect([countReloads(), shell.read("etc/haproxy.cfg.loaded")]).toEqual([2, "after\n"]);
      expect(install("after\n")).toMatchObject({ stdout: "haproxy serves this configuration already\n" });
    });

    test("a rollback restores the last loaded HAProxy configuration, not one that was only written", () => {
      expect(install("broken\n").status).toBe(1);
      expect([shell.read("etc/haproxy.cfg"), shell.read("etc/haproxy.cfg.loaded")]).toEqual(["before\n", "before\n"]);
    });
  });

  test("without haproxy.cfg.loaded, reinstalling the same configuration keeps haproxy.cfg.previous", () => {
    shell.write("etc/haproxy.cfg.previous", "first\n");
    expect(install("before\n")).toMatchObject({ status: 0, stdout: "haproxy serves the new configuration\n" });
    expect(shell.read("etc/haproxy.cfg.previous")).toBe("first\n");
  });

  test("an HAProxy configuration is rolled back when the reload fails", () => {
    const { status, last } = install("broken\n");
    expect([status, last]).toEqual([1, "haproxy did not reload; the previous configuration is restored"]);
    expect([shell.read("etc/haproxy.cfg"), countReloads()]).toEqual(["before\n", 2]);
  });

  test("an HAProxy configuration is rolled back when the reload succeeds but no new worker starts", () => {
    const { status, last } = install("unbindable\n");
    expect([status, last]).toEqual([1, "haproxy did not reload; the previous configuration is restored"]);
    expect(shell.read("etc/haproxy.cfg")).toBe("before\n");
  });

  test("a failed HAProxy reload prints the journal's alert, but not the exit of the old worker", () => {
    const journal = ["[NOTICE] : Reloading", "[ALERT] : Current worker exited", "[ALERT] : cannot bind socket"];
    shell.stub("journalctl", `printf '%s\\n' ${journal.map((line) => `'${line}'`).join(" ")}`);
    const { stderr } = install("broken\n");
    expect(stderr.split("\n")[0]).toBe("[ALERT] : cannot bind socket");
  });

  test("the first HAProxy configuration is installed when no previous one exists", () => {
    shell.runText("rm etc/haproxy.cfg", {});
    expect(install("after\n").status).toBe(0);
    expect(listFiles()).toEqual(["haproxy.cfg", "haproxy.cfg.loaded"]);
  });
});
