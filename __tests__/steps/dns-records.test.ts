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

describe("by dynamic updates", () => {
  const SERVICE: ServiceInput = {
    ...{ zone: "example.org", ttl: "60", server: "192.0.2.53:5353", keyFile: "" },
    ...{ directory: "", program: "", callSeconds: "" },
  };
  /** Messages to the name server. */
  let updates: string[];
  const server = (answer: (message: string) => ReturnType<typeof refusal> | string = () => "") => {
    operator.install("nsupdate", (_args, { input = "" }) => {
      updates.push(input);
      return answer(input);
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
  const lines = (pattern: RegExp) => updates.join("").match(pattern);

  describe("a new record", () => {
    test("is created in one message with the condition that the name has none", async () => {
      expect(await create(TWO)).toEqual({ failure: undefined, said: `192.0.2.53:5353 has the record of ${NAME}\n` });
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

    // The apply that made it may have been killed before the state knew it.
    test("is the cluster's if the name says the same already", async () => {
      server((message) => (message.includes("nxrrset") ? refusal("update failed: YXRRSET", 2) : ""));
      expect(await create({ ...WILDCARD, addresses: ["2001:db8::1", "2001:db8::2"] })).toMatchObject({ failure: undefined });
      expect(lines(/^prereq yx.*/gm)).toEqual([
        `prereq yxrrset *.apps.${NAME}. AAAA 2001:db8::1`,
        `prereq yxrrset *.apps.${NAME}. AAAA 2001:db8::2`,
      ]);
    });

    test("does not replace another one: the apply fails, with the current addresses and the probable owner", async () => {
      server(() => refusal("update failed: YXRRSET", 2));
      expect((await create()).failure).toMatch(
        /^demo\S+ has a record that this cluster did not make\. It stays unchanged\./,
      );
      operator.install("dig", (args) => {
        const asked = args.slice(-2).join(" ");
        const answers: Record<string, string> = {
          [`${NAME} A`]: "203.0.113.9\n",
          [`a-${NAME} TXT`]: '"heritage=external-dns,owner=x"\n',
        };
        return answers[asked] ?? ";; no servers could be reached\n";
      });
      expect((await create()).failure).toContain("did not make: 203.0.113.9 (heritage=external-dns,owner=x). It stays");
      expect(operator.calls.find((call) => call.startsWith("dig"))).toContain(`-p 5353 @192.0.2.53 ${NAME} A`);
    });
  });

  test("records of the cluster are replaced in one message, each with all of its addresses", async () => {
    await update([TWO, WILDCARD]);
    expect(lines(/^(update .*|send)$/gm)).toEqual([
      `update delete ${NAME}. A`,
      `update add ${NAME}. 60 A 192.0.2.10`,
      `update add ${NAME}. 60 A 192.0.2.11`,
      `update delete *.apps.${NAME}. AAAA`,
      `update add *.apps.${NAME}. 60 AAAA 2001:db8::1`,
      "send",
    ]);
  });

  test("the key is given by its file, the port is 53 unless said", async () => {
    await update([RECORD], { keyFile: "tsig.key", server: "ns.example.org" });
    expect(operator.calls).toEqual([expect.stringMatching(/^nsupdate .* -k tsig\.key$/)]);
    expect(updates[0]).toMatch(/^server ns\.example\.org 53\n/);
  });

  test.each([
    ["a new record", () => create()],
    ["an update", () => update()],
  ])("%s fails at once when the server refuses it, with what it said", async (_name, change) => {
    server(() => refusal("update failed: REFUSED", 2));
    expect((await change()).failure).toBe(
      `192.0.2.53:5353 refused the record of ${NAME} in zone example.org: update failed: REFUSED; check dns.server, dns.zone and the key in dns.keyFile`,
    );
    expect(updates).toHaveLength(1);
  });

  test("fails when there is no nsupdate, and says so", async () => {
    operator.remove("nsupdate");
    for (const change of [create, update]) expect((await change()).failure).toMatch(/^nsupdate is not installed/);
    expect(await remove()).toEqual({
      failure: undefined,
      said: expect.stringContaining("remove it by hand") as string,
    });
  });

  describe("the removal", () => {
    test("removes only the cluster's own addresses, since the name may point elsewhere", async () => {
      expect(await remove(TWO)).toEqual({ failure: undefined, said: "" });
      expect(lines(/^update .*/gm)).toEqual([
        `update delete ${NAME}. A 192.0.2.10`,
        `update delete ${NAME}. A 192.0.2.11`,
      ]);
    });

    test("of a record that an earlier version made takes all of them, since its state says no address", async () => {
      await remove({ name: NAME, type: "", addresses: [] });
      expect(lines(/^update .*/gm)).toEqual([`update delete ${NAME}. A`]);
    });

    test("does not block a destroy if the name server is unreachable", async () => {
      server(() => refusal("; Communication with 192.0.2.53#5353 failed: timed out", 2));
      expect(await remove()).toEqual({
        failure: undefined,
        said: `warning: the record of ${NAME} is still in zone example.org on 192.0.2.53:5353: ; Communication with 192.0.2.53#5353 failed: timed out; remove it by hand\n`,
      });
    });

    test("names the type of an AAAA record that is left, since the A record may stay", async () => {
      server(() => refusal("update failed: REFUSED", 2));
      expect((await remove(WILDCARD)).said).toContain(`warning: the AAAA record of ${WILDCARD.name} is still`);
    });
  });
});

describe("by a program of the operator's", () => {
  const SERVICE: ServiceInput = {
    ...{ zone: "example.org", ttl: "60", server: "", keyFile: "" },
    ...{ directory: "clusters", program: "dns/records.sh", callSeconds: "5" },
  };
  const PATH = "clusters/dns/records.sh";
  const program = (body: string, mode = 0o755, path = PATH) => operator.write(path, `#!/bin/sh\n${body}\n`, mode);
  const create = (service = {}) =>
    operator.run(() => createRecord({ record: TWO, service: { ...SERVICE, ...service } }));
  const remove = () => operator.run(() => removeRecord({ record: TWO, service: SERVICE }));
  const told = () => operator.read("clusters/dns/told").trimEnd().split("\n");

  beforeEach(() => {
    operator.write("clusters/cluster.yaml");
    operator.lend("sh");
  });

  test("it is told everything by the environment, and runs where it lies", async () => {
    program(`env | grep ^DNS_ | sort >told; echo "in \${PWD##*/}: done"`);
    expect(await create()).toEqual({ failure: undefined, said: `dns/records.sh, create A of ${NAME}: in dns: done\n` });
    expect(told()).toEqual([
      "DNS_ACTION=create",
      "DNS_ADDRESSES=192.0.2.10 192.0.2.11",
      `DNS_NAME=${NAME}`,
      "DNS_TTL=60",
      "DNS_TYPE=A",
      "DNS_ZONE=example.org",
    ]);
  });

  test("an update calls it for each record, a removal with the addresses that the cluster gave", async () => {
    program('echo "$DNS_ACTION $DNS_NAME $DNS_TYPE $DNS_ADDRESSES" >>told');
    await operator.run(() => updateRecords({ records: [RECORD, WILDCARD], service: SERVICE }));
    await remove();
    expect(told()).toEqual([
      `update ${NAME} A 192.0.2.10`,
      `update *.apps.${NAME} AAAA 2001:db8::1`,
      `delete ${NAME} A 192.0.2.10 192.0.2.11`,
    ]);
  });

  test.each([
    ["on its error output", "echo token=secret; echo 'somebody else has the name' >&2; exit 3"],
    ["on its output", "echo token=secret >&2; echo 'somebody else has the name'; exit 3"],
  ])("its last line is the reason of a failure, %s, and the rest is in no log", async (_name, body) => {
    program(body);
    expect(await create()).toEqual({
      failure: `dns/records.sh did not create the A record of ${NAME} with 192.0.2.10 192.0.2.11: somebody else has the name. Then apply again`,
      said: "",
    });
  });

  test("one that hangs is ended at its bound", async () => {
    program("exec sleep 30");
    expect((await create({ callSeconds: "0.2" })).failure).toContain("it took longer than 0.2s");
  });

  test("one whose interpreter is not there fails with a reason, and keeps no cluster from being destroyed", async () => {
    operator.write(PATH, "#!/nowhere/python3\n", 0o755);
    expect((await create()).failure).toMatch(/records\.sh: .*not found/);
    expect(await remove()).toMatchObject({ failure: undefined });
  });

  describe("that was not reviewed is not run", () => {
    const LINK = "it is a symbolic link, or behind one that leaves the directory of the cluster file";
    const TOLD = ": >told";

    test.each([
      ["is not there", () => undefined, "it does not exist on this machine"],
      ["may not be run", () => program(TOLD, 0o644), "it is not an executable file; run chmod +x"],
      [
        "is a link",
        () => {
          program(TOLD, 0o755, "elsewhere/records.sh");
          program("", 0o755, "clusters/dns/other.sh");
          symlinkSync(`${operator.directory}/elsewhere/records.sh`, PATH);
        },
        LINK,
      ],
      [
        "lies behind a link",
        () => {
          program(TOLD, 0o755, "clusters-of-others/records.sh");
          symlinkSync(`${operator.directory}/clusters-of-others`, "clusters/dns");
        },
        LINK,
      ],
    ])("because it %s", async (_name, prepare, reason) => {
      prepare();
      expect((await create()).failure).toContain(reason);
      expect(
        ["elsewhere/told", "clusters-of-others/told", "clusters/dns/told"].filter((at) => operator.exists(at)),
      ).toEqual([]);
    });
  });

  test("a failed removal does not block a destroy, and names what is left", async () => {
    program("echo 'no such host'; exit 1");
    expect(await remove()).toEqual({
      failure: undefined,
      said: `warning: dns/records.sh did not remove the A record of ${NAME} in zone example.org: no such host; remove it by hand\n`,
    });
  });
});
