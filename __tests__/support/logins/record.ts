import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../root";
import { LoginCloud, type Seen } from "./cloud";
import type { LoginCase } from "./cases";

/** What a program did with the files and variables of a case. */
export interface Outcome extends Partial<Seen> {
  /** What the provider said, where something failed. */
  readonly error?: string;
}

/** What the real provider did, by case. */
export interface Recording {
  /** Version of the provider. */
  readonly provider: string;
  readonly outcomes: Readonly<Record<string, Outcome>>;
}

/** Where the recording is; `npm run logins` writes it. */
export const RECORDING = join(ROOT, "__tests__", "fixtures", "logins.json");

/** The recording, as it is. */
export const readRecording = (): Recording => JSON.parse(readFileSync(RECORDING, "utf8")) as Recording;

/** A case that is laid out: a cloud, and a directory like that of a stack. */
export interface LoginSetup {
  readonly directory: string;
  readonly variables: Readonly<Record<string, string>>;
  /** What the cloud has seen, without what differs from run to run. */
  readonly seen: () => Seen;
}

/** Sets up a case, runs a function in it, and cleans up. */
export async function runLoginCase<T>(
  { files = {}, variables = {}, catalogue, isSecure }: LoginCase,
  action: (stage: LoginSetup) => Promise<T>,
): Promise<T> {
  const cloud = await new LoginCloud(catalogue, isSecure).start();
  const directory = mkdtempSync(join(tmpdir(), "login-"));
  const here = (text: string) => text.replaceAll("$URL", cloud.url).replaceAll("$DIR", directory);
  const given = Object.entries(variables).map(([name, value]) => [name, here(value)]);
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), here(text));
    return await action({
      directory,
      variables: Object.fromEntries(given) as Record<string, string>,
      seen: () => ({ ...cloud.seen, asked: [...new Set(cloud.seen.asked)].sort() }),
    });
  } finally {
    cloud.close();
    rmSync(directory, { recursive: true });
  }
}
