import { isIP } from "node:net";
import { connect } from "node:tls";
import { getMessage } from "../../../runtime/result";

/** Expiry of the API's certificate, or the reason why it does not answer. */
export type ApiProbeResult = { readonly certificateEnds: Date } | { readonly reason: string };

const CONNECT_TIMEOUT = 5;

/**
 * Reads the certificate of the Kubernetes API, through the load balancer.
 *
 * With the cluster's CA in PEM, only a server of this cluster is accepted. Without it, any server is, and no data is sent to it.
 */
export function probeApi(host: string, ca: string | undefined, port = 6443): Promise<ApiProbeResult> {
  return new Promise((resolve) => {
    const name = isIP(host) === 0 ? { servername: host } : {};
    const trust = ca === undefined ? { rejectUnauthorized: false } : { ca, checkServerIdentity: () => undefined };
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT * 1000, ...name, ...trust });
    const finish = (result: ApiProbeResult) => {
      socket.destroy();
      resolve(result);
    };
    socket.on("secureConnect", () => {
      finish({ certificateEnds: new Date(socket.getPeerX509Certificate()?.validTo ?? "") });
    });
    socket.on("timeout", () => {
      finish({ reason: `no answer in ${CONNECT_TIMEOUT} seconds` });
    });
    socket.on("error", (error: Error) => {
      finish({ reason: getMessage(error) });
    });
  });
}
