import { Resolver } from "node:dns";
import { readFileSync } from "node:fs";
import { Agent, request } from "node:https";
import type { LookupFunction } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";

interface Kubeconfig {
  readonly clusters: readonly { readonly cluster: { readonly "certificate-authority-data": string } }[];
  readonly users: readonly {
    readonly user: { readonly "client-certificate-data": string; readonly "client-key-data": string };
  }[];
}

/** Longest silence of a call by an address, in milliseconds; one by a name may have to try several addresses. */
const TIMEOUT_MS = { address: 10_000, name: 30_000 };

/** Calls of the Kubernetes API through the load balancer, each over a connection of its own. */
export class ApiCalls {
  private readonly host: string;
  private readonly timeout: number;
  private readonly agent: Agent;

  /** With a name server, `host` is a name, which is asked for anew before each call. */
  public constructor(host: string, kubeconfig: string, nameServer?: string) {
    this.host = host;
    this.timeout = TIMEOUT_MS[nameServer === undefined ? "address" : "name"];
    const { clusters, users } = parse(readFileSync(kubeconfig, "utf8")) as Kubeconfig;
    this.agent = new Agent({
      keepAlive: false,
      // As kubectl does with two addresses: half of its 30 seconds for the first.
      ...(nameServer === undefined ? {} : { lookup: createLookup(nameServer), autoSelectFamilyAttemptTimeout: 15_000 }),
      ca: decode(clusters[0]?.cluster["certificate-authority-data"]),
      cert: decode(users[0]?.user["client-certificate-data"]),
      key: decode(users[0]?.user["client-key-data"]),
    });
  }

  /** Lists the nodes; whether that went well. */
  public call(): Promise<boolean> {
    return new Promise((resolve) => {
      const { host, timeout, agent } = this;
      const call = request({ host, timeout, agent, port: 6443, path: "/api/v1/nodes" }, (result) => {
        result.resume();
        result.on("end", () => {
          resolve(result.statusCode === 200);
        });
        result.on("error", () => {
          resolve(false);
        });
      });
      call.on("timeout", () => call.destroy(new Error("no answer")));
      call.on("error", () => {
        resolve(false);
      });
      call.end();
    });
  }

  /** Calls until it is over and a call goes well; the longest time in which none did, in seconds, 120 at most. */
  public async measureOutage(over: () => boolean): Promise<number> {
    let [longest, last, succeeded] = [0, Date.now(), false];
    while (!(over() && succeeded) && longest < 120) {
      succeeded = await this.call();
      longest = Math.max(longest, (Date.now() - last) / 1000);
      if (succeeded) last = Date.now();
      await sleep(500);
    }
    return longest;
  }
}

function createLookup(nameServer: string): LookupFunction {
  const resolver = new Resolver();
  resolver.setServers([nameServer]);
  return (name, _options, callback) => {
    resolver.resolve4(name, (error, addresses) => {
      callback(error, error === null ? addresses.map((address) => ({ address, family: 4 })) : []);
    });
  };
}

const decode = (base64 = "") => Buffer.from(base64, "base64");
