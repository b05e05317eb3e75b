import type { IncomingHttpHeaders } from "node:http";
import { CloudStub, type StubResponse } from "../support/cloud-stub";
import { KubernetesInCloud, type List, type Row } from "../support/kubernetes-in-cloud";

/**
 * Sources of the rules: CPO is https://github.com/kubernetes/cloud-provider-openstack/tree/v1.36.0/pkg, and the APIs of Octavia,
 * Neutron and Cinder are in https://docs.openstack.org/api-ref/.
 */

/** What a destroy has to do with a thing. `data` is ours, and deleted only on request; `either` may stay or go. */
type Fate = "ours" | "data" | "others" | "either";

/** A cluster of the project. */
interface Site {
  readonly key: string;
  readonly name: string;
  readonly network: string;
  /** Age of what it has made, in days. */
  readonly days: number;
}

/** The time at which the world begins. */
const START = Date.UTC(2026, 0, 1);
/** Age of the cluster `demo` in days. */
const AGE = 30;

/** Octavia and Cinder write UTC without a zone, Neutron with one: the examples of their APIs. */
const daysAgo = (days: number, zone = ""): string =>
  `${new Date(START - days * 86_400_000).toISOString().slice(0, 19)}${zone}`;

/** The project of the cluster `demo` at the moment of its destroy at which servers and ports are gone, with neighbours. */
export class CloudWorld {
  readonly #stub = new CloudStub();
  readonly #cloud = new KubernetesInCloud(this.#stub);
  readonly #random: () => number;
  readonly #now: () => number;
  readonly #start: number;
  readonly #things = new Map<string, { readonly fate: Fate; readonly what: string }>();
  /** What changes with time; called with the seconds since the start, before each request. */
  readonly #processes: ((seconds: number) => void)[] = [];
  /** Things that the cloud has been asked to delete, and will delete. */
  readonly #doomed = new Set<string>();
  readonly #ownsNetwork: boolean;
  readonly #isOldState: boolean;
  readonly #isNameShared: boolean;
  #balancers = 0;

