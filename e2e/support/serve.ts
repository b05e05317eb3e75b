import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/** A web server that a test has started. */
export interface Served {
  readonly url: string;
  /** Ends it, and what it still sends. */
  readonly close: () => void;
}

/** Starts a server on a free port, of loopback or of another address. */
export async function serve(result: RequestListener | Server, address = "127.0.0.1"): Promise<Served> {
  const server = typeof result === "function" ? createServer(result) : result;
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  return {
    url: `http://${address}:${(server.address() as AddressInfo).port}`,
    close: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}
