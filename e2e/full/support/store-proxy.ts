import { request, type RequestListener } from "node:http";
import { OPERATOR } from "../../lab/project";
import { S3_ENDPOINT } from "../../lab/s3";
import { serve, type Served } from "../../support/serve";

/** The lab's object store where the machines of the cloud reach it; it can be made to be a worse one. */
export interface StoreProxy extends Served {
  /** Whether objects come back with another content than they were stored with. */
  damages: boolean;
  /** Whether a conditional write is refused where there is an object. */
  locks: boolean;
  /** Names that nobody may read or write. */
  refuses: RegExp;
}

/** Opens the door, on the operator's machine. Requests are signed for this address, and so passed on with it. */
export async function startStoreProxy(): Promise<StoreProxy> {
  const store = new URL(S3_ENDPOINT);
  const respond: RequestListener = (incoming, outgoing) => {
    const { method, url, headers } = incoming;
    if (proxy.refuses.test(url ?? "")) {
      incoming.resume();
      outgoing.writeHead(403).end("<Error><Code>AccessDenied</Code></Error>");
      return;
    }
    const passed = request({ host: store.hostname, port: store.port, method, path: url, headers }, (result) => {
      const isObject = method === "GET" && !/[?&]delimiter=/.test(url ?? "");
      const { statusCode = 502 } = result;
      outgoing.writeHead(statusCode === 412 && !proxy.locks ? 200 : statusCode, result.headers);
      result.on("data", (chunk: Buffer) => {
        outgoing.write(proxy.damages && isObject ? Buffer.alloc(chunk.length) : chunk);
      });
      result.on("end", () => outgoing.end());
    });
    passed.on("error", () => outgoing.destroy());
    incoming.pipe(passed);
  };
  const proxy: StoreProxy = { ...(await serve(respond, OPERATOR)), damages: false, locks: true, refuses: /$^/ };
  return proxy;
}
