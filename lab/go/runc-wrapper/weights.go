package main

import (
	"os"
	"path"
)

// All nodes share a few processors. While they unpack images and Cilium compiles, etcd's requests would time out, and the
// controller manager and the scheduler would lose their leases.
const controlPlaneShares = "8192"

// Twice a worker's, so that its other pods start no later than theirs.
const controlPlaneNodeShares = "2048"

// preferControlPlane gives etcd and the static pods of the control plane more weight than all else on their node.
func preferControlPlane(c map[string]any) {
	proc, _ := c["process"].(map[string]any)
	linux, _ := c["linux"].(map[string]any)
	cgroup, _ := linux["cgroupsPath"].(string)
	switch program(proc) {
	case "/usr/local/bin/etcd":
		// With cgroup v1, Talos' path is relative: etcd would compete with each thread of containerd.
		cgroup = "/etcd"
		linux["cgroupsPath"] = cgroup
		weigh("/", controlPlaneNodeShares)
	case "/usr/local/bin/kube-apiserver", "/usr/local/bin/kube-controller-manager", "/usr/local/bin/kube-scheduler":
		cgroup = path.Dir(cgroup) // the pod's
	default:
		return
	}
	weigh(cgroup, controlPlaneShares)
}

func weigh(cgroup, shares string) {
	folder := path.Join("/sys/fs/cgroup/cpu", cgroup)
	_ = os.Mkdir(folder, 0o755)
	if err := os.WriteFile(path.Join(folder, "cpu.shares"), []byte(shares), 0); err != nil {
		println(err.Error())
	}
}
