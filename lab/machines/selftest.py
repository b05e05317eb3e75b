#!/usr/bin/python3
"""Proves the lab with two projects that use the same addresses: npm run lab -- exec lab/machines/selftest.py

About five minutes. Makes two projects, and removes both with all that is in them.
"""

import base64
import os
import select
import socket
import subprocess
import sys
import tempfile
import time

import openstack

LAB = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
TIMEOUT = float(os.environ["API_TIMEOUT"])
CIDR, FIRST, NEIGHBOUR, VIRTUAL = "10.77.0.0/24", "10.77.0.10", "10.77.0.11", "10.77.0.200"
USER_DATA = """#cloud-config
write_files:
- {path: /srv/index.html, content: "%s"}
runcmd:
- "systemd-run --unit=web python3 -m http.server 80 --bind :: -d /srv"
"""
METADATA = "curl -s -m 5 http://169.254.169.254/openstack/latest/meta_data.json"
MODES = ("slaac", "dhcpv6-stateless", "dhcpv6-stateful", None)
OPERATOR6, STRANGER6 = "2001:db8:1::1", "2001:db8:2::1"
failed = []


def check(what, ok):
    print(f"{'ok  ' if ok else 'FAIL'} {what}", flush=True)
    if not ok:
        failed.append(what)


def until(probe, seconds=60):
    began = time.time()
    while time.time() - began < seconds:
        if probe():
            return True
        time.sleep(0.5)
    return False


def output(*command):
    try:
        return subprocess.run(command, capture_output=True, text=True, timeout=20, check=False).stdout.strip()
    except subprocess.TimeoutExpired:
        return ""


