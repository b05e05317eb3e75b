import { type Problem, toOutcome } from "../cluster/checks";
import { listNetworks, type Network } from "../openstack/lists";
import type { JsonObject } from "../tofu/stack";
import { type CheckContext, type CloudCheck, filterByType, getLiteral } from "./check";
import { listNamedNetworks, matchNetworks, type NamedNetwork, NETWORK } from "./networks";

/** Port settings that Neutron allows only to the owner of the network. https://opendev.org/openstack/neutron/src/branch/master/neutron/conf/policies/port.py */
const OWNER_ONLY_SETTINGS: readonly (readonly [what: string, isSet: (port: JsonObject) => boolean, remedy: string])[] =
  [
    [
      "give ports address pairs",
      (port) => port["allowed_address_pairs"] !== undefined,
      "do without what needs them: addressPairs, loadBalancer.virtualAddress, and cloudProvider.loadBalancers of kind cilium",
    ],
    [
      "choose the addresses of ports",
      (port) => JSON.stringify(port["fixed_ip"] ?? "").includes('"ip_address"'),
      "remove addresses from the pools",
    ],
    [
      "turn port security off",
      (port) => port["port_security_enabled"] === false,
      "remove portSecurity from the pool's networks",
    ],
  ];

/** Checks that Neutron accepts the cluster's ports: with security groups and tags, some with address pairs. */
export const portsCheck: CloudCheck = {
  name: "ports",
  run: async (context, cloud) => {
    const [networks, { extensions }] = await Promise.all([
      listNetworks(cloud),
      cloud.get<{ extensions: readonly { readonly alias: string }[] }>("network", "/v2.0/extensions"),
    ]);
    const existing = listNamedNetworks(context).flatMap((named) =>
      matchNetworks(named, networks).map((network) => ({ ...network, ports: named.ports })),
    );
    const own = networks.filter((one) => one.project_id === cloud.project.id && one["router:external"] !== true);
    const hasTags = context.config.openstack.tags !== false;
    const problems: Problem[] = [
      ...existing
        .filter((network) => network.port_security_enabled === false)
        .filter(({ ports }) => ports.some((port) => port["no_security_groups"] !== true))
        .map(({ name, id }) => ({
          text: `port security is off in network ${name}, where Neutron refuses ports with security groups`,
          remedy: `openstack network set --enable-port-security ${id}, or use another network`,
        })),
      ...checkNewNetwork(context, own),
      ...(hasTags && !extensions.some(({ alias }) => alias === "standard-attr-tag") ? [NO_TAGS] : []),
    ];
    for (const { name, project_id: owner, ports } of existing) {
      if (owner === undefined || owner === cloud.project.id) continue;
      for (const [what, , remedy] of OWNER_ONLY_SETTINGS.filter(([, isSet]) => ports.some(isSet))) {
        const text = `network ${name} belongs to another project, and Neutron lets only its owner ${what}`;
        problems.push({ text, remedy: `use a network of this project, or ${remedy}` });
      }
    }
    return toOutcome(problems, hasTags ? "security groups and tags" : "security groups");
  },
};

const NO_TAGS: Problem = {
  text: "Neutron does not support tags (extension standard-attr-tag), which all resources of a cluster get",
  remedy: "set openstack.tags to false",
  changes: [{ path: ["openstack", "tags"], value: false }],
};

/** Guesses the port security of new networks from the project's existing ones, since no API returns the default. */
function checkNewNetwork({ config, missing }: CheckContext, own: readonly Network[]): readonly Problem[] {
  const { network } = config;
  if (network.kind !== "create" || network.portSecurity || filterByType(missing, NETWORK).length === 0) return [];
  if (own.length === 0 || own.some(({ port_security_enabled: isOn }) => isOn !== false)) return [];
  return [
    {
      text: "port security is off in every network of the project, so it is probably off in new ones too, where Neutron refuses ports with security groups",
      remedy: "set network.create.portSecurity to true",
      changes: [{ path: ["network", "create", "portSecurity"], value: true }],
    },
  ];
}

interface Port {
  readonly id: string;
  readonly name: string;
  readonly fixed_ips: readonly { readonly ip_address: string }[];
}

/** Fixed addresses of ports. */
const listFixedAddresses = ({ ports }: NamedNetwork): readonly string[] =>
  ports
    .flatMap((port) => (port["fixed_ip"] ?? []) as readonly JsonObject[])
    .flatMap((fixed) => getLiteral(fixed["ip_address"]) ?? []);

/** Existing networks, with the new ports that have fixed addresses. */
const listNetworksToCheck = (context: CheckContext): readonly NamedNetwork[] =>
  listNamedNetworks({ ...context, desired: context.missing }).filter((named) => listFixedAddresses(named).length > 0);

/** Checks that the fixed addresses of new nodes are free, except for ports that the project may not see. */
export const addressesCheck: CloudCheck = {
  name: "addresses",
  isNeeded: (context) => listNetworksToCheck(context).length > 0,
  run: async (context, cloud) => {
    const networks = await listNetworks(cloud);
    const problems: Problem[] = [];
    for (const named of listNetworksToCheck(context)) {
      for (const { id, name } of matchNetworks(named, networks)) {
        const ports = await cloud.list<Port>("network", `/v2.0/ports?network_id=${id}`, "ports");
        for (const address of listFixedAddresses(named)) {
          const other = ports.find(({ fixed_ips: ips }) => ips.some((ip) => ip.ip_address === address));
          if (other === undefined) continue;
          problems.push({
            text: `${address} in network ${name} is used by port ${other.name || other.id}`,
            remedy: "set another one in addresses, outside the subnet's allocation pools",
          });
        }
      }
    }
    return toOutcome(problems, listNetworksToCheck(context).flatMap(listFixedAddresses).join(", "));
  },
};
