/** Storage of OpenTofu's state, by its kind. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { combineKinds, defineKind } from "../kinds";
import { type Context, section, type SectionRule } from "../section";
import { baseUrl, identifier, newFile, s3Key } from "../texts";
import { checkOutsideOutput } from "./output";

const encryption = z.enum(["none", "migrate", "required"]).default("none").meta({
  description:
    "Encryption of state and plan files by OpenTofu with a key from TF_ENCRYPTION; migrate also reads a state without encryption.",
});

const local = defineKind(
  z.strictObject({
    kind: z.literal("local").meta({ description: "A file on the machine that applies." }),
    path: newFile.optional().meta({
      description: "State file. Default: terraform.<name>.tfstate.",
    }),
    encryption,
  }),
  (written, { name, path }: Context) => ({ ...written, path: path(written.path ?? `terraform.${name}.tfstate`) }),
);

const s3 = defineKind(
  z.strictObject({
    kind: z.literal("s3").meta({ description: "An object in an S3 store." }),
    endpoint: baseUrl.optional().meta({
      description: "URL of another store than AWS, for example https://s3.example.org. Default: AWS.",
    }),
    bucket: z.string().min(3).max(63).meta({ description: "Bucket; npm run bucket creates it." }),
    key: s3Key.optional().meta({ description: "Name of the object. Default: <name>/terraform.tfstate." }),
    region: identifier.default("us-east-1").meta({ description: "Region; other stores than AWS accept any value." }),
    lockFile: z.boolean().default(true).meta({
      description:
        "Lock the state by a conditional write of <key>.tflock; the store must refuse a second one with 412.",
    }),
    pathStyle: z.boolean().optional().meta({
      description: "Put the bucket into the path of the URL instead of the host name. Default: true with an endpoint.",
    }),
    encrypt: z.boolean().optional().meta({ description: "Server-side encryption (SSE-S3); AWS only." }),
    kmsKeyId: identifier.optional().meta({ description: "KMS key for server-side encryption; AWS only." }),
    acl: identifier.optional().meta({ description: "Canned ACL; AWS only." }),
    encryption,
  }),
  (written, { name }: Context) => ({
    ...written,
    key: written.key ?? `${name}/terraform.tfstate`,
    pathStyle: written.pathStyle ?? written.endpoint !== undefined,
    encrypt: written.encrypt ?? false,
  }),
);

const kinds = combineKinds({ local, s3 });

/** Storage of OpenTofu's state, by `kind`. */
export type ResolvedState = Immutable<ReturnType<typeof kinds.resolve>>;

type StateRule = SectionRule<z.output<typeof kinds.schema>, ResolvedState>;

/** Options that stores other than AWS answer with an error. */
const AWS_ONLY = ["encrypt", "kmsKeyId", "acl"] as const;

/** True for an S3 endpoint of AWS, which is also the default. */
export const isAwsEndpoint = (endpoint: string | undefined): boolean =>
  endpoint === undefined || /(^|\.)(amazonaws\.com(\.cn)?|api\.aws)$/.test(new URL(endpoint).hostname);

const stateAwsOnly: StateRule = {
  id: "state-aws-only",
  *check(_, written) {
    if (written.kind !== "s3" || isAwsEndpoint(written.endpoint)) return;
    for (const key of AWS_ONLY) {
      if (written[key] !== undefined && written[key] !== false) {
        yield {
          path: [key],
          message: `is for AWS only; got endpoint ${written.endpoint}; remove it, and set state.encryption instead`,
        };
      }
    }
  },
};

const stateBucket: StateRule = {
  id: "state-bucket",
  *check(resolved) {
    if (resolved.kind !== "s3") return;
    const { bucket } = resolved;
    if (!/^[a-z0-9]([a-z0-9-]|\.(?!\.))+[a-z0-9]$/.test(bucket) || /^\d+\.\d+\.\d+\.\d+$/.test(bucket)) {
      yield {
        path: ["bucket"],
        message: `must be lower-case letters, digits, dashes and single dots; got ${JSON.stringify(bucket)}`,
      };
    }
  },
};

const stateKey: StateRule = {
  id: "state-key",
  *check(resolved) {
    if (resolved.kind === "s3" && /^\/|\/$/.test(resolved.key)) {
      yield { path: ["key"], message: `must not begin or end with a slash; got ${JSON.stringify(resolved.key)}` };
    }
  },
};

const stateInOutput: StateRule = {
  id: "state-in-output",
  *check(resolved) {
    if (resolved.kind === "local") yield* checkOutsideOutput(["path"], resolved.path);
  },
};

/** Storage of OpenTofu's state. */
export const state = section({
  schema: kinds.schema.prefault({ kind: "local" }).meta({
    id: "State",
    description: "Storage of OpenTofu's state.",
  }),
  resolve: kinds.resolve,
  rules: [stateAwsOnly, stateBucket, stateKey, stateInOutput],
  *warnings(resolved) {
    if (resolved.encryption === "migrate") {
      yield {
        path: ["encryption"],
        message:
          "an unencrypted state is still accepted; set it to required after an apply has stored an encrypted one",
      };
    }
    if (resolved.kind !== "s3") return;
    if (!resolved.lockFile) {
      yield {
        path: ["lockFile"],
        message:
          "nothing prevents two applies from running at the same time; set it to true if the store supports If-None-Match",
      };
    }
    if (resolved.kmsKeyId !== undefined && !resolved.encrypt) {
      yield { path: ["kmsKeyId"], message: "has no effect without state.encrypt: true; OpenTofu sends no key then" };
    }
    if (resolved.endpoint?.startsWith("http:") === true) {
      yield { path: ["endpoint"], message: "the state is sent unencrypted over http; use https" };
    }
  },
});