class Project:
    """A project with a network, a router and two servers, each with a floating IP."""

    def __init__(self, name, folder):
        self.name, self.key = name, os.path.join(folder, name)
        subprocess.run([LAB + "/openstack/project.sh", "create", name], check=True)
        clouds = os.path.join(os.environ["LAB_DIR"], "clouds.d", name + ".yaml")
        config = openstack.config.OpenStackConfig(config_files=[clouds], load_envvars=False)
        self.cloud = openstack.connection.Connection(config=config.get_one(name, api_timeout=TIMEOUT))
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.key], check=True)
        with open(self.key + ".pub") as f:
            self.cloud.compute.create_keypair(name="k", public_key=f.read())
        self.image = self.cloud.create_image(
            "debian", filename=self.key, disk_format="raw", container_format="bare", wait=True
        )
        network = self.cloud.network
        self.net = network.create_network(name=name)
        self.subnet = network.create_subnet(network_id=self.net.id, ip_version=4, cidr=CIDR, name=name)
        external = network.find_network("external")
        self.router = network.create_router(name=name, external_gateway_info={"network_id": external.id})
        network.add_interface_to_router(self.router, subnet_id=self.subnet.id)
        self.group = network.create_security_group(name="web")
        self.allow(protocol="tcp", port_range_min=22, port_range_max=22)
        self.allow(protocol="icmp", remote_group_id=self.group.id)
        self.ports = [self.port(FIRST), self.port(NEIGHBOUR)]
        self.servers = [self.server(index) for index in range(2)]
        self.outside, self.second = (self.floating_ip(port.id) for port in self.ports)

    def allow(self, ethertype="IPv4", **rule):
        return self.cloud.network.create_security_group_rule(
            security_group_id=self.group.id, ethertype=ethertype, direction="ingress", **rule
        )

    def floating_ip(self, port):
        external = self.cloud.network.find_network("external")
        return self.cloud.network.create_ip(floating_network_id=external.id, port_id=port).floating_ip_address

    def port(self, address):
        fixed = [{"subnet_id": self.subnet.id, "ip_address": address}]
        groups = [self.group.id]
        return self.cloud.network.create_port(network_id=self.net.id, fixed_ips=fixed, security_groups=groups)

    def server(self, index):
        text = USER_DATA % self.name
        return self.cloud.compute.create_server(
            name=f"{self.name}-{index % len(self.ports)}",
            image_id=self.image.id,
            flavor_id=self.cloud.compute.find_flavor("l2.c1r1.10").id,
            networks=[{"port": self.ports[index].id}],
            key_name="k",
            config_drive=True,
            user_data=base64.b64encode(text.encode()).decode(),
        )

    def web(self, address):
        """What the first server gets from a web server at an address."""
        return self.ssh(f"curl -s -m 2 http://{address}/")

    def ssh(self, command, key=None, address=None):
        options = ["BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "ConnectTimeout=5"]
        flags = [word for option in options for word in ("-o", option)]
        user = "debian@" + (address or self.outside)
        return output("ssh", "-i", key or self.key, "-q", "-o", "IdentitiesOnly=yes", *flags, user, command)

    def volume(self, **properties):
        made = self.cloud.block_storage.create_volume(**properties)
        return self.cloud.block_storage.wait_for_status(made, "available", interval=1, wait=60)


def same_addresses(one, two):
    for project in (one, two):
        name = project.name
        check(f"{name} answers at its floating IP", until(lambda p=project: p.ssh("hostname") == p.name + "-0", 120))
        check("... and has the address that the other one has", FIRST in project.ssh("hostname -I"))
        check("... its own metadata", project.servers[0].id in project.ssh(METADATA))
        check("... its own key only", one.ssh("hostname", key=two.key) == "")
    ping = f"ping -c1 -W1 {NEIGHBOUR} >/dev/null && echo y"
    for project in (one, two):
        project.ssh("cloud-init status --wait")
        check("a neighbour answers to no port without a rule", project.web(NEIGHBOUR) == "")
        check("... but to ping", until(lambda p=project: p.ssh(ping) == "y"))
        project.allow(protocol="tcp", port_range_min=80, port_range_max=80, remote_group_id=project.group.id)
        check("... and with a rule, its own neighbour", until(lambda p=project: p.web(NEIGHBOUR) == p.name))
        check("no way in from outside", output("curl", "-s", "-m", "2", f"http://{project.outside}") == "")
    check("a floating IP is closed to the other project as to anybody", one.web(two.outside) == "")
    two.allow(protocol="tcp", port_range_min=80, port_range_max=80)
    check("... and open to it with a rule", until(lambda: one.web(two.outside) == two.name))
    check("hairpin: its own floating IP", until(lambda: two.web(two.outside) == two.name))


def pairs(project):
    take = f"sudo ip addr add {VIRTUAL}/24 dev eth0; ping -c1 -W1 -I {VIRTUAL} {NEIGHBOUR} >/dev/null && echo y"
    check("a foreign source address is dropped", project.ssh(take) == "")
    project.allow(protocol="icmp")
    project.cloud.network.update_port(project.ports[0], allowed_address_pairs=[{"ip_address": VIRTUAL}])
    check("... and passes as allowed address pair", until(lambda: project.ssh(take) == "y", 20))


def stray_frames(project):
    def received():
        return int(project.ssh("cat /sys/class/net/eth0/statistics/rx_bytes", address=project.second))

    before = received()
    lost = "sudo ip neighbour replace 10.77.0.99 lladdr fa:16:3e:00:00:01 dev eth0"
    sent = project.ssh(f"{lost} && sudo ping -q -c100 -i0.01 -W1 -s1000 10.77.0.99")
    check("frames for a lost machine reach no other", "100 packets transmitted" in sent and received() - before < 50000)


def names(project):
    zone = project.cloud.dns.create_zone(name=project.name + ".test.", email="x@example.org")
    project.cloud.dns.create_recordset(zone, name=f"www.{project.name}.test.", type="A", records=["10.9.8.7"])
    ask = f"getent hosts www.{project.name}.test"
    check("names of Designate resolve inside", until(lambda: "10.9.8.7" in project.ssh(ask), 30))
    check("... and others do not", project.ssh("getent hosts www.example.org") == "")


def volumes(project):
    cloud, second = project.cloud, project.second

    def attach(volume, server):
        cloud.compute.create_volume_attachment(project.servers[server], volume_id=volume.id)
        return "/dev/disk/by-id/virtio-" + volume.id[:20]

    first = project.volume(size=1)
    disk = attach(first, 0)
    size = f"sudo blockdev --getsize64 {disk}"
    check("a volume is a disk of its server", until(lambda: project.ssh(size) == str(1 << 30)))
    check("... which stores", project.ssh(f"sudo mkfs.ext4 -q {disk} && {write(disk, 'kept')}") == "kept")
    cloud.block_storage.post(f"/volumes/{first.id}/action", json={"os-extend": {"new_size": 2}}, microversion="3.42")
    check("... and grows", until(lambda: project.ssh(size) == str(2 << 30)))
    snapshot = cloud.block_storage.create_snapshot(volume_id=first.id, is_forced=True)
    cloud.block_storage.wait_for_status(snapshot, "available", interval=1, wait=60)
    project.ssh("sudo umount /mnt")
    cloud.compute.delete(f"/servers/{project.servers[0].id}/os-volume_attachments/{first.id}")
    check("a detached volume is no disk", until(lambda: project.ssh(f"ls {disk}") == ""))
    attach(cloud.block_storage.wait_for_status(first, "available", interval=1, wait=60), 1)
    read = f"sudo mount {disk} /mnt && cat /mnt/file"
    check("... and has its data on the next server", until(lambda: project.ssh(read, address=second) == "kept"))
    copy = attach(project.volume(size=2, snapshot_id=snapshot.id), 0)
    check(
        "a snapshot of a mounted volume makes another", until(lambda: project.ssh(read.replace(disk, copy)) == "kept")
    )
    drive = "sudo mount -t ext2 /dev/disk/by-label/config-2 /media && cat /media/openstack/latest/meta_data.json"
    check("the config drive names its server", project.servers[0].id in project.ssh(drive))
    keystone = cloud.config.auth["auth_url"]
    check("servers reach the APIs at the same address", '"version"' in project.ssh("curl -s -m 5 " + keystone))


def write(disk, text):
    return f"sudo mount {disk} /mnt && echo {text} | sudo tee /mnt/file"


def balancer(project):
    """As Kubernetes' cloud controller makes one."""
    members = [{"address": address, "protocol_port": 80, "monitor_port": 80} for address in (FIRST, NEIGHBOUR)]
    monitor = {"type": "HTTP", "delay": 1, "timeout": 1, "max_retries": 1, "http_method": "GET", "url_path": "/"}
    pool = {
        "name": "web",
        "protocol": "TCP",
        "lb_algorithm": "ROUND_ROBIN",
        "members": members,
        "healthmonitor": monitor,
    }
    listener = {"protocol": "TCP", "protocol_port": 8080, "allowed_cidrs": ["203.0.113.253/32"], "default_pool": pool}
    body = {"name": "web", "vip_subnet_id": project.subnet.id, "provider": "amphora", "listeners": [listener]}
    api = project.cloud.load_balancer
    made = api.post("/lbaas/loadbalancers", json={"loadbalancer": body}).json()["loadbalancer"]
    made = api.wait_for_load_balancer(made["id"], interval=1, wait=120)
    address = project.floating_ip(made.vip_port_id)
    outside = f"http://{address}:8080"
    check("a load balancer serves", until(lambda: output("curl", "-s", "-m", "2", outside) == project.name))
    check("... whom it allows", project.ssh("curl -s -m 2 " + outside) == "")
    with socket.create_connection((address, 8080), timeout=10) as connection:
        api.delete_load_balancer(made, cascade=True)
        check_silent_end("lab-lb-" + made.id[:8], connection)


def check_silent_end(namespace, connection):
    check("... goes when it is deleted", until(lambda: not os.path.exists("/run/netns/" + namespace)))
    check("... and does not close the connection", not select.select([connection], [], [], 3)[0])


def page(address, source=OPERATOR6):
    """What this machine gets from a web server by IPv6."""
    return output("curl", "-s", "-m", "2", "--noproxy", "*", "--interface", source, f"http://[{address}]/")


def ipv6_of(project, port, subnet):
    fixed = project.cloud.network.get_port(port.id).fixed_ips
    return next((f["ip_address"] for f in fixed if f["subnet_id"] == subnet.id), None)


def ipv6_subnet(cloud, network, cidr, mode):
    modes = {"ipv6_address_mode": mode, "ipv6_ra_mode": mode} if mode else {}
    return cloud.network.create_subnet(network_id=network.id, ip_version=6, cidr=cidr, **modes)


def ipv6_behind_a_router(project):
    """Running servers get a subnet. Their port 80 is open to everybody by IPv4."""
    network, web = project.cloud.network, {"protocol": "tcp", "port_range_min": 80, "port_range_max": 80}
    subnet = ipv6_subnet(project.cloud, project.net, "2001:db8:77::/64", "slaac")
    network.add_interface_to_router(project.router, subnet_id=subnet.id)
    first, neighbour = (ipv6_of(project, port, subnet) for port in project.ports)
    check("a running server gets the address of a new SLAAC subnet", until(lambda: first in project.ssh("hostname -I")))

    def pings(address, source=first):
        return project.ssh(f"ping -c1 -W1 -I {source} {address} >/dev/null && echo y") == "y"

    check("... and reaches this machine through its router", until(lambda: pings(OPERATOR6), 20))
    check("rules for IPv4 open nothing for IPv6", page(first) == "" and not pings(neighbour))
    project.allow("IPv6", remote_ip_prefix="2001:db8:1::/48", **web)
    check("a rule for IPv6 lets its network in", until(lambda: page(first) == project.name, 20))
    check("... and nobody else", page(first, STRANGER6) == "" and project.web(f"[{neighbour}]") == "")
    project.allow("IPv6", remote_group_id=project.group.id, **web)
    check("a rule for a group lets its members in", until(lambda: project.web(f"[{neighbour}]") == project.name, 20))
    check("... and nobody else", page(first, STRANGER6) == "")
    project.allow("IPv6", protocol="ipv6-icmp")
    check("ping needs a rule of its own", until(lambda: pings(neighbour), 20))
    virtual = "2001:db8:77::200"
    project.ssh(f"sudo ip address add {virtual}/64 dev eth0 nodad preferred_lft 0")
    check("a foreign IPv6 source address is dropped", not pings(neighbour, virtual))
    network.update_port(project.ports[0], allowed_address_pairs=[{"ip_address": virtual}])
    check("... and passes as allowed address pair", until(lambda: pings(neighbour, virtual), 20))
    network.update_port(project.ports[1], security_groups=[], port_security_enabled=False)
    check("without port security everybody gets in", until(lambda: page(neighbour, STRANGER6) == project.name, 20))


def ipv6_of_a_provider(project):
    """A network without a router for each address mode, and a server in it."""
    admin, network = openstack.connect(cloud="lab-admin", api_timeout=TIMEOUT), project.cloud.network
    own = {"project_id": project.cloud.current_project_id, "is_router_external": True, "is_shared": True}
    for index, mode in enumerate(MODES):
        net = admin.network.create_network(name=f"{project.name}-{mode}", **own)
        four = network.create_subnet(network_id=net.id, ip_version=4, cidr=f"100.64.{90 + index}.0/24")
        six = ipv6_subnet(project.cloud, net, f"2001:db8:{90 + index}::/64", mode)
        asked = network.create_port(network_id=net.id, fixed_ips=[{"subnet_id": four.id}])
        is_automatic = mode in ("slaac", "dhcpv6-stateless")
        what = f"{mode or 'no mode'}: a port that asks for IPv4 gets {'also' if is_automatic else 'no'} IPv6"
        check(what, bool(ipv6_of(project, asked, six)) == is_automatic)
        project.ports.append(network.create_port(network_id=net.id, security_groups=[project.group.id]))
        server, address = project.server(-1), ipv6_of(project, project.ports[-1], six)
        check(
            "... the server of one that asks for nothing answers", until(lambda a=address: page(a) == project.name, 120)
        )
        check("... but not to a foreign address", page(address, STRANGER6) == "")
        project.cloud.compute.delete_server(server)


def loss(project):
    server = project.servers[0]
    with socket.create_connection((project.outside, 22), timeout=10) as connection:
        check("a server accepts a connection", connection.recv(1024).startswith(b"SSH-"))
        project.cloud.compute.delete_server(server)
        check_silent_end("lab-" + server.id[:8], connection)


def main():
    projects = []
    with tempfile.TemporaryDirectory() as folder:
        try:
            for name in ("one", "two"):
                projects.append(Project(f"selftest-{name}", folder))
            same_addresses(*projects)
            pairs(projects[0])
            stray_frames(projects[0])
            names(projects[1])
            volumes(projects[0])
            balancer(projects[1])
            ipv6_behind_a_router(projects[1])
            ipv6_of_a_provider(projects[1])
            loss(projects[0])
        finally:
            for name in ("one", "two"):
                subprocess.run([LAB + "/openstack/project.sh", "delete", f"selftest-{name}"], check=False)
    print(f"{len(failed)} failed")
    sys.exit(bool(failed))


if __name__ == "__main__":
    main()
