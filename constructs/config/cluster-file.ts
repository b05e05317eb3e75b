/** Written by "npm run schema" from the sections in constructs/config; do not edit. */

import type { Json } from "../../runtime/common/json";

/** A cluster file. */
export interface ClusterFile {
  /** JSON Schema of this file, for editors. */
  readonly $schema?: string;
  /** Name of the cluster. The names of its resources begin with it. */
  readonly name: string;
  /** Domain of the cluster: its API is https://<name>.<domain>:6443. Required unless dns.kind is none. */
  readonly domain?: string;
  /** The nodes' operating system. */
  readonly talos?: TalosSection;
  /** Kubernetes on the nodes. */
  readonly kubernetes?: KubernetesSection;
  /** Image of the nodes: from Image Factory, or one of name, id and file. */
  readonly image?: ImageSection;
  /** Network of the nodes: one of name, id and create. */
  readonly network: NetworkSection;
  /** Load balancer of the Kubernetes API and the Talos API. */
  readonly loadBalancer: LoadBalancerSection;
  /** DNS records of the cluster's name. */
  readonly dns: DnsSection;
  /** Networks that may use the APIs and the nodes. */
  readonly access: AccessSection;
  /** The nodes that run etcd and the Kubernetes API. */
  readonly controlPlane: ControlPlaneSection;
  /** Pools of workers, by name. */
  readonly workers?: Readonly<Record<string, {
    /** Number of nodes. */
    readonly count: number;
    /** Flavor, by name or ID; a flavor without a disk needs rootVolume. */
    readonly flavor: string;
    /** Another image for these nodes, for example with the extensions for a GPU. Keys that you leave out are taken from the section image, except sha256. */
    readonly image?: {
      /** Schematic of Image Factory. */
      readonly schematic?: {
        /**
         * Official system extensions, for example siderolabs/qemu-guest-agent. Another order is another image.
         *
         * @default []
         */
        readonly extensions?: readonly string[];
        /**
         * Kernel arguments. Another order is another image.
         *
         * @default []
         */
        readonly kernelArgs?: readonly string[];
      };
      /** Existing image, by name. */
      readonly name?: string;
      /** Existing image, by ID. */
      readonly id?: string;
      /** Architecture of the nodes. */
      readonly architecture?: "amd64" | "arm64";
      /** Glance properties of an uploaded image. */
      readonly properties?: Readonly<Record<string, string>>;
      /** SHA-256 of the image, after decompression. */
      readonly sha256?: string;
    };
    /** Root disk as a volume instead of the flavor's local disk. */
    readonly rootVolume?: {
      /** Size in GiB. On nodes, the EPHEMERAL partition gets the space that the image does not need. */
      readonly sizeGiB: number;
      /**
       * Volume type.
       *
       * @default - the cloud's default volume type
       */
      readonly type?: string;
    };
    /**
     * Availability zones, over which the nodes are distributed in turn; empty for Nova's choice.
     *
     * @default []
     */
    readonly zones?: readonly string[];
    /** Additional metadata of the servers in Nova, besides cluster and pool. */
    readonly metadata?: Readonly<Record<string, string>>;
    /**
     * Data volumes of each node.
     *
     * @default []
     */
    readonly volumes?: readonly ({
      /** Name of the volume on the node, and part of its name in Cinder. */
      readonly name: string;
      /** Size in GiB. */
      readonly sizeGiB: number;
      /**
       * Type of new volumes.
       *
       * @default - the cloud's default volume type
       */
      readonly type?: string;
      /**
       * Availability zone of new volumes, if Cinder has other zones than Nova, for example nova.
       *
       * @default - the zone of the node
       */
      readonly zone?: string;
      /**
       * Filesystem that Talos creates on an empty volume and mounts at /var/mnt/<name>.
       *
       * @default - none, for pods or a storage system that use the disk itself
       */
      readonly filesystem?: "xfs" | "ext4";
      /**
       * Keep the volume and its data when it, its node or its pool is removed from this file, or the cluster is destroyed.
       *
       * @default true
       */
      readonly keep?: boolean;
    })[];
    /** Labels of the Kubernetes nodes. */
    readonly labels?: Readonly<Record<string, string>>;
    /** Annotations of the Kubernetes nodes. */
    readonly annotations?: Readonly<Record<string, string>>;
    /**
     * Taints, which a node gets when it joins; control planes also keep their own.
     *
     * @default []
     */
    readonly taints?: readonly ({
      /** Key, for example example.org/gpu. */
      readonly key: string;
      /**
       * Value.
       *
       * @default ""
       */
      readonly value?: string;
      /** Effect on pods without a toleration. */
      readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
    })[];
    /**
     * Additional security groups of the nodes, which must exist, by name or ID.
     *
     * @default []
     */
    readonly securityGroups?: readonly string[];
    /**
     * Allowed address pairs of the nodes' ports: networks with additional addresses that the nodes use, for example for MetalLB or for pods without a tunnel; /32 for one address.
     *
     * @default - pairs on the ports stay unchanged
     */
    readonly addressPairs?: readonly string[];
    /**
     * Additional existing networks of the nodes, for example for storage. Running nodes get them with their next server.
     *
     * @default []
     */
    readonly networks?: readonly ({
      /** Name of the network on the node; the port is called <node>-<name>. */
      readonly name: string;
      /**
       * Existing network, by name or ID.
       *
       * @default - the network with this name
       */
      readonly network?: string;
      /**
       * Subnet for new ports, by name or ID.
       *
       * @default - Neutron's choice
       */
      readonly subnet?: string;
      /**
       * true applies the nodes' security groups. false lets all traffic pass, which only the owner of the network may set. of-network makes ports without groups, for a network without port security.
       *
       * @default true
       */
      readonly portSecurity?: boolean | "of-network";
      /**
       * Type of the port: direct and macvtap are SR-IOV, which the hosts of the flavor must support.
       *
       * @default "normal"
       */
      readonly vnicType?: "normal" | "direct" | "macvtap";
    })[];
    /** Fixed addresses of nodes, for example { demo-general-1: 10.0.0.21 }, which only the owner of the network may set. Other nodes get Neutron's choice. */
    readonly addresses?: Readonly<Record<string, string>>;
    /**
     * Patches for these nodes, merged after those for all nodes and for the role.
     *
     * @default []
     */
    readonly patches?: readonly (string | Readonly<Record<string, Json>> | readonly Json[])[];
    /**
     * Names to skip, for example demo-general-1, so that one node can be removed while the others keep their names. count is still the number of nodes.
     *
     * @default []
     */
    readonly without?: readonly string[];
    /** Nodes to replace, one at a time: a new number gives a node a new server, for example { demo-general-1: 1 }, or { all: 1 } for the pool. Removing a line changes nothing. */
    readonly replace?: Readonly<Record<string, number>>;
    /**
     * Policy of the server groups; none for no group.
     *
     * @default "soft-anti-affinity"
     */
    readonly serverGroupPolicy?: "anti-affinity" | "soft-anti-affinity" | "affinity" | "soft-affinity" | "none";
    /**
     * Nodes that may be changed, replaced or unhealthy at once: a number, or a share such as 20%, rounded down but at least one. Disruption budgets apply too.
     *
     * @default 1
     */
    readonly maxUnavailable?: number | string;
  }>>;
  /** The pod network. */
  readonly cni?: CniSection;
  /** Registries of container images, by host and port, for example docker.io; "*" stands for all others. */
  readonly registries?: Readonly<Record<string, {
    /**
     * Mirrors, tried in this order; a path with /v2 is used unchanged.
     *
     * @default []
     */
    readonly mirrors?: readonly string[];
    /**
     * Use the registry itself for images that no mirror has.
     *
     * @default true
     */
    readonly fallback?: boolean;
    /** File with one line, user:password, read by the apply only. New content reaches running nodes with their next change, or at once if you rename the file. */
    readonly credentialsFile?: string;
  }>>;
  /** What is installed in Kubernetes besides the pod network, and follows this file. */
  readonly manifests?: ManifestsSection;
  /**
   * Load balancers and volumes that Kubernetes creates in the cloud.
   *
   * @default - none
   */
  readonly cloudProvider?: CloudProviderSection;
  /** Patches for Talos' machine config, merged in the order global, role, pool, node. */
  readonly patches?: PatchesSection;
  /**
   * Backups that run in the cluster.
   *
   * @default - none
   */
  readonly backup?: BackupSection;
  /**
   * Storage of OpenTofu's state.
   *
   * @default {"kind":"local"}
   */
  readonly state?: StateSection;
  /** Directories that the apply writes files to. */
  readonly directories?: DirectoriesSection;
  /** Seconds that an apply waits for a step before it fails. */
  readonly timeouts?: TimeoutsSection;
  /**
   * Refuse plans that destroy control planes, data volumes or the cluster; -var protect=false allows it once.
   *
   * @default - true while the file or the cluster has more than one control plane
   */
  readonly protect?: boolean;
  /** Changes that the commands review, plan and apply accept. tofu apply ignores it. */
  readonly review?: ReviewSection;
  /** Access to the cloud, and its limits. */
  readonly openstack?: OpenstackSection;
  /** Version constraints of the OpenTofu providers. */
  readonly providers?: ProvidersSection;
}

