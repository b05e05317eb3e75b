# Patches in the shapes of the manual of Talos 1.14; each document with a kind gets its apiVersion.
settings of the kubelet:
  global:
    {
      kind: KubeletConfig,
      config: { maxPods: 200 },
      extraArgs: { rotate-server-certificates: true, v: "2" },
      clusterDNS: [10.96.0.53],
    }
  worker has:
    { machine: { kubelet: { extraConfig: { maxPods: 200 }, extraArgs: { v: "2" }, clusterDNS: [10.96.0.53] } } }
an argument of the kubelet that renames the node:
  global: { kind: KubeletConfig, extraArgs: { hostname-override: other } }
  refused: "[0].extraArgs.hostname-override: nodes must have the names of their servers"
  then: {}
that argument in a document that stands alone:
  global:
    [{ machine: { kubelet: { $patch: delete } } }, { kind: KubeletConfig, extraArgs: { hostname-override: other } }]
  refused: "[1].extraArgs.hostname-override: nodes must have"
  then: {}
an image of the API server with another version:
  controlPlane: { kind: KubeAPIServerConfig, image: "registry.example.org/kube-apiserver:v1.35.0" }
  refused: "use kubernetes.images.apiServer: registry.example.org/kube-apiserver"
  then: { file: { kubernetes: { version: v1.37.3, images: { apiServer: registry.example.org/kube-apiserver } } } }
labels and annotations:
  worker: { kind: KubeNodeConfig, labels: { example.org/rack: r7 }, annotations: { example.org/owner: ops } }
  worker has: { machine: { nodeLabels: { example.org/rack: r7 }, nodeAnnotations: { example.org/owner: ops } } }
a taint of workers:
  worker: { kind: KubeNodeConfig, taints: { example.org/use: "batch:NoSchedule", example.org/spot: NoExecute } }
  worker has:
    machine:
      kubelet:
        extraConfig:
          registerWithTaints:
            [{ key: example.org/use, value: batch, effect: NoSchedule }, { key: example.org/spot, effect: NoExecute }]
a taint of all nodes, which workers override:
  global: { kind: KubeNodeConfig, taints: { example.org/use: "all:NoSchedule", example.org/spot: NoExecute } }
  worker: { kind: KubeNodeConfig, taints: { example.org/use: "web:NoSchedule", example.org/spot: { $patch: delete } } }
  control plane has: { machine: { nodeTaints: { example.org/use: "all:NoSchedule", example.org/spot: NoExecute } } }
  control plane lacks: registerWithTaints
  worker has:
    machine:
      kubelet: { extraConfig: { registerWithTaints: [{ key: example.org/use, value: web, effect: NoSchedule }] } }
  worker lacks: nodeTaints
a taint of control planes with a space in its value:
  controlPlane: { kind: KubeNodeConfig, taints: { example.org/use: "a b:NoSchedule" } }
  refused: a key and value as for a label; correct example.org/use
  then: {}
a taint of workers with an unknown effect:
  worker: { kind: KubeNodeConfig, taints: { example.org/use: "batch:Never" } }
  refused: each taint must be EFFECT or VALUE:EFFECT
  then: { worker: { kind: KubeNodeConfig, taints: { example.org/use: "batch:NoSchedule" } } }
a taint of control planes beside Talos' own:
  controlPlane:
    {
      kind: KubeNodeConfig,
      taints: { example.org/use: "a:NoSchedule", node-role.kubernetes.io/control-plane: NoSchedule },
    }
  control plane has:
    { machine: { nodeTaints: { example.org/use: "a:NoSchedule" } }, cluster: { allowSchedulingOnControlPlanes: false } }
the taint of control planes deleted:
  controlPlane:
    &untainted { kind: KubeNodeConfig, taints: { node-role.kubernetes.io/control-plane: { $patch: delete } } }
  refused: "taints: follows from controlPlane.schedulable"
  then: { file: { controlPlane: { count: 3, flavor: m1.large, schedulable: true } }, controlPlane: *untainted }
