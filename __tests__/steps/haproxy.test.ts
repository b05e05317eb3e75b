import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "../../runtime/exec";
import { configureHaproxy, type HaproxyInput } from "../../steps/haproxy";
import { Operator, type Program, refusal } from "../support/operator";

let operator: Operator;
/** The commands that the server ran, and their standard input. */
let commands: string[];
let received: string;
/** Calls of ssh. */
let calls: Command[];

beforeEach(() => {
  operator = new Operator();
  [commands, received, calls] = [[], "", []];
  serve();
});
afterEach(() => {
  operator.leave();
});

/** Fakes a ready server; a test can override the response to a command by its prefix. */
const serve = (
  answers: Readonly<Record<string, ReturnType<Program>>> = {},
  before: (call: Command) => void = () => undefined,
) => {
  operator.install("ssh", (args, call) => {
    before(call);
    calls.push(call);
    const command = args.at(-1) ?? "";
    const result = Object.entries(answers).find(([prefix]) => command.startsWith(prefix))?.[1];
    if (result !== undefined) return result;
    if (command.startsWith("cloud-init")) return "status: done\n/usr/sbin/haproxy\n";
    if (command.startsWith("sudo")) {
      received += call.input ?? "";
      commands.push(command);
      return "it is served\n";
    }
    return "";
  });
};

/** Words of a command as a shell sees them. */
const splitShellWords = (command: string): string[] =>
  execFileSync("sh", ["-c", `words() { printf '%s\\0' "$@"; }; words ${command}`], { encoding: "utf8" })
    .split("\0")
    .slice(0, -1);

/** One connection of ssh: its options by their names, and its host. */
interface Hop {
  readonly host: string;
  readonly options: Readonly<Record<string, string>>;
}

/** The connections that a call of ssh makes, each through the next one: https://man.openbsd.org/ssh_config#ProxyCommand */
function parseHops(args: readonly string[]): readonly Hop[] {
  const end = args.indexOf("--");
  const options: Record<string, string> = {};
  for (let i = 0; i < end; i += 2) {
    const [name = "", value = ""] = [args[i], args[i + 1]];
    const [, key = name, text = value] = name === "-o" ? (/^(\w+)=([^]*)$/.exec(value) ?? []) : [];
    // The first value of an option wins.
    options[key] ??= text;
  }
  const host = args[end + 1] ?? "";
  const { ProxyCommand: command, ...others } = options;
  const expanded = command?.replace(/%(.)/g, (_, token: string) => ({ h: host, p: "22" })[token] ?? token);
  return [{ host, options: others }, ...(expanded === undefined ? [] : parseHops(splitShellWords(expanded).slice(1)))];
}

const INPUT: HaproxyInput = {
  host: "192.0.2.10",
  server: "0d7a",
  resource: "openstack_compute_instance_v2.lb",
  user: "debian",
  keyFile: "",
  entrance: "",
  knownHosts: "talos",
  timeoutSeconds: 120,
  bastion: { host: "", user: "", port: "" },
  haproxy: { configuration: "global\n  user haproxy\n", script: "echo 'it''s \"here\"'\n" },
};
const BASTION = { host: "jump.example.org", user: "ops", port: "2222" };

const push = (changes: Partial<HaproxyInput> = {}) => operator.run(() => configureHaproxy({ ...INPUT, ...changes }));
const traceRoute = async (changes: Partial<HaproxyInput> = {}) => {
  await push(changes);
  return parseHops(calls[0]?.args ?? []);
};

test("the HAProxy configuration is sent unchanged over SSH, with the script that installs it", async () => {
  expect(await push()).toEqual({ failure: undefined, output: "it is served\n" });
  expect(received).toBe("global\n  user haproxy\n");
  // Everything behind the script is the shell's.
  expect(commands.map(splitShellWords)).toEqual([["sudo", "timeout", "120", "bash", "-c", "echo 'it''s \"here\"'\n"]]);
});

test("the SSH host key is stored in known_hosts under the server's ID", async () => {
  await push();
  expect(calls).toHaveLength(3);
  for (const { args } of calls) {
    expect(parseHops(args)).toEqual([
      {
        host: "192.0.2.10",
        options: expect.objectContaining({
          StrictHostKeyChecking: "accept-new",
          HostKeyAlias: "0d7a",
          UserKnownHostsFile: "known_hosts",
          BatchMode: "yes",
          "-l": "debian",
        }) as Hop["options"],
      },
    ]);
  }
});