/** The nodes' operating system. */
export interface TalosSection {
  /**
   * Talos version. Running nodes are upgraded to the version that you write here. Name one for every new cluster: the default never changes, so that running clusters keep their version.
   *
   * @default "v1.13.9"
   */
  readonly version?: string;
  /**
   * Installer image for upgrades, without tag; with Image Factory also without the schematic, which is appended.
   *
   * @default - openstack-installer of image.factoryUrl; none with another image source
   */
  readonly installer?: string;
  /**
   * Pass the machine config on a config drive (64 KB) instead of by the metadata service alone (16 KB).
   *
   * @default true
   */
  readonly configDrive?: boolean;
  /**
   * Access of nodes and pods to OpenStack's metadata service, which holds the node's machine config. Running nodes get a written value with the next apply, and the default with the next change of their machine config.
   *
   * @default - blocked with a config drive and Talos 1.13 or newer, otherwise open
   */
  readonly metadataService?: "blocked" | "open";
  /**
   * NTP servers by name or address, or a clock of the hypervisor such as /dev/ptp0.
   *
   * @default - from DHCP, otherwise time.cloudflare.com
   */
  readonly timeServers?: readonly string[];
  /**
   * Let nodes find each other through discovery.talos.dev. Without it they reach the Kubernetes API only through the load balancer, and KubeSpan does not work.
   *
   * @default true
   */
  readonly discovery?: boolean;
  /**
   * PEM files with CAs that nodes trust besides the public ones.
   *
   * @default []
   */
  readonly trustedCAs?: readonly string[];
  /** HTTP proxy that nodes fetch images through. A change needs a reboot of running nodes. */
  readonly proxy?: {
    /** Proxy for http, for example http://proxy.example.org:3128. */
    readonly http?: string;
    /**
     * Proxy for https.
     *
     * @default - the proxy for http
     */
    readonly https?: string;
    /**
     * Additional names and addresses that nodes reach directly; a name includes its subdomains.
     *
     * @default []
     */
    readonly without?: readonly string[];
  };
  /**
   * Additional names and addresses in the certificates of the Talos API and the Kubernetes API, for example of a tunnel.
   *
   * @default []
   */
  readonly certificateNames?: readonly string[];
  /**
   * Encrypt root disks and controlPlane.etcdVolume with a key derived from the server's ID. Running nodes get it with their next server.
   *
   * @default false
   */
  readonly diskEncryption?: boolean;
  /**
   * Let a changed machine config reboot nodes, one at a time. Without it, a change that needs a reboot is refused.
   *
   * @default false
   */
  readonly allowReboots?: boolean;
}

/** Kubernetes on the nodes. */
export interface KubernetesSection {
  /**
   * Kubernetes version. A running cluster is upgraded to the version that you write here. Name one for every new cluster, as with Talos.
   *
   * @default "v1.36.3"
   */
  readonly version?: string;
  /**
   * Images of Kubernetes, without tags. To mirror registries, use `registries`.
   *
   * @default - ghcr.io/siderolabs/kubelet, and registry.k8s.io/kube-apiserver, kube-controller-manager, kube-scheduler and kube-proxy
   */
  readonly images?: {
    /**
     * Image of the kubelet.
     *
     * @default - ghcr.io/siderolabs/kubelet
     */
    readonly kubelet?: string;
    /**
     * Image of the API server.
     *
     * @default - registry.k8s.io/kube-apiserver
     */
    readonly apiServer?: string;
    /**
     * Image of the controller manager.
     *
     * @default - registry.k8s.io/kube-controller-manager
     */
    readonly controllerManager?: string;
    /**
     * Image of the scheduler.
     *
     * @default - registry.k8s.io/kube-scheduler
     */
    readonly scheduler?: string;
    /**
     * Image of kube-proxy.
     *
     * @default - registry.k8s.io/kube-proxy
     */
    readonly proxy?: string;
  };
  /** OpenID Connect issuer whose tokens the Kubernetes API accepts. */
  readonly oidc?: {
    /** URL of the issuer, as in its tokens. */
    readonly issuerUrl: string;
    /** Client ID that the tokens are issued for. */
    readonly clientId: string;
    /**
     * Claim with the user's name.
     *
     * @default - sub
     */
    readonly usernameClaim?: string;
    /**
     * Prefix of user names in Kubernetes; "-" for none.
     *
     * @default - the issuer; none for the claim email
     */
    readonly usernamePrefix?: string;
    /**
     * Claim with the user's groups.
     *
     * @default - none
     */
    readonly groupsClaim?: string;
    /**
     * Prefix of groups in Kubernetes.
     *
     * @default - none
     */
    readonly groupsPrefix?: string;
  };
  /**
   * Network of the pods.
   *
   * @default "10.244.0.0/16"
   */
  readonly podCidr?: string;
  /**
   * Network of the services.
   *
   * @default "10.96.0.0/12"
   */
  readonly serviceCidr?: string;
}

