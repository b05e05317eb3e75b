"""What Nova and Neutron say exists."""

import os

import openstack

from changes import Changes

MICROVERSION = "2.90"
LISTS = {
    "ports": ("/ports", "ports"),
    "networks": ("/networks", "networks"),
    "subnets": ("/subnets", "subnets"),
    "routers": ("/routers", "routers"),
    "groups": ("/security-groups", "security_groups"),
    "fips": ("/floatingips", "floatingips"),
}
# "none": a server without a machine behind it.
KINDS = ("linux", "talos", "talosvm", "none")


class Cloud:
    def __init__(self):
        self.api = openstack.connect(cloud="lab-admin", api_timeout=float(os.environ["API_TIMEOUT"]))
        self.images, self.changes = {}, Changes()

    def observe(self):
        return {
            "servers": self.changes.read("nova", self.servers),
            **self.changes.read("neutron", self.networks),
        }

    def networks(self):
        found = {}
        for name, (path, key) in LISTS.items():
            answer = self.api.network.get(path)
            answer.raise_for_status()
            found[name] = answer.json()[key]
        return found

    def servers(self):
        found, first = [], "/servers/detail?all_tenants=1&limit=1000"
        url = first
        while url:
            answer = self.api.compute.get(url, microversion=MICROVERSION)
            answer.raise_for_status()
            page = answer.json()
            found += page["servers"]
            url = f"{first}&marker={found[-1]['id']}" if page.get("servers_links") else None
        return found

    def actions(self, server):
        """What was done to a server, latest first."""
        path = f"/servers/{server['id']}/os-instance-actions"
        return self.api.compute.get(path, microversion=MICROVERSION).json().get("instanceActions", [])

    def stop(self, server):
        self.api.compute.post(f"/servers/{server['id']}/action", json={"os-stop": None})

    def kind(self, server):
        """lab_machine of the server's metadata or of its image's properties, else by the image's name."""
        properties = self.image_properties(server)
        name = properties.get("name") or properties.get("image_name") or ""
        by_name = "talos" if name.startswith("talos") else "none" if name == "amphora" else "linux"
        kind = server["metadata"].get("lab_machine") or properties.get("lab_machine") or by_name
        return kind if kind in KINDS else "linux"

    def user(self, server):
        """Who logs in with the key pair, by the image's property that Glance knows for it; Debian's images have debian."""
        return self.image_properties(server).get("os_admin_user") or "debian"

    def image_properties(self, server):
        """Properties of the image that a server, or its boot volume, was made of."""
        try:
            if server["image"]:
                image = server["image"]["id"]
                if image not in self.images:
                    self.images[image] = self.api.image.get("/images/" + image).json()
                return self.images[image]
            volumes = server["os-extended-volumes:volumes_attached"]
            if volumes:
                volume = self.api.block_storage.get("/volumes/" + volumes[0]["id"]).json()["volume"]
                return volume.get("volume_image_metadata") or {}
        except (KeyError, ValueError):
            pass
        return {}

    def release(self, server):
        """What Talos the image has, by its properties: SCHEMATIC:VERSION; empty for the lab's own."""
        properties = self.image_properties(server)
        version = properties.get("os_version", "") if properties.get("os_distro") == "talos" else ""
        return version and f"{properties.get('lab_schematic', '')}:{version}"

    def waiting_service(self, server):
        """An extension service of the image that waits for a path: NAME PATH; empty if it has none."""
        return self.image_properties(server).get("lab_waiting_service", "")

    def hardware(self, server):
        """What a virtual machine of the server is made of."""
        attached = [self.volume(volume, server) for volume in volumes_of(server)]
        flavor = server["flavor"]
        return {
            "memory": flavor["ram"],
            "disk": flavor["disk"],
            "image": server["image"]["id"] if server["image"] else None,
            "volumes": sorted(attached, key=lambda volume: volume["device"]),
            "config_drive": bool(server["config_drive"]),
        }

    def volume(self, uuid, server):
        """A volume, and its name on a server, which it has once it is attached."""
        answer = self.api.block_storage.get("/volumes/" + uuid)
        answer.raise_for_status()
        volume = answer.json()["volume"]
        names = (a["device"] for a in volume["attachments"] if a["server_id"] == server["id"])
        return {"id": uuid, "device": next(names, None) or "", "is_shared": volume["multiattach"]}


def volumes_of(server):
    """IDs of the volumes that Nova has attached."""
    return [volume["id"] for volume in server["os-extended-volumes:volumes_attached"]]
