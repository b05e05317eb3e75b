import { createSocket } from "node:dgram";
import { isIPv4, isIPv6 } from "node:net";
import { connect } from "node:tls";
import { say } from "../runtime/log";
import { orFail, unknown, YES, type Yes } from "../runtime/result";
import { waitFor } from "../runtime/wait";

export interface LoadBalancerInput {
  readonly addresses: readonly string[];
  /** Ports of an external load balancer, with their backends; none if the cluster has its own. */
  readonly backends: readonly { readonly port: number; readonly to: readonly string[] }[];
  /** Settings to check if it does not answer, for messages. */
  readonly lookAt: string;
  readonly seconds: number;
}

const TALOS_API = 50000;

/**
 * Waits until a load balancer forwards the Talos API, which runs as soon as a control plane has booted. The bootstrap step waits
 * for the Kubernetes API.
 */
export async function awaitLoadBalancer({ addresses, backends, lookAt, seconds }: LoadBalancerInput): Promise<void> {
  if (backends.length > 0) {
    say(
      `the load balancer at ${addresses.join(" ")} is not managed by this cluster; it must forward these ports by TCP:`,
    );
    for (const { port, to } of backends) say(`  port ${port} to ${to.join(", ")}`);
    say(
      "health check of port 6443: GET /readyz over TLS, answered by 200 or 401; of the other ports: a TCP connection",
    );
  }
  for (const address of addresses) {
    // Many CI runners lack IPv6, and can apply by IPv4.
    if (isIPv6(address) && addresses.some(isIPv4) && (await routes.lack(address))) {
      say(`warning: this machine has no route to ${address}; check port ${TALOS_API} there from one with IPv6`);
      continue;
    }
    orFail(
      await waitFor(seconds, `the load balancer ${address} to forward the Talos API`, () => agreesOnTls(address)),
      (reason) =>
        `the load balancer ${address} does not forward port ${TALOS_API} after ${seconds}s: ${reason}. Check ${lookAt}, then apply again; timeouts.loadBalancer sets the timeout`,
    );
  }
}

/** A host with a port, as in a URL. */
export const withPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** Routes of this machine, replaced in tests. */
export const routes = {
  /** True if the kernel says that it has no route to an IPv6 address; no packet is sent. */
  lack: (address: string): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = createSocket("udp6");
      const end = (error?: NodeJS.ErrnoException) => {
        socket.close();
        resolve(["ENETUNREACH", "EHOSTUNREACH", "EADDRNOTAVAIL", "EAFNOSUPPORT"].includes(error?.code ?? ""));
      };
      socket.once("error", end).once("connect", end).connect(TALOS_API, address);
    }),
};

/** A TLS handshake shows that a control plane answers; more would need a client certificate. */
const agreesOnTls = (host: string, port = TALOS_API): Promise<Yes> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: 5000 });
    const end = (answer: Yes) => {
      socket.destroy();
      resolve(answer);
    };
    socket.once("secureConnect", () => {
      end(YES);
    });
    for (const event of ["error", "timeout", "close"]) {
      socket.once(event, () => {
        end(unknown(`no TLS on ${withPort(host, port)}`));
      });
    }
  });