  /**
   * @param random - numbers from 0 to below 1; only the constructor draws them
   * @param now - the time in seconds, as `clock.now` of the steps
   */
  public constructor(random: () => number, now: () => number) {
    this.#random = random;
    this.#now = now;
    this.#start = now();
    this.#stub.now = () => START + this.#seconds * 1000;
    this.#ownsNetwork = this.#chance(0.6);
    // The input in states of c3bdb107 has neither an existing network nor a group: constructs/openstack/made-by-kubernetes.ts.
    this.#isOldState = this.#ownsNetwork && this.#chance(0.3);
    this.#isNameShared = this.#chance(0.4);
    this.#addOurs();
    // Only in a network that stays can others have servers while the destroy succeeds: Neutron deletes no network with ports.
    const somewhere = (key: string) => (!this.#ownsNetwork && this.#chance(0.5) ? "home" : key);
    for (const name of ["demo2", "demo-2"]) {
      this.#addNeighbour({ key: name, name, network: somewhere(name), days: this.#pick(5, 400) });
    }
    if (this.#isNameShared) {
      const days = this.#pick(5, 400);
      this.#addNeighbour({ key: "namesake", name: "demo", network: somewhere("namesake"), days });
    }
    if (this.#chance(0.6)) this.#addMovedVolume();
    // A destroy keeps volumes by default, so an earlier cluster of this name may have left some: docs/destroy.md.
    if (this.#chance(0.4)) this.#addClaim("earlier", "demo", 100, "others");
  }

  /** The OS_* variables. */
  public get environment(): Readonly<Record<string, string>> {
    return Object.fromEntries(Object.entries(this.#stub.environment).filter(([name]) => name.startsWith("OS_")));
  }

  /** Input of the step `remove-made-by-kubernetes`, without `clusterMarker`. */
  public input(keepVolumes: boolean) {
    return {
      cluster: "demo",
      cloud: "",
      region: "",
      endpoints: {},
      project: "p1",
      network: this.#ownsNetwork ? "home" : "",
      ...(this.#isOldState ? {} : { existingNetwork: this.#ownsNetwork ? "" : "home", group: "home-group" }),
      keepVolumes,
      timeoutSeconds: 1800,
    };
  }

  /** Answers a request to the cloud. */
  public respond(method: string, url: string, headers: IncomingHttpHeaders = {}, body = ""): StubResponse {
    this.#advance();
    return this.#stub.respond(method, url, headers, body);
  }

  /** Names something that has been deleted and had to stay; undefined if there is nothing. */
  public broken(keepVolumes: boolean): string | undefined {
    const left = this.#left;
    for (const [id, { fate, what }] of this.#things) {
      if (left.has(id) && !this.#doomed.has(id)) continue;
      if (fate === "others") return `${what} ${id} belongs to others, and was deleted`;
      if (fate === "data" && keepVolumes) return `${what} ${id} was to be kept, and was deleted`;
    }
    return undefined;
  }

  /** Things of the cluster that a finished destroy should have deleted, and that still exist. */
  public left(keepVolumes: boolean): readonly string[] {
    const left = this.#left;
    // Beside a namesake, nothing tells whose a detached volume is: CPO, csi/cinder/controllerserver.go, notes only the name.
    const due: readonly Fate[] = keepVolumes || this.#isNameShared ? ["ours"] : ["ours", "data"];
    return [...this.#things].flatMap(([id, { fate, what }]) =>
      due.includes(fate) && left.has(id) ? `${what} ${id}` : [],
    );
  }

  get #seconds(): number {
    return this.#now() - this.#start;
  }

  get #left(): ReadonlySet<string> {
    this.#advance();
    return new Set(this.#cloud.left);
  }

  #advance(): void {
    for (const process of this.#processes) process(this.#seconds);
  }

  #chance(probability: number): boolean {
    return this.#random() < probability;
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  #pick<T>(one: T, other: T): T {
    return this.#chance(0.5) ? one : other;
  }

  #row(list: List, id: string): Row | undefined {
    return this.#cloud.rows[list].find((row) => row.id === id);
  }

  #add(list: List, fate: Fate, row: Row, refuses?: () => number | undefined): void {
    this.#things.set(row.id, { fate, what: LABELS[list] });
    this.#cloud.add(list, row, refuses);
  }

  #addOurs(): void {
    const site = { key: "demo", name: "demo", network: "home", days: AGE - 1 };
    const born = daysAgo(this.#ownsNetwork ? AGE : 900, "Z");
    this.#add("subnets", "others", { id: "home-subnet", network_id: "home", created_at: born });
    const group = { id: "home-group", name: "demo-control-plane", description: "", created_at: daysAgo(AGE, "Z") };
    this.#add("securityGroups", "others", group);
    for (let n = this.#below(3); n >= 0; n--) {
      // The annotation loadbalancer.openstack.org/subnet-id puts the address elsewhere: CPO, openstack/loadbalancer.go, getSubnetID.
      const network = this.#chance(0.2) ? "front" : "home";
      this.#addService(site, `web${n}`, "ours", network, "10.0.0.20");
    }
    for (let n = this.#below(3); n >= 0; n--) {
      const id = this.#addClaim(`demo-${n}th`, "demo", site.days, "data");
      // Nova deletes a server even if Cinder has not detached its volumes: nova/compute/manager.py, _shutdown_instance.
      const until = this.#chance(0.3) ? this.#below(40) : 0;
      this.#attach(id, (seconds) => (seconds < until ? "deleted-node" : undefined));
    }
    // loadbalancer.openstack.org/keep-floatingip leaves one without a port: CPO, openstack/loadbalancer.go, ensureLoadBalancerDeleted.
    if (this.#chance(0.3)) this.#addAddress("demo-kept-ip", site, "old", null, "others");
    this.#addCredential("demo", "ours");
  }

  #addNeighbour(site: Site): void {
    const { key, name, network, days } = site;
    const address = `10.0.0.${network === "home" ? 100 + this.#balancers : 20}`;
    const [server, group] = [`${key}-node`, `${key}-web0-group`];
    // Its nodes have the security groups of its Services: CPO, openstack/loadbalancer_sg.go, applyNodeSecurityGroupIDForLB.
    this.#cloud.addServer(server, network, `${network}-subnet`, address, [group]);
    this.#addService(site, "web0", "others", network, address);
    this.#attach(this.#addClaim(`${key}-used`, name, days, "others"), () => server);
    // The volume of a claim without a pod is detached: CPO, csi/cinder/controllerserver.go, ControllerUnpublishVolume.
    this.#addClaim(`${key}-idle`, name, this.#pick(days, 1), "others");
    // Other installers do not name credentials as runtime/openstack/application-credentials.ts does.
    if (name !== "demo") this.#addCredential(name, "others");
  }

  /** A static PersistentVolume takes a volume to the next cluster, with its metadata. It is detached while its pod moves. */
  #addMovedVolume(): void {
    this.#cloud.addServer("next-node", "next", "next-subnet", "10.0.0.20");
    const [from, length] = [this.#pick(0, this.#below(200)), 5 + this.#below(25)];
    this.#attach(this.#addClaim("moved", "demo", AGE - 2, "others"), (seconds) =>
      seconds >= from && seconds < from + length ? undefined : "next-node",
    );
  }

  /** Names and descriptions: CPO, openstack/loadbalancer.go and loadbalancer_sg.go. */
  #addService(site: Site, service: string, fate: Fate, network: string, member: string): void {
    const id = `${String(++this.#balancers).padStart(8, "0")}-0000-4000-8000-000000000000`;
    const name = `kube_service_${site.name}_default_${service}`;
    const [busyUntil, deletionSeconds] = [this.#chance(0.3) ? this.#below(60) : 0, this.#below(30)];
    let goneAt = Infinity;
    const row = {
      id,
      name,
      tags: [name],
      created_at: daysAgo(site.days),
      vip_address: `10.0.0.${200 + this.#balancers}`,
      vip_port_id: `${id}-port`,
      vip_network_id: network,
      vip_subnet_id: `${network}-subnet`,
    };
    // Octavia's API: a load balancer in a PENDING state is immutable (409), and a deletion is asynchronous.
    this.#add("loadBalancers", fate, row, () => {
      if (this.#row("loadBalancers", id)?.["provisioning_status"] !== "ACTIVE") return 409;
      goneAt = this.#seconds + deletionSeconds;
      this.#doomed.add(id);
      return 204;
    });
    this.#things.set(id, { fate, what: `load balancer ${name} of ${site.key},` });
    this.#processes.push((seconds) => {
      const status = goneAt < Infinity ? "PENDING_DELETE" : seconds < busyUntil ? "PENDING_UPDATE" : "ACTIVE";
      this.#cloud.change("loadBalancers", id, { provisioning_status: status });
      if (seconds < goneAt) return;
      this.#cloud.drop("loadBalancers", id);
      this.#cloud.drop("ports", `${id}-plug`);
    });
    this.#cloud.addMembers(id, `${site.network}-subnet`, member);
    // Name and owner of its port: octavia/network/drivers/neutron/allowed_address_pairs.py, allocate_vip.
    const port = { name: `octavia-lb-${id}`, network_id: network, device_id: `lb-${id}`, device_owner: "Octavia" };
    this.#add("ports", "either", { id: `${id}-port`, ...port });
    // An amphora has a port in the network of its members too: the same file, plug_network.
    const plug = { name: `octavia-lb-member-${id}`, network_id: site.network, device_id: id, device_owner: "Octavia" };
    if (network !== site.network) this.#add("ports", "either", { id: `${id}-plug`, ...plug });
    // spec.loadBalancerIP takes an existing floating IP: CPO, openstack/loadbalancer.go, ensureFloatingIP.
    const isInherited = fate === "ours" && this.#chance(0.2);
    const maker = isInherited ? { ...site, ...this.#pick({ days: 100 }, { name: "demo2" }) } : site;
    this.#addAddress(`${site.key}-${service}-ip`, maker, service, `${id}-port`, isInherited ? "others" : fate);
    this.#addGroup(site, service, fate);
  }

