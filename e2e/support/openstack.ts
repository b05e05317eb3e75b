import { OpenStack, type RequestOptions } from "../../runtime/openstack/client";
import { resolveCredentials } from "../../runtime/openstack/clouds";

/** What tests ask a cloud for: what is really there, not what a state says. */
export interface Cloud {
  readonly projectId: string;
  readonly userId: string;
  /** Whether the cloud has a service, by its type in the catalogue. */
  has(service: string): boolean;
  get<T>(service: string, path: string): Promise<T>;
  send<T>(method: "POST" | "PUT" | "DELETE", service: string, path: string, body?: unknown): Promise<T>;
  /** Uploads bytes, for Glance. */
  upload(service: string, path: string, body: string): Promise<void>;
}

/** Logs in with an entry of a clouds.yaml. */
export async function connect(name: string, cloudsFile?: string): Promise<Cloud> {
  const cloud = await OpenStack.login(
    resolveCredentials({ cloud: name }, { ...process.env, ...(cloudsFile && { OS_CLIENT_CONFIG_FILE: cloudsFile }) }),
  );
  const request = (method: string, service: string, path: string, { headers, ...options }: RequestOptions = {}) =>
    cloud.request(method, service, path, {
      ...options,
      // Other services refuse a version that is not theirs.
      headers: { ...headers, ...(service === "compute" ? { "openstack-api-version": "compute 2.79" } : {}) },
    });
  return {
    projectId: cloud.project.id,
    userId: cloud.user.id,
    has: (service) => cloud.has(service),
    get: async <T>(service: string, path: string) => parseBody(await request("GET", service, path)) as T,
    send: async <T>(method: string, service: string, path: string, body?: unknown) =>
      parseBody(await request(method, service, path, body === undefined ? {} : { body: JSON.stringify(body) })) as T,
    upload: async (service, path, body) => {
      await request("PUT", service, path, { body, headers: { "content-type": "application/octet-stream" } });
    },
  };
}

const parseBody = (text: string): unknown => (text === "" ? undefined : JSON.parse(text));

/** ID of what has this name in the answer to a request, below this key. */
export async function findId(cloud: Cloud, service: string, path: string, key: string, name: string): Promise<string> {
  const all = (await cloud.get<Record<string, { id: string; name: string }[]>>(service, path))[key];
  const found = all?.find((one) => one.name === name);
  if (found === undefined) throw new Error(`the cloud has no ${name} among its ${key}`);
  return found.id;
}

/** Makes something by hand; its ID, which services answer with below the name of its kind. */
export async function createResource(cloud: Cloud, service: string, path: string, body: object): Promise<string> {
  const [made] = Object.values(await cloud.send<Record<string, { id: string }>>("POST", service, path, body));
  if (made === undefined) throw new Error(`the cloud does not say what it has made of ${path}`);
  return made.id;
}
