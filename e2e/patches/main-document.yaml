# Patches in the shapes of the manual of Talos 1.13. __tests__/support/patch-cases.ts says what the keys mean.
a sysctl:
  global: { machine: { sysctls: { vm.max_map_count: "262144" } } }
  worker has: { machine: { sysctls: { vm.max_map_count: "262144", user.max_user_namespaces: "11255" } } }
a kernel module:
  worker: { machine: { kernel: { modules: [{ name: nbd }] } } }
  worker has: { machine: { kernel: { modules: [{ name: nbd }] } } }
a mount of the kubelet:
  worker: &mount
    machine:
      kubelet:
        extraMounts: [{ destination: /var/lib/store, source: /var/lib/store, type: bind, options: [bind, rshared, rw] }]
  worker has: *mount
more pods on a node:
  global: &pods { machine: { kubelet: { extraConfig: { maxPods: 200 } } } }
  control plane has: *pods
name servers:
  global: &servers { machine: { network: { nameservers: [192.0.2.53] } } }
  worker has: *servers
a file below /var:
  worker: &file { machine: { files: [{ op: create, path: /var/etc/note, content: hello, permissions: 0o644 }] } }
  worker has: *file
containerd's own part of its configuration:
  global:
    &part { machine: { files: [{ op: create, path: /etc/cri/conf.d/20-customization.part, content: "[metrics]" }] } }
  worker has: *part
a file that is overwritten in /etc:
  worker: &over { machine: { files: [{ op: overwrite, path: /etc/nfsmount.conf, content: "[x]" }] } }
  worker has: *over
a new file in /etc:
  worker: { machine: { files: [{ op: create, path: /etc/note, content: hello }] } }
  refused: "path: Talos creates files below /var only"
  then: { worker: *file }
a new file in /etc that a later patch deletes:
  worker:
    - { machine: { files: [{ op: create, path: /etc/note, content: hello }] } }
    - { machine: { files: [{ path: /etc/note, $patch: delete }] } }
  worker lacks: /etc/note
the disk of the installation, which public patches nearly always name:
  global: &disk { machine: { install: { disk: /dev/vda } } }
  worker has: *disk
kernel arguments of the installation:
  global: { machine: { install: { extraKernelArgs: [quiet] } } }
  refused: put it into image.schematic
  then: { file: { image: { schematic: { kernelArgs: [quiet] } } } }
extensions of the installation:
  worker: { machine: { install: { extensions: [{ image: registry.example.org/iscsi:v1 }] } } }
  refused: "extensions: has no effect"
  then: { file: { image: { schematic: { extensions: [siderolabs/iscsi-tools] } } } }
an exemption from Pod Security beside kube-system:
  controlPlane:
    cluster:
      apiServer:
        {
          admissionControl:
            [{ name: PodSecurity, configuration: { exemptions: { namespaces: [kube-system, store] } } }],
        }
  control plane has: &exempt
    cluster:
      apiServer:
        {
          admissionControl:
            [{ name: PodSecurity, configuration: { exemptions: { namespaces: [kube-system, store] } } }],
        }
Pod Security deleted, and written anew with kube-system:
  controlPlane:
    - { cluster: { apiServer: { admissionControl: [{ name: PodSecurity, $patch: delete }] } } }
    - *exempt
  control plane has: *exempt
two patches that exempt the same namespace:
  controlPlane: [*exempt, *exempt]
  refused: "namespaces[1]: is in this list already"
  then: { controlPlane: *exempt }
Pod Security deleted:
  controlPlane: { cluster: { apiServer: { admissionControl: [{ name: PodSecurity, $patch: delete }] } } }
  control plane lacks: PodSecurity
the label that keeps control planes out of load balancers, deleted:
  controlPlane:
    &label { machine: { nodeLabels: { node.kubernetes.io/exclude-from-external-load-balancers: { $patch: delete } } } }
  control plane lacks: exclude-from-external
that label deleted on workers, which lack it:
  global: *label
  invalid: move it to the patches of the nodes that do
  then: { controlPlane: *label }