a label of control planes deleted:
  controlPlane:
    { kind: KubeNodeConfig, labels: { node.kubernetes.io/exclude-from-external-load-balancers: { $patch: delete } } }
  control plane lacks: exclude-from-external
a label that a worker may not set:
  worker: { kind: KubeNodeConfig, labels: { node-role.kubernetes.io/worker: "" } }
  refused: 'labels["node-role.kubernetes.io/worker"]: Kubernetes refuses'
  then: {}
the kubelet's subnet:
  global: { kind: KubeNodeConfig, nodeIP: { validSubnets: [10.0.0.0/16] } }
  worker has: { machine: { kubelet: { nodeIP: { validSubnets: [10.0.0.0/16] } } } }
an empty nodeIP, which leaves the node its own address:
  global: { kind: KubeNodeConfig, nodeIP: {} }
  worker has: { machine: { kubelet: { nodeIP: { validSubnets: [192.0.2.1/32] } } } }
the kubelet's subnet from another site:
  global: { kind: KubeNodeConfig, nodeIP: { validSubnets: [192.168.10.0/24] } }
  refused: "[0].nodeIP.validSubnets: the kubelet would find no address"
  then: {}
settings of the API server:
  controlPlane:
    {
      kind: KubeAPIServerConfig,
      apiPort: 6443,
      extraArgs: { event-ttl: 2h },
      env: { GOGC: "80" },
      resources: { requests: { memory: 1Gi } },
    }
  control plane has:
    {
      cluster:
        { apiServer: { extraArgs: { event-ttl: 2h }, env: { GOGC: "80" }, resources: { requests: { memory: 1Gi } } } },
    }
another name of the API server:
  controlPlane: { kind: KubeAPIServerConfig, certExtraSANs: [api.example.net] }
  control plane holds: "- api.example.net"
another port of the API server:
  controlPlane: { kind: KubeAPIServerConfig, apiPort: 8443 }
  refused: "apiPort: must be 6443"
  then: {}
startup probes of the API server:
  controlPlane: { kind: KubeAPIServerConfig, startupProbes: true }
  refused: "startupProbes: has no equivalent"
  then: {}
settings of the API server for workers:
  worker: &ttl { kind: KubeAPIServerConfig, extraArgs: { event-ttl: 2h } }
  refused: move it to patches.controlPlane
  then: { controlPlane: *ttl }
settings of the controller manager and the scheduler:
  controlPlane:
    - { kind: KubeControllerManagerConfig, extraArgs: { terminated-pod-gc-threshold: "50" } }
    - { kind: KubeSchedulerConfig, enabled: true, config: { percentageOfNodesToScore: 40 } }
  control plane has:
    cluster:
      {
        controllerManager: { extraArgs: { terminated-pod-gc-threshold: "50" } },
        scheduler: { config: { percentageOfNodesToScore: 40 } },
      }
no scheduler:
  controlPlane: { kind: KubeSchedulerConfig, enabled: false }
  refused: "enabled: every control plane must run it"
  then: {}
an exemption from Pod Security:
  controlPlane:
    {
      kind: KubeAdmissionControlConfig,
      name: PodSecurity,
      configuration: { exemptions: { namespaces: [kube-system, ceph] } },
    }
  control plane has:
    cluster:
      {
        apiServer:
          {
            admissionControl:
              [{ configuration: { defaults: { enforce: baseline }, exemptions: { namespaces: [kube-system, ceph] } } }],
          },
      }
the document of Pod Security deleted:
  controlPlane: { kind: KubeAdmissionControlConfig, name: PodSecurity, $patch: delete }
  control plane lacks: PodSecurity
an audit policy:
  controlPlane:
    {
      kind: KubeAuditPolicyConfig,
      configuration: { apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{ level: Request }] },
    }
  control plane has: { cluster: { apiServer: { auditPolicy: { rules: [{ level: Request }] } } } }
