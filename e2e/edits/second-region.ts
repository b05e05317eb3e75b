import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { LabProject } from "../lab/project";
import { serve } from "../support/serve";

/** A cloud with a second region, as its catalogue has it; both are the lab. */
export interface TwoRegions {
  /** What makes a command use it. */
  readonly environment: Readonly<Record<string, string>>;
  close(): void;
}

/** The region that the lab does not have. */
export const SECOND_REGION = "RegionTwo";

interface Endpoint {
  readonly region: string;
  readonly region_id: string;
}
interface TokenResponse {
  readonly token?: { readonly catalog?: { endpoints: Endpoint[] }[] };
}

/** Starts a Keystone on loopback that passes everything on to the lab's, and names each endpoint in a second region too. */
export async function serveSecondRegion(project: LabProject): Promise<TwoRegions> {
  const clouds = parse(readFileSync(project.cloudsFile, "utf8")) as {
    clouds: Record<string, { auth: { auth_url: string } }>;
  };
  const cloud = clouds.clouds[project.name];
  if (cloud === undefined) throw new Error(`${project.cloudsFile} has no cloud ${project.name}`);
  const keystone = new URL(cloud.auth.auth_url).origin;
  const { url, close } = await serve((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      void forwardRequest(
        keystone,
        request.method ?? "GET",
        request.url ?? "/",
        request.headers,
        Buffer.concat(chunks),
      ).then(({ status, headers, text }) => response.writeHead(status, headers).end(text));
    });
  });
  cloud.auth.auth_url = `${url}/v3`;
  const own = join(project.directory, "two-regions.yaml");
  writeFileSync(own, stringify(clouds), { mode: 0o600 });
  return { environment: { OS_CLIENT_CONFIG_FILE: own }, close };
}

async function forwardRequest(
  keystone: string,
  method: string,
  path: string,
  headers: Readonly<Record<string, string | string[] | undefined>>,
  body: Buffer,
) {
  const kept = ["content-type", "x-auth-token", "x-subject-token", "accept"].flatMap((name) => {
    const value = headers[name];
    return typeof value === "string" ? [[name, value] as const] : [];
  });
  const result = await fetch(`${keystone}${path}`, {
    method,
    headers: Object.fromEntries(kept),
    ...(body.length === 0 ? {} : { body }),
  });
  const subject = result.headers.get("x-subject-token");
  return {
    status: result.status,
    headers: { "content-type": "application/json", ...(subject === null ? {} : { "x-subject-token": subject }) },
    text: addSecondRegion(await result.text()),
  };
}

function addSecondRegion(text: string): string {
  if (!text.startsWith("{")) return text;
  const result = JSON.parse(text) as TokenResponse;
  for (const service of result.token?.catalog ?? []) {
    service.endpoints.push(
      ...service.endpoints.map((e) => ({ ...e, region: SECOND_REGION, region_id: SECOND_REGION })),
    );
  }
  return JSON.stringify(result);
}
