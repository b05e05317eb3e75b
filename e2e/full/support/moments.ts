import { CREATED } from "./apply";

/** A moment of an apply: the line that tofu prints then, and the resource that is at work. */
export interface Moment {
  readonly name: string;
  readonly resource: RegExp;
  /** Whether the resource has been made, or a step of it says something. */
  readonly line: string;
  /** True if the step only waits while its servers are new, so that the apply must begin from nothing. */
  readonly needsNewServers?: boolean;
  /** Access that is closed to the operator, since even a new server of the lab may answer before it is asked. */
  readonly closed?: "ssh" | "talosApi";
}

const STEP_OUTPUT = " \\(local-exec\\): ";

/** In an order in which one apply, killed again and again, comes to all of them. */
export const MOMENTS: readonly Moment[] = [
  { name: "after the secrets", resource: /^null_resource\.talos_secrets$/, line: CREATED },
  { name: "after the image", resource: /^openstack_images_image_v2\./, line: CREATED },
  { name: "after the network", resource: /^openstack_networking_network_v2\./, line: CREATED },
  { name: "after the router", resource: /^openstack_networking_router_v2\./, line: CREATED },
  { name: "after a port", resource: /^openstack_networking_port_v2\..*control-plane_0/, line: CREATED },
  { name: "after the floating IP", resource: /^openstack_networking_floatingip_v2\./, line: CREATED },
  { name: "after a machine config", resource: /^null_resource\..*configs_control-plane_0_[0-9A-F]+$/, line: CREATED },
  { name: "after the DNS record", resource: /^openstack_dns_recordset_v2\./, line: CREATED },
  { name: "while servers are made", resource: /^openstack_compute_instance_v2\..*control-plane_0/, line: ": Creating" },
  { name: "after a server", resource: /^openstack_compute_instance_v2\..*control-plane_0/, line: CREATED },
  {
    name: "waiting for SSH",
    resource: /\.apply_haproxy_config$/,
    line: `${STEP_OUTPUT}(waiting for )?SSH`,
    needsNewServers: true,
    closed: "ssh",
  },
  { name: "waiting for the name", resource: /\.a_records$/, line: STEP_OUTPUT },
  { name: "after HAProxy's configuration", resource: /\.apply_haproxy_config$/, line: CREATED },
  {
    name: "waiting for the Talos API",
    resource: /\.talos_bootstrap$/,
    line: `${STEP_OUTPUT}(waiting for )?the Talos API`,
    needsNewServers: true,
    closed: "talosApi",
  },
  { name: "at the bootstrap of etcd", resource: /\.talos_bootstrap$/, line: `${STEP_OUTPUT}etcd begins` },
  {
    name: "waiting for the Kubernetes API",
    resource: /\.talos_bootstrap$/,
    line: `${STEP_OUTPUT}(waiting for )?the Kubernetes`,
    needsNewServers: true,
  },
  {
    name: "waiting for Ready nodes",
    resource: /\.nodes_ready$/,
    // Any wait of the step: the worker may have registered before it is asked for.
    line: `${STEP_OUTPUT}waiting for`,
    needsNewServers: true,
  },
  { name: "while configs are rolled out", resource: /\.rollout$/, line: STEP_OUTPUT },
];

/**
 * Moments that are repeated on a running cluster, by replacing their resources. No step waits for long there, so each is killed this
 * many milliseconds after it starts.
 */
export const RUNNING_CLUSTER_DELAYS: Readonly<Record<string, number>> = {
  "waiting for SSH": 1000,
  // The whole step may take less than a second.
  "waiting for the name": 0,
  "waiting for the Talos API": 1000,
  "waiting for the Kubernetes API": 1000,
  "waiting for Ready nodes": 1000,
  "while configs are rolled out": 1000,
};
