import { isIP } from "node:net";
import { connect } from "node:tls";
import { messageOf } from "../../../runtime/result";

/** Expiry of the API's certificate, or the reason why it does not answer. */
export type ApiAnswer = { readonly certificateEnds: Date } | { readonly reason: string };

const SECONDS = 5;

/**
 * Reads the certificate of the Kubernetes API, through the load balancer.
 *
 * With the cluster's CA in PEM, only a server of this cluster is accepted. Without it, any server is, and no data is sent to it.
 */
export function askApi(host: string, ca: string | undefined, port = 6443): Promise<ApiAnswer> {
  return new Promise((resolve) => {
    const name = isIP(host) === 0 ? { servername: host } : {};
    const trust = ca === undefined ? { rejectUnauthorized: false } : { ca, checkServerIdentity: () => undefined };
    const socket = connect({ host, port, timeout: SECONDS * 1000, ...name, ...trust });
    const answer = (given: ApiAnswer) => {
      socket.destroy();
      resolve(given);
    };
    socket.on("secureConnect", () => {
      answer({ certificateEnds: new Date(socket.getPeerX509Certificate()?.validTo ?? "") });
    });
    socket.on("timeout", () => {
      answer({ reason: `no answer in ${SECONDS} seconds` });
    });
    socket.on("error", (error: Error) => {
      answer({ reason: messageOf(error) });
    });
  });
}
