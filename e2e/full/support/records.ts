import { type LabProject, OPERATOR } from "../../lab/project";
import { waitUntil } from "../../support/wait";

/** What somebody does who makes a cluster's records by hand: gives a name of the project's zone these addresses, or none. */
export async function setRecord(
  { cloud, zone }: LabProject,
  host: string,
  addresses: readonly string[],
): Promise<void> {
  const { zones } = await cloud.get<{ zones: { id: string; name: string }[] }>("dns", "/v2/zones");
  const path = `/v2/zones/${zones.find(({ name }) => name === `${zone}.`)?.id ?? ""}/recordsets`;
  const name = `${host}.`;
  const { recordsets } = await cloud.get<{ recordsets: { id: string; name: string }[] }>("dns", path);
  const there = recordsets.find((recordset) => recordset.name === name);
  if (there !== undefined && addresses.length > 0) {
    await cloud.send("PUT", "dns", `${path}/${there.id}`, { records: addresses, ttl: 5 });
  } else if (there !== undefined) await cloud.send("DELETE", "dns", `${path}/${there.id}`);
  else if (addresses.length > 0) {
    await cloud.send("POST", "dns", path, { name, type: "A", ttl: 5, records: addresses });
  }
}

/** Zone of the name that the lab's Designate writes into every NS record. */
const SERVER_ZONE = "lab.internal";

/**
 * Makes `k8s.ZONE` a domain that is in use, as the examples have it: it has another cluster's record, and the name server of its zone
 * can be found. Returns what removes both.
 */
export async function addDomain(project: LabProject): Promise<() => Promise<void>> {
  const { cloud, commands, zone } = project;
  const zoneBody = { name: `${SERVER_ZONE}.`, email: `admin@${SERVER_ZONE}`, ttl: 5 };
  const { id } = await cloud.send<{ id: string }>("POST", "dns", "/v2/zones", zoneBody);
  const [server, neighbour] = [`ns1.${SERVER_ZONE}`, `other.k8s.${zone}`];
  await setRecord({ ...project, zone: SERVER_ZONE }, server, [OPERATOR]);
  await setRecord(project, neighbour, [OPERATOR]);
  const waitForNames = (state: "published" | "gone") =>
    waitUntil(`${server} and ${neighbour} to be ${state}`, 120, async () => {
      const found = await Promise.all([server, neighbour].map((name) => commands.attempt("getent", ["hosts", name])));
      return found.every(({ code }) => (code === 0) === (state === "published")) ? true : undefined;
    });
  await waitForNames("published");
  return async () => {
    await setRecord(project, neighbour, []);
    await cloud.send("DELETE", "dns", `/v2/zones/${id}`);
    await waitForNames("gone");
  };
}
