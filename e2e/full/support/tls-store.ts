import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { createServer, type TLSSocket } from "node:tls";
import { OPERATOR } from "../../lab/project";
import { S3_ENDPOINT } from "../../lab/s3";
import type { Commands } from "../../support/commands";
import type { Served } from "../../support/serve";

/** The lab's object store over TLS, where the machines of the cloud reach it. */
export interface TlsStore extends Served {
  /** Path of the certificate, which is its own CA. */
  readonly certificate: string;
}

/** Opens it on the operator's machine; its key and certificate lie in the directory. */
export async function openTlsStore(commands: Commands, directory: string): Promise<TlsStore> {
  const [key, certificate] = [join(directory, "store.key"), join(directory, "store.pem")];
  await commands.run("openssl", [
    "req",
    "-x509",
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:prime256v1",
    "-nodes",
    "-subj",
    "/CN=store",
    "-addext",
    `subjectAltName=IP:${OPERATOR}`,
    "-keyout",
    key,
    "-out",
    certificate,
  ]);
  const clients = new Set<TLSSocket>();
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, (client) => {
    const { hostname, port } = new URL(S3_ENDPOINT);
    const store = connect(Number(port), hostname);
    clients.add(client);
    client.on("error", () => store.destroy()).on("close", () => clients.delete(client));
    store.on("error", () => client.destroy());
    client.pipe(store).pipe(client);
  });
  await new Promise<void>((resolve) => server.listen(0, OPERATOR, resolve));
  const address = server.address();
  const port = typeof address === "object" ? address?.port : undefined;
  return {
    url: `https://${OPERATOR}:${port}`,
    certificate,
    close: () => {
      for (const client of clients) client.destroy();
      server.close();
    },
  };
}