a webhook as an authorizer:
  controlPlane: { kind: KubeAuthorizerConfig, name: gate, type: Webhook, webhook: { timeout: 3s } }
  control plane has:
    { cluster: { apiServer: { authorizationConfig: [{ name: gate, type: Webhook, webhook: { timeout: 3s } }] } } }
OpenID Connect as a document:
  controlPlane: &jwt
    kind: KubeAuthenticationConfig
    configuration: { jwt: [{ issuer: { url: "https://id.example.org", audiences: [demo] } }] }
  control plane has:
    - *jwt
    - cluster:
        apiServer:
          extraArgs:
            authentication-config: &file /system/config/kubernetes/kube-apiserver/authentication-config.yaml
            anonymous-auth: "false"
that document with its argument:
  controlPlane: [*jwt, &argument { cluster: { apiServer: { extraArgs: { authentication-config: *file } } } }]
  control plane has: [*jwt, *argument]
  control plane lacks: anonymous-auth
that document with another file as the argument:
  controlPlane: [*jwt, { cluster: { apiServer: { extraArgs: { authentication-config: /var/auth.yaml } } } }]
  refused: has no effect unless cluster.apiServer.extraArgs.authentication-config is /system/
  then: { controlPlane: [*jwt, *argument] }
that document with an argument of OpenID Connect:
  controlPlane: [*jwt, { kind: KubeAPIServerConfig, extraArgs: { oidc-client-id: demo } }]
  refused: both this and cluster.apiServer.extraArgs.oidc-client-id
  then: { controlPlane: *jwt }
that document, deleted by a later patch:
  controlPlane: [*jwt, { kind: KubeAuthenticationConfig, $patch: delete }]
  control plane lacks: authentication-config
anonymous requests for the health of the API server:
  controlPlane: &anonymous
    kind: KubeAuthenticationConfig
    configuration: { anonymous: { enabled: true, conditions: [{ path: /livez }] } }
  control plane has: [*anonymous, &flagless { cluster: { apiServer: { extraArgs: { anonymous-auth: [] } } } }]
anonymous requests that a later document takes back:
  controlPlane: [*anonymous, *jwt]
  control plane has: { cluster: { apiServer: { extraArgs: { anonymous-auth: "false" } } } }
  control plane lacks: "anonymous:"
anonymous requests beside Talos' argument against them:
  controlPlane: [*anonymous, *argument]
  refused: set cluster.apiServer.extraArgs.anonymous-auth to []
  then: { controlPlane: [*anonymous, *argument, *flagless] }
a credential provider:
  worker:
    {
      kind: KubeCredentialProviderConfig,
      configuration:
        &providers {
          apiVersion: kubelet.config.k8s.io/v1,
          kind: CredentialProviderConfig,
          providers: [{ name: helper }],
        },
    }
  worker has: { machine: { kubelet: { credentialProviderConfig: *providers } } }
the usual documents for Cilium:
  global: [{ kind: KubeFlannelCNIConfig, $patch: delete }, { kind: KubeProxyConfig, enabled: false }]
  control plane has: { cluster: { network: { cni: { name: none } }, proxy: { disabled: true } } }
Flannel deleted, against the file:
  file: { cni: { kind: flannel } }
  global: &none { kind: KubeFlannelCNIConfig, $patch: delete }
  refused: contradicts cni.kind
  then: { file: { cni: { kind: none } }, global: *none }
network policies of Flannel:
  file: { cni: { kind: flannel } }
  controlPlane:
    &policies { kind: KubeFlannelCNIConfig, backendType: vxlan, backendPort: 4789, kubeNetworkPoliciesEnabled: true }
  control plane has: { cluster: { network: { cni: { name: flannel, flannel: { kubeNetworkPoliciesEnabled: true } } } } }
Flannel's document beside Cilium:
  controlPlane: *policies
  refused: "kind: contradicts cni.kind"
  then: { file: { cni: { kind: flannel } }, controlPlane: *policies }
