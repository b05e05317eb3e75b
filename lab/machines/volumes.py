"""Block devices of a container: volumes of Cinder and the config drive, under the names that udev gives them on KVM.

Each is a loop device on a link to its file, in the machine's folder disks/. So the kernel tells whose it is, also to
the next hypervisor. Virtual machines have disks of their own (vm_disks.py).
"""

import contextlib
import glob
import os
import stat

from common import E, log, log_once, read, reset_log, run

CONFIG_DRIVE = "config-2"  # its label


def file_of(volume):
    """Where Cinder's driver keeps its data."""
    return os.path.join(E["DATA"], "cinder", "volumes", volume)


def apply(machine, volumes, ask):
    """volumes: IDs of those that Nova has attached; ask: gives what Cinder says of one."""
    folder = machine.path("disks")
    os.makedirs(folder, exist_ok=True)
    desired = {*volumes, *([CONFIG_DRIVE] if machine.info.get("has_config_drive") else [])}
    have = set(os.listdir(folder))
    root = root_of(machine) if have != desired else None
    if root is None:
        return
    for name in have - desired:
        remove_names(root, name)
        detach(machine, name)
        log(f"{machine.label()}: {name} is detached")
    for name in desired - have:
        if name == CONFIG_DRIVE:
            attach(machine, root, name, config_drive(machine), "/dev/sr0", "--read-only")
            continue
        volume = ask(name)
        if volume["device"] and (volume["is_shared"] or is_free(name)):
            attach(machine, root, name, file_of(name), volume["device"])


def release(machine):
    """Detaches all of a machine that has ended."""
    for name in os.listdir(machine.path("disks")) if os.path.isdir(machine.path("disks")) else []:
        detach(machine, name)


def attach(machine, root, name, file, device, *options):
    # Under another name until it is there, so that the next hypervisor ends what this one has begun.
    unfinished = machine.path("disks", name + ".new")
    os.link(file, unfinished)
    loop = run("losetup", "--find", "--show", *options, unfinished).strip()
    remove_names(root, name)
    os.mknod(root + device, 0o660 | stat.S_IFBLK, os.stat(loop).st_rdev)
    os.makedirs(os.path.dirname(link_of(root, name)), exist_ok=True)
    os.symlink("../.." + device.removeprefix("/dev"), link_of(root, name))
    os.rename(unfinished, machine.path("disks", name))
    log(f"{machine.label()}: {name} is {device}")


def detach(machine, name):
    """A device that is still mounted somewhere goes with that mount."""
    for loop, file in loops():
        if file == machine.path("disks", name):
            run("losetup", "--detach", loop)
    os.unlink(machine.path("disks", name))


def loops():
    """Loop devices in use, with the path of their file."""
    for path in glob.glob("/sys/block/loop*/loop/backing_file"):
        yield "/dev/" + path.split("/")[3], read(path).strip()


def is_free(volume):
    """Whether no other server has the volume, or still has it mounted: two mounts destroy a file system."""
    if any(os.path.basename(file).startswith(volume) for _, file in loops()):
        log_once(volume, f"volume {volume}: waits until the server that had it has unmounted it")
        return False
    reset_log(volume)
    return True


def root_of(machine):
    """The root directory of the container as seen from here, as soon as it has one: that of its first process."""
    for pid in machine.pids():
        numbers = next((line.split()[1:] for line in read(f"/proc/{pid}/status").splitlines() if "NSpid" in line), [])
        root = f"/proc/{pid}/root"
        if len(numbers) == 2 and numbers[1] == "1" and not os.path.samefile(root, "/"):
            return root
    return None


def link_of(root, name):
    return f"{root}/dev/disk/" + (f"by-label/{name}" if name == CONFIG_DRIVE else f"by-id/virtio-{name[:20]}")


def remove_names(root, name):
    link = link_of(root, name)
    with contextlib.suppress(FileNotFoundError):
        # Not os.path.realpath: it would leave the container.
        os.unlink(os.path.join(os.path.dirname(link), os.readlink(link)))
        os.unlink(link)


def config_drive(machine):
    """An ext2 with the files of the ISO that Nova would have made: kernels without ISO 9660 run the lab, too."""
    image = machine.path("config-drive")
    with contextlib.suppress(FileNotFoundError):
        os.unlink(image)
    run("mke2fs", "-q", "-t", "ext2", "-L", CONFIG_DRIVE, "-d", machine.path("config"), image, "4M")
    return image
