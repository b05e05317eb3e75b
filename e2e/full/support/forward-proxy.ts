import { Resolver } from "node:dns/promises";
import { createServer, request } from "node:http";
import { connect, isIP } from "node:net";
import { OPERATOR } from "../../lab/project";
import { type Served, serve } from "../../support/serve";

/** The only way out of a company's networks. */
export interface ForwardProxy extends Served {
  /** Hosts that were asked for through it. */
  readonly requestedHosts: ReadonlySet<string>;
}

/** Starts it on the operator's machine, where the machines of the cloud reach it; it resolves names as they do. */
export async function startForwardProxy(): Promise<ForwardProxy> {
  const requestedHosts = new Set<string>();
  const resolver = new Resolver();
  resolver.setServers([OPERATOR]);
  const addressOf = async (host: string) => {
    requestedHosts.add(host);
    return isIP(host) === 0 ? ((await resolver.resolve4(host))[0] ?? host) : host;
  };

  const server = createServer((incoming, outgoing) => {
    const { method, url = "", headers } = incoming;
    const { hostname, port, pathname, search } = new URL(url);
    addressOf(hostname)
      .then((host) => {
        const passed = request({ host, port, method, path: pathname + search, headers }, (result) => {
          outgoing.writeHead(result.statusCode ?? 502, result.headers);
          result.pipe(outgoing);
        });
        passed.on("error", () => outgoing.destroy());
        incoming.pipe(passed);
      })
      .catch(() => outgoing.writeHead(502).end());
  });
  server.on("connect", ({ url = "" }, client) => {
    const { hostname, port } = new URL(`http://${url}`);
    addressOf(hostname)
      .then((host) => {
        const passed = connect(Number(port || 80), host, () => {
          client.write("HTTP/1.1 200 Connection established\r\n\r\n");
          passed.pipe(client).pipe(passed);
        });
        for (const [one, other] of [
          [passed, client],
          [client, passed],
        ] as const)
          one.on("error", () => other.destroy());
      })
      .catch(() => client.end("HTTP/1.1 502 Bad Gateway\r\n\r\n"));
  });
  return { ...(await serve(server, OPERATOR)), requestedHosts };
}