/** Image of the nodes: from Image Factory, or one of name, id and file. */
export interface ImageSection {
  /** Schematic of Image Factory. */
  readonly schematic?: {
    /**
     * Official system extensions, for example siderolabs/qemu-guest-agent. Another order is another image.
     *
     * @default []
     */
    readonly extensions?: readonly string[];
    /**
     * Kernel arguments. Another order is another image.
     *
     * @default []
     */
    readonly kernelArgs?: readonly string[];
  };
  /**
   * URL of Image Factory or of a mirror.
   *
   * @default - https://factory.talos.dev
   */
  readonly factoryUrl?: string;
  /**
   * Register the schematic before the download; false for a plain file mirror.
   *
   * @default - true
   */
  readonly registerSchematic?: boolean;
  /**
   * Format of the download; the provider unpacks compressed ones.
   *
   * @default - raw.xz
   */
  readonly format?: "raw.xz" | "raw.zst" | "raw.gz" | "raw" | "qcow2";
  /** Existing image, by name. */
  readonly name?: string;
  /** Existing image, by ID. */
  readonly id?: string;
  /** Raw image file to upload. */
  readonly file?: string;
  /** SHA-256 of the image, after decompression. No server boots from an image with another one. */
  readonly sha256?: string;
  /**
   * Accept a factoryUrl with plain http, which lets others on the path replace the image.
   *
   * @default false
   */
  readonly allowHttp?: boolean;
  /**
   * Architecture of the nodes.
   *
   * @default "amd64"
   */
  readonly architecture?: "amd64" | "arm64";
  /** Glance properties of an uploaded image, for example hw_qemu_guest_agent: 'yes'. */
  readonly properties?: Readonly<Record<string, string>>;
  /**
   * Visibility of an uploaded image.
   *
   * @default - private, for the project alone
   */
  readonly visibility?: "private" | "shared" | "community" | "public";
  /**
   * Hide an uploaded image in lists.
   *
   * @default - false
   */
  readonly hidden?: boolean;
  /**
   * Smallest disk for an uploaded image, in GiB.
   *
   * @default - none
   */
  readonly minDiskGiB?: number;
  /**
   * Compare the checksum after an upload; false for clouds that convert images, where it fails with "wrong checksum".
   *
   * @default true
   */
  readonly verifyChecksum?: boolean;
  /**
   * Keep an uploaded image when another one replaces it or the cluster is destroyed: nodes that booted from it may need it.
   *
   * @default true
   */
  readonly keep?: boolean;
}

/** Network of the nodes: one of name, id and create. */
export interface NetworkSection {
  /** Existing network, by name. */
  readonly name?: string;
  /** Existing network, by ID. */
  readonly id?: string;
  /** Addresses of an existing network, so that a synth reports overlaps with pods and services. */
  readonly cidr?: string;
  /**
   * Subnet of an existing network for new ports, by name or ID.
   *
   * @default - Neutron's choice
   */
  readonly subnet?: string;
  /** New network with a subnet and a router. */
  readonly create?: {
    /**
     * Network of the subnet.
     *
     * @default "10.0.0.0/24"
     */
    readonly cidr?: string;
    /** External network for the router and the floating IPs, by name or ID. */
    readonly externalNetwork: string;
    /**
     * Existing router, by name or ID; its gateway must be in externalNetwork.
     *
     * @default - a new one
     */
    readonly router?: string;
    /**
     * Name servers of the subnet.
     *
     * @default - Neutron's
     */
    readonly dnsServers?: readonly string[];
    /**
     * MTU of the network.
     *
     * @default - the cloud's
     */
    readonly mtu?: number;
    /**
     * Enable port security, which security groups need, on clouds that create networks without it, such as OVH and Selectel; false leaves it to the cloud.
     *
     * @default false
     */
    readonly portSecurity?: boolean;
  };
}

