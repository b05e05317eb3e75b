import type { CloudStub } from "./cloud-stub";

export type Row = Readonly<Record<string, unknown>> & { readonly id: string };

/** Lists of the cloud with what Kubernetes makes, by their path and key. */
const LISTS = {
  loadBalancers: ["/lb/v2.0/lbaas/loadbalancers", "loadbalancers", "/lb/v2.0/lbaas/loadbalancers"],
  floatingIps: ["/network/v2.0/floatingips", "floatingips", "/network/v2.0/floatingips"],
  securityGroups: ["/network/v2.0/security-groups", "security_groups", "/network/v2.0/security-groups"],
  ports: ["/network/v2.0/ports", "ports", "/network/v2.0/ports"],
  subnets: ["/network/v2.0/subnets", "subnets", "/network/v2.0/subnets"],
  credentials: [
    "/identity/v3/users/u1/application_credentials",
    "application_credentials",
    "/identity/v3/users/u1/application_credentials",
  ],
  volumes: ["/volume/volumes/detail", "volumes", "/volume/volumes"],
  snapshots: ["/volume/snapshots/detail", "snapshots", "/volume/snapshots"],
} as const;
export type List = keyof typeof LISTS;

/** Objects in a stub cloud that can be deleted, as the services' own code deletes them. */
export class KubernetesInCloud {
  public readonly rows: Record<List, Row[]> = {
    loadBalancers: [],
    floatingIps: [],
    securityGroups: [],
    ports: [],
    subnets: [],
    credentials: [],
    volumes: [],
    snapshots: [],
  };
  private readonly stub: CloudStub;

  public constructor(stub: CloudStub) {
    this.stub = stub;
    for (const [list, [path, key]] of Object.entries(LISTS) as [List, (typeof LISTS)[List]][]) {
      stub.answers.set(path, (url: string) => {
        const network = /[?&]network_id=([^&]*)/.exec(url)?.[1];
        const isInNetwork = ({ network_id: own = network }: Row) => network === undefined || own === network;
        return { [key]: this.rows[list].filter(isInNetwork) };
      });
    }
  }

  /** IDs of everything that is left. */
  public get left(): readonly string[] {
    return Object.values(this.rows).flatMap((rows) => rows.map(({ id }) => id));
  }

  /**
   * Adds an object.
   *
   * @param refuses - status of a refused deletion; undefined to delete it
   */
  public add(list: List, row: Row, refuses: () => number | undefined = () => undefined): void {
    this.rows[list].push(row);
    const [, , path] = LISTS[list];
    this.stub.answers.set(`${path}/${row.id}`, (_url: string, method: string) => {
      const now = this.rows[list].find(({ id }) => id === row.id);
      if (now === undefined) return 404;
      if (method === "GET") return { [LISTS[list][1].slice(0, -1)]: now };
      const status = refuses();
      if (status !== undefined) return status;
      this.drop(list, row.id);
      return 204;
    });
  }

  /** Gives a load balancer a pool whose members have these addresses. */
  public addMembers(balancer: string, subnet: string, ...addresses: readonly string[]): void {
    const id = `${balancer}-pool`;
    this.change("loadBalancers", balancer, { pools: [{ id }] });
    const members = addresses.map((address) => ({ address, subnet_id: subnet }));
    this.stub.answers.set(`/lb/v2.0/lbaas/pools/${id}/members`, { members });
  }

  /** Adds a living server with its port, whose ID is `<id>-port`. */
  public addServer(id: string, network: string, subnet: string, address: string, groups: readonly string[] = []): void {
    this.stub.answers.set(`/compute/servers/${id}`, { server: { id, status: "ACTIVE" } });
    this.add("ports", {
      id: `${id}-port`,
      name: id,
      network_id: network,
      device_id: id,
      device_owner: "compute:nova",
      fixed_ips: [{ subnet_id: subnet, ip_address: address }],
      security_groups: groups,
    });
  }

  /** Changes fields of an object. */
  public change(list: List, id: string, changes: object): void {
    this.rows[list] = this.rows[list].map((row) => (row.id === id ? { ...row, ...changes } : row));
  }

  /** Ends an object. Octavia deletes the port of a load balancer with it, and Neutron then frees the floating IP. */
  public drop(list: List, id: string): void {
    this.rows[list] = this.rows[list].filter((row) => row.id !== id);
    if (list === "loadBalancers") this.drop("ports", `${id}-port`);
    if (list !== "ports") return;
    this.rows.floatingIps = this.rows.floatingIps.map((row) =>
      row["port_id"] === id ? { ...row, port_id: null } : row,
    );
  }
}
