import { connect, SocketAddress } from "node:net";
import { OPERATOR } from "../../lab/project";
import { waitUntil } from "../../support/wait";

/** What begins each connection by version 2 of the PROXY protocol, in hex. */
const SIGNATURE = "0d0a0d0a000d0a515549540a";
const TCP_OVER_IPV6 = 0x21;

/** A pod that answers with so many of the first bytes of a connection, in hex. */
export const renderHeaderPod = (bytes: number): string => `
apiVersion: v1
kind: Pod
metadata:
  name: header
  namespace: default
  labels: { app: header }
spec:
  nodeSelector: { example.org/tier: general }
  containers:
    - name: header
      image: docker.io/library/busybox:1
      command: [busybox, nc, -ll, -p, "8080", -e, sh, -c, "busybox head -c ${bytes} | busybox xxd -p"]
`;

/** That pod for IPv4: 16 bytes of the header, and 12 of two addresses and ports. */
export const HEADER_POD = renderHeaderPod(28);

/** The Service of that pod, on two node ports. */
export const renderHeaderService = (http: number, https: number): string => `
apiVersion: v1
kind: Service
metadata:
  name: header
  namespace: default
spec:
  type: NodePort
  selector: { app: header }
  ports:
    - { name: http, port: 80, targetPort: 8080, nodePort: ${http} }
    - { name: https, port: 443, targetPort: 8080, nodePort: ${https} }
`;

/** The client's address in the header that arrived at the pod, through a port of the load balancer. */
export async function readClientAddress(address: string, port: number): Promise<string> {
  const hex = await readFirstBytes(address, port);
  if (!hex.startsWith(SIGNATURE)) throw new Error(`${hex} does not begin as the PROXY protocol does`);
  const header = Buffer.from(hex, "hex");
  if (header[13] !== TCP_OVER_IPV6) return [...header.subarray(16, 20)].join(".");
  const groups = header.toString("hex", 16, 32).replace(/(.{4})(?!$)/g, "$1:");
  return new SocketAddress({ address: groups, family: "ipv6" }).address;
}

/** Expects that the pod learns who asks, on the load balancer's ports for ingress. */
export async function expectOperatorInHeader(address: string): Promise<void> {
  for (const port of [80, 443]) {
    expect(await waitUntil(`port ${port} to reach the pod`, 60, () => readClientAddress(address, port))).toBe(OPERATOR);
  }
}

/** What arrived first at the pod, in hex. */
export const readFirstBytes = async (address: string, port: number): Promise<string> =>
  (await readResponse(address, port)).replace(/\s/g, "");

/** What a server says to somebody who says nothing but enough for it to begin. */
const readResponse = (host: string, port: number): Promise<string> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host, port });
    let text = "";
    socket.setTimeout(10_000, () => socket.destroy(new Error(`${host}:${port} does not answer`)));
    socket.on("connect", () => socket.write(".".repeat(64)));
    socket.on("data", (chunk: Buffer) => (text += chunk.toString()));
    socket.on("error", reject);
    socket.on("close", () => {
      resolve(text);
    });
  });
