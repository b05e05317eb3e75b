#!/usr/bin/env python3
"""The images of Kubernetes' end-to-end tests, with Debian's programs in the place of Alpine's.

conformance.py ROOT PROGRAMS REGISTRY KUBERNETES TALOS_MINOR
                              writes them into the registry's folder, under the tags that the sources in the folder
                              KUBERNETES name. CoreDNS and etcd are those of that Talos.
"""

import pathlib
import re
import subprocess
import sys
import tarfile

import images
import layers

TAG = re.compile(r'configs\[(\w+)\] = Config\{list\.\w+, "([^"]+)", "([^"]+)"\}')
TOOLS = ("bash", "curl", "dig", "getent", "ip", "nc", "socat", "ss")
NGINX = b"""daemon off;
user nobody nobody;
pid /tmp/nginx.pid;
events {}
http { access_log /dev/stdout; server { listen 80; root /usr/share/nginx/html; } }
"""


def pack(root, files, texts=None):
    """A layer with all of busybox, unless a file has the name of one of its commands."""
    files = {**layers.with_libraries(root, "/bin/busybox"), **files}
    made = layers.Layer()
    for name in ("tmp", "root", "home", "mnt", "uploads", "var/lib/nginx", "var/log/nginx"):
        made.add(name, tarfile.DIRTYPE, mode=0o1777 if name == "tmp" else 0o755)
    accounts = {
        "etc/passwd": b"root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n",
        "etc/group": b"root:x:0:\nnobody:x:65534:\n",
    }
    for name, data in {**accounts, **(texts or {})}.items():
        made.add(name, data=data, mode=0o644)
    for target, source in sorted(files.items()):
        made.add(target.lstrip("/"), data=pathlib.Path(source).read_bytes())
    for name in subprocess.check_output(["chroot", root, "busybox", "--list"], text=True).split():
        if "/bin/" + name not in files:
            made.add("bin/" + name, tarfile.SYMTYPE, link="busybox")
    made.add("usr/bin", tarfile.SYMTYPE, link="../bin")
    return made.bytes()


def main(root, programs, registry, kubernetes, talos):
    source = pathlib.Path(kubernetes, "test/utils/image/manifest.go").read_text()
    refs = {name: f"{repository}:{tag}" for name, repository, tag in TAG.findall(source)}
    tools = layers.with_libraries(root, *(f"/bin/{name}" for name in TOOLS))
    with_dns = {**tools, "/coredns": f"{programs}/coredns-{talos}"}
    porter = {f"/localhost.{end}": f"{kubernetes}/test/images/agnhost/porter/localhost.{end}" for end in ("crt", "key")}
    agnhost = pack(root, {**with_dns, **porter, "/agnhost": f"{programs}/agnhost"})
    nginx = pack(
        root,
        layers.with_libraries(root, "/usr/sbin/nginx"),
        {"etc/nginx/nginx.conf": NGINX, "usr/share/nginx/html/index.html": b"Welcome to nginx!\n"},
    )
    busybox = pack(root, {})
    for name, raw, config in (
        ("Agnhost", agnhost, {"Entrypoint": ["/agnhost"], "Cmd": ["pause"]}),
        ("AgnhostPrev", agnhost, {"Entrypoint": ["/agnhost"], "Cmd": ["pause"]}),
        ("BusyBox", busybox, {"Cmd": ["sh"]}),
        ("GlibcDnsTesting", pack(root, with_dns), {"Cmd": ["bash"]}),
        ("Nginx", nginx, {"Cmd": ["/usr/sbin/nginx"]}),
        ("NginxNew", nginx, {"Cmd": ["/usr/sbin/nginx"]}),
    ):
        images.write(registry, "e2e-test-images/" + refs[name], raw, config)
    for ref, path, program in (
        (refs["Pause"], "/pause", "pause"),
        (refs["Etcd"], "/usr/local/bin/etcd", f"etcd-{talos}"),
        ("e2e-test-images/" + refs["APIServer"], "/sample-apiserver", "sample-apiserver"),
    ):
        images.write(registry, ref, layers.layer({path: f"{programs}/{program}"}, None), {"Entrypoint": [path]})


if __name__ == "__main__":
    main(*sys.argv[1:])
