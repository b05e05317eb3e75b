import { interview } from "../../../bin/lib/init/interview";
import type { Offer } from "../../../bin/lib/init/offer";
import type { Answers } from "../../../bin/lib/init/questions";

const offer: Offer = {
  flavors: [{ id: "1", name: "m1.large", vcpus: 4, ram: 8192, disk: 40 }],
  networks: ["public", "nodes"].map((name) => ({
    id: name,
    name,
    "router:external": name === "public",
    isOwn: true,
    cidrs: ["10.0.7.0/24"],
  })),
  images: ["debian-12"],
  keyPairs: ["demo"],
  zones: ["nova"],
  balancers: [],
  domains: [],
};

/** A user who types these lines and then only Enter. Records the prompts. */
function createUser(...lines: readonly string[]) {
  const left = [...lines];
  const heard: string[] = [];
  return {
    heard,
    print: (text: string) => heard.push(text),
    prompt: (question: string) => {
      heard.push(question);
      return Promise.resolve(left.shift() ?? "");
    },
  };
}

const findNoProblems = () => [];
const filterQuestions = (heard: readonly string[]) => heard.filter((text) => text.endsWith("]:"));

test("init's interview accepts Enter for every default, and skips questions with one choice", async () => {
  const user = createUser();
  expect(await interview(user, offer, {}, findNoProblems)).toMatchObject({
    name: "demo",
    network: "public",
    "load-balancer": "haproxy",
    image: "debian-12",
    flavor: "m1.large",
    zones: "",
    domain: "none",
  });
  // Name, network, load balancer, control planes, workers, domain, access.
  expect(filterQuestions(user.heard)).toHaveLength(7);
});

test("init's interview accepts a choice by its number or its name", async () => {
  expect((await interview(createUser("", "2"), offer, {}, findNoProblems)).network).toBe("nodes");
  expect((await interview(createUser("", "nodes"), offer, {}, findNoProblems)).network).toBe("nodes");
});

test("without a cloud, init's interview accepts any name, and Enter selects the example", async () => {
  const { network, flavor } = await interview(createUser("", "mine"), {}, {}, findNoProblems);
  expect([network, flavor]).toEqual(["mine", "m1.large"]);
});

test("init's interview reads a count as a number, not as the index of a choice", async () => {
  const answers = await interview(createUser("", "", "", "1", "1"), offer, {}, findNoProblems);
  expect([answers["control-planes"], answers.workers]).toEqual(["1", "1"]);
});

test("init's interview asks again after a name that the cloud lacks, and suggests a match", async () => {
  const user = createUser("", "nods", "nodes");
  expect((await interview(user, offer, {}, findNoProblems)).network).toBe("nodes");
  expect(user.heard).toContain('there is no nods; did you mean "nodes"?');
});

test("init's interview asks again at once if an answer would make the cluster file invalid", async () => {
  const user = createUser("Blue", "blue");
  const objections = ({ name }: Answers) =>
    name === "Blue" ? ["name: must be in small letters"] : ["an older trouble"];
  expect((await interview(user, offer, {}, objections)).name).toBe("blue");
  expect(user.heard.filter((text) => /must be|older/.test(text))).toEqual(["name: must be in small letters"]);
});

test("init's interview skips questions that options already answer", async () => {
  const user = createUser();
  const given = { name: "blue", access: "10.0.0.0/8" };
  expect(await interview(user, offer, given, findNoProblems)).toMatchObject(given);
  expect(filterQuestions(user.heard)).toHaveLength(5);
});

describe("on a cloud with Cinder, Octavia and an object store, behind NAT", () => {
  const objectStore = "https://swift.example.org";
  const full: Offer = { ...offer, project: "project prod", volumeZones: ["nova"], balancers: ["amphora"], objectStore };
  const given = {
    name: "blue",
    network: "public",
    "load-balancer": "haproxy",
    "control-planes": "3",
    workers: "2",
    domain: "none",
  };
  const withAccess = { ...given, access: "10.0.0.0/8" };
  let printed: jest.SpyInstance;
  beforeEach(() => {
    printed = jest.spyOn(console, "error").mockReturnValue();
  });
  afterEach(() => {
    printed.mockRestore();
  });

  test("init's interview asks again if Enter would admit no client", async () => {
    const user = createUser("", "198.18.0.7");
    expect((await interview(user, full, given, findNoProblems)).access).toBe("198.18.0.7");
    expect(user.heard).toContainEqual(expect.stringMatching(/^needs your network or address/));
  });

  test("init's interview ends if an input has nothing but empty lines", async () => {
    await expect(interview(createUser(), full, given, findNoProblems)).rejects.toThrow(/^nothing is written/);
  });

  test("Enter in init's interview puts no credentials into the cluster, and keeps the state local", async () => {
    const answers = await interview(createUser(), full, withAccess, findNoProblems);
    expect(answers).toMatchObject({ volumes: "no", "service-load-balancers": "no", state: "local", bucket: "" });
    expect(printed).not.toHaveBeenCalled();
  });

  test("init's interview offers volumes, load balancers and the object store, and says how to create the bucket", async () => {
    const answers = await interview(createUser("yes", "2", "2"), full, withAccess, findNoProblems);
    expect(answers).toMatchObject({ volumes: "yes", "service-load-balancers": "yes", state: objectStore });
    expect(printed).toHaveBeenCalledWith(expect.stringContaining("bucket blue-state: npx talos-openstack bucket"));
  });

  test("init's interview does not offer cloudProvider to a login that cannot create credentials", async () => {
    const user = createUser();
    await interview(user, { ...full, credentialObstacle: "restricted" }, withAccess, findNoProblems);
    expect(user.heard.join()).not.toMatch(/Cinder|Octavia/);
  });

  test("init's interview asks again after a flavor on which Talos cannot run", async () => {
    const flavors = [...(offer.flavors ?? []), { id: "2", name: "tiny", vcpus: 1, ram: 512, disk: 1 }];
    const user = createUser("tiny");
    expect((await interview(user, { ...full, flavors }, withAccess, findNoProblems)).flavor).toBe("m1.large");
    expect(user.heard).toContainEqual(expect.stringMatching(/^tiny has 512 MiB of memory/));
  });

  describe("with the key pairs of two machines", () => {
    const privateKeys: Offer["privateKeys"] = new Map([
      ["desktop", { status: "missing", text: "its private key is elsewhere", remedy: "add it" }],
      ["laptop", { status: "found", text: "the SSH agent" }],
    ]);
    const withKeys = { ...full, keyPairs: ["desktop", "laptop"], privateKeys };

    test("init proposes the key pair whose private key this machine has", async () => {
      expect((await interview(createUser(), withKeys, withAccess, findNoProblems))["key-pair"]).toBe("laptop");
    });

    test("init says what to do before the apply if this machine lacks the chosen key", async () => {
      await interview(createUser("desktop"), withKeys, withAccess, findNoProblems);
      expect(printed).toHaveBeenCalledWith(expect.stringContaining("desktop: its private key is elsewhere; add it"));
    });
  });
});