/** Load balancer of the Kubernetes API and the Talos API. */
export type LoadBalancerSection = {
  /**
   * Servers that run HAProxy.
   *
   * @default "haproxy"
   */
  readonly kind?: "haproxy";
  /**
   * Number of servers; with two or three, the APIs survive the loss of one.
   *
   * @default 1
   */
  readonly count?: 1 | 2 | 3;
  /**
   * Share one address, which moves to a working server. false gives each server its own address, and the cluster's name all of them, for networks where an address cannot move.
   *
   * @default - true with more than one server
   */
  readonly virtualAddress?: boolean;
  /** Flavor, by name or ID. */
  readonly flavor: string;
  /** Image with cloud-init and apt, by name or ID, for example debian-12. */
  readonly image: string;
  /** Existing key pair for the SSH user. */
  readonly keyPair: string;
  /**
   * SSH user that may use sudo without a password.
   *
   * @default "debian"
   */
  readonly sshUser?: string;
  /**
   * Private key for SSH.
   *
   * @default - the SSH agent and ssh's default keys
   */
  readonly sshPrivateKeyFile?: string;
  /** Jump host for SSH to the load balancer. */
  readonly bastion?: {
    /** Name or address. */
    readonly host: string;
    /**
     * SSH user.
     *
     * @default - sshUser
     */
    readonly user?: string;
    /**
     * SSH port.
     *
     * @default 22
     */
    readonly port?: number;
  };
  /** Root disk as a volume instead of the flavor's local disk. */
  readonly rootVolume?: {
    /** Size in GiB. On nodes, the EPHEMERAL partition gets the space that the image does not need. */
    readonly sizeGiB: number;
    /**
     * Volume type.
     *
     * @default - the cloud's default volume type
     */
    readonly type?: string;
  };
  /**
   * Availability zone.
   *
   * @default - Nova's choice
   */
  readonly zone?: string;
  /**
   * Availability zones, over which several servers are distributed in turn, instead of zone.
   *
   * @default []
   */
  readonly zones?: readonly string[];
  /**
   * Policy of the server group of several servers; none for no group.
   *
   * @default "anti-affinity"
   */
  readonly serverGroupPolicy?: "anti-affinity" | "soft-anti-affinity" | "affinity" | "soft-affinity" | "none";
  /**
   * Network of the load balancer, by name or ID.
   *
   * @default - the nodes'
   */
  readonly network?: string;
  /**
   * Serve the IPv6 networks of access too, with AAAA records. Its network must have both families; nodes keep to IPv4.
   *
   * @default - false
   */
  readonly ipv6?: boolean;
  /**
   * External network for its floating IP, by name or ID.
   *
   * @default - that of network.create; otherwise no floating IP
   */
  readonly floatingIpPool?: string;
  /**
   * Existing floating IP, which also stays when the cluster is destroyed.
   *
   * @default - a new one from floatingIpPool
   */
  readonly floatingIp?: string;
  /** Forward ports 80 and 443 to an ingress controller by TCP. */
  readonly ingress?: {
    /** Pool of workers with the ingress controller. */
    readonly pool: string;
    /**
     * Node port behind port 80.
     *
     * @default 30080
     */
    readonly httpNodePort?: number;
    /**
     * Node port behind port 443.
     *
     * @default 30443
     */
    readonly httpsNodePort?: number;
    /**
     * Send client addresses by the PROXY protocol, version 2, which the ingress controller must expect. Not with ovn, which keeps them.
     *
     * @default false
     */
    readonly proxyProtocol?: boolean;
    /**
     * Connections at a time on each of the two ports; others wait. HAProxy needs up to 33 kB of memory for each. Not with ovn.
     *
     * @default 4000
     */
    readonly maxConnections?: number;
    /**
     * Seconds after which an idle connection is closed. Not with ovn.
     *
     * @default 300
     */
    readonly idleSeconds?: number;
  };
  /**
   * Install security updates every day with unattended-upgrades, without reboots.
   *
   * @default true
   */
  readonly securityUpdates?: boolean;
  /**
   * Install HAProxy with apt; false for an image that contains it.
   *
   * @default true
   */
  readonly packages?: boolean;
} | {
  /** OpenStack's load balancer service. */
  readonly kind: "octavia";
  /**
   * Driver of Octavia: amphora runs load balancers as machines, ovn as flows of the network.
   *
   * @default "amphora"
   */
  readonly provider?: "amphora" | "ovn";
  /**
   * ID of an Octavia flavor, not one of Nova. It decides whether there are one or two amphorae.
   *
   * @default - the cloud's
   */
  readonly flavor?: string;
  /**
   * Availability zone of Octavia.
   *
   * @default - the cloud's
   */
  readonly zone?: string;
  /**
   * External network for its floating IP, by name or ID.
   *
   * @default - that of network.create; otherwise no floating IP
   */
  readonly floatingIpPool?: string;
  /**
   * Existing floating IP, which also stays when the cluster is destroyed.
   *
   * @default - a new one from floatingIpPool
   */
  readonly floatingIp?: string;
  /** Forward ports 80 and 443 to an ingress controller by TCP. */
  readonly ingress?: {
    /** Pool of workers with the ingress controller. */
    readonly pool: string;
    /**
     * Node port behind port 80.
     *
     * @default 30080
     */
    readonly httpNodePort?: number;
    /**
     * Node port behind port 443.
     *
     * @default 30443
     */
    readonly httpsNodePort?: number;
    /**
     * Send client addresses by the PROXY protocol, version 2, which the ingress controller must expect. Not with ovn, which keeps them.
     *
     * @default false
     */
    readonly proxyProtocol?: boolean;
    /**
     * Connections at a time on each of the two ports; others wait. HAProxy needs up to 33 kB of memory for each. Not with ovn.
     *
     * @default 4000
     */
    readonly maxConnections?: number;
    /**
     * Seconds after which an idle connection is closed. Not with ovn.
     *
     * @default 300
     */
    readonly idleSeconds?: number;
  };
} | {
  /** Your own load balancer, which forwards the ports by TCP. The apply prints the backends and waits for it. */
  readonly kind: "external";
  /** Addresses for clients, at least one of them IPv4. */
  readonly addresses: readonly string[];
  /**
   * Address for the nodes.
   *
   * @default - the first IPv4 address in addresses
   */
  readonly nodeAddress?: string;
  /** Networks from which the load balancer connects to the nodes. */
  readonly sources: readonly string[];
  /** Forward ports 80 and 443 to an ingress controller by TCP. */
  readonly ingress?: {
    /** Pool of workers with the ingress controller. */
    readonly pool: string;
    /**
     * Node port behind port 80.
     *
     * @default 30080
     */
    readonly httpNodePort?: number;
    /**
     * Node port behind port 443.
     *
     * @default 30443
     */
    readonly httpsNodePort?: number;
  };
} | {
  /** No load balancer: clients use the address of the only control plane, or one that several share. */
  readonly kind: "none";
  /**
   * Let control planes share an address, which Talos moves to a working one. The network must allow that, and the machine that applies must reach each control plane.
   *
   * @default false
   */
  readonly virtualAddress?: boolean;
  /**
   * External network for its floating IP, by name or ID.
   *
   * @default - that of network.create; otherwise no floating IP
   */
  readonly floatingIpPool?: string;
  /**
   * Existing floating IP, which also stays when the cluster is destroyed.
   *
   * @default - a new one from floatingIpPool
   */
  readonly floatingIp?: string;
};

