import type { ClusterFile } from "../constructs/config/cluster";
import { good } from "./config/good";
import { buildPool } from "./support/clusters";
import { listAddresses, buildFile, loadFileAt, synthCluster } from "./support/synth";

const synthAddresses = (changes: Partial<ClusterFile>) => listAddresses(synthCluster(buildFile(changes)));

// Addresses are a contract, since existing states contain them. A change needs moveFromId() in the same commit.
test("the resource addresses of the shipped cluster file stay the same", () => {
  expect(listAddresses(synthCluster(loadFileAt("cluster.yaml"))).join("\n")).toMatchInlineSnapshot(`
    "data.openstack_dns_zone_v2.cluster_dns_zone_594E6F79
    data.openstack_identity_auth_scope_v3.cluster_cloud_EEE419A2
    data.openstack_networking_network_v2.cluster_api_floating-ip-pool_B0B56750
    data.openstack_networking_network_v2.cluster_network_external_73C8AE09
    data.openstack_networking_port_ids_v2.cluster_guard_control-planes_D0ED4955
    data.openstack_networking_port_ids_v2.cluster_guard_orphans_ports_29CEFB14
    data.openstack_networking_subnet_ids_v2.cluster_guard_orphans_subnets_248E063B
    local.api_endpoint
    local.cluster_cloud_region_C382A8BA
    local.cluster_configs_all_endpoint-address_29980811
    local.cluster_configs_all_sans_5E913DE5
    local.cluster_configs_list_endpoint-addresses_8E4AC295
    local.cluster_configs_list_sans_E80B222E
    local.cluster_configs_role-patches-controlplane_F9636AC8
    local.cluster_configs_role-patches-worker_FD8CE3BE
    local.cluster_fqdn
    local.cluster_guard_facts_today_DC19B6BE
    local.cluster_guard_orphans_elsewhere_A4772432
    local.cluster_guard_orphans_new-ports_765CC4C2
    local.cluster_guard_orphans_new-subnets_567DD929
    local.cluster_load-balancer_haproxy-cfg_CB6DC93F
    local.cluster_load-balancer_haproxy-routes_8180A210
    local.cluster_nodes_2A1CF4D2
    local.cluster_rollout_input_00F6A8F4
    local.cluster_rollout_marks_70EF581C
    local.cluster_rollout_states_7C79972B
    local.cluster_servers_82FC51A9
    local.lb_ip
    null_resource.a_records
    null_resource.apply_haproxy_config
    null_resource.cluster_changed-nodes_2EA2E92E
    null_resource.cluster_checkpoint_C0BC1660
    null_resource.cluster_configs_control-plane_0_0B73EC74
    null_resource.cluster_configs_control-plane_1_E552B171
    null_resource.cluster_configs_control-plane_2_DDBAFDB2
    null_resource.cluster_configs_general_0_FE2BD233
    null_resource.cluster_configs_general_1_171F9972
    null_resource.etcd_backup
    null_resource.nodes_ready
    null_resource.rollout
    null_resource.talos_bootstrap
    null_resource.talos_secrets
    openstack_compute_instance_v2.cluster_load-balancer_9630787B
    openstack_compute_instance_v2.cluster_pools_control-plane_0_1E0F0425
    openstack_compute_instance_v2.cluster_pools_control-plane_1_9E6CCAA6
    openstack_compute_instance_v2.cluster_pools_control-plane_2_6ED73134
    openstack_compute_instance_v2.cluster_pools_general_0_9AB2A377
    openstack_compute_instance_v2.cluster_pools_general_1_E87798A0
    openstack_compute_servergroup_v2.cluster_pools_control-plane_groups_0_7AABA90A
    openstack_compute_servergroup_v2.cluster_pools_general_groups_0_E1D3F117
    openstack_dns_recordset_v2.cluster_dns_record_7CF1C743
    openstack_images_image_v2.cluster_image_D3F76095
    openstack_networking_floatingip_v2.cluster_api_floating-ip_28F0740F
    openstack_networking_network_v2.cluster_network_48CBFB31
    openstack_networking_port_v2.cluster_api_port_BA1F49A3
    openstack_networking_port_v2.cluster_pools_control-plane_0_port_699A21B4
    openstack_networking_port_v2.cluster_pools_control-plane_1_port_5CEA32CA
    openstack_networking_port_v2.cluster_pools_control-plane_2_port_DFA5302B
    openstack_networking_port_v2.cluster_pools_general_0_port_909ABB37
    openstack_networking_port_v2.cluster_pools_general_1_port_1A020564
    openstack_networking_router_interface_v2.cluster_network_interface_E205306E
    openstack_networking_router_v2.cluster_network_router_8E693690
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_egress-any-ipv4_F3046C41
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_egress-any-ipv6_DC839EB3
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_ingress-etcd-control-plane_62AA444B
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_ingress-kubernetes-api-load-balancer_D4CA43EB
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_ingress-kubernetes-api-nodes_7C187B5E
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_ingress-talos-api-load-balancer_91A0283F
    openstack_networking_secgroup_rule_v2.cluster_security-groups_control-plane_ingress-trustd-nodes_7B12DBED
    openstack_networking_secgroup_rule_v2.cluster_security-groups_load-balancer_egress-any-ipv4_0859F05C
    openstack_networking_secgroup_rule_v2.cluster_security-groups_load-balancer_egress-any-ipv6_2F1DB056
    openstack_networking_secgroup_rule_v2.cluster_security-groups_load-balancer_ingress-kubernetes-api-192-0-2-0-24_94EE887C
    openstack_networking_secgroup_rule_v2.cluster_security-groups_load-balancer_ingress-kubernetes-api-nodes_F61C77EA
    openstack_networking_secgroup_rule_v2.cluster_security-groups_load-balancer_ingress-ssh-192-0-2-0-24_4B30CC81
    openstack_networking_secgroup_rule_v2.cluster_security-groups_load-balancer_ingress-talos-api-192-0-2-0-24_6DFA468D
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_egress-any-ipv4_46CD331A
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_egress-any-ipv6_D66B03B8
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_ingress-cilium-health-nodes_C9A8215A
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_ingress-cilium-health-ping-nodes_2D90B05B
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_ingress-cilium-vxlan-nodes_F30655C2
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_ingress-hubble-nodes_9A03E875
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_ingress-kubelet-nodes_317B7B88
    openstack_networking_secgroup_rule_v2.cluster_security-groups_nodes_ingress-talos-api-control-plane_A9734788
    openstack_networking_secgroup_v2.cluster_security-groups_control-plane_92D8E83A
    openstack_networking_secgroup_v2.cluster_security-groups_load-balancer_01FB1623
    openstack_networking_secgroup_v2.cluster_security-groups_nodes_9B1B4D43
    openstack_networking_subnet_v2.cluster_network_subnet_86D48C51
    output.api_endpoint
    output.kubeconfig
    output.load_balancer_address
    output.manifests
    output.nodes
    output.rollout
    output.talosconfig
    output.usage
    terraform_data.access
    terraform_data.cluster_api_turn_5451C5A9
    terraform_data.cluster_guard_control-planes_counted_1BBAB377
    terraform_data.cluster_guard_control-planes_first-count_139D17D2
    terraform_data.cluster_members_servers_control-plane_0_1CCA2301
    terraform_data.cluster_members_servers_control-plane_1_5977851A
    terraform_data.cluster_members_servers_control-plane_2_3A6C7D54
    terraform_data.cluster_members_servers_general_0_270B04E8
    terraform_data.cluster_members_servers_general_1_CDFC010D
    terraform_data.cluster_members_whole_23BB73A0
    terraform_data.cluster_unmount_names_62BBD2BC
    terraform_data.facts
    terraform_data.made_by_kubernetes
    terraform_data.members
    terraform_data.members_0
    terraform_data.members_1
    terraform_data.members_2
    terraform_data.members_3
    terraform_data.members_4
    terraform_data.members_5
    terraform_data.members_6
    terraform_data.members_7
    terraform_data.protected_unless_var_protect_is_false
    var.cluster_file_sha256
    var.kubeconfigs_dir
    var.protect
    var.talosconfig_dir"
  `);
});

