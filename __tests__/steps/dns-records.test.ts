import { symlinkSync } from "node:fs";
import { createRecord, removeRecord, type ServiceInput, updateRecords } from "../../steps/dns-records";
import { Operator, refusal } from "../support/operator";

const NAME = "demo.k8s.example.org";
const RECORD = { name: NAME, type: "A", addresses: ["192.0.2.10"] };
const TWO = { ...RECORD, addresses: ["192.0.2.10", "192.0.2.11"] };
const WILDCARD = { name: `*.apps.${NAME}`, type: "AAAA", addresses: ["2001:db8::1"] };

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

describe("DNS records through nsupdate", () => {
  const SERVICE: ServiceInput = {
    zone: "example.org",
    ttl: "60",
    server: "192.0.2.53:5353",
    keyFile: "",
    directory: "",
    program: "",
    callSeconds: "",
  };
  /** Messages to the name server. */
  let updates: string[];
  const server = (result: (message: string) => ReturnType<typeof refusal> | string = () => "") => {
    operator.install("nsupdate", (_args, { input = "" }) => {
      updates.push(input);
      return result(input);
    });
  };
  beforeEach(() => {
    updates = [];
    server();
  });

  const create = (record = RECORD, service = {}) =>
    operator.run(() => createRecord({ record, service: { ...SERVICE, ...service } }));
  const update = (records = [RECORD], service = {}) =>
    operator.run(() => updateRecords({ records, service: { ...SERVICE, ...service } }));
  const remove = (record = RECORD) => operator.run(() => removeRecord({ record, service: SERVICE }));
  const matchLines = (pattern: RegExp) => updates.join("").match(pattern);

  describe("a new record", () => {
    test("a new DNS record is created in one update, on condition that the name has no record yet", async () => {
      expect(await create(TWO)).toEqual({ failure: undefined, output: `192.0.2.53:5353 has the record of ${NAME}\n` });
      expect(updates.map((message) => message.split("\n"))).toEqual([
        [
          "server 192.0.2.53 5353",
          "zone example.org",
          `prereq nxrrset ${NAME}. A`,
          `prereq nxrrset ${NAME}. CNAME`,
          `update add ${NAME}. 60 A 192.0.2.10`,
          `update add ${NAME}. 60 A 192.0.2.11`,
          "send",
          "",
        ],
      ]);
    });

    // The apply that created it may have been killed before it saved the state.
    test("an existing DNS record with the same addresses is adopted", async () => {
      server((message) => (message.includes("nxrrset") ? refusal("update failed: YXRRSET", 2) : ""));
      expect(await create({ ...WILDCARD, addresses: ["2001:db8::1", "2001:db8::2"] })).toMatchObject({
        failure: undefined,
      });
      expect(matchLines(/^prereq yx.*/gm)).toEqual([
        `prereq yxrrset *.apps.${NAME}. AAAA 2001:db8::1`,
        `prereq yxrrset *.apps.${NAME}. AAAA 2001:db8::2`,
      ]);
    });

    test("a foreign DNS record is not replaced: the apply fails with its addresses and probable owner", async () => {
      server(() => refusal("update failed: YXRRSET", 2));
      expect((await create()).failure).toMatch(
        /^demo\S+ has a record that this cluster did not make\. It stays unchanged\./,
      );
      operator.install("dig", (args) => {
        const query = args.slice(-2).join(" ");
        const answers: Record<string, string> = {
          [`${NAME} A`]: "203.0.113.9\n",
          [`a-${NAME} TXT`]: '"heritage=external-dns,owner=x"\n',
        };
        return answers[query] ?? ";; no servers could be reached\n";
      });
      expect((await create()).failure).toContain("did not make: 203.0.113.9 (heritage=external-dns,owner=x). It stays");
      expect(operator.calls.find((call) => call.startsWith("dig"))).toContain(`-p 5353 @192.0.2.53 ${NAME} A`);
    });
  });

  test("the cluster's DNS records are replaced in one update, each with all of its addresses", async () => {
    await update([TWO, WILDCARD]);
    expect(matchLines(/^(update .*|send)$/gm)).toEqual([
      `update delete ${NAME}. A`,
      `update add ${NAME}. 60 A 192.0.2.10`,
      `update add ${NAME}. 60 A 192.0.2.11`,
      `update delete *.apps.${NAME}. AAAA`,
      `update add *.apps.${NAME}. 60 AAAA 2001:db8::1`,
      "send",
    ]);
  });

  test("nsupdate gets the key as a file, and uses port 53 by default", async () => {
    await update([RECORD], { keyFile: "tsig.key", server: "ns.example.org" });
    expect(operator.calls).toEqual([expect.stringMatching(/^nsupdate .* -k tsig\.key$/)]);
    expect(updates[0]).toMatch(/^server ns\.example\.org 53\n/);
  });

  test.each([
    ["a new record", () => create()],
    ["an update", () => update()],
  ])("%s fails at once with the name server's reason if the server refuses it", async (_name, change) => {
    server(() => refusal("update failed: REFUSED", 2));
    expect((await change()).failure).toBe(
      `192.0.2.53:5353 refused the record of ${NAME} in zone example.org: update failed: REFUSED; check dns.server, dns.zone and the key in dns.keyFile`,
    );
    expect(updates).toHaveLength(1);
  });

  test("without nsupdate, creating and updating a record fail, and removing it only warns", async () => {
    operator.remove("nsupdate");
    for (const change of [create, update]) expect((await change()).failure).toMatch(/^nsupdate is not installed/);
    expect(await remove()).toEqual({
      failure: undefined,
      output: expect.stringContaining("remove it by hand") as string,
    });
  });

  describe("removing a record", () => {
    test("removing a DNS record deletes only the cluster's own addresses", async () => {
      expect(await remove(TWO)).toEqual({ failure: undefined, output: "" });
      expect(matchLines(/^update .*/gm)).toEqual([
        `update delete ${NAME}. A 192.0.2.10`,
        `update delete ${NAME}. A 192.0.2.11`,
      ]);
    });

    test("removing a DNS record whose older state has no addresses deletes all A records of the name", async () => {
      await remove({ name: NAME, type: "", addresses: [] });
      expect(matchLines(/^update .*/gm)).toEqual([`update delete ${NAME}. A`]);
    });

    test("an unreachable name server causes a warning, but does not block a destroy", async () => {
      server(() => refusal("; Communication with 192.0.2.53#5353 failed: timed out", 2));
      expect(await remove()).toEqual({
        failure: undefined,
        output: `warning: the record of ${NAME} is still in zone example.org on 192.0.2.53:5353: ; Communication with 192.0.2.53#5353 failed: timed out; remove it by hand\n`,
      });
    });

    test("the warning about a leftover AAAA record names its type, since the A record may stay", async () => {
      server(() => refusal("update failed: REFUSED", 2));
      expect((await remove(WILDCARD)).output).toContain(`warning: the AAAA record of ${WILDCARD.name} is still`);
    });
  });
});

