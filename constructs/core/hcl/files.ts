/** Names of the files that hold a stack. */
export const STACK_FILES = {
  json: "cdk.tf.json",
  hcl: "cdk.tf",
  /** Beside the HCL: blocks that have no certain equivalent in it. */
  rest: "cdk.rest.tf.json",
  /** Beside the HCL: the whole stack as JSON, for the cdktf CLI and for commands. OpenTofu does not read it. */
  copy: "metadata.json",
} as const;