options of Flannel with its name:
  file: { cni: { kind: flannel } }
  controlPlane:
    &flannel { cluster: { network: { cni: { name: flannel, flannel: { kubeNetworkPoliciesEnabled: true } } } } }
  control plane has: *flannel
options of Flannel without its name:
  file: { cni: { kind: flannel } }
  global: &options { cluster: { network: { cni: { flannel: { kubeNetworkPoliciesEnabled: true } } } } }
  control plane has: *flannel
options of Flannel beside Cilium:
  controlPlane: *options
  refused: or set cni.kind
  then: { file: { cni: { kind: flannel } }, controlPlane: *options }
the usual patch for Cilium:
  global: &cilium { cluster: { network: { cni: { name: none } }, proxy: { disabled: true } } }
  control plane has: *cilium
a pod network from a URL:
  global: &custom { cluster: { network: { cni: { name: custom, urls: ["https://example.org/cni.yaml"] } } } }
  refused: to none for a pod network of your own
  then: { file: { cni: { kind: none } }, global: *custom }
pods on control planes, as the file says:
  file: &schedulable { controlPlane: { count: 3, flavor: m1.large, schedulable: true } }
  controlPlane: &allow { cluster: { allowSchedulingOnControlPlanes: true } }
  control plane has: *allow
pods on control planes, against the file:
  controlPlane: *allow
  refused: follows from controlPlane.schedulable
  then: { file: *schedulable }
a mode of kube-proxy beside Cilium:
  controlPlane: &mode { cluster: { proxy: { mode: nftables } } }
  refused: runs no kube-proxy; remove it
  then: {}
a mode of kube-proxy beside Flannel:
  file: { cni: { kind: flannel } }
  controlPlane: *mode
  control plane has: *mode
KubePrism deleted beside Cilium:
  global: &prism { machine: { features: { kubePrism: { $patch: delete } } } }
  refused: Cilium reaches the Kubernetes API through KubePrism
  then: { file: { cni: { cilium: { install: false } } }, global: *prism }
all features deleted beside Cilium:
  worker: { machine: { features: { $patch: delete } } }
  refused: 'features["$patch"]: Cilium reaches'
  then: {}
the kubelet's address from another site:
  global: { machine: { kubelet: { nodeIP: { validSubnets: [192.168.7.0/24] } } } }
  refused: the nodes are in 10.0.0.0/24
  then: { global: { machine: { kubelet: { nodeIP: { validSubnets: [10.0.0.0/24] } } } } }
the kubelet's address from anywhere but the network of the nodes:
  global: { machine: { kubelet: { nodeIP: { validSubnets: [0.0.0.0/0, "!10.0.0.0/8"] } } } }
  refused: the kubelet would find no address
  then: {}
a foreign subnet that a later patch adds the right one to:
  global: { machine: { kubelet: { nodeIP: { validSubnets: [192.168.7.0/24] } } } }
  controlPlane: &ours { machine: { kubelet: { nodeIP: { validSubnets: [10.0.0.0/8] } } } }
  worker: *ours
  worker has: { machine: { kubelet: { nodeIP: { validSubnets: [192.168.7.0/24, 10.0.0.0/8] } } } }
etcd's address from another site:
  controlPlane: { cluster: { etcd: { advertisedSubnets: [172.20.0.0/16] } } }
  refused: etcd would find no address
  then: { controlPlane: { cluster: { etcd: { advertisedSubnets: [10.0.0.0/24] } } } }
settings of etcd for all nodes:
  global: &etcd { cluster: { etcd: { extraArgs: { election-timeout: "5000" } } } }
  invalid: move it to patches.controlPlane
  then: { controlPlane: *etcd }
access of pods to the Talos API on all nodes:
  global:
    &access {
      machine:
        { features: { kubernetesTalosAPIAccess: { enabled: true, allowedKubernetesNamespaces: [kube-system] } } },
    }
  invalid: move it to patches.controlPlane
  then: { controlPlane: *access }
a key of the kubelet that Talos reserves:
  global: { machine: { kubelet: { extraConfig: { rotateCertificates: false } } } }
  invalid: rotateCertificates
  then: {}
