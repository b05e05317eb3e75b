import type { Interface } from "./clouds";

/** A service of Keystone's catalogue. */
export interface Service {
  readonly type: string;
  readonly endpoints: readonly Endpoint[];
}

interface Endpoint {
  readonly interface: string;
  readonly region?: string;
  readonly region_id: string;
  readonly url: string;
}

/** Types of a service in catalogues, in order of preference. */
const TYPES: Readonly<Record<string, readonly string[]>> = {
  volumev3: ["volumev3", "block-storage", "block-store", "volume", "volumev2"],
};

/**
 * URL of a service, without a trailing slash; undefined if the catalogue has none.
 *
 * The provider uses the first match, and appends a version to it. Only the URLs of Octavia and Keystone may already contain one:
 * https://github.com/terraform-provider-openstack/utils/blob/6ca14d74255d/auth/config.go (v3EndpointURL)
 * https://github.com/gophercloud/gophercloud/blob/v2.8.0/openstack/client.go (NewLoadBalancerV2, NewIdentityV3)
 */
export function endpointOf(
  catalogue: readonly Service[],
  service: string,
  by: Interface,
  region: string | undefined,
): string | undefined {
  const found = (TYPES[service] ?? [service])
    .flatMap((type) => catalogue.filter((one) => one.type === type))
    .flatMap(({ endpoints }) => endpoints)
    .find((one) => one.interface === by && (region === undefined || [one.region, one.region_id].includes(region)));
  const url = found?.url.replace(/\/$/, "");
  return ["load-balancer", "identity"].includes(service) ? url?.replace(/\/v(2\.0|3)$/, "") : url;
}

/** URL of a path below an endpoint in the cluster file, which already contains the version. */
export const overridden = (address: string, path: string): string =>
  `${address.replace(/\/$/, "")}${path.replace(/^\/v\d[^/]*(?=\/)/, "")}`;

/** Types of a service that a catalogue has. */
export const typesOf = (catalogue: readonly Service[], service: string): readonly string[] => {
  const types = TYPES[service] ?? [service];
  return [...new Set(catalogue.map(({ type }) => type).filter((type) => types.includes(type)))];
};

/** Regions with a service. */
export const regionsOf = (catalogue: readonly Service[], service: string, by: Interface): readonly string[] => [
  ...new Set(
    catalogue
      .filter(({ type }) => (TYPES[service] ?? [service]).includes(type))
      .flatMap(({ endpoints }) => endpoints.filter((one) => one.interface === by).map(({ region_id: id }) => id)),
  ),
];
