import { fetchOffer } from "../../../bin/lib/init/offer";
import { complete } from "../../../bin/lib/init/questions";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { CloudStub } from "../../support/cloud-stub";

const before = process.env;
let cloud: CloudStub;
beforeEach(async () => {
  cloud = await new CloudStub().start();
  process.env = { ...cloud.environment };
});
afterEach(() => {
  cloud.close();
  process.env = before;
});

const loadOffer = async () => await fetchOffer(await OpenStack.login(resolveCredentials({})));
const access = "10.0.0.0/8";

function setCatalogue(paths: Readonly<Record<string, string>>): void {
  cloud.catalogue = Object.entries({ compute: "compute", network: "network", image: "image", ...paths }).map(
    ([type, path]) => ({ type, endpoints: [{ interface: "public", region_id: "north", url: `${cloud.url}/${path}` }] }),
  );
}

test("init proposes the host of the catalogue's object store for the state", async () => {
  setCatalogue({ "object-store": "swift/v1/AUTH_p1" });
  expect((await loadOffer()).objectStore).toBe(cloud.url);
});

test("init --yes puts no credentials into the cluster on a cloud with Cinder and Octavia", async () => {
  expect(complete({ access }, await loadOffer())).toMatchObject({ volumes: "no", "service-load-balancers": "no" });
});

test("init --yes names --access if it cannot detect the address of this machine", async () => {
  const offer = await loadOffer();
  expect(() => complete({}, offer)).toThrow(/\n--access: needs your network or address/);
});

test("init refuses volumes and load balancers that the cloud does not have", async () => {
  setCatalogue({});
  const offer = await loadOffer();
  expect(() => complete({ access, volumes: "yes", "service-load-balancers": "yes" }, offer)).toThrow(
    "\n--volumes: the cloud has no Cinder\n--service-load-balancers: the cloud has no Octavia",
  );
});

test("init refuses volumes to an application credential that must not create others", async () => {
  cloud.isRestricted = true;
  const offer = await loadOffer();
  expect(() => complete({ access, volumes: "yes" }, offer)).toThrow(
    "--volumes: this login is an application credential",
  );
});

test("init refuses volumes to a login that is only an administrator", async () => {
  cloud.roles = [{ id: "r0", name: "admin" }];
  const offer = await loadOffer();
  expect(() => complete({ access, volumes: "yes" }, offer)).toThrow("ask the cloud's operator for the role member");
});

test("init refuses a cloud in which the project sees no network", async () => {
  cloud.answers.set("/network/v2.0/networks", { networks: [] });
  const offer = await loadOffer();
  expect(() => complete({ access }, offer)).toThrow("--network: the project sees no external network");
});

test.each([
  [{ volumes: "true" }, "--volumes: must be yes or no; got true"],
  [{ state: "s3" }, "--state: must be local, or the URL of an S3 store"],
  [{ bucket: "states" }, "--bucket: is for a state in S3"],
])("init refuses the options %j", (options, message) => {
  expect(() => complete(options, {})).toThrow(message);
});
