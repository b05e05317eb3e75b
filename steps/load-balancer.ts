import { createSocket } from "node:dgram";
import { isIPv4, isIPv6 } from "node:net";
import { connect } from "node:tls";
import { log } from "../runtime/log";
import { err, OK, type Status, unwrap } from "../runtime/result";
import { waitFor } from "../runtime/wait";

export interface LoadBalancerInput {
  readonly addresses: readonly string[];
  /** Ports of an external load balancer, with their backends; none if the cluster has its own. */
  readonly backends: readonly { readonly port: number; readonly to: readonly string[] }[];
  /** Settings to check if it does not answer, for messages. */
  readonly hint: string;
  readonly timeoutSeconds: number;
}

const TALOS_API = 50000;

/**
 * Waits until a load balancer forwards the Talos API, which runs as soon as a control plane has booted. The bootstrap step waits
 * for the Kubernetes API.
 */
export async function awaitLoadBalancer(input: LoadBalancerInput): Promise<void> {
  const { addresses, backends, hint, timeoutSeconds } = input;
  if (backends.length > 0) {
    log.info(
      `the load balancer at ${addresses.join(" ")} is not managed by this cluster; it must forward these ports by TCP:`,
    );
    for (const { port, to } of backends) log.info(`  port ${port} to ${to.join(", ")}`);
    log.info(
      "health check of port 6443: GET /readyz over TLS, answered by 200 or 401; of the other ports: a TCP connection",
    );
  }
  for (const address of addresses) {
    // Many CI runners lack IPv6, and can apply by IPv4.
    if (isIPv6(address) && addresses.some(isIPv4) && (await routes.isMissing(address))) {
      log.info(`warning: this machine has no route to ${address}; check port ${TALOS_API} there from one with IPv6`);
      continue;
    }
    unwrap(
      await waitFor(timeoutSeconds, `the load balancer ${address} to forward the Talos API`, () => probeTls(address)),
      (reason) =>
        `the load balancer ${address} does not forward port ${TALOS_API} after ${timeoutSeconds}s: ${reason}. Check ${hint}, then apply again; timeouts.loadBalancer sets the timeout`,
    );
  }
}

/** A host with a port, as in a URL. */
export const formatHostPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** Routes of this machine, replaced in tests. */
export const routes = {
  /** True if the kernel says that it has no route to an IPv6 address; no packet is sent. */
  isMissing: (address: string): Promise<boolean> =>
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
const probeTls = (host: string): Promise<Status> =>
  new Promise((resolve) => {
    const socket = connect({ host, port: TALOS_API, rejectUnauthorized: false, timeout: 5000 });
    const end = (result: Status) => {
      socket.destroy();
      resolve(result);
    };
    socket.once("secureConnect", () => {
      end(OK);
    });
    for (const event of ["error", "timeout", "close"]) {
      socket.once(event, () => {
        end(err(`no TLS on ${formatHostPort(host, TALOS_API)}`));
      });
    }
  });