/** DNS records of the cluster's name. */
export type DnsSection = {
  /** OpenStack's own DNS service. */
  readonly kind: "designate";
  /**
   * Label of an additional record *.<wildcard>.<name>.<domain>, for ingress.
   *
   * @default - none
   */
  readonly wildcard?: string;
  /**
   * Additional names of the APIs, for example api.example.org. They are in the certificates, and the apply waits for them. Records outside of the zone are yours to create.
   *
   * @default []
   */
  readonly names?: readonly string[];
  /**
   * Zone of the records.
   *
   * @default - the domain of the cluster
   */
  readonly zone?: string;
  /**
   * Time to live of the records, in seconds.
   *
   * @default 60
   */
  readonly ttl?: number;
} | {
  /** Dynamic updates by nsupdate, for BIND, Knot and PowerDNS. */
  readonly kind: "rfc2136";
  /**
   * Label of an additional record *.<wildcard>.<name>.<domain>, for ingress.
   *
   * @default - none
   */
  readonly wildcard?: string;
  /**
   * Additional names of the APIs, for example api.example.org. They are in the certificates, and the apply waits for them. Records outside of the zone are yours to create.
   *
   * @default []
   */
  readonly names?: readonly string[];
  /**
   * Zone of the records.
   *
   * @default - the domain of the cluster
   */
  readonly zone?: string;
  /**
   * Time to live of the records, in seconds.
   *
   * @default 60
   */
  readonly ttl?: number;
  /** Name server for the updates, host or host:port. */
  readonly server: string;
  /** TSIG key file as tsig-keygen writes it, read by the apply only. */
  readonly keyFile?: string;
} | {
  /** Your own program, for all other services. */
  readonly kind: "command";
  /**
   * Label of an additional record *.<wildcard>.<name>.<domain>, for ingress.
   *
   * @default - none
   */
  readonly wildcard?: string;
  /**
   * Additional names of the APIs, for example api.example.org. They are in the certificates, and the apply waits for them. Records outside of the zone are yours to create.
   *
   * @default []
   */
  readonly names?: readonly string[];
  /**
   * Zone of the records.
   *
   * @default - the domain of the cluster
   */
  readonly zone?: string;
  /**
   * Time to live of the records, in seconds.
   *
   * @default 60
   */
  readonly ttl?: number;
  /** The program, in the directory of this file or below. The apply runs it for each record, as docs/dns.md describes. */
  readonly script: string;
  /**
   * Time limit for one record, in seconds.
   *
   * @default 60
   */
  readonly callSeconds?: number;
} | {
  /** You create the records; the apply waits for them. */
  readonly kind: "external";
  /**
   * Label of an additional record *.<wildcard>.<name>.<domain>, for ingress.
   *
   * @default - none
   */
  readonly wildcard?: string;
  /**
   * Additional names of the APIs, for example api.example.org. They are in the certificates, and the apply waits for them. Records outside of the zone are yours to create.
   *
   * @default []
   */
  readonly names?: readonly string[];
} | {
  /** No name: clients use the address of the load balancer. */
  readonly kind: "none";
};

/** Networks that may use the APIs and the nodes. */
export interface AccessSection {
  /** Networks that may use the Kubernetes API (6443). */
  readonly kubernetesApi: readonly string[];
  /** Networks that may use the Talos API (50000). */
  readonly talosApi: readonly string[];
  /**
   * Networks that may connect to the load balancer by SSH.
   *
   * @default - those of talosApi
   */
  readonly ssh?: readonly string[];
  /** Networks that may use ports 80 and 443 of loadBalancer.ingress, and of the addresses that Cilium gives to Services; 0.0.0.0/0 for all. */
  readonly ingress?: readonly string[];
  /**
   * Additional ports between the nodes, for example of a storage system; those of Talos, Kubernetes and the pod network are always open.
   *
   * @default []
   */
  readonly nodes?: readonly ({
    /** Port, or the first of a range. */
    readonly port: number;
    /**
     * Last port of a range.
     *
     * @default - port
     */
    readonly endPort?: number;
    /**
     * Protocol.
     *
     * @default "tcp"
     */
    readonly protocol?: "tcp" | "udp";
  })[];
  /**
   * Networks that may use the node ports of Services (30000-32767), for example those of Octavia load balancers.
   *
   * @default []
   */
  readonly nodePorts?: readonly string[];
  /**
   * Additional traffic that the nodes accept, for example BGP, or IP in IP between them.
   *
   * @default []
   */
  readonly rules?: readonly ({
    /**
     * Nodes that accept the traffic.
     *
     * @default "nodes"
     */
    readonly to?: "nodes" | "controlPlanes" | "workers";
    /** Protocol, by name or number: 4 is IP in IP, 112 is VRRP. */
    readonly protocol: "tcp" | "udp" | "icmp" | number;
    /** Port of tcp or udp, or the first of a range. */
    readonly port?: number;
    /**
     * Last port of a range.
     *
     * @default - port
     */
    readonly endPort?: number;
    /**
     * Networks that the traffic comes from.
     *
     * @default - the nodes of the cluster
     */
    readonly from?: readonly string[];
  })[];
  /**
   * Let every node and pod read the metrics of etcd, kube-controller-manager, kube-scheduler, kube-proxy and node-exporter: see docs/monitoring.md. Those of etcd and node-exporter need no login.
   *
   * @default false
   */
  readonly monitoring?: boolean;
  /**
   * Accept networks larger than /8 (IPv6: /32), such as 0.0.0.0/0, for the APIs, SSH, node ports and rules.
   *
   * @default false
   */
  readonly allowWorld?: boolean;
}

