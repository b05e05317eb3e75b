import type { OpenStack } from "../../../runtime/openstack/client";
import { getMessage } from "../../../runtime/result";
import { type Problem, toOutcome } from "../cluster/checks";
import { buildTofuExports } from "../openstack/exports";
import { type CheckContext, type CloudCheck, dedupeBy, listDesiredVolumes } from "./check";

/** Services that an apply needs, each with the remedy for a cloud without it. */
const SERVICES: readonly (readonly [type: string, needed: (context: CheckContext) => boolean, remedy: string])[] = [
  ["compute", () => true, "use the credentials of a cloud that has servers"],
  ["network", () => true, "use the credentials of a cloud that has Neutron"],
  ["image", () => true, "use the credentials of a cloud that has Glance"],
  [
    "volumev3",
    ({ missing }) => listDesiredVolumes(missing).length > 0,
    "use flavors with a disk, and neither rootVolume nor volumes",
  ],
  [
    "load-balancer",
    ({ config }) => config.loadBalancer.kind === "octavia",
    "set another loadBalancer.kind: docs/load-balancer.md",
  ],
  ["dns", ({ config }) => config.dns.kind === "designate", "set another dns.kind: docs/dns.md"],
];

/** Checks project, region and services of the credentials, against the cluster file and clouds.yaml. */
export const credentialsCheck: CloudCheck = {
  name: "credentials",
  run: async (context, cloud) => {
    const { project, user, region } = cloud;
    const problems = [
      ...buildTofuExports(context.settings).map((remedy) => ({
        text: "tofu does not find clouds.yaml, since it runs in the directory of the stack",
        remedy,
      })),
      ...checkProject(context, cloud),
      ...checkRegion(context, cloud),
      ...checkKeystone(context, cloud),
      ...checkVariables(context),
      ...(await checkEndpoints(cloud)),
    ];
    const where = region === undefined ? "" : `, region ${region}`;
    return toOutcome(problems, `project ${project.name}, user ${user.name}${where}`);
  },
};

/** True before the first apply. Later, every plan compares project and region with the state. */
const isFirstApply = ({ desired, missing }: CheckContext): boolean => desired.length === missing.length;

function checkProject(context: CheckContext, { project, credentials }: OpenStack): readonly Problem[] {
  const { entry, overruling } = credentials;
  const isProject = (name: string) => [project.id, project.name].includes(name);
  const desired = context.config.openstack.project;
  const by = overruling.length === 0 ? "" : `, by ${overruling.join(" ")}`;
  if (desired !== undefined) {
    if (isProject(desired)) return [];
    return [
      {
        text: `they belong to project ${project.name} (${project.id})${by}, but openstack.project is ${desired}`,
        remedy: `use credentials of ${desired}, or correct openstack.project`,
      },
    ];
  }
  const configured = entry?.auth?.project_id ?? entry?.auth?.project_name;
  if (configured === undefined || isProject(configured) || overruling.length === 0 || !isFirstApply(context)) return [];
  return [
    {
      text: `an apply would use project ${project.name} (${project.id})${by}, but the entry ${entry?.name ?? ""} of clouds.yaml has ${configured}`,
      remedy: `unset ${overruling.join(" ")}; if this is intended, set openstack.project to ${project.name}`,
    },
  ];
}

function checkRegion(context: CheckContext, cloud: OpenStack): readonly Problem[] {
  const { region, regions, credentials } = cloud;
  const needed = SERVICES.filter(([, isNeeded]) => isNeeded(context));
  const complete = regions.filter((one) => needed.every(([type]) => cloud.listRegions(type).includes(one)));
  const proposeRegion = (value: string | undefined, isSure: boolean) =>
    value !== undefined && isSure ? [{ path: ["openstack", "region"], value }] : [];
  if (region === undefined) {
    const several = needed.map(([type]) => cloud.listRegions(type)).find(({ length }) => length > 1);
    if (several !== undefined && isFirstApply(context)) {
      return [
        {
          text: `the cloud has the regions ${[...several].sort().join(", ")}, and none is selected: an apply would use several`,
          remedy: `set openstack.region to ${(complete.length > 0 ? complete : several).join(" or ")}`,
          changes: proposeRegion(complete[0], complete.length === 1),
        },
      ];
    }
  } else if (isUnknownRegion(cloud)) {
    return [
      {
        text: `the cloud has no region ${region}`,
        remedy: `set openstack.region or OS_REGION_NAME to one of ${regions.join(", ")}`,
        changes: proposeRegion(regions[0], context.settings.region === region && regions.length === 1),
      },
    ];
  }
  const configured = credentials.entry?.region_name;
  const isOverruled = context.settings.region === undefined && configured !== undefined && configured !== region;
  const problems: Problem[] = [];
  if (isOverruled && isFirstApply(context)) {
    problems.push({
      text: `an apply would use region ${region ?? ""}, by OS_REGION_NAME, but the entry ${credentials.entry?.name ?? ""} of clouds.yaml has ${configured}`,
      remedy: `unset OS_REGION_NAME; if this is intended, set openstack.region to ${region ?? ""}`,
    });
  }
  for (const [type, , remedy] of needed) {
    if (!cloud.has(type)) problems.push({ text: `the cloud has no ${type} service in its catalogue`, remedy });
  }
  return problems;
}

