import type { RequestListener } from "node:http";
import { OPERATOR } from "../../lab/project";
import { type Served, serve } from "../../support/serve";

/** A web server on the operator's machine, which the machines of the cloud reach too. */
export interface TextServer extends Served {
  /** Paths that were asked for, and by which address. */
  readonly asked: { readonly path: string; readonly by: string }[];
}

/** Serves these texts by their paths, without the leading slash. */
export async function serveTexts(texts: Readonly<Record<string, string>>): Promise<TextServer> {
  const asked: { path: string; by: string }[] = [];
  const respond: RequestListener = (request, response) => {
    const path = (request.url ?? "").slice(1);
    asked.push({ path, by: request.socket.remoteAddress ?? "" });
    const text = texts[path];
    response.writeHead(text === undefined ? 404 : 200, { "content-type": "application/yaml" }).end(text);
  };
  return { ...(await serve(respond, OPERATOR)), asked };
}
