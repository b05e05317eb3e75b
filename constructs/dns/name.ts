import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import type { ClusterFile } from "../config/cluster-file";
import { dns } from "../config/sections/dns";
import { createStandaloneContext, parseSection } from "../config/standalone";
import { adoptStack } from "../core/adopt-stack";
import { ClusterDns } from "./index";

export interface DnsNameProps {
  /** The name, for example `api.example.org`. */
  readonly name: string;
  /** IPv4 addresses of the name; may be tokens. */
  readonly addresses: readonly string[];
  /**
   * IPv6 addresses of the name; may be tokens.
   *
   * @default - none
   */
  readonly ipv6Addresses?: readonly string[] | undefined;
  /** Kind that creates the record: the keys of `dns` in a cluster file. */
  readonly dns: ClusterFile["dns"];
  /**
   * How long the apply waits for the name to resolve, in seconds.
   *
   * @default 600
   */
  readonly timeoutSeconds?: number;
}

/** DNS name with its addresses, for every kind of DNS that a cluster can have. */
export class DnsName extends Construct {
  /** Done when the name resolves. */
  public readonly done: readonly ITerraformDependable[];

  /** @throws ConfigError with every problem of `dns`. */
  public constructor(scope: Construct, id: string, props: DnsNameProps) {
    super(scope, id);
    adoptStack(this);
    const { name, addresses, ipv6Addresses = [], timeoutSeconds = 600 } = props;
    const clusterDns = new ClusterDns(this, "dns", {
      dns: parseSection("dns", dns, props.dns, createStandaloneContext(name)),
      name,
      endpoint: { addresses, ipv6Addresses, nodeAddress: addresses[0] ?? "" },
      timeoutSeconds,
    });
    this.done = clusterDns.done;
  }
}
