"""Security groups as nftables rules in the fabric.

Bridged frames pass the chains of the family inet too (br_netfilter), and the interface these see is the bridge:
the network. So a port is a bridge and an address, and the same address in two networks is two ports.
"""

import hashlib
import ipaddress

PROTOCOLS = {
    "ah": 51,
    "esp": 50,
    "gre": 47,
    "igmp": 2,
    "ipip": 4,
    "ospf": 89,
    "rsvp": 46,
    "vrrp": 112,
    "pgm": 113,
    "egp": 8,
    "icmpv6": 58,
}
NUMBERED = {"6": "tcp", "17": "udp", "1": "icmp", "58": "icmpv6", "ipv6-icmp": "icmpv6", "any": None, "0": None}
# Neutron's names of the families, with that of nftables and all of their addresses.
FAMILIES = {"IPv4": ("ip", "0.0.0.0/0"), "IPv6": ("ip6", "::/0")}
# As in Neutron, it needs no rule.
DISCOVERY = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert }"


def is_v4(address):
    return ":" not in address


def family_of(address):
    return "ip" if is_v4(address) else "ip6"


def link_local(mac):
    """The IPv6 address that an interface gives itself."""
    parts = bytes.fromhex(mac.replace(":", ""))
    return str(ipaddress.ip_address(b"\xfe\x80" + bytes([*[0] * 6, parts[0] ^ 2, *parts[1:3], 255, 254, *parts[3:]])))


def bridge_of(network):
    return "n-" + network[:11]


def port_addresses(port):
    """Those of IPv4."""
    return [f["ip_address"] for f in port["fixed_ips"] if is_v4(f["ip_address"])]


def allowed_pairs(port):
    return port.get("allowed_address_pairs") or []


def own_addresses(port, family):
    """What a port may send from, and is reached at."""
    given = [one["ip_address"] for one in port["fixed_ips"] + allowed_pairs(port)]
    return [address for address in (*given, link_local(port["mac_address"])) if family_of(address) == family]


def one_set(addresses):
    networks = ipaddress.collapse_addresses(ipaddress.ip_network(a, strict=False) for a in addresses)
    return "{ " + ", ".join(map(str, networks)) + " }"


def rule_match(rule, members):
    """One security group rule as an nftables match; None when it can match nothing (yet)."""
    if rule.get("remote_address_group_id"):
        return None
    peer = "saddr" if rule["direction"] == "ingress" else "daddr"
    family, everybody = FAMILIES[rule["ethertype"]]
    remote = rule["remote_ip_prefix"] or everybody
    if rule["remote_group_id"]:
        if not members.get((rule["remote_group_id"], family)):
            return None
        remote = one_set(members[rule["remote_group_id"], family])
    match = [f"{family} {peer} {remote}"]
    protocol = NUMBERED.get(rule["protocol"], rule["protocol"])
    if (family, protocol) == ("ip6", "icmp"):
        protocol = "icmpv6"
    low, high = rule["port_range_min"], rule["port_range_max"]
    if protocol in ("icmp", "icmpv6") and low is not None:
        match.append(f"{protocol} type {low}" + (f" {protocol} code {high}" if high is not None else ""))
    elif protocol in ("tcp", "udp", "sctp", "dccp", "udplite") and low is not None:
        match.append(f"{protocol} dport {low}-{high}")
    elif protocol:
        match.append(f"meta l4proto {PROTOCOLS.get(protocol, protocol)}")
    return " ".join(match)


class Filters:
    def __init__(self, ports, groups, live):
        """live: IDs of the devices that have a machine; the others' ports filter nothing."""
        self.groups = {group["id"]: group for group in groups}
        self.ports = [port for port in ports if port["device_id"] in live]
        self.members = {}
        for port in ports:
            for group in port["security_groups"]:
                for family in ("ip", "ip6"):
                    self.members.setdefault((group, family), set()).update(own_addresses(port, family))

    def matches(self, group, direction):
        rules = self.groups.get(group, {}).get("security_group_rules", ())
        found = (rule_match(rule, self.members) for rule in rules if rule["direction"] == direction)
        return sorted(match for match in found if match is not None)

    def multicast(self, port, family):
        """What multicast may come in: it goes to many ports at once, so that is decided on the port's own link."""
        matches = {match for group in port["security_groups"] for match in self.matches(group, "ingress")}
        return sorted(match for match in matches if match.startswith(family + " "))

    def rules(self):
        """Lines inside of the fabric's table."""
        guarded = {}
        for port in self.ports:
            if port["port_security_enabled"]:
                for address in own_addresses(port, "ip") + own_addresses(port, "ip6"):
                    network = ipaddress.ip_network(address, strict=False)
                    if network.num_addresses == 1:
                        key = (port["network_id"], str(network.network_address))
                        guarded.setdefault(key, set()).update(port["security_groups"])
        lines = []
        # An accept ends its own base chain only: egress is asked first, then ingress.
        for direction, interface, side, priority in (
            ("egress", "iifname", "saddr", -5),
            ("ingress", "oifname", "daddr", 0),
        ):
            for group in sorted({group for groups in guarded.values() for group in groups}):
                lines += [f"chain {direction}_{group} {{"]
                lines += [f"{match} accept" for match in self.matches(group, direction)] + ["}"]
            verdicts = {}
            for (network, address), groups in sorted(guarded.items()):
                chain = f"{direction}_{network[:8]}_{address.replace(':', '.')}"
                lines += [
                    f"chain {chain} {{",
                    *(f"jump {direction}_{group}" for group in sorted(groups)),
                    "counter drop",
                    "}",
                ]
                verdict = f'"{bridge_of(network)}" . {address} : jump {chain}'
                verdicts.setdefault(family_of(address), []).append(verdict)
            lines += [f"chain {direction} {{", f"type filter hook forward priority {priority}; policy accept;"]
            lines += ["ct state established,related accept", f"{DISCOVERY} accept"]
            lines += [f"{interface} . {family} {side} vmap {{ {', '.join(of)} }}" for family, of in verdicts.items()]
            lines.append("}")
        return lines


def zone(network):
    """Connections of two networks with the same addresses are two, in zones of their own."""
    return 1 + int(hashlib.sha1(network.encode()).hexdigest(), 16) % 65535
