import type { RequestListener } from "node:http";
import { text } from "node:stream/consumers";
import type { LabProject } from "../../lab/project";
import { serve } from "../../support/serve";
import { setRecord } from "./records";

interface Entry {
  readonly id: string;
  readonly name: string;
  readonly type: string;
  readonly content: string;
}

interface Batch {
  readonly deletes: readonly { readonly id: string }[];
  readonly posts: readonly Omit<Entry, "id">[];
}

/** What a program needs to know of the API. */
export interface Cloudflare {
  readonly env: { readonly CLOUDFLARE_API_URL: string; readonly CLOUDFLARE_API_TOKEN: string };
  close(): void;
}

/** Cloudflare's API for whoever has the token, as far as `examples/dns/cloudflare.mjs` speaks it; the names are those of the project's zone. */
export async function serveCloudflare(project: LabProject): Promise<Cloudflare> {
  const token = `token-of-${project.name}`;
  let entries: readonly Entry[] = [];

  const change = async ({ deletes, posts }: Batch) => {
    const changed = new Set(posts.map(({ name }) => name));
    const gone = new Set(deletes.map(({ id }) => id));
    for (const { id, name } of entries) if (gone.has(id)) changed.add(name);
    const added = posts.map((post) => ({ ...post, id: `${post.name} ${post.content}` }));
    entries = [...entries.filter(({ id }) => !gone.has(id)), ...added];
    for (const name of changed) {
      const addresses = entries.filter((entry) => entry.name === name).map(({ content }) => content);
      await setRecord(project, name, addresses);
    }
  };

  const listener: RequestListener = (request, response) => {
    const respond = async () => {
      const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
      if (request.headers.authorization !== `Bearer ${token}`) throw new Error("Authentication error");
      if (pathname === "/zones") return searchParams.get("name") === project.zone ? [{ id: "zone" }] : [];
      if (request.method === "GET") return entries.filter(({ name }) => name === searchParams.get("name.exact"));
      return change(JSON.parse(await text(request)) as Batch);
    };
    const send = (body: object) => response.setHeader("content-type", "application/json").end(JSON.stringify(body));
    respond().then(
      (result) => send({ success: true, errors: [], result: result ?? {} }),
      (error: unknown) => send({ success: false, errors: [{ code: 10000, message: String(error) }], result: null }),
    );
  };
  const { url, close } = await serve(listener);
  return { env: { CLOUDFLARE_API_URL: url, CLOUDFLARE_API_TOKEN: token }, close };
}
