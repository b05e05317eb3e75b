/** Schemas of the texts in a cluster file. */
import { z } from "zod";

/** Error that ends the checks of a text, so that it has one error at a time. */
const abortWith = (error: string) => ({ error, abort: true });
const abortWithMaxLength = (characters: number) => abortWith(`must have at most ${characters} characters`);

/** No line breaks, no tabs, no invisible characters. */
const VISIBLE = "[^\\t\\n\\r\\u2028\\u2029\\u200b\\u200e\\u200f\\u2060\\ufeff]";

/** One line of text that is not blank. */
const createLineSchema = (maxLength: number) =>
  z
    .string()
    .min(1, abortWith("must not be empty"))
    .max(maxLength, abortWithMaxLength(maxLength))
    .regex(
      new RegExp(`^(?=.*\\S)${VISIBLE}*$`),
      abortWith("must be one line of text, not blank, without invisible characters"),
    );

/** Text with a pattern and a maximum length. */
const createPatternSchema = (pattern: RegExp, maxLength: number, error: string) =>
  z.string().regex(pattern, abortWith(error)).max(maxLength, abortWithMaxLength(maxLength));

/** Schemas of names that are looked up in the cloud. */
export const CLOUD_NAMES = z.registry<{ readonly of: "OpenStack" }>();

/** Name or ID of an OpenStack resource. */
export const openStackName = createLineSchema(255).register(CLOUD_NAMES, { of: "OpenStack" });

/** OpenStack ID; OpenStack's clients accept capitals too. */
export const UUID = /^[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}$/;

/** True for an OpenStack ID, in keys that accept a name or an ID. */
export const isUuid = (text: string): boolean => UUID.test(text);

/** OpenStack ID. */
export const uuid = createPatternSchema(
  UUID,
  36,
  "must be an ID, for example 3d6a4c1e-5f1c-4000-8000-0123456789ab; use the key called name for a name",
);

/** Tag, as short as Nova requires. */
export const tag = createLineSchema(60);

/** The path of a file or directory. */
export const path = createLineSchema(1000)
  .regex(/^(?!.*[^/]{256})/, abortWith("must not have parts of more than 255 characters"))
  .meta({ title: "path" });

/** Path of a file in the directory of the cluster file or below it, so that both are reviewed together. */
export const pathBelow = path.regex(
  /^(?![/~])(?!(.*\/)?\.\.(\/|$))/,
  abortWith("must be a relative path without .., in the directory of this file or below it"),
);

/** Path of a new file, which must not end like a directory. */
export const newFile = path.regex(/(^|\/)\.*[^/.][^/]*$/, abortWith("must be the path of a file; add its name"));

/** User name that useradd accepts. */
export const user = createPatternSchema(
  /^[a-z_][a-z0-9_-]*$/,
  32,
  'must be a user name: lower-case letters, digits, "-" and "_", beginning with a letter or "_"',
);

/** Rejects invalid IPv4 addresses, which would otherwise pass as names. */
export const NO_INVALID_IPV4 = /^(?![\d.]+$)|^((25[0-5]|2[0-4]\d|1?\d?\d)(\.(?!$)|$)){4}$/;

