import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { adaptExample, copyExampleFiles } from "../../lab/examples";
import { OPERATOR } from "../../lab/project";
import type { Run } from "../../lab/run";
import { Bucket, ensureEc2Credential, renderCredentialsFile } from "../../lab/s3";
import { createExistingNetwork } from "./existing-network";
import { startForwardProxy } from "./forward-proxy";
import { OctaviaLoadBalancer, parsePortForward } from "./octavia";
import { makeZone } from "./own-zone";
import { startStoreProxy } from "./store-proxy";

/** What `examples/enterprise.yaml` finds in its company: an appliance, a name server, a way out, and a store for backups. */
export interface Company {
  readonly file: ClusterFile;
  /** Hosts that were asked for through the proxy. */
  readonly proxied: ReadonlySet<string>;
  /** Whoever has the appliance: does what a line of the apply asks for. */
  readonly onLine: (line: string) => void;
  delete(): Promise<void>;
}

/** Makes it, with the keys that the file names in the operator's directory. */
export async function makeCompany(run: Run): Promise<Company> {
  const { project, first } = run;
  copyExampleFiles(first);
  const keys = join(first.directory, "keys");
  mkdirSync(keys, { mode: 0o700 });
  const writeKey = (name: string, text: string) => {
    writeFileSync(join(keys, name), text, { mode: 0o600 });
  };
  const credential = await ensureEc2Credential(project.cloud);
  writeKey("backup.key", randomBytes(24).toString("base64"));
  writeKey("backup.ini", renderCredentialsFile(credential));
  const bucket = new Bucket(`${project.name}-backups`, credential);
  bucket.create();
  const store = await startStoreProxy();
  const proxy = await startForwardProxy();
  const zone = await makeZone(project, `${project.name}.test`, join(keys, "tsig.key"));
  const network = await createExistingNetwork(project.cloud, "vlan-2040", OPERATOR);
  const appliance = await OctaviaLoadBalancer.create(project.cloud, "appliance", network.subnetId);
  await appliance.listen(6443, 50000);

  const { talos, backup, dns, ...file } = adaptExample(run, "enterprise", { zone: zone.name, network });
  let adding = Promise.resolve();
  return {
    file: {
      ...file,
      talos: { ...talos, proxy: { ...talos?.proxy, http: proxy.url } },
      dns: { ...dns, server: zone.server } as ClusterFile["dns"],
      loadBalancer: { kind: "external", addresses: [appliance.publicAddress], sources: [network.cidr] },
      backup: {
        etcd: {
          ...backup?.etcd,
          s3: { endpoint: store.url, region: "RegionOne", bucket: bucket.name, credentialsFile: "keys/backup.ini" },
        },
      },
    },
    proxied: proxy.requestedHosts,
    onLine: (line) => {
      const desired = parsePortForward(line);
      if (desired !== undefined) adding = adding.then(() => appliance.add(desired));
    },
    delete: async () => {
      await adding;
      await appliance.delete();
      await network.delete();
      await zone.delete();
      proxy.close();
      store.close();
    },
  };
}