/** The nodes that run etcd and the Kubernetes API. */
export interface ControlPlaneSection {
  /**
   * Number of nodes; it must be odd.
   *
   * @default 3
   */
  readonly count?: number;
  /** Flavor, by name or ID; a flavor without a disk needs rootVolume. */
  readonly flavor: string;
  /** Another image for these nodes, for example with the extensions for a GPU. Keys that you leave out are taken from the section image, except sha256. */
  readonly image?: {
    /** Schematic of Image Factory. */
    readonly schematic?: {
      /**
       * Official system extensions, for example siderolabs/qemu-guest-agent. Another order is another image.
       *
       * @default []
       */
      readonly extensions?: readonly string[];
      /**
       * Kernel arguments. Another order is another image.
       *
       * @default []
       */
      readonly kernelArgs?: readonly string[];
    };
    /** Existing image, by name. */
    readonly name?: string;
    /** Existing image, by ID. */
    readonly id?: string;
    /** Architecture of the nodes. */
    readonly architecture?: "amd64" | "arm64";
    /** Glance properties of an uploaded image. */
    readonly properties?: Readonly<Record<string, string>>;
    /** SHA-256 of the image, after decompression. */
    readonly sha256?: string;
  };
  /** Root disk as a volume instead of the flavor's local disk. */
  readonly rootVolume?: {
    /** Size in GiB. On nodes, the EPHEMERAL partition gets the space that the image does not need. */
    readonly sizeGiB: number;
    /**
     * Volume type.
     *
     * @default - the cloud's default volume type
     */
    readonly type?: string;
  };
  /**
   * Availability zones, over which the nodes are distributed in turn; empty for Nova's choice.
   *
   * @default []
   */
  readonly zones?: readonly string[];
  /** Additional metadata of the servers in Nova, besides cluster and pool. */
  readonly metadata?: Readonly<Record<string, string>>;
  /**
   * Data volumes of each node.
   *
   * @default []
   */
  readonly volumes?: readonly ({
    /** Name of the volume on the node, and part of its name in Cinder. */
    readonly name: string;
    /** Size in GiB. */
    readonly sizeGiB: number;
    /**
     * Type of new volumes.
     *
     * @default - the cloud's default volume type
     */
    readonly type?: string;
    /**
     * Availability zone of new volumes, if Cinder has other zones than Nova, for example nova.
     *
     * @default - the zone of the node
     */
    readonly zone?: string;
    /**
     * Filesystem that Talos creates on an empty volume and mounts at /var/mnt/<name>.
     *
     * @default - none, for pods or a storage system that use the disk itself
     */
    readonly filesystem?: "xfs" | "ext4";
    /**
     * Keep the volume and its data when it, its node or its pool is removed from this file, or the cluster is destroyed.
     *
     * @default true
     */
    readonly keep?: boolean;
  })[];
  /** Labels of the Kubernetes nodes. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Annotations of the Kubernetes nodes. */
  readonly annotations?: Readonly<Record<string, string>>;
  /**
   * Taints, which a node gets when it joins; control planes also keep their own.
   *
   * @default []
   */
  readonly taints?: readonly ({
    /** Key, for example example.org/gpu. */
    readonly key: string;
    /**
     * Value.
     *
     * @default ""
     */
    readonly value?: string;
    /** Effect on pods without a toleration. */
    readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
  })[];
  /**
   * Additional security groups of the nodes, which must exist, by name or ID.
   *
   * @default []
   */
  readonly securityGroups?: readonly string[];
  /**
   * Allowed address pairs of the nodes' ports: networks with additional addresses that the nodes use, for example for MetalLB or for pods without a tunnel; /32 for one address.
   *
   * @default - pairs on the ports stay unchanged
   */
  readonly addressPairs?: readonly string[];
  /**
   * Additional existing networks of the nodes, for example for storage. Running nodes get them with their next server.
   *
   * @default []
   */
  readonly networks?: readonly ({
    /** Name of the network on the node; the port is called <node>-<name>. */
    readonly name: string;
    /**
     * Existing network, by name or ID.
     *
     * @default - the network with this name
     */
    readonly network?: string;
    /**
     * Subnet for new ports, by name or ID.
     *
     * @default - Neutron's choice
     */
    readonly subnet?: string;
    /**
     * true applies the nodes' security groups. false lets all traffic pass, which only the owner of the network may set. of-network makes ports without groups, for a network without port security.
     *
     * @default true
     */
    readonly portSecurity?: boolean | "of-network";
    /**
     * Type of the port: direct and macvtap are SR-IOV, which the hosts of the flavor must support.
     *
     * @default "normal"
     */
    readonly vnicType?: "normal" | "direct" | "macvtap";
  })[];
  /** Fixed addresses of nodes, for example { demo-general-1: 10.0.0.21 }, which only the owner of the network may set. Other nodes get Neutron's choice. */
  readonly addresses?: Readonly<Record<string, string>>;
  /**
   * Patches for these nodes, merged after those for all nodes and for the role.
   *
   * @default []
   */
  readonly patches?: readonly (string | Readonly<Record<string, Json>> | readonly Json[])[];
  /**
   * Names to skip, for example demo-general-1, so that one node can be removed while the others keep their names. count is still the number of nodes.
   *
   * @default []
   */
  readonly without?: readonly string[];
  /** Nodes to replace, one at a time: a new number gives a node a new server, for example { demo-general-1: 1 }, or { all: 1 } for the pool. Removing a line changes nothing. */
  readonly replace?: Readonly<Record<string, number>>;
  /**
   * Policy of the server groups; none for no group.
   *
   * @default "anti-affinity"
   */
  readonly serverGroupPolicy?: "anti-affinity" | "soft-anti-affinity" | "affinity" | "soft-affinity" | "none";
  /** Separate volume for etcd, which is replaced with the server. It needs Talos 1.14; running nodes get it with their next server. */
  readonly etcdVolume?: {
    /** Size in GiB; it must differ from those of the data volumes. */
    readonly sizeGiB: number;
    /**
     * Volume type.
     *
     * @default - the cloud's default volume type
     */
    readonly type?: string;
  };
  /**
   * Let all pods run on control planes (allowSchedulingOnControlPlanes).
   *
   * @default false
   */
  readonly schedulable?: boolean;
}

/** The pod network. */
export interface CniSection {
  /**
   * Cilium, which replaces kube-proxy; the flannel of Talos; or none, to install your own.
   *
   * @default "cilium"
   */
  readonly kind?: "cilium" | "flannel" | "none";
  /**
   * Let the apply wait until every node is Ready; no effect with kind none.
   *
   * @default true
   */
  readonly waitForReady?: boolean;
  /** Installation of Cilium; no effect with another kind. */
  readonly cilium?: {
    /**
     * Install Cilium, and upgrade it when version or values change; false if another tool manages the Helm release, for example Flux.
     *
     * @default true
     */
    readonly install?: boolean;
    /**
     * Version of the chart. A running cluster is upgraded to the version that you write here, by one minor version at most.
     *
     * @default - the shipped version for a new cluster; the installed one for a running cluster
     */
    readonly version?: string;
    /**
     * Address of the chart, for clouds without internet; @sha256:… at its end pins its digest.
     *
     * @default - oci://quay.io/cilium/charts/cilium
     */
    readonly chart?: string;
    /**
     * Image with the program helm, for registries with their own build; it runs with cluster-admin rights, so pin its digest. A mirror needs no other image.
     *
     * @default - that of the shipped manifest
     */
    readonly helmImage?: string;
    /** Helm values, merged over those of the shipped manifest. */
    readonly values?: Readonly<Record<string, Json>>;
  };
}

/** What is installed in Kubernetes besides the pod network, and follows this file. */
export interface ManifestsSection {
  /**
   * Install an approver of the kubelets' serving certificates; without one, logs, exec and metrics fail.
   *
   * @default true
   */
  readonly kubeletServingCertApprover?: boolean;
  /**
   * Install metrics-server.
   *
   * @default true
   */
  readonly metricsServer?: boolean;
  /**
   * Accept plain http in extra, which lets others on the path replace the manifest.
   *
   * @default false
   */
  readonly allowHttp?: boolean;
  /**
   * URLs of additional manifests, which the control planes fetch. Use URLs that name a version, or pinned: a file that changes at the same URL is not applied again.
   *
   * @default []
   */
  readonly extra?: readonly string[];
  /**
   * Additional manifests with a checksum. They become part of the control planes' machine configs, which have a limit of 64 KiB.
   *
   * @default []
   */
  readonly pinned?: readonly {
    /** URL, fetched by the machine that applies. */
    readonly url: string;
    /** SHA-256 of the manifest. */
    readonly sha256: string;
  }[];
}

