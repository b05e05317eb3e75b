import { Failure } from "../result";
import { OpenStack } from "./client";
import { resolveCredentials } from "./clouds";

/** The provider's settings for a cluster's project; an empty text is that of the environment. */
export interface ProjectInput {
  /** Entry of clouds.yaml. */
  readonly cloud: string;
  readonly region: string;
  readonly endpoints: Readonly<Record<string, string>>;
  /** ID of the project. */
  readonly project: string;
}

/**
 * Logs in to a cluster's project from a step, which runs in the directory of the stack. In a composed stack the provider may have its
 * own login, and that of the environment may be for another project.
 */
export async function loginTo({ cloud, region, endpoints, project }: ProjectInput): Promise<OpenStack> {
  const found = await OpenStack.login(
    resolveCredentials(
      { cloud: cloud || undefined, region: region || undefined, endpoints },
      process.env,
      process.cwd(),
    ),
  );
  if (found.project.id === project) return found;
  throw new Failure(
    `the login is for project ${found.project.name}, and the cluster is in project ${project}: correct OS_CLOUD or the other OS_* variables, then apply again`,
  );
}
