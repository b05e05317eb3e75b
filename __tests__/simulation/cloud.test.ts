import { createHash } from "node:crypto";
import { send } from "../../runtime/http";
import { getApplyName } from "../../runtime/supervisor";
import { removeMadeByKubernetes } from "../../steps/made-by-kubernetes/made-by-kubernetes";
import { Operator } from "../support/operator";
import { CloudWorld } from "./cloud";

jest.mock("../../runtime/http", () => ({ ...jest.requireActual<object>("../../runtime/http"), send: jest.fn() }));

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
  operator.write(`.destroying-demo.${getApplyName()}`);
});
afterEach(() => {
  operator.leave();
});

function createWorld(seed: number): CloudWorld {
  let draws = 0;
  const random = () => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() / 2 ** 32;
  const world = new CloudWorld(random, () => operator.seconds);
  operator.export(world.environment);
  return world;
}

/** Runs the step, and cuts it off from the cloud after a number of deletions. */
function destroy(world: CloudWorld, keepVolumes: boolean, deletions = Infinity) {
  let left = deletions;
  jest.mocked(send).mockImplementation((method, url, headers, body) => {
    if (left <= 0) return Promise.reject(new Error("no answer"));
    if (method === "DELETE") left--;
    return Promise.resolve(world.respond(method, url, headers, body));
  });
  return operator.run(() =>
    removeMadeByKubernetes({ ...world.input(keepVolumes), clusterMarker: "terraform_data.whole" }),
  );
}

const SEEDS = Array.from({ length: 12 }, (_, seed) => seed);

test.each(SEEDS)(
  "a destroy deletes the cluster's resources and nothing else in the simulated project of seed %i",
  async (seed) => {
    const [world, keepVolumes] = [createWorld(seed), seed % 4 === 0];
    expect(world.left(keepVolumes)).not.toEqual([]);
    const { failure } = await destroy(world, keepVolumes);
    expect([failure, world.broken(keepVolumes), world.left(keepVolumes)]).toEqual([undefined, undefined, []]);
  },
);

test.each(SEEDS)(
  "a destroy that is interrupted after a deletion resumes in the simulated project of seed %i",
  async (seed) => {
    const world = createWorld(seed);
    expect((await destroy(world, false, 1 + (seed % 3))).failure).toMatch(/Run tofu destroy again$/);
    const { failure } = await destroy(world, false);
    expect([failure, world.broken(false), world.left(false)]).toEqual([undefined, undefined, []]);
  },
);

test("the simulated cloud detects the deletion of another cluster's floating IP", () => {
  const world = createWorld(0);
  world.respond("DELETE", "/network/v2.0/floatingips/demo2-web0-ip");
  expect(world.broken(false)).toBe("floating IP demo2-web0-ip belongs to others, and was deleted");
});
