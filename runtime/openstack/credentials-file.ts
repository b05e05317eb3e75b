import { getMessage } from "../result";
import type { Consumer } from "./application-credentials";
import type { OpenStack } from "./client";
import {
  type CredentialKey,
  findAdminRole,
  findDeniedRequest,
  getRequiredRoles,
  isRejected,
  loginWith,
  mayWrite,
  type ProbeTarget,
  UnusableCredentialError,
} from "./consumers";
import { adviseQuotes, readCloudEntries } from "./entry";

/**
 * Reads a `credentialsFile`, and tries its credential like one that an apply makes.
 *
 * @throws {UnusableCredentialError} if it must not go into the cluster; any other error says nothing about it
 */
export async function tryCredentialsFile(
  probeTarget: ProbeTarget,
  consumer: Consumer,
  file: string,
): Promise<{ readonly key: CredentialKey; readonly login: OpenStack }> {
  const { cloud } = probeTarget;
  const key = readCredentialKey(file);
  const roles = getRequiredRoles(consumer).map((role) => `--role ${role}`);
  const createError = (text: string) =>
    new UnusableCredentialError(
      `the application credential in ${file} ${text}`,
      `create another one in project ${cloud.project.name} with 'openstack application credential create NAME ${roles.join(" ")}', and write it into that file`,
    );
  const login = await loginWith(cloud.credentials, key).catch((error: unknown) => {
    throw isRejected(error) ? createError(`cannot log in (${error.text})`) : error;
  });
  // The programs would find nothing there, and take that for "already deleted".
  if (login.project.id !== cloud.project.id)
    throw createError(`is for project ${login.project.name} (${login.project.id})`);
  const admin = findAdminRole(login.roles);
  if (admin !== undefined) throw createError(`has the role ${admin}, which counts in every project of the cloud`);
  if (!mayWrite(login.roles)) throw createError("has no role that may create anything");
  const denial = await findDeniedRequest(login, consumer, probeTarget);
  if (denial !== undefined) throw createError(`is refused (${denial})`);
  return { key, login };
}

/** The application credential in a clouds.yaml, as Horizon offers it for download. */
function readCredentialKey(file: string): CredentialKey {
  const remedy = "correct the file, or credentialsFile of cloudProvider";
  let entries;
  try {
    entries = [...readCloudEntries(file).values()];
  } catch (error) {
    throw new UnusableCredentialError(getMessage(error), remedy);
  }
  const { application_credential_id: id, application_credential_secret: secret } = entries[0]?.auth ?? {};
  if (entries.length === 1 && id !== undefined && secret !== undefined) return { id, secret };
  throw new UnusableCredentialError(
    `${file} must have one entry, with application_credential_id and application_credential_secret`,
    adviseQuotes(entries[0] ?? {}) ?? remedy,
  );
}
