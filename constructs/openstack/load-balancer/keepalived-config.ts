import type { Backend } from "../../contracts";

/**
 * Address that several servers with HAProxy share: one of them has it, and another one takes over if that one fails.
 */
export interface VirtualAddress {
  /** IPv4 address. A token. */
  readonly address: string;
  /** The servers that may have it: their names and own addresses. */
  readonly members: readonly Backend[];
}

/** Part of HAProxy's configuration: a local port with which keepalived checks that HAProxy answers. */
export const HEALTH_FRONTEND = `
frontend alive
  bind 127.0.0.1:8404
  tcp-request content reject
`;

/**
 * Configuration of keepalived, the same for all members: a line that begins with @^NAME applies to all machines except
 * that one.
 *
 * The members use unicast, since security groups block multicast. They need no password: only members of their security
 * group may send VRRP, and Neutron blocks forged source addresses. After a failover the address does not return when
 * the first machine is back, because each move ends connections. Its owner is announced repeatedly, for routers that
 * missed the first announcement or saw another owner. Without a router_id, keepalived would first look up the machine's
 * name in DNS, and wait ten seconds if no server answers. With another script_user than root, version 2.2.7 ends its
 * own test of a configuration with a signal. Version 2.3 refuses scripts with a symbolic link in their path, such as
 * /bin.
 * https://manpages.debian.org/bookworm/keepalived/keepalived.conf.5.en.html
 */
export const renderKeepalivedConfig = ({ address, members }: VirtualAddress): string => `global_defs {
  router_id api
  enable_script_security
  script_user root
}

vrrp_script haproxy {
  script "/usr/bin/bash -c 'cat </dev/tcp/127.0.0.1/8404'"
  interval 1
  timeout 2
  fall 2
  rise 2
}

vrrp_instance api {
  include interface.conf
  state BACKUP
  nopreempt
  virtual_router_id 51
  advert_int 1
  garp_master_refresh 10
  unicast_peer {
${members.map((member) => `    @^${member.name} ${member.address}\n`).join("")}  }
  virtual_ipaddress {
    ${address}/32
  }
  track_script {
    haproxy
  }
}
`;

/**
 * Rules for nftables that keep the virtual address from refusing connections between the end of HAProxy and the failover.
 * A client then repeats its request, and reaches the next server. After a few refusals, KubePrism would not use the address for
 * up to a minute.
 *
 * Only the reset that refuses a connection has the sequence number 0 (RFC 9293, 3.10.7.1), so broken connections still end at once.
 */
export const renderFailoverRules = (address: string): string => `table ip failover
flush table ip failover
table ip failover {
  chain output {
    type filter hook output priority filter;
    ip saddr ${address} tcp flags & rst == rst tcp sequence 0 drop
  }
}
`;
