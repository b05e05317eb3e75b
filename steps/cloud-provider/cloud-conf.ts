import type { OpenStack } from "../../runtime/openstack/client";
import type { CredentialKey } from "../../runtime/openstack/consumers";

/** Keys of a section; undefined ones are left out. */
export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

/** https://pkg.go.dev/gopkg.in/gcfg.v1: quotes and backslashes are escaped by backslashes. */
const quoted = (value: string): string => `"${value.replace(/["\\]/g, "\\$&")}"`;

const sectionOf = (name: string, settings: Settings): string =>
  [
    `[${name}]`,
    ...Object.entries(settings).flatMap(([key, value]) =>
      value === undefined || value === "" ? [] : [`${key} = ${quoted(String(value))}`],
    ),
    "",
  ].join("\n");

/**
 * Configuration of the programs of cloud-provider-openstack, with the login of a credential.
 *
 * https://github.com/kubernetes/cloud-provider-openstack/blob/v1.36.0/docs/openstack-cloud-controller-manager/using-openstack-cloud-controller-manager.md#config-openstack-cloud-controller-manager
 */
export function cloudConf(cloud: OpenStack, { id, secret }: CredentialKey, name: string, settings: Settings): string {
  const { url, interface: by, verify } = cloud.credentials;
  const global = {
    "auth-url": url,
    region: cloud.region,
    "os-endpoint-type": by,
    "tls-insecure": verify === false ? true : undefined,
    "application-credential-id": id,
    "application-credential-secret": secret,
  };
  return sectionOf("Global", global) + sectionOf(name, settings);
}

/** The credential in a cloud.conf; undefined if it has none. */
export function keyIn(conf: string): CredentialKey | undefined {
  const valueOf = (key: string) =>
    new RegExp(`^application-credential-${key} = "(.*)"$`, "m").exec(conf)?.[1]?.replace(/\\(.)/g, "$1");
  const [id, secret] = [valueOf("id"), valueOf("secret")];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}
