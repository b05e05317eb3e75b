"""Ports: a veth from a network's bridge into a machine's namespace, guarded on the fabric's side, where the machine
cannot touch it.
"""

import ipv6
from common import FABRIC, addresses_of, ip, ip_json, nft, run
from fabric import short_hash
from filters import DISCOVERY, allowed_pairs, bridge_of, is_v4, one_set, own_addresses, port_addresses

GROUP_BIT = "01:00:00:00:00:00"  # of multicast and broadcast


def plug_all(fabric, namespace, ports, links):
    """Makes the namespace's interfaces those of the ports, in order; links: the fabric's links by name."""
    want = {"p-" + port["id"][:11]: port for port in ports}
    # An alias says what a link was made of: namespace, interface, wiring, guard.
    mine = {
        n: link["ifalias"].split() for n, link in links.items() if link.get("ifalias", "").startswith(namespace + " ")
    }
    for name in list(mine):
        if name not in want or mine[name][2] != wiring(want[name]):
            run("ip", "-n", FABRIC, "link", "delete", name, may_fail=True)
            del mine[name]
    for name, port in want.items():
        if name not in mine:
            index = min(set(range(99)) - {int(parts[1][3:]) for parts in mine.values()})
            plug(fabric, namespace, name, index, port)
            mine[name] = [namespace, f"eth{index}"]
        elif mine[name][3] != guard_key(fabric, port):
            give_ipv6(fabric, namespace, mine[name][1], port)
            guard(fabric, namespace, name, mine[name][1], port)


def unplug_all(namespace):
    plug_all(None, namespace, [], links_by_name())


def links_by_name():
    return {link["ifname"]: link for link in ip_json("-n", FABRIC, "link", "show")}


def plug(fabric, namespace, name, index, port):
    addresses = [
        (f["ip_address"], fabric.subnets.get(f["subnet_id"])) for f in port["fixed_ips"] if is_v4(f["ip_address"])
    ]
    bridge = bridge_of(port["network_id"])
    if not addresses or not all(subnet for _, subnet in addresses) or bridge not in fabric.bridges:
        raise RuntimeError(f"port {port['id']}: it has no IPv4 address, or its network is gone")
    interface, mtu = f"eth{index}", fabric.bridges[bridge][0]
    run("ip", "-n", FABRIC, "link", "delete", name, may_fail=True)
    peer = f"peer name {interface} mtu {mtu} address {port['mac_address']} netns {namespace}"
    ip(FABRIC, f"link add {name} mtu {mtu} type veth {peer}")
    guard(fabric, namespace, name, interface, port)
    ip(FABRIC, f"link set {name} master {bridge} up")
    lines = [f"address add {a}/{s['cidr'].split('/')[1]} dev {interface}" for a, s in addresses]
    lines.append(f"link set {interface} up")
    for _, subnet in addresses:
        if subnet["gateway_ip"]:
            metric = f" metric {100 * index}" if index else ""
            lines.append(f"route replace default via {subnet['gateway_ip']} dev {interface}{metric}")
        for route in subnet["host_routes"]:
            if is_v4(route["nexthop"]):
                lines.append(f"route replace {route['destination']} via {route['nexthop']} dev {interface}")
    ip(namespace, *lines)
    give_ipv6(fabric, namespace, interface, port)


def give_ipv6(fabric, namespace, interface, port):
    """Also to an interface that is in use: a new SLAAC subnet gives every port of its network an address."""
    subnets = [fabric.subnets6[f["subnet_id"]] for f in port["fixed_ips"] if f["subnet_id"] in fabric.subnets6]
    links = ip_json("-n", namespace, "address", "show", "dev", interface) if subnets else []
    if not links or links[0].get("master"):  # a virtual machine has its addresses itself
        return
    new = ipv6.addresses(port, fabric.subnets6) - addresses_of(links)[interface]
    way = f"dev {interface} metric {1024 + int(interface[3:])}"
    routes = [f"route replace ::/0 via {subnet['gateway_ip']} {way}" for subnet in subnets if subnet["gateway_ip"]]
    ip(namespace, *(f"address add {address} dev {interface} nodad" for address in new), *routes)


def guard_key(fabric, port):
    pairs = sorted(map(str, allowed_pairs(port)))
    multicast = [fabric.filters.multicast(port, family) for family in ("ip", "ip6")]
    return short_hash(port["port_security_enabled"], pairs, multicast, sorted(ipv6.addresses(port, fabric.subnets6)))


def guard(fabric, namespace, name, interface, port):
    """Only the port's addresses may leave the machine, and only its own frames and allowed multicast enter it."""
    table = f"table netdev {name.replace('-', '_')}"
    lines = [table, "delete " + table]
    if port["port_security_enabled"]:
        own = own_addresses(port, "ip")
        macs = ", ".join(sorted({port["mac_address"]} | {pair["mac_address"] for pair in allowed_pairs(port)}))
        lines += [table + " {", "chain in {", f'type filter hook ingress device "{name}" priority 0;']
        lines += [
            f"ether saddr != {{ {macs} }} counter drop",
            f"ip saddr != {one_set(own)} counter drop",
        ]
        lines += [f"arp saddr ip != {one_set([*own, '0.0.0.0/32'])} counter drop"]
        lines += [f"ip6 saddr != {one_set([*own_addresses(port, 'ip6'), '::'])} counter drop"]
        lines += ["icmpv6 type nd-router-advert counter drop", "}"]
        lines += ["chain out {", f'type filter hook egress device "{name}" priority 0;']
        # A bridge sends frames for a lost machine to all others, and Cilium answers them whatever their MAC address.
        lines += [f"ether daddr & {GROUP_BIT} != {GROUP_BIT} ether daddr != {{ {macs} }} counter drop"]
        lines += [f"{DISCOVERY} accept"]
        for family, groups in (("ip", "224.0.0.0/4"), ("ip6", "ff00::/8")):
            lines += [f"{family} daddr {groups} {match} accept" for match in fabric.filters.multicast(port, family)]
            lines += [f"{family} daddr {groups} counter drop"]
        lines += ["}", "}"]
    nft(FABRIC, lines)
    alias = f"{namespace} {interface} {wiring(port)} {guard_key(fabric, port)}"
    run("ip", "-n", FABRIC, "link", "set", name, "alias", alias)


def wiring(port):
    return short_hash(port["mac_address"], sorted(port_addresses(port)), port["network_id"])