test("ssh tries only the private key that the cluster file names", async () => {
  operator.write("keys/ops", "private");
  operator.write("keys/ops.pub", "public");
  const seen: string[] = [];
  serve({}, ({ directory = "" }) => {
    for (const name of ["key", "key.pub"]) seen.push(readFileSync(join(directory, name), "utf8"));
  });
  const [hop] = await traceRoute({ keyFile: "keys/ops" });
  expect(hop?.options).toMatchObject({ IdentitiesOnly: "yes", "-i": "key" });
  expect(seen.slice(0, 2)).toEqual(["private", "public"]);
});

test("configuring HAProxy fails at once if the private key file is missing", async () => {
  expect((await push({ keyFile: "keys/ops" })).failure).toMatch(
    /^the private key keys\/ops cannot be read; loadBalancer\.ssh/,
  );
  expect(calls).toEqual([]);
});

test.each(["a b", "100%d", "%h", 'say "hi"', "it's", "${HOME}", "~", "a\\ b", "-o", "$(touch canary)", "ü"])(
  "known_hosts and the private key work in a directory called %s",
  async (name) => {
    operator.write(`${name}/ops`, "private");
    let seen = "";
    serve({}, ({ directory = "", args }) => {
      seen = readFileSync(join(directory, "key"), "utf8");
      appendFileSync(join(directory, "known_hosts"), "0d7a ssh-ed25519 AAAA\n");
      if (name.length > 2) expect(args.join(" ")).not.toContain(name);
    });
    expect(await push({ knownHosts: name, keyFile: `${name}/ops` })).toMatchObject({ failure: undefined });
    expect([seen, operator.exists("canary")]).toEqual(["private", false]);
    expect(operator.read(`${name}/known_hosts`)).toContain("0d7a ssh-ed25519");
  },
);

test("the operator's own SSH configuration is ignored, for the server and for its jump host", async () => {
  const hosts = await traceRoute({ bastion: BASTION, entrance: "192.0.2.10", host: "10.0.0.12" });
  expect(hosts).toHaveLength(3);
  for (const { options } of hosts) {
    expect(options).toMatchObject({
      "-F": "/dev/null",
      ForwardAgent: "no",
      ClearAllForwardings: "yes",
      ControlPath: "none",
      BatchMode: "yes",
    });
  }
});

test("ssh never parses a user name or a host as an option", async () => {
  const text = "-oProxyCommand=touch canary";
  const [hop, ...others] = await traceRoute({ user: text, host: text });
  expect([hop?.host, hop?.options["-l"], others]).toEqual([text, text, []]);
});

test("ssh jumps through the bastion with the bastion's user and port", async () => {
  expect(await traceRoute({ bastion: BASTION })).toEqual([
    { host: "192.0.2.10", options: expect.objectContaining({ "-l": "debian" }) as Hop["options"] },
    {
      host: "jump.example.org",
      options: expect.objectContaining({ "-l": "ops", "-p": "2222", "-W": "[192.0.2.10]:22" }) as Hop["options"],
    },
  ]);
});

// A user's name comes from the cluster file; the shell and ssh read it twice on the way through two hosts.
test.each(["it's", "100%h", "a b", "$(touch canary)", "a;b"])(
  "a bastion user called %s reaches ssh unchanged",
  async (user) => {
    const hosts = await traceRoute({ bastion: { ...BASTION, user }, entrance: "192.0.2.10", host: "10.0.0.12" });
    expect([hosts.at(-1)?.options["-l"], operator.exists("canary")]).toEqual([user, false]);
  },
);

describe("a load balancer behind a shared address", () => {
  const shared = { host: "10.0.0.12", entrance: "192.0.2.10" };

  test("ssh reaches a server through the shared address, and checks only the server's host key", async () => {
    const [server, entrance] = await traceRoute(shared);
    expect(server).toMatchObject({
      host: "10.0.0.12",
      options: { StrictHostKeyChecking: "accept-new", HostKeyAlias: "0d7a", "-l": "debian" },
    });
    expect(entrance).toMatchObject({
      host: "192.0.2.10",
      options: { StrictHostKeyChecking: "no", UserKnownHostsFile: "/dev/null", "-l": "debian", "-W": "[10.0.0.12]:22" },
    });
  });

  test("the bastion connects to the shared address, not to the server behind it", async () => {
    const [, , bastion] = await traceRoute({ ...shared, bastion: BASTION });
    expect(bastion).toMatchObject({
      host: "jump.example.org",
      options: { "-l": "ops", "-p": "2222", "-W": "[192.0.2.10]:22", StrictHostKeyChecking: "accept-new" },
    });
  });

  test("a server with a shared address gets the keepalived configuration after HAProxy's", async () => {
    const keepalived = { configuration: "two\n", script: "echo 'a b'", address: "10.0.0.10" };
    const { failure } = await push({ ...shared, haproxy: { configuration: "one\n", script: "true" }, keepalived });
    expect([failure, received]).toEqual([undefined, "one\ntwo\n"]);
    expect(splitShellWords(commands[1] ?? "").slice(4)).toEqual(["-c", "echo 'a b'", "keepalived", "10.0.0.10"]);
  });
});