/** DNS name or address. */
export const host = createPatternSchema(
  /^([A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)$/,
  253,
  "must be a host name or an address, for example jump.example.org",
).regex(NO_INVALID_IPV4, abortWith("looks like an IPv4 address, but is not valid; use four numbers from 0 to 255"));

/** Time server, or a clock that the hypervisor provides. */
export const timeSource = createPatternSchema(
  /^([A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*|\/dev\/ptp\w+)$/,
  253,
  "must be a host name, an address, or a clock such as /dev/ptp0",
).regex(NO_INVALID_IPV4, abortWith("looks like an IPv4 address, but is not valid; use four numbers from 0 to 255"));

/** http or https URL: https://www.rfc-editor.org/rfc/rfc3986#section-2 */
export const httpUrl = z
  .url({ protocol: /^https?$/, ...abortWith("must be an http or https URL, for example https://example.org") })
  .regex(
    /^[A-Za-z0-9\-._~:/?#[\]@!$&'()*+,;=%]*$/,
    abortWith("must be an encoded URL: %20 for a space, punycode for international host names"),
  )
  .regex(/^[^#]*$/, abortWith('must not have a fragment; remove "#" and what follows'))
  .max(2000, abortWithMaxLength(2000))
  // For editors; the first pattern after the URL would make it any text.
  .meta({ format: "uri" });

/** True for a plain http URL, whose content can be read and changed in transit. */
export const isPlainHttp = (url: string): boolean => /^http:/i.test(url);

/** http or https URL to which paths are appended. */
export const baseUrl = httpUrl.regex(/^[^?]*$/, abortWith('must not have a query; remove "?" and what follows'));

/** Helm chart in an OCI registry: host, optional port, path and optional digest. */
export const ociChart = createPatternSchema(
  /^oci:\/\/[A-Za-z0-9][A-Za-z0-9.-]*(:\d{1,5})?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)+(@sha256:[0-9a-f]{64})?$/,
  255,
  "must be an OCI address, for example oci://quay.io/cilium/charts/cilium",
);

/** A container image with its registry and a tag, a digest or both. */
export const containerImage = createPatternSchema(
  /^(?=.*\/[^/]*[:@])[a-z0-9][a-z0-9.-]*(:\d{1,5})?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)+(:\w[\w.-]*)?(@sha256:[0-9a-f]{64})?$/,
  255,
  "must be a container image with its registry and a tag or digest, for example registry.example.org/helm:4.3.0",
);

/** A container image with its registry, without tag and digest. */
export const imageRepository = createPatternSchema(
  /^[a-z0-9][a-z0-9.-]*(:\d{1,5})?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)+$/,
  255,
  "must be a container image with its registry and without a tag, for example registry.example.org/openstack-installer",
);

/** SHA-256 as written by sha256sum. */
export const sha256 = z.string().regex(/^[0-9a-f]{64}$/, "must be a SHA-256: 64 lower-case hex digits");

/** Key of an S3 object, in characters that all clients encode alike. */
export const s3Key = createPatternSchema(
  /^(?!(.*\/)?\.{1,2}(\/|$))[A-Za-z0-9!_.*'()/=+@,:-]+$/,
  1000,
  `must be letters, digits and !_.*'()/=+@,:- without the parts "." and ".."`,
);

/** Identifier such as a region, an ACL or the name of a key. */
export const identifier = createPatternSchema(
  /^[A-Za-z0-9][A-Za-z0-9:/._-]*$/,
  255,
  'must be letters, digits, ":", "/", ".", "_" and "-", beginning with a letter or digit',
);

/** The name of an image property, for example hw_qemu_guest_agent or trait:HW_CPU_X86_VMX. */
export const propertyName = createPatternSchema(
  /^[A-Za-z0-9][A-Za-z0-9:._-]*$/,
  255,
  'must be letters, digits, ":", ".", "_" and "-", beginning with a letter or digit',
);

/** Value of an image property; Nova stores 255 characters. */
export const propertyValue = createPatternSchema(
  new RegExp(`^${VISIBLE}*$`),
  255,
  "must be one line of text, without invisible characters",
);

/**
 * Schemas that accept any text, which reaches OpenTofu only inside an escaped document. Everywhere else "${" and "%{" are
 * refused.
 */
export const ESCAPED = z.registry<{ readonly by: "renderJson" | "escapeTemplate" }>();

/** Text in a document that is escaped. */
export const freeText = z.string().register(ESCAPED, { by: "renderJson" });

/** Texts by keys, in a document that is escaped. */
export const freeTexts = z.record(z.string(), z.string()).register(ESCAPED, { by: "renderJson" });

/** Data by keys, in a document that is escaped. */
export const freeMapping = z.record(z.string(), z.json()).register(ESCAPED, { by: "renderJson" });