RBAC of the Talos API turned off:
  global: { machine: { features: { rbac: false } } }
  refused: RBAC of the Talos API cannot be turned off
  then: {}
a config that is not stored:
  global: { persist: false }
  invalid: persist
  then: {}
stable host names of older clusters:
  global: { machine: { features: { stableHostname: true } } }
  invalid: hostname
  then: {}
a label with a blank:
  worker: { machine: { nodeLabels: { example.org/card: Model 40 } } }
  invalid: Model 40
  then: { worker: { machine: { nodeLabels: { example.org/card: Model-40 } } } }
a deletion that names no item:
  global: { machine: { seccompProfiles: [{ $patch: delete }] } }
  invalid: talosctl refuses this patch
  then: { global: { machine: { seccompProfiles: [{ name: audit.json, $patch: delete }] } } }
a deletion inside an item:
  global: { machine: { seccompProfiles: [{ name: audit.json, value: { $patch: delete } }] } }
  invalid: talosctl refuses this patch
  then: {}
an inline manifest:
  controlPlane:
    &shop {
      cluster:
        { inlineManifests: [{ name: shop, contents: "apiVersion: v1\nkind: Namespace\nmetadata: { name: shop }\n" }] },
    }
  control plane holds: "name: shop"
two inline manifests of one name:
  controlPlane: [*shop, *shop]
  invalid: duplicate
  then: { controlPlane: *shop }
an inline manifest in JSON:
  controlPlane:
    {
      cluster:
        {
          inlineManifests:
            [{ name: shop, contents: '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}' }],
        },
    }
  control plane holds: "name: shop"
an inline manifest in braces:
  controlPlane:
    {
      cluster:
        { inlineManifests: [{ name: shop, contents: "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}" }] },
    }
  refused: Talos reads document 1 of this manifest as JSON
  then: { controlPlane: *shop }
an inline manifest in braces after a first separator:
  controlPlane:
    {
      cluster:
        {
          inlineManifests:
            [{ name: shop, contents: "---\n{apiVersion: v1, kind: Namespace, metadata: {name: shop}}\n---\n# end\n" }],
        },
    }
  control plane holds: "name: shop"
an inline manifest whose second document has no kind:
  controlPlane:
    {
      cluster:
        { inlineManifests: [{ name: shop, contents: "apiVersion: v1\nkind: Namespace\n---\napiVersion: v1\n" }] },
    }
  refused: document 2 of this manifest has no kind
  then: { controlPlane: *shop }
an inline manifest that is not YAML:
  controlPlane: { cluster: { inlineManifests: [{ name: shop, contents: "apiVersion: v1\nkind: a: b\n" }] } }
  refused: line 2 in document 1 of this manifest is not valid YAML
  then: { controlPlane: *shop }
a password for a registry that nodes never ask:
  file:
    { registries: { docker.io: { mirrors: ["https://mirror.example.org"], fallback: false, credentialsFile: login } } }
  refused: move it to registries["mirror.example.org"].credentialsFile
  then:
    file:
      registries:
        docker.io: { mirrors: ["https://mirror.example.org"], fallback: false }
        mirror.example.org: { credentialsFile: login }
IPv6 in Cilium's values:
  file: { cni: { cilium: { values: { ipv6: { enabled: true } } } } }
  refused: or set another ipam.mode
  then: { file: { cni: { cilium: { values: { ipv6: { enabled: true }, ipam: { mode: cluster-pool } } } } } }
no IPv4 in Cilium's values:
  file: { cni: { cilium: { values: { ipv4: { enabled: false } } } } }
  refused: pods need IPv4
  then: {}
a capability of Cilium that Talos withholds:
  file: { cni: { cilium: { values: { securityContext: { capabilities: { ciliumAgent: [NET_ADMIN, SYS_MODULE] } } } } } }
  refused: Talos gives SYS_MODULE to no pod
  then: {}
a port in Cilium's values on which nothing listens:
  file: &port { cni: { cilium: { values: { k8sServicePort: 7446 } } } }
  refused: KubePrism listens on 7445
  then: { file: *port, global: { machine: { features: { kubePrism: { port: 7446 } } } } }