/**
 * Load balancers and volumes that Kubernetes creates in the cloud.
 *
 * @default - none
 */
export interface CloudProviderSection {
  /** Addresses for Services of type LoadBalancer. */
  readonly loadBalancers?: {
    /**
     * octavia creates a load balancer for each Service; with cilium workers answer for reserved addresses, where the cloud has no Octavia.
     *
     * @default "octavia"
     */
    readonly kind?: "octavia" | "cilium";
    /**
     * Only with cilium: number of addresses for Services, each with a floating IP if there is a floatingIpPool. Apply 0 before you remove this section.
     *
     * @default - 1
     */
    readonly addresses?: number;
    /**
     * External network for floating IPs, by name or ID.
     *
     * @default - that of loadBalancer, or of network.create; otherwise addresses of the nodes' network
     */
    readonly floatingIpPool?: string;
    /**
     * Subnet of floatingIpPool, by name or ID.
     *
     * @default - Neutron's choice
     */
    readonly floatingSubnet?: string;
    /**
     * Driver of Octavia. With ovn, access.nodePorts has to list the clients.
     *
     * @default - that of loadBalancer, or amphora
     */
    readonly provider?: "amphora" | "ovn";
    /**
     * ID of an Octavia flavor, not one of Nova.
     *
     * @default - the cloud's
     */
    readonly flavor?: string;
    /**
     * Availability zone of Octavia.
     *
     * @default - the cloud's
     */
    readonly zone?: string;
    /**
     * clouds.yaml with one entry, which has an application credential; read by the apply only.
     *
     * @default - a new one with few rights
     */
    readonly credentialsFile?: string;
  };
  /** Cinder volumes for claims, with snapshots. */
  readonly volumes?: {
    /**
     * StorageClasses, by name.
     *
     * @default {"cinder":{}}
     */
    readonly classes?: Readonly<Record<string, {
      /**
       * Volume type, by name or ID.
       *
       * @default - the cloud's
       */
      readonly type?: string;
      /**
       * Use it for claims that name no StorageClass.
       *
       * @default - true for the only one
       */
      readonly default?: boolean;
      /**
       * What happens to a volume when its claim is deleted.
       *
       * @default "Delete"
       */
      readonly reclaimPolicy?: "Delete" | "Retain";
      /**
       * File system of new volumes.
       *
       * @default "ext4"
       */
      readonly filesystem?: "ext4" | "xfs";
      /**
       * Availability zone in Cinder.
       *
       * @default - that of the node if Cinder has it too, or the cloud's
       */
      readonly zone?: string;
      /**
       * Zones in Nova whose nodes can attach these volumes, where Cinder calls them differently.
       *
       * @default - see zone
       */
      readonly nodeZones?: readonly string[];
    }>>;
    /**
     * Volumes for claims that a node can attach. With virtio-blk a server has up to 26 disks, with those of the node itself.
     *
     * @default 20
     */
    readonly maxPerNode?: number;
    /**
     * Install the snapshot controller; false if another storage driver brings it.
     *
     * @default true
     */
    readonly snapshotController?: boolean;
    /**
     * clouds.yaml with one entry, which has an application credential; read by the apply only.
     *
     * @default - a new one with few rights
     */
    readonly credentialsFile?: string;
  };
  /**
   * Any other number than before gives the cluster new application credentials.
   *
   * @default 0
   */
  readonly renewal?: number;
}

/** Patches for Talos' machine config, merged in the order global, role, pool, node. */
export interface PatchesSection {
  /**
   * Patches for all nodes.
   *
   * @default []
   */
  readonly global?: readonly (string | Readonly<Record<string, Json>> | readonly Json[])[];
  /**
   * Patches for control planes.
   *
   * @default []
   */
  readonly controlPlane?: readonly (string | Readonly<Record<string, Json>> | readonly Json[])[];
  /**
   * Patches for workers.
   *
   * @default []
   */
  readonly worker?: readonly (string | Readonly<Record<string, Json>> | readonly Json[])[];
  /**
   * Patch files with secrets, for all nodes, merged last and read by the apply only. New content reaches running nodes with their next change, or at once if you rename the file.
   *
   * @default []
   */
  readonly secret?: readonly string[];
  /** Patches for single nodes, by node name. */
  readonly nodes?: Readonly<Record<string, readonly (string | Readonly<Record<string, Json>> | readonly Json[])[] | undefined>>;
}

/**
 * Backups that run in the cluster.
 *
 * @default - none
 */
export interface BackupSection {
  /** Snapshots of etcd by a CronJob in the cluster. */
  readonly etcd?: {
    /**
     * Cron schedule of the snapshots, in UTC.
     *
     * @default "0 0,6,12,18 * * *"
     */
    readonly schedule?: string;
    /**
     * Number of snapshots in the store.
     *
     * @default 28
     */
    readonly keep?: number;
    /**
     * File with the password that encrypts the snapshots, read by the apply only.
     *
     * @default - no encryption
     */
    readonly encryptionKeyFile?: string;
    /** S3 store for the snapshots. */
    readonly s3: {
      /**
       * URL of another store than AWS, for example https://s3.example.org.
       *
       * @default - AWS
       */
      readonly endpoint?: string;
      /**
       * Region; other stores than AWS accept any value.
       *
       * @default "us-east-1"
       */
      readonly region?: string;
      /** Existing bucket. */
      readonly bucket: string;
      /**
       * Prefix of the objects' names.
       *
       * @default - <name>/etcd
       */
      readonly prefix?: string;
      /** AWS credentials file, read by the apply only. Its profile default may read, write, list and delete objects. */
      readonly credentialsFile: string;
    };
  };
}

/**
 * Storage of OpenTofu's state.
 *
 * @default {"kind":"local"}
 */