/** True if the selected region does not exist. */
const isUnknownRegion = (cloud: OpenStack): boolean =>
  cloud.region !== undefined && !cloud.regions.includes(cloud.region) && !cloud.has("compute");

/** Every plan asks Keystone for the project of the credentials, in the region of the cluster unless the file names another one. */
function checkKeystone({ stack }: CheckContext, cloud: OpenStack): readonly Problem[] {
  const [authScope] = Object.values(stack.data?.["openstack_identity_auth_scope_v3"] ?? {});
  const configured = typeof authScope?.["region"] === "string" ? authScope["region"] : undefined;
  const region = configured ?? cloud.region;
  if (cloud.has("identity", region) || (configured === undefined && isUnknownRegion(cloud))) return [];
  const regions = cloud.listRegions("identity");
  if (regions.length === 0) {
    const remedy = "ask the cloud's operator to add its endpoint";
    return [{ text: "the catalogue has no Keystone (identity), which every plan needs", remedy }];
  }
  return [
    {
      text: `the catalogue has Keystone in region ${regions.join(", ")}, but every plan looks for it in ${region ?? ""}`,
      remedy: `set openstack.keystoneRegion to ${regions.join(" or ")}`,
      changes: regions.length === 1 ? [{ path: ["openstack", "keystoneRegion"], value: regions[0] ?? "" }] : [],
    },
  ];
}

/**
 * Variables by which the provider overrides a server's flavor or image.
 *
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v3.4.0/openstack/resource_openstack_compute_instance_v2.go
 */
const SERVER_VARIABLES = [
  ["OS_FLAVOR_ID", "flavor_name", "flavor"],
  ["OS_IMAGE_ID", "image_name", "image"],
] as const;

function checkVariables({ servers }: CheckContext): readonly Problem[] {
  return SERVER_VARIABLES.filter(
    ([name, key]) => process.env[name] && servers.some(({ body }) => body[key] !== undefined),
  ).map(([name, , what]) => ({
    text: `${name} is set, and would give servers another ${what} than the cluster file says`,
    remedy: `unset ${name}`,
  }));
}

/** Paths that any user may read, of the services to whose URL OpenTofu appends a version. */
const VERSIONED = { network: "/v2.0/networks?limit=1", image: "/v2/images?limit=1", dns: "/v2/zones?limit=1" };

/** Finds URLs that OpenTofu cannot use: with a doubled version, or of an interface that is unreachable from here. */
async function checkEndpoints(cloud: OpenStack): Promise<readonly Problem[]> {
  const { entry, interface: by } = cloud.credentials;
  const configured = (entry?.endpoint_type ?? entry?.interface)?.replace(/URL$/, "") ?? by;
  const problems = await Promise.all(
    Object.entries(VERSIONED).map(async ([service, path]): Promise<readonly Problem[]> => {
      const hasDoubledVersion = /\/v2[^/]*\/v2/.test(cloud.resolveUrl(service, path) ?? "");
      if (!hasDoubledVersion && configured === by) return [];
      try {
        const exists = !cloud.has(service) || (await cloud.find(service, path)) !== undefined;
        return exists || !hasDoubledVersion ? [] : [toVersionProblem(service, cloud.resolveUrl(service, "/") ?? "")];
      } catch (error) {
        const remedy = `export OS_ENDPOINT_TYPE=${configured}: OpenTofu uses ${by} endpoints and ignores this setting of clouds.yaml`;
        return configured === by ? [] : [{ text: getMessage(error), remedy }];
      }
    }),
  );
  // Several services may have the same remedy.
  return dedupeBy(problems.flat(), ({ remedy }) => remedy);
}

const toVersionProblem = (service: string, address: string): Problem => ({
  text: `the catalogue has a version in the URL of ${service}, ${address}, and OpenTofu appends another one`,
  remedy: `set openstack.provider.endpoints.${service} to ${address}`,
  changes: [{ path: ["openstack", "provider", "endpoints", service], value: address }],
});

/** Nodes refuse certificates from the future, which are made with this machine's clock; S3 refuses signatures that are 15 minutes off. */
const MAX_CLOCK_SKEW_SECONDS = 60;
/** Minutes that a first apply may take, with an image of several gigabytes. */
const APPLY_MINUTES = 60;

/** Checks the clock of this machine, and that a token which cannot be renewed lasts long enough. */
export const timeCheck: CloudCheck = {
  name: "time",
  run: (_, { clockAhead, expires, isRenewable }) => {
    const problems: Problem[] = [];
    if (Math.abs(clockAhead) > MAX_CLOCK_SKEW_SECONDS) {
      problems.push({
        text: `this machine's clock is ${Math.abs(clockAhead)} seconds ${clockAhead > 0 ? "ahead of" : "behind"} the cloud's`,
        remedy: "synchronize it with NTP: nodes refuse certificates that are not valid yet",
      });
    }
    const minutes = Math.floor((expires.getTime() - Date.now()) / 60_000 + clockAhead / 60);
    if (!isRenewable && minutes < APPLY_MINUTES) {
      problems.push({
        text: `the token of the credentials expires in ${minutes} minutes, and an apply may take ${APPLY_MINUTES}`,
        remedy: "use a new token, or a password or an application credential, with which OpenTofu can log in again",
      });
    }
    return Promise.resolve(toOutcome(problems, `${Math.abs(clockAhead)} s apart`));
  },
};
