"""Disks of a virtual machine: its own, an overlay over the image that it began with, and the files of its volumes.

A volume that is attached while the machine runs is plugged in at once; one that is detached or extended stays as it is
until the next start.
"""

import os

import qmp
import volumes
from common import E, log, run

IMAGES = os.path.join(E["DATA"], "glance", "images")
SLOTS = 4  # for volumes that are attached later


def options(machine, hardware, drive):
    """What QEMU is told of the disks, the first being what it boots; drive is the folder of the config drive."""
    args = []
    for index, (path, kind, serial) in enumerate(disks(machine, hardware)):
        args += ["-drive", f"file={path},if=none,id=disk{index},format={kind},cache=unsafe,discard=unmap"]
        args += ["-device", f"virtio-blk-pci,drive=disk{index},serial={serial[:20]},bootindex={index}"]
    if hardware["config_drive"]:
        args += ["-drive", f"file={config_drive(machine, drive)},if=none,id=config,format=raw,media=cdrom,readonly=on"]
        # A CD-ROM, as Nova's. On SCSI, for which the initramfs has the modules.
        args += ["-device", "virtio-scsi-pci,id=scsi", "-device", "scsi-cd,bus=scsi.0,drive=config"]
    for slot in range(SLOTS):
        args += ["-device", f"pcie-root-port,id=slot{slot},chassis={slot + 1},slot={slot + 1}"]
    machine.save(slots=[])
    return args


def disks(machine, hardware):
    """Path, format and serial number of each disk."""
    found = []
    if hardware["image"]:
        found.append((overlay(machine.path("vm", "root"), hardware["image"], hardware["disk"]), "qcow2", "root"))
    return found + [(volumes.file_of(volume["id"]), "raw", volume["id"]) for volume in hardware["volumes"]]


def overlay(path, image, gib):
    """A disk over the image that it began with; one that is there already stays, and may grow."""
    disk = path + ".qcow2"
    if not os.path.exists(disk):
        # A name of its own, since the image may be deleted in Glance while the disk lives.
        if not os.path.exists(path + ".raw"):
            os.link(os.path.join(IMAGES, image), path + ".raw")
        backing = ["-b", path + ".raw", "-F", "raw"]
        run("qemu-img", "create", "-q", "-f", "qcow2", *backing, disk + ".new", f"{gib}G")
        os.rename(disk + ".new", disk)
    else:
        run("qemu-img", "resize", "-q", disk, f"{gib}G")
    return disk


def config_drive(machine, drive):
    """The ISO that Nova would have made of the same files."""
    iso = machine.path("vm", "config.iso")
    tree = os.path.dirname(os.path.dirname(drive))
    options = ("-ldots", "-allow-lowercase", "-allow-multidot", "-l", "-publisher", "lab", "-J", "-r")
    run("genisoimage", "-quiet", "-o", iso, *options, "-V", "config-2", tree)
    return iso


def has_new(machine, server):
    """Whether Nova has attached a volume since the machine started."""
    known = {volume["id"] for volume in machine.info["hardware"]["volumes"]}
    return any(volume["id"] not in known for volume in server["os-extended-volumes:volumes_attached"])


def attach(machine, hardware):
    """Plugs in the volumes that the machine did not have when it started."""
    known = {volume["id"] for volume in machine.info["hardware"]["volumes"]}
    for volume in hardware["volumes"]:
        if volume["id"] in known:
            continue
        slots = machine.info["slots"]
        if len(slots) == SLOTS:
            raise RuntimeError(
                f"volume {volume['id']} is the fifth that is attached since the start: stop the server first"
            )
        node = f"later{len(slots)}"
        file = {"driver": "file", "filename": volumes.file_of(volume["id"])}
        file["cache"] = {"direct": False, "no-flush": True}
        qmp.command(machine, "blockdev-add", driver="raw", file=file, discard="unmap", **{"node-name": node})
        device = {"driver": "virtio-blk-pci", "drive": node, "serial": volume["id"][:20], "bus": f"slot{len(slots)}"}
        qmp.command(machine, "device_add", **device)
        machine.save(slots=[*slots, volume["id"]])
        log(f"{machine.label()}: volume {volume['id']} is plugged in")
    machine.save(hardware=hardware)