Flannel without a tunnel:
  file: { cni: { kind: flannel } }
  controlPlane: { kind: KubeFlannelCNIConfig, backendType: host-gw }
  refused: must be vxlan
  then: { file: { cni: { kind: flannel } }, controlPlane: { kind: KubeFlannelCNIConfig } }
a configuration of kube-proxy:
  file: { cni: { kind: flannel } }
  controlPlane: { kind: KubeProxyConfig, config: { metricsBindAddress: "0.0.0.0:10249" } }
  refused: use its flags in extraArgs
  then:
    {
      file: { cni: { kind: flannel } },
      controlPlane: { kind: KubeProxyConfig, extraArgs: { metrics-bind-address: "0.0.0.0:10249" } },
    }
the networks of the file, with another domain and smaller ranges:
  global:
    {
      kind: KubeNetworkConfig,
      dnsDomain: demo.local,
      podSubnets: [10.244.0.0/16],
      serviceSubnets: [10.96.0.0/12],
      nodeCIDRMaskSizeIPv4: 25,
    }
  control plane has:
    {
      cluster:
        {
          network: { dnsDomain: demo.local, podSubnets: [10.244.0.0/16] },
          controllerManager: { extraArgs: { node-cidr-mask-size-ipv4: "25" } },
        },
    }
the default size of the nodes' ranges:
  global: { kind: KubeNetworkConfig, nodeCIDRMaskSizeIPv4: 0, nodeCIDRMaskSizeIPv6: 0 }
  control plane lacks: node-cidr-mask-size
ranges of nodes that are larger than the network of pods:
  global: { kind: KubeNetworkConfig, nodeCIDRMaskSizeIPv4: 8 }
  refused: "nodeCIDRMaskSizeIPv4: must be from 19 to 32 for 5 nodes"
  then: { global: { kind: KubeNetworkConfig, nodeCIDRMaskSizeIPv4: 19 } }
another network of pods:
  global: { kind: KubeNetworkConfig, podSubnets: [172.24.0.0/16] }
  refused: "[0].podSubnets: follows from kubernetes.podCidr"
  then: { file: { kubernetes: { version: v1.37.3, podCidr: 172.24.0.0/16 } } }
KubePrism on its usual port:
  global: { kind: KubePrismConfig, port: 7445 }
  worker has: { machine: { features: { kubePrism: { enabled: true, port: 7445 } } } }
KubePrism's document deleted beside Cilium:
  global: { kind: KubePrismConfig, $patch: delete }
  refused: Cilium reaches the Kubernetes API through KubePrism
  then: {}
access of pods to the Talos API:
  controlPlane: { kind: KubeTalosAPIAccessConfig, allowedRoles: [os:etcd:backup], allowedKubernetesNamespaces: [ops] }
  control plane has:
    {
      machine:
        { features: { kubernetesTalosAPIAccess: { enabled: true, allowedKubernetesNamespaces: [kube-system, ops] } } },
    }
another issuer of service accounts:
  controlPlane: &issuer { kind: KubeServiceAccountConfig, issuer: { issuerURL: &keys "https://keys.example.org" } }
  control plane has: { cluster: { apiServer: { extraArgs: { service-account-issuer: *keys, api-audiences: *keys } } } }
another issuer after audiences as an argument:
  controlPlane: [{ kind: KubeAPIServerConfig, extraArgs: { api-audiences: [vault] } }, *issuer]
  control plane has:
    { cluster: { apiServer: { extraArgs: { service-account-issuer: *keys, api-audiences: [vault] } } } }
more audiences of service accounts:
  controlPlane: { kind: KubeServiceAccountConfig, accepted: { audiences: [vault] } }
  refused: api-audiences in extraArgs of KubeAPIServerConfig
  then: { controlPlane: { kind: KubeAPIServerConfig, extraArgs: { api-audiences: ["https://demo:6443", vault] } } }
another key of service accounts:
  controlPlane: { kind: KubeServiceAccountConfig, issuer: { privateKey: other } }
  refused: "issuer.privateKey: comes from the cluster's secrets.yaml"
  then: {}
