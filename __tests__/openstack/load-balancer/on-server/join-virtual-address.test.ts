import { readScript, Shell } from "../../../support/shell";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.runText("mkdir etc", {});
  shell.stub("ip", 'echo "10.0.0.10 dev ens3 src 10.0.0.12 uid 0 \\    cache"');
  shell.stub("systemctl", "[ $1 != is-active ] || [ -e runs ]");
});
afterEach(() => {
  shell.remove();
});

const join = () =>
  shell.runText(
    `set -- 10.0.0.10\n${readScript("openstack/load-balancer/on-server/join-virtual-address.sh").replaceAll(
      "/etc/keepalived/",
      shell.path("etc/"),
    )}`,
    {},
  );
const countConnections = () => shell.calls.filter((call) => call.startsWith("timeout")).length;

test("the join script records the interface and starts keepalived when the virtual address is unused", () => {
  shell.stub("timeout", "exit 1");
  expect(join().status).toBe(0);
  expect(shell.read("etc/interface.conf")).toBe("interface ens3\n");
  expect([countConnections(), shell.calls.at(-1)]).toEqual([3, "systemctl enable --quiet --now keepalived"]);
});

test("the join script waits until the virtual address is unreachable three times in a row", () => {
  // It is unreachable twice, answers once, and then stays unreachable.
  shell.stub("timeout", 'n=$(cat n 2>/dev/null || echo 0); echo $((n + 1)) >n; [ "$n" = 2 ]');
  join();
  expect(countConnections()).toBe(6);
});

test("the join script stops waiting once an apply has started keepalived", () => {
  shell.stub("timeout", "touch runs");
  expect(join().status).toBe(0);
  expect(countConnections()).toBe(1);
});
