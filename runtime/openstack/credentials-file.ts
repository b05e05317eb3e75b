import { messageOf } from "../result";
import type { Consumer } from "./application-credentials";
import type { OpenStack } from "./client";
import {
  adminRoleOf,
  type CredentialKey,
  denialOf,
  isRejected,
  loginWith,
  mayWrite,
  UnfitCredential,
  usualRoles,
  type Witness,
} from "./consumers";
import { entriesIn, quotesFor } from "./entry";

/** The operator's own credential for a program, logged in. */
export interface GivenCredential {
  readonly key: CredentialKey;
  readonly login: OpenStack;
}

/**
 * Reads a `credentialsFile`, and tries its credential like one that an apply makes.
 *
 * @throws {UnfitCredential} if it must not go into the cluster; any other error says nothing about it
 */
export async function tryCredentialsFile(witness: Witness, consumer: Consumer, file: string): Promise<GivenCredential> {
  const { cloud } = witness;
  const key = keyOf(file);
  const roles = usualRoles(consumer).map((role) => `--role ${role}`);
  const unfit = (text: string) =>
    new UnfitCredential(
      `the application credential in ${file} ${text}`,
      `create another one in project ${cloud.project.name} with 'openstack application credential create NAME ${roles.join(" ")}', and write it into that file`,
    );
  const login = await loginWith(cloud.credentials, key).catch((error: unknown) => {
    throw isRejected(error) ? unfit(`cannot log in (${error.text})`) : error;
  });
  // The programs would find nothing there, and take that for "already deleted".
  if (login.project.id !== cloud.project.id) throw unfit(`is for project ${login.project.name} (${login.project.id})`);
  const admin = adminRoleOf(login.roles);
  if (admin !== undefined) throw unfit(`has the role ${admin}, which counts in every project of the cloud`);
  if (!mayWrite(login.roles)) throw unfit("has no role that may create anything");
  const denial = await denialOf(login, consumer, witness);
  if (denial !== undefined) throw unfit(`is refused (${denial})`);
  return { key, login };
}

/** The application credential in a clouds.yaml, as Horizon offers it for download. */
function keyOf(file: string): CredentialKey {
  const remedy = "correct the file, or credentialsFile of cloudProvider";
  let entries;
  try {
    entries = [...entriesIn(file).values()];
  } catch (error) {
    throw new UnfitCredential(messageOf(error), remedy);
  }
  const { application_credential_id: id, application_credential_secret: secret } = entries[0]?.auth ?? {};
  if (entries.length === 1 && id !== undefined && secret !== undefined) return { id, secret };
  throw new UnfitCredential(
    `${file} must have one entry, with application_credential_id and application_credential_secret`,
    quotesFor(entries[0] ?? {}) ?? remedy,
  );
}
