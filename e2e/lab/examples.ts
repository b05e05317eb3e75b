import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import type { ClusterFile } from "../../constructs/config/cluster";
import type { Checkout } from "./checkout";
import { HELM_IMAGE, buildImageConfig, readMirrorPatch } from "./cluster";
import { OPERATOR } from "./project";
import type { Run } from "./run";
import { S3_ENDPOINT } from "./s3";

const DIRECTORY = join(__dirname, "..", "..", "examples");

/** The cluster files that are shipped as examples, by the names of their clusters, which are those of the files. */
export const EXAMPLES = readdirSync(DIRECTORY)
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => file.replace(/\.yaml$/, ""));

/** Examples that are about how nodes are spread; one control plane shows what the others are about. */
const SPREAD = ["edge", "three-zones"];

/** What a project of the lab has in the place of what an example finds in its cloud; the rest is for those that name such. */
export interface Counterparts {
  /** In the place of example.org. */
  readonly zone: string;
  /** The nodes' network, with a subnet of the same name. */
  readonly network: { readonly name: string; readonly cidr: string };
  /** The load balancer's network, where it has its own. */
  readonly front?: string;
  readonly router?: string;
  readonly floatingIp?: string;
  /** Flavor of Octavia, by ID. */
  readonly octaviaFlavor?: string;
  /** Availability zones of Nova, in the place of az1, az2 and az3. */
  readonly zones?: readonly string[];
  readonly bastion?: { readonly host: string; readonly user: string; readonly port: number };
}

/** Puts what examples name beside them beside the cluster files of a checkout, as whoever copies one has to. */
export function copyExampleFiles({ directory }: Checkout): void {
  for (const name of ["ca.pem", "dns"]) cpSync(join(DIRECTORY, name), join(directory, name), { recursive: true });
}

/** An example as it is applied to the lab: with the lab's names, one node in each pool, and nothing that a destroy leaves. */
export function adaptExample({ project, images }: Run, example: string, there: Counterparts): ClusterFile {
  const { machine, cluster } = readMirrorPatch();
  const { registries, ...forNodes } = machine;
  const [registry = ""] = registries.mirrors["*"]?.endpoints ?? [];
  const file = parseDocument(
    readFileSync(join(DIRECTORY, `${example}.yaml`), "utf8")
      .replaceAll("https://registry.example.org", registry)
      .replaceAll("example.org", there.zone)
      .replaceAll("192.0.2.0/24", `${OPERATOR}/32`)
      .replace(/\baz([123])\b/g, (_, number) => there.zones?.[Number(number) - 1] ?? ""),
  );
  const has = (path: string) => file.hasIn(path.split("."));
  const set = (values: Readonly<Record<string, unknown>>) => {
    for (const [path, value] of Object.entries(values)) file.setIn(path.split("."), value);
  };
  /** Leaves out what the example has not. */
  const replace = (values: Readonly<Record<string, unknown>>) => {
    set(Object.fromEntries(Object.entries(values).filter(([path]) => has(path))));
  };

  const isServer = has("loadBalancer.keyPair");
  replace({
    "openstack.project": project.name,
    "openstack.region": "RegionOne",
    state: { kind: "s3", endpoint: S3_ENDPOINT, bucket: project.bucket.name, region: "RegionOne" },
    "network.create.externalNetwork": "external",
    "network.create.router": there.router,
    "network.name": there.network.name,
    "network.subnet": there.network.name,
    "network.cidr": there.network.cidr,
    "loadBalancer.provider": "amphora", // for want of OVN
    "loadBalancer.flavor": isServer ? "l2.c1r1.10" : there.octaviaFlavor,
    "loadBalancer.image": "debian-12",
    "loadBalancer.keyPair": project.name,
    "loadBalancer.network": there.front,
    "loadBalancer.floatingIp": there.floatingIp,
    "loadBalancer.bastion": there.bastion,
    "access.ssh": [`${there.bastion?.host ?? ""}/32`],
  });
  if (isServer) set({ "loadBalancer.sshPrivateKeyFile": project.privateKey });

  const { workers = {}, image, cloudProvider } = file.toJS() as ClusterFile;
  for (const [name, { image: own, volumes = [] }] of Object.entries(workers)) {
    const { extensions = [], kernelArgs = [] } = own?.schematic ?? {};
    set({ [`workers.${name}.count`]: 1 });
    for (const index of volumes.keys()) {
      const volume = `workers.${name}.volumes.${index}`;
      set({ [`${volume}.zone`]: "nova", [`${volume}.keep`]: false }); // Cinder's default zone
      file.deleteIn(["workers", name, "volumes", index, "filesystem"]); // nodes in container mode see no disks
    }
    replace({
      [`workers.${name}.image`]: buildImageConfig({ extensions: [...extensions], kernelArgs: [...kernelArgs] }),
    });
  }
  if (!SPREAD.includes(example)) set({ "controlPlane.count": 1 });
  const pools = ["controlPlane", ...Object.keys(workers).map((name) => `workers.${name}`)];
  for (const pool of pools) set({ [`${pool}.flavor`]: "l2.c2r4.20" });
  for (const machines of ["loadBalancer", ...pools]) replace({ [`${machines}.rootVolume.type`]: "__DEFAULT__" });
  for (const name of Object.keys(cloudProvider?.volumes?.classes ?? {}))
    replace({ [`cloudProvider.volumes.classes.${name}.type`]: "__DEFAULT__" });

  // Which machine stands behind a server is said by its image.
  const made = { factoryUrl: images.url, allowHttp: true, keep: false, properties: { lab_machine: "talos" } };
  if (image?.name === undefined) set({ image: { ...image, ...made } });
  if (!has("cni")) set({ cni: { cilium: { helmImage: HELM_IMAGE } } });
  const patch = {
    machine: has("registries") ? forNodes : machine,
    ...(has("talos.discovery") ? {} : { cluster }),
  };
  set({ "patches.global": [patch], protect: false });
  return file.toJS() as ClusterFile;
}