another CA of Kubernetes:
  controlPlane: { kind: KubeAPIServerCAConfig, issuingCA: { cert: other } }
  refused: "issuingCA: comes from the cluster's secrets.yaml"
  then: {}
another CA of the aggregator:
  controlPlane: { kind: KubeAggregatorCAConfig, issuingCA: { cert: other } }
  refused: "issuingCA: comes from the cluster's secrets.yaml"
  then: {}
another encryption of etcd:
  controlPlane: { kind: KubeEtcdEncryptionConfig, config: { resources: [] } }
  refused: "config: comes from the cluster's secrets.yaml"
  then: {}
another identity in discovery:
  global: { kind: DiscoveryIdentityConfig, clusterID: other }
  refused: "clusterID: comes from the cluster's secrets.yaml"
  then: {}
the name of the cluster, as the file says:
  global: { kind: KubeClusterConfig, clusterName: demo }
  control plane has: { cluster: { clusterName: demo } }
a second discovery service:
  global: &own { kind: DiscoveryServiceConfig, name: own, endpoint: "https://find.example.org/" }
  worker has: [*own, { kind: DiscoveryServiceConfig, name: default }]
a discovery service in place of the public one:
  global: [{ kind: DiscoveryServiceConfig, name: default, $patch: delete }, *own]
  worker lacks: discovery.talos.dev
a discovery service, against the file:
  file: { talos: { version: v1.14.1, discovery: false } }
  global: *own
  refused: is also set by talos.discovery
  then: { global: *own }
the host's DNS with name servers:
  global:
    {
      kind: ResolverConfig,
      hostDNS: { enabled: true, resolveMemberNames: true },
      nameservers: [{ address: 192.0.2.53 }],
    }
  worker has:
    - { machine: { features: { hostDNS: { enabled: true, resolveMemberNames: true } } } }
    - { kind: ResolverConfig, nameservers: [{ address: 192.0.2.53 }] }
the host's DNS as a document, where a patch deletes the key:
  global:
    [
      { machine: { features: { hostDNS: { $patch: delete } } } },
      &dns { kind: ResolverConfig, hostDNS: { enabled: true, forwardKubeDNSToHost: true } },
    ]
  worker has: *dns
name servers in both forms:
  global:
    [
      { machine: { network: { nameservers: [192.0.2.53] } } },
      &resolver { kind: ResolverConfig, nameservers: [{ address: 192.0.2.54 }] },
    ]
  invalid: "(patches.global[1]): talosctl refuses this patch"
  then: { global: *resolver }
a disk to install on:
  global: { kind: UnattendedInstallConfig, provisioning: { diskSelector: { match: disk.size > 0u } } }
  refused: servers boot from an installed image; remove the document
  then: {}
generated host names:
  global: { kind: HostnameConfig, auto: stable }
  refused: "auto: has no effect"
  then: {}
no CoreDNS, on all nodes:
  global: &coredns { kind: KubeCoreDNSConfig, enabled: false }
  invalid: move it to patches.controlPlane
  then: { controlPlane: *coredns }
a volume without a size:
  worker: { kind: UserVolumeConfig, name: data, provisioning: { diskSelector: { match: "!system_disk" } } }
  invalid: min size or max size
  then:
    {
      worker:
        {
          kind: UserVolumeConfig,
          name: data,
          provisioning: { diskSelector: { match: "!system_disk" }, minSize: 1GiB },
        },
    }
a volume that a later patch completes:
  worker:
    - { kind: UserVolumeConfig, name: data, provisioning: { diskSelector: { match: "!system_disk" } } }
    - &size {
        kind: UserVolumeConfig,
        name: data,
        provisioning: { diskSelector: { match: "!system_disk" }, minSize: 1GiB },
      }
  worker has: *size
an option for a volume of the file:
  file:
    { workers: { general: { count: 2, flavor: m1.large, volumes: [{ name: data, sizeGiB: 10, filesystem: xfs }] } } }
  worker: &quota { kind: UserVolumeConfig, name: data, filesystem: { projectQuotaSupport: true } }
  worker has: *quota
  worker holds: disk.serial.contains
