/** Registries from which nodes fetch container images. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { type Context, section, type SectionRule } from "../section";
import { baseUrl, isPlainHttp, path as pathText } from "../texts";

const registry = z
  .strictObject({
    mirrors: z.array(baseUrl).default([]).meta({
      description: "Mirrors, tried in this order; a path with /v2 is used unchanged.",
    }),
    fallback: z.boolean().default(true).meta({ description: "Use the registry itself for images that no mirror has." }),
    credentialsFile: pathText.optional().meta({
      description:
        "File with one line, user:password, read by the apply only. New content reaches running nodes with their next change, or at once if you rename the file.",
    }),
  })
  .meta({ id: "Registry", description: "A registry, or a mirror with a password." });

const schema = z.record(z.string(), registry).default({}).meta({
  description: 'Registries of container images, by host and port, for example docker.io; "*" stands for all others.',
});

/** Registries sorted by name, so that the order in the file has no effect. */
const resolve = (written: z.output<typeof schema>, { path }: Context) =>
  Object.entries(written)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([host, { credentialsFile, ...rest }]) => ({
      host,
      ...rest,
      credentialsFile: credentialsFile === undefined ? undefined : path(credentialsFile),
    }));

type ResolvedRegistries = Immutable<ReturnType<typeof resolve>>;

type RegistriesRule = SectionRule<unknown, ResolvedRegistries>;

const registryHost: RegistriesRule = {
  id: "registry-host",
  *check(registries) {
    for (const { host, credentialsFile } of registries) {
      if (host === "*" && credentialsFile !== undefined) {
        yield {
          path: [host, "credentialsFile"],
          message: 'credentials are for a single registry; use its host instead of "*"',
        };
      } else if (host !== "*" && !/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?$/.test(host)) {
        yield {
          path: [host],
          message: `must be the host of a registry, with an optional port, for example registry.example.org:5000; got ${JSON.stringify(host)}`,
        };
      }
    }
  },
};

const registryFallback: RegistriesRule = {
  id: "registry-fallback",
  *check(registries) {
    for (const { host, mirrors, fallback } of registries) {
      if (!fallback && mirrors.length === 0) {
        yield {
          path: [host, "fallback"],
          message: "false needs a mirror; add one to mirrors",
        };
      }
    }
  },
};

/** Registries from which nodes fetch container images. */
export const registries = section({
  schema,
  resolve,
  rules: [registryHost, registryFallback],
  *warnings(resolved) {
    for (const { host, mirrors } of resolved) {
      for (const url of mirrors.filter(isPlainHttp)) {
        yield {
          path: [host, "mirrors"],
          message: `${url} is plain http, so images can be changed in transit; use its https address`,
        };
      }
    }
  },
});
