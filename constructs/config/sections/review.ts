/** `review`: exceptions for the review of a plan. */
import { z } from "zod";
import { canonicalize } from "../ip";
import { ipNetwork } from "../primitives";
import { section } from "../section";
import { openStackName } from "../texts";

const createNameListSchema = (description: string) => z.array(openStackName).default([]).meta({ description });

const allow = z
  .strictObject({
    servers: createNameListSchema(
      "Servers that may be replaced, rebuilt, resized or destroyed; for nodes, prefer replace.",
    ),
    controlPlanes: createNameListSchema("Control planes that one apply may remove together with others."),
    volumes: createNameListSchema("Data volumes that may be destroyed or replaced by empty ones, by name in Cinder."),
    apis: z.array(ipNetwork).default([]).meta({
      description: "Networks that may get access to the Kubernetes API or the Talos API.",
    }),
    records: createNameListSchema("DNS records that may be removed, by name."),
    secrets: createNameListSchema(
      "Resources by address, and patches by file, that may contain text that looks like a secret.",
    ),
  })
  .prefault({})
  .meta({
    id: "ReviewAllow",
    description: "Names, as the refusal prints them. Remove them after the apply.",
  });

const schema = z.strictObject({ allow }).prefault({}).meta({
  id: "Review",
  description: "Changes that the commands review, plan and apply accept. tofu apply ignores it.",
});

/** Exceptions for the review of a plan. */
export const review = section({
  schema,
  resolve: ({ allow: written }) => ({ allow: { ...written, apis: written.apis.map(canonicalize) } }),
});