test("the SSH connect timeout of a server grows by that of each jump host in front of it", async () => {
  const seconds = async (changes: Partial<HaproxyInput> = {}) => {
    calls = [];
    return (await traceRoute(changes)).map(({ options }) => Number(options["ConnectTimeout"]));
  };
  const [direct = 0] = await seconds();
  const [behind = 0, atBastion = 0] = await seconds({ bastion: BASTION });
  expect(behind).toBeGreaterThanOrEqual(atBastion + direct);
  const [shared = 0, entrance = 0] = await seconds({ bastion: BASTION, entrance: "192.0.2.10" });
  expect(shared).toBeGreaterThanOrEqual(entrance + direct);
});

test("configuring HAProxy times out on an unreachable server, and says what to check", async () => {
  serve({ true: refusal("ssh: connect to host: Connection timed out", 255) });
  expect((await push()).failure).toMatch(/cannot be reached by SSH after 120s: .*timed out\. Check access\.ssh/);
  expect(operator.seconds).toBe(120);
});

const REFUSED = refusal("Permission denied (publickey).", 255);

test("a rejected SSH key is retried while the load balancer boots", async () => {
  serve({ true: REFUSED }, () => {
    if (operator.seconds >= 10) serve();
  });
  expect(await push()).toEqual({
    failure: undefined,
    output: expect.stringContaining("(Permission denied (publickey).)") as string,
  });
});

test.each([600, 1])(
  "an SSH key that stays rejected fails within a minute, naming the key pair (timeout: %ss)",
  async (seconds) => {
    serve({ true: REFUSED });
    expect((await push({ timeoutSeconds: seconds })).failure).toMatch(
      /^the load balancer refuses the SSH key of debian: .*loadBalancer\.keyPair/,
    );
    expect(operator.seconds).toBeLessThanOrEqual(60);
  },
);

test("configuring HAProxy fails at once if the SSH host key has changed", async () => {
  serve({ true: refusal("Host key verification failed.", 255) });
  expect((await push()).failure).toMatch(/ has another host key than before/);
  expect(operator.seconds).toBe(0);
});

test("configuring HAProxy times out if cloud-init does not finish", async () => {
  serve({ "cloud-init": { status: 1, stdout: "status: running\n" } });
  expect((await push()).failure).toMatch(
    /^the load balancer has no haproxy after 120s: status: running.* apply again with -replace=openstack_compute_instance_v2\.lb$/,
  );
});

test("a configuration that HAProxy rejects fails the step with HAProxy's reason", async () => {
  serve({ sudo: { status: 1, stdout: "haproxy refuses it: [ALERT] :\r\n  unknown keyword\r\n" } });
  expect((await push()).failure).toBe(
    "the load balancer did not take its configuration: haproxy refuses it: [ALERT] : unknown keyword. Correct that on 192.0.2.10, then apply again",
  );
});

describe("with IPv6", () => {
  const ADDRESS = "2001:db8::10";
  const withAddress = { ip: `2: ens3    inet6 ${ADDRESS}/64 scope global\n` };

  test("ssh gets an IPv6 host without brackets, and the jump host's -W gets it with brackets", async () => {
    serve(withAddress);
    const chain = await traceRoute({ host: ADDRESS, ipv6Address: ADDRESS, bastion: BASTION });
    expect(chain.map(({ host }) => host)).toEqual([ADDRESS, BASTION.host]);
    expect(chain[1]?.options["-W"]).toBe(`[${ADDRESS}]:22`);
  });

  test("configuring HAProxy succeeds once the server has its port's IPv6 address", async () => {
    serve(withAddress);
    expect(await push({ ipv6Address: ADDRESS })).toMatchObject({ failure: undefined });
    expect(calls.at(-1)?.args.at(-1)).toBe(`ip -o -6 address show to ${ADDRESS}`);
  });

  test("configuring HAProxy fails if the server never gets its IPv6 address", async () => {
    expect((await push({ ipv6Address: ADDRESS })).failure).toMatch(
      /does not serve 2001:db8::10 after 120s: none of its interfaces has the address\..* -replace=openstack_compute_instance_v2\.lb$/,
    );
  });
});