export type StateSection = {
  /** A file on the machine that applies. */
  readonly kind: "local";
  /**
   * State file.
   *
   * @default - terraform.<name>.tfstate
   */
  readonly path?: string;
  /**
   * Encryption of state and plan files by OpenTofu with a key from TF_ENCRYPTION; migrate also reads a state without encryption.
   *
   * @default "none"
   */
  readonly encryption?: "none" | "migrate" | "required";
} | {
  /** An object in an S3 store. */
  readonly kind: "s3";
  /**
   * URL of another store than AWS, for example https://s3.example.org.
   *
   * @default - AWS
   */
  readonly endpoint?: string;
  /** Bucket; npm run bucket creates it. */
  readonly bucket: string;
  /**
   * Name of the object.
   *
   * @default - <name>/terraform.tfstate
   */
  readonly key?: string;
  /**
   * Region; other stores than AWS accept any value.
   *
   * @default "us-east-1"
   */
  readonly region?: string;
  /**
   * Lock the state by a conditional write of <key>.tflock; the store must refuse a second one with 412.
   *
   * @default true
   */
  readonly lockFile?: boolean;
  /**
   * Put the bucket into the path of the URL instead of the host name.
   *
   * @default - true with an endpoint
   */
  readonly pathStyle?: boolean;
  /** Server-side encryption (SSE-S3); AWS only. */
  readonly encrypt?: boolean;
  /** KMS key for server-side encryption; AWS only. */
  readonly kmsKeyId?: string;
  /** Canned ACL; AWS only. */
  readonly acl?: string;
  /**
   * Encryption of state and plan files by OpenTofu with a key from TF_ENCRYPTION; migrate also reads a state without encryption.
   *
   * @default "none"
   */
  readonly encryption?: "none" | "migrate" | "required";
};

/** Directories that the apply writes files to. */
export interface DirectoriesSection {
  /**
   * Directory of secrets.yaml, talosconfig and the machine configs.
   *
   * @default - talosconfig/<name>
   */
  readonly talosconfig?: string;
  /**
   * Directory of the kubeconfigs.
   *
   * @default "kubeconfigs"
   */
  readonly kubeconfigs?: string;
}

/** Seconds that an apply waits for a step before it fails. */
export interface TimeoutsSection {
  /**
   * Download, unpack and upload an image; unpacked it has 4.5 GB.
   *
   * @default 3600
   */
  readonly image?: number;
  /**
   * Create, change or delete a load balancer of Octavia, or a part of it.
   *
   * @default 1800
   */
  readonly octavia?: number;
  /**
   * SSH and cloud-init of the load balancer.
   *
   * @default 600
   */
  readonly loadBalancer?: number;
  /**
   * The cluster's name resolves to the load balancer.
   *
   * @default 600
   */
  readonly dns?: number;
  /**
   * The Talos API of a control plane answers, or takes the snapshot of a restore; each has this long.
   *
   * @default 900
   */
  readonly talosApi?: number;
  /**
   * The Kubernetes API answers through the load balancer.
   *
   * @default 900
   */
  readonly kubernetesApi?: number;
  /**
   * All nodes are Ready; a changed node is healthy; a backup is done.
   *
   * @default 1200
   */
  readonly nodesReady?: number;
  /**
   * Pods leave a node before it reboots or is removed.
   *
   * @default 600
   */
  readonly drain?: number;
}

/** Changes that the commands review, plan and apply accept. tofu apply ignores it. */
export interface ReviewSection {
  /** Names, as the refusal prints them. Remove them after the apply. */
  readonly allow?: {
    /**
     * Servers that may be replaced, rebuilt, resized or destroyed; for nodes, prefer replace.
     *
     * @default []
     */
    readonly servers?: readonly string[];
    /**
     * Control planes that one apply may remove together with others.
     *
     * @default []
     */
    readonly controlPlanes?: readonly string[];
    /**
     * Data volumes that may be destroyed or replaced by empty ones, by name in Cinder.
     *
     * @default []
     */
    readonly volumes?: readonly string[];
    /**
     * Networks that may get access to the Kubernetes API or the Talos API.
     *
     * @default []
     */
    readonly apis?: readonly string[];
    /**
     * DNS records that may be removed, by name.
     *
     * @default []
     */
    readonly records?: readonly string[];
    /**
     * Resources by address, and patches by file, that may contain text that looks like a secret.
     *
     * @default []
     */
    readonly secrets?: readonly string[];
  };
}

/** Access to the cloud, and its limits. */
export interface OpenstackSection {
  /**
   * Entry of clouds.yaml.
   *
   * @default - OS_CLOUD, or the OS_* variables
   */
  readonly cloud?: string;
  /**
   * Region.
   *
   * @default - from the credentials
   */
  readonly region?: string;
  /**
   * Project that the credentials must belong to, by name or ID.
   *
   * @default - that of the first apply
   */
  readonly project?: string;
  /**
   * Region of Keystone, if the catalogue lists it in another one.
   *
   * @default - region
   */
  readonly keystoneRegion?: string;
  /**
   * Delete servers at once where Nova would keep them for a while, with the port that the node's next server needs; false for clouds that allow it to administrators only.
   *
   * @default - true for new servers; existing ones keep their value
   */
  readonly forceDelete?: boolean;
  /**
   * Detach ports before a server is deleted, for clouds that would delete them too, so that the node keeps its address. With it, a server on a dead hypervisor cannot be deleted.
   *
   * @default false
   */
  readonly detachPorts?: boolean;
  /**
   * Keep the volumes of Kubernetes' claims, and their snapshots, when the cluster is destroyed. The destroy lists them.
   *
   * @default true
   */
  readonly keepPersistentVolumes?: boolean;
  /**
   * Largest server group that the cloud accepts; larger pools get several groups.
   *
   * @default 5
   */
  readonly serverGroupSize?: number;
  /**
   * Additional tags for all resources that support them; false for clouds without tags.
   *
   * @default []
   */
  readonly tags?: readonly string[] | false;
  /** Settings of OpenTofu's provider. */
  readonly provider?: {
    /**
     * Retries of a request that the cloud rejects with 429 or does not answer.
     *
     * @default 5
     */
    readonly maxRetries?: number;
    /**
     * URLs of APIs, with their versions, where the catalogue is wrong.
     *
     * @default - from the catalogue
     */
    readonly endpoints?: {
      /** Nova. */
      readonly compute?: string;
      /** Neutron. */
      readonly network?: string;
      /** Glance. */
      readonly image?: string;
      /** Cinder. */
      readonly volume?: string;
      /** Designate. */
      readonly dns?: string;
      /** Octavia. */
      readonly loadBalancer?: string;
    };
  };
}

/** Version constraints of the OpenTofu providers. */
export interface ProvidersSection {
  /**
   * terraform-provider-openstack/openstack.
   *
   * @default "~> 3.4"
   */
  readonly openstack?: string;
  /**
   * hashicorp/null.
   *
   * @default "~> 3.2"
   */
  readonly null?: string;
}