test("enabling addresses for Services adds resources and renames no existing one", () => {
  const access = { ...good.access, ingress: ["192.0.2.0/24"] };
  const file: Partial<ClusterFile> = {
    network: { create: { externalNetwork: "public" } },
    workers: { a: buildPool() },
  };
  const before = synthAddresses(file);
  const after = synthAddresses({ ...file, access, cloudProvider: { loadBalancers: { kind: "cilium" } } });
  expect(before.filter((address) => !after.includes(address))).toEqual([]);
  expect(after.filter((address) => !before.includes(address)).join("\n")).toMatchInlineSnapshot(`
    "data.openstack_networking_network_v2.cluster_service-addresses_floating-ip-pool_5AD435EA
    local.cluster_service-addresses_a_address_DCD84983
    null_resource.address_pools
    openstack_networking_floatingip_v2.cluster_service-addresses_a_floating-ip_11343C25
    openstack_networking_port_secgroup_associate_v2.cluster_pools_a_0_added-groups_21825F89
    openstack_networking_port_secgroup_associate_v2.cluster_pools_a_1_added-groups_EAAE0317
    openstack_networking_port_v2.cluster_service-addresses_a_port_A711A7A7
    openstack_networking_secgroup_rule_v2.cluster_security-groups_workers_egress-any-ipv4_C36A2EDB
    openstack_networking_secgroup_rule_v2.cluster_security-groups_workers_egress-any-ipv6_D97DD7FB
    openstack_networking_secgroup_rule_v2.cluster_security-groups_workers_ingress-http-192-0-2-0-24_77A81D7C
    openstack_networking_secgroup_rule_v2.cluster_security-groups_workers_ingress-https-192-0-2-0-24_9C38E257
    openstack_networking_secgroup_v2.cluster_security-groups_workers_31A4D3D2
    output.service_addresses"
  `);
});

