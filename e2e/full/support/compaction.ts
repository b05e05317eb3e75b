import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { getNamespace } from "../../lab/reach";
import type { ClusterClient } from "../../support/kubernetes";

/** Options of curl, and the files of a control plane that they need. */
const CREDENTIALS = { "--cacert": "ca.crt", "--cert": "admin.crt", "--key": "admin.key" };

/**
 * Frees the space of deleted objects in etcd now, and keeps the size of its files. Kubernetes does that only every five minutes, and
 * not while etcd is full. The lab has no etcdctl, so curl makes the gRPC call, from the network of the control plane.
 *
 * @param directory - where the credentials of etcd may be stored
 */
export async function compactEtcd(
  client: ClusterClient,
  { serverId, address }: { readonly serverId: string; readonly address: string },
  directory: string,
): Promise<void> {
  // Not "talosctl read", whose output would be logged.
  const secrets = mkdtempSync(join(directory, "etcd-"));
  await client.talosctl("-n", address, "copy", "/system/secrets/etcd", secrets);
  const curl = ["curl", "--silent", "--show-error", "--http2", "--noproxy", "*", "--max-time", "60"];
  for (const [option, name] of Object.entries(CREDENTIALS)) curl.push(option, join(secrets, name));
  // The version of a list is the revision of etcd.
  const list = await client.kubectl("get", "--raw", "/api/v1/namespaces");
  const revision = Number((JSON.parse(list) as { metadata: { resourceVersion: string } }).metadata.resourceVersion);
  // CompactionRequest { revision = 1, physical = 2 }, behind gRPC's flag for compression and the length.
  const request = [0x08, ...encodeVarint(revision), 0x10, 1];
  const url = `https://${address}:2379/etcdserverpb.KV/Compact`;
  const call = [...curl, "--header", "content-type: application/grpc", "--data-binary", "@-", url];
  const response = execFileSync("ip", ["netns", "exec", getNamespace(serverId), ...call], {
    input: Buffer.from([0, 0, 0, 0, request.length, ...request]),
  });
  // A gRPC call that fails has no message.
  if (response.length === 0) throw new Error(`etcd on ${address} has not compacted up to the revision ${revision}`);
}

const encodeVarint = (value: number): number[] =>
  value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...encodeVarint(value >>> 7)];