describe("DNS records through your own program", () => {
  const SERVICE: ServiceInput = {
    zone: "example.org",
    ttl: "60",
    server: "",
    keyFile: "",
    directory: "clusters",
    program: "dns/records.sh",
    callSeconds: "5",
  };
  const PATH = "clusters/dns/records.sh";
  const program = (body: string, mode = 0o755, path = PATH) => operator.write(path, `#!/bin/sh\n${body}\n`, mode);
  const create = (service = {}) =>
    operator.run(() => createRecord({ record: TWO, service: { ...SERVICE, ...service } }));
  const remove = () => operator.run(() => removeRecord({ record: TWO, service: SERVICE }));
  const readRecordedLines = () => operator.read("clusters/dns/calls").trimEnd().split("\n");

  beforeEach(() => {
    operator.write("clusters/cluster.yaml");
    operator.lend("sh");
  });

  test("the DNS program gets its input from the environment and runs in its own directory", async () => {
    program(`env | grep ^DNS_ | sort >calls; echo "in \${PWD##*/}: done"`);
    expect(await create()).toEqual({
      failure: undefined,
      output: `dns/records.sh, create A of ${NAME}: in dns: done\n`,
    });
    expect(readRecordedLines()).toEqual([
      "DNS_ACTION=create",
      "DNS_ADDRESSES=192.0.2.10 192.0.2.11",
      `DNS_NAME=${NAME}`,
      "DNS_TTL=60",
      "DNS_TYPE=A",
      "DNS_ZONE=example.org",
    ]);
  });

  test("the DNS program is called once per record on update, and with the cluster's addresses on delete", async () => {
    program('echo "$DNS_ACTION $DNS_NAME $DNS_TYPE $DNS_ADDRESSES" >>calls');
    await operator.run(() => updateRecords({ records: [RECORD, WILDCARD], service: SERVICE }));
    await remove();
    expect(readRecordedLines()).toEqual([
      `update ${NAME} A 192.0.2.10`,
      `update *.apps.${NAME} AAAA 2001:db8::1`,
      `delete ${NAME} A 192.0.2.10 192.0.2.11`,
    ]);
  });

  test.each([
    ["stderr", "echo token=secret; echo 'somebody else has the name' >&2; exit 3"],
    ["stdout", "echo token=secret >&2; echo 'somebody else has the name'; exit 3"],
  ])("a failed DNS program's last line on %s is the reason, and the rest is not logged", async (_name, body) => {
    program(body);
    expect(await create()).toEqual({
      failure: `dns/records.sh did not create the A record of ${NAME} with 192.0.2.10 192.0.2.11: somebody else has the name. Then apply again`,
      output: "",
    });
  });

  test("a DNS program that hangs is terminated at its timeout", async () => {
    program("exec sleep 30");
    expect((await create({ callSeconds: "0.2" })).failure).toContain("it took longer than 0.2s");
  });

  test("a DNS program with a missing interpreter fails the apply, but does not block a destroy", async () => {
    operator.write(PATH, "#!/nowhere/python3\n", 0o755);
    expect((await create()).failure).toMatch(/records\.sh: .*not found/);
    expect(await remove()).toMatchObject({ failure: undefined });
  });

  describe("a program that cannot or must not be run", () => {
    const LINK = "it is a symbolic link, or behind one that leaves the directory of the cluster file";
    const MARK_AS_RUN = ": >calls";

    test.each([
      ["does not exist", () => undefined, "it does not exist on this machine"],
      ["is not executable", () => program(MARK_AS_RUN, 0o644), "it is not an executable file; run chmod +x"],
      [
        "is a symlink",
        () => {
          program(MARK_AS_RUN, 0o755, "elsewhere/records.sh");
          program("", 0o755, "clusters/dns/other.sh");
          symlinkSync(`${operator.directory}/elsewhere/records.sh`, PATH);
        },
        LINK,
      ],
      [
        "is behind a symlink that leaves the directory",
        () => {
          program(MARK_AS_RUN, 0o755, "clusters-of-others/records.sh");
          symlinkSync(`${operator.directory}/clusters-of-others`, "clusters/dns");
        },
        LINK,
      ],
    ])("the DNS program is not run if it %s", async (_name, prepare, reason) => {
      prepare();
      expect((await create()).failure).toContain(reason);
      expect(
        ["elsewhere/calls", "clusters-of-others/calls", "clusters/dns/calls"].filter((at) => operator.exists(at)),
      ).toEqual([]);
    });
  });

  test("a failed DNS program does not block a destroy, and a warning names the leftover record", async () => {
    program("echo 'no such host'; exit 1");
    expect(await remove()).toEqual({
      failure: undefined,
      output: `warning: dns/records.sh did not remove the A record of ${NAME} in zone example.org: no such host; remove it by hand\n`,
    });
  });
});
