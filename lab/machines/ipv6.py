"""IPv6 between this machine and the networks. Nothing is translated, so each subnet that has a way out is routed.

Only subnets of the documentation prefix are: no other address is taken from this machine's own network.
"""

import ipaddress

from common import FABRIC, UPLINK, ip, ip_json, log_once, run
from filters import bridge_of, link_local

DOCUMENTATION = ipaddress.ip_network("2001:db8::/32")
# Addresses of this machine: the one that it sends from, and one for a client whom no rule names.
OPERATOR, STRANGER = "2001:db8:1::1", "2001:db8:2::1"
# The fabric on each link that leads out, and this machine on the uplink.
GATEWAY, BEYOND = "fe80::1", "fe80::2"
FORWARDING = (
    "net.ipv6.conf.all.disable_ipv6=0",
    "net.ipv6.conf.all.forwarding=1",
    "net.ipv6.conf.default.accept_dad=0",
)


def is_available():
    """A machine without IPv6 has a lab without it."""
    return run("sysctl", "-n", "net.ipv6.conf.default.disable_ipv6", may_fail=True).strip() == "0"


def connect():
    """The fabric has no default route: what is not for this machine ends there."""
    for address in (f"{BEYOND}/64", f"{OPERATOR}/128", f"{STRANGER}/128"):
        run("ip", "address", "replace", address, "dev", UPLINK, "nodad")
    routes = [f"route replace {address} via {BEYOND} dev uplink" for address in (OPERATOR, STRANGER)]
    ip(FABRIC, f"address replace {GATEWAY}/64 dev uplink nodad", *routes)


def with_prefix(address, subnet):
    return ipaddress.ip_interface(f"{address}/{subnet['cidr'].split('/')[1]}").with_prefixlen


def addresses(port, subnets):
    """Those of a port, with their prefixes; subnets: those of IPv6, by ID."""
    fixed = (f for f in port["fixed_ips"] if f["subnet_id"] in subnets)
    return {with_prefix(f["ip_address"], subnets[f["subnet_id"]]) for f in fixed}


def is_routed(subnet):
    if ipaddress.ip_network(subnet["cidr"]).subnet_of(DOCUMENTATION):
        return True
    log_once(subnet["id"], f"subnet {subnet['cidr']} has no way out: it is not in {DOCUMENTATION}")
    return False


def behind_routers(ports, subnets):
    """{prefix: next hop} of the subnets of routers that have a gateway, which need not have an IPv6 subnet."""
    gateways = {port["device_id"]: port for port in ports if port["device_owner"] == "network:router_gateway"}
    routes = {}
    for port in ports:
        gateway = gateways.get(port["device_id"])
        if gateway and port["device_owner"] == "network:router_interface":
            hop = f"via {link_local(gateway['mac_address'])} dev {bridge_of(gateway['network_id'])}"
            inside = (subnets[f["subnet_id"]] for f in port["fixed_ips"] if f["subnet_id"] in subnets)
            routes.update({subnet["cidr"]: hop for subnet in inside if is_routed(subnet)})
    return routes


def make_routes(routes):
    """routes: {prefix: the fabric's next hop, or None for a subnet that it is in}."""
    hops = {prefix: hop for prefix, hop in routes.items() if hop}
    have = {r["dst"] for r in ip_json("-n", FABRIC, "-6", "route", "show", "proto", "static")}
    lines = [f"route delete {prefix} proto static" for prefix in have - set(hops)]
    ip(FABRIC, *lines, *(f"route replace {prefix} {hop} proto static" for prefix, hop in hops.items()))
    have = {r["dst"] for r in ip_json("-6", "route", "show", "dev", UPLINK, "proto", "static")}
    for prefix in set(routes) - have:
        run("ip", "route", "replace", prefix, "via", GATEWAY, "dev", UPLINK, "src", OPERATOR, "proto", "static")
    for prefix in have - set(routes):
        run("ip", "route", "delete", prefix, "dev", UPLINK, may_fail=True)