test("resource addresses do not depend on the cluster's name or domain", () => {
  expect(synthAddresses({ name: "prod", domain: "example.net" })).toEqual(synthAddresses({}));
});

test("removing a pool renames no other resource", () => {
  const [a, b, c] = [buildPool({ volumes: [{ name: "data", sizeGiB: 1 }] }), buildPool({ count: 7 }), buildPool()];
  const before = synthAddresses({ workers: { a, b, c } });
  const after = synthAddresses({ workers: { a, c } });
  expect(after).toEqual(before.filter((address) => !/\bpools_b_|\bconfigs_b_|_b_/.test(address)));
});

test("shrinking a pool renames no other resource", () => {
  const before = synthAddresses({ workers: { a: buildPool({ count: 3 }) } });
  const after = synthAddresses({ workers: { a: buildPool({ count: 2 }) } });
  expect(after).toEqual(before.filter((address) => !address.includes("_a_2_")));
});

test("the order of pools in the cluster file does not change the stack", () => {
  const [a, b] = [buildPool(), buildPool({ flavor: "m1.small" })];
  expect(synthCluster(buildFile({ workers: { b, a } }))).toEqual(synthCluster(buildFile({ workers: { a, b } })));
});

test("the order of networks in an access list does not change the resources", () => {
  const access = (networks: string[]) => ({ kubernetesApi: networks, talosApi: networks });
  const [one, two] = ["192.0.2.0/24", "198.51.100.0/24"];
  const resources = (networks: string[]) => synthCluster(buildFile({ access: access(networks) })).resource;
  expect(resources([two, one])).toEqual(resources([one, two]));
});

test("removing a network from an access list renames no other network's rule", () => {
  const access = (networks: string[]) => ({ kubernetesApi: networks, talosApi: ["10.0.0.0/8"] });
  const [one, two] = ["192.0.2.0/24", "198.51.100.0/24"];
  const before = synthAddresses({ access: access([one, two]) });
  const after = synthAddresses({ access: access([two]) });
  expect(before).toEqual(expect.arrayContaining(after));
  expect(before).toHaveLength(after.length + 1);
});

test.each(["network", "groups", "dns", "api", "bootstrap", "image", "pools", "configs", "rollout", "resource"])(
  "a pool named %s collides with no other resource",
  (name) => {
    const countAddresses = (poolName: string) => synthAddresses({ workers: { [poolName]: buildPool() } }).length;
    expect(countAddresses(name)).toBe(countAddresses("general"));
  },
);