a duration in days:
  global: { kind: FilesystemTrimConfig, interval: 7d }
  invalid: 7d
  then: { global: { kind: FilesystemTrimConfig, interval: 168h } }
a sysctl, a kernel module and a time server as documents:
  global: &three
    - { kind: SysctlConfig, params: { vm.swappiness: "10" } }
    - { kind: KernelModuleConfig, name: nbd }
    - { kind: TimeSyncConfig, ntp: { servers: [time.example.org] } }
  worker has: *three
a manifest in braces as a document:
  controlPlane: { kind: KubeInlineManifestConfig, name: shop, manifest: "{apiVersion: v1, kind: Namespace}" }
  refused: "manifest: Talos reads document 1"
  then: { controlPlane: { kind: KubeInlineManifestConfig, name: shop, manifest: "apiVersion: v1\nkind: Namespace\n" } }
a manifest with the name of a shipped one:
  controlPlane:
    &metrics { kind: KubeInlineManifestConfig, name: metrics-server, manifest: "apiVersion: v1\nkind: Namespace\n" }
  refused: "set manifests.metricsServer: false"
  then: { file: { manifests: { metricsServer: false } }, controlPlane: *metrics }
a document of 1.14 for Talos 1.13:
  file: { talos: { version: v1.13.9 }, kubernetes: { version: v1.36.3 } }
  global: &pods { kind: KubeletConfig, config: { maxPods: 200 } }
  refused: upgrade talos.version first
  then: { global: *pods }
a firewall without rules:
  global: &block { kind: NetworkDefaultActionConfig, ingress: block }
  refused:
    - closes 50000/tcp, 6443/tcp, 50001/tcp, 2379/tcp, 2380/tcp, 10250/tcp, 8472/udp on control planes
    - closes 50000/tcp, 10250/tcp, 8472/udp on workers
  then:
    global: &open
      - *block
      - &tcp {
          kind: NetworkRuleConfig,
          name: tcp,
          portSelector: { protocol: tcp, ports: [50000, 10250] },
          ingress: [{ subnet: 10.0.0.0/24 }],
        }
      - {
          kind: NetworkRuleConfig,
          name: udp,
          portSelector: { protocol: udp, ports: [8472] },
          ingress: [{ subnet: 10.0.0.0/24 }],
        }
    controlPlane:
      &control {
        kind: NetworkRuleConfig,
        name: control,
        portSelector: { protocol: tcp, ports: [6443, 50001, 2379-2380] },
        ingress: [{ subnet: 10.0.0.0/24 }],
      }
a firewall with Cilium's port beside Flannel:
  file: { cni: { kind: flannel } }
  global: *open
  controlPlane: *control
  refused: [closes 4789/udp on control planes, closes 4789/udp on workers]
  then: { global: *open, controlPlane: *control }
a firewall whose rule a later patch deletes:
  global: *open
  controlPlane: *control
  worker: { kind: NetworkRuleConfig, name: tcp, $patch: delete }
  refused: closes 50000/tcp, 10250/tcp on workers
  then: { global: *open, controlPlane: *control }
a rule that keeps the Talos API to another site:
  global:
    {
      kind: NetworkRuleConfig,
      name: apid,
      portSelector: { protocol: tcp, ports: [50000] },
      ingress: [{ subnet: 172.20.0.0/24 }],
    }
  refused: add 10.0.0.0/24 as a subnet
  then:
    global:
      {
        kind: NetworkRuleConfig,
        name: apid,
        portSelector: { protocol: tcp, ports: [50000] },
        ingress: [{ subnet: 172.20.0.0/24 }, { subnet: 10.0.0.0/24 }],
      }
a rule for a port that the cluster does not need:
  global:
    &other {
      kind: NetworkRuleConfig,
      name: exporter,
      portSelector: { protocol: tcp, ports: [9100] },
      ingress: [{ subnet: 172.20.0.0/24 }],
    }
  worker has: *other