  #addGroup({ key, name, days }: Site, service: string, fate: Fate): void {
    const id = `${key}-${service}-group`;
    const description = `Security Group for default/${service} Service LoadBalancer in cluster ${name}`;
    const isUsed = () =>
      this.#cloud.rows.ports.some(({ security_groups: ids }) => Array.isArray(ids) && ids.includes(id));
    // The namesake has a Service of this name too, and the description does not tell their groups apart.
    const isAmbiguous = this.#isNameShared && fate === "ours" && service === "web0";
    // Neutron's API: a security group in use cannot be deleted (409).
    this.#add(
      "securityGroups",
      isAmbiguous ? "either" : fate,
      {
        id,
        name: `lb-sg-${id}`,
        description,
        created_at: daysAgo(days, "Z"),
      },
      () => (isUsed() ? 409 : undefined),
    );
  }

  #addAddress(id: string, { name, days }: Site, service: string, port: string | null, fate: Fate): void {
    this.#add("floatingIps", fate, {
      id,
      port_id: port,
      floating_ip_address: `198.51.100.${this.#cloud.rows.floatingIps.length + 1}`,
      description: `Floating IP for Kubernetes external service default/${service} from cluster ${name}`,
      created_at: daysAgo(days, "Z"),
    });
  }

  /** A volume and its snapshot, marked as by CPO, csi/cinder/controllerserver.go. The result is the ID of the volume. */
  #addClaim(key: string, cluster: string, days: number, fate: Fate): string {
    const [id, snapshot] = [`${key}-volume`, `${key}-snapshot`];
    const metadata = { "cinder.csi.openstack.org/cluster": cluster };
    const common = { size: 1, status: "available", metadata, created_at: daysAgo(days, ".000000") };
    // Cinder's API: a volume that is attached or has snapshots cannot be deleted (400); the snapshot of an attached one can.
    this.#add("volumes", fate, { ...common, id, name: `pvc-${key}`, attachments: [] }, () =>
      this.#row("volumes", id)?.["status"] !== "available" || this.#row("snapshots", snapshot) ? 400 : undefined,
    );
    if (this.#chance(0.6)) this.#add("snapshots", fate, { ...common, id: snapshot, name: snapshot, volume_id: id });
    return id;
  }

  #attach(volume: string, serverAt: (seconds: number) => string | undefined): void {
    this.#processes.push((seconds) => {
      const server = serverAt(seconds);
      const attachments = server === undefined ? [] : [{ server_id: server }];
      this.#cloud.change("volumes", volume, { status: server === undefined ? "available" : "in-use", attachments });
    });
  }

  #addCredential(cluster: string, fate: Fate): void {
    const name = `${cluster}/cinder-csi-north-0123abcd`;
    this.#add("credentials", fate, { id: `${cluster}-credential`, name, project_id: "p1" });
  }
}

const LABELS: Readonly<Record<List, string>> = {
  loadBalancers: "load balancer",
  floatingIps: "floating IP",
  securityGroups: "security group",
  ports: "port",
  subnets: "subnet",
  credentials: "application credential",
  volumes: "volume",
  snapshots: "snapshot",
};
