/** Which keys the SSH connection of an apply can log in with (steps/haproxy.ts), as OpenSSH's own programs report them. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { shellQuote } from "../../../runtime/common/text";
import { type Command, explainFailure, programs } from "../../../runtime/exec";
import { Failure, getMessage } from "../../../runtime/result";

/** Whether the apply can use a key. `text` is where it is, what is wrong, or why that is unknown. */
export type KeySearch =
  | { readonly status: "found" | "doubtful" | "unknown"; readonly text: string }
  | { readonly status: "missing"; readonly text: string; readonly remedy: string };

/** Number of keys after which sshd ends a connection by default: https://man.openbsd.org/sshd_config#MaxAuthTries */
const MAX_ATTEMPTS = 6;

/** Fingerprint of a public key in OpenSSH's format; undefined for other text, such as an X.509 certificate. */
function getFingerprint(publicKey: string): string | undefined {
  const key = /^\S+ (AAAA[\w+/=]+)/.exec(publicKey.trim())?.[1];
  return key && `SHA256:${createHash("sha256").update(key, "base64").digest("base64").replace(/=+$/, "")}`;
}

const parseFingerprints = (output: string): readonly string[] => output.match(/\bSHA256:\S+/g) ?? [];

/** Output of a program; empty if it answers with an error. Throws if it does not answer. */
async function query(call: Pick<Command, "program" | "args">): Promise<string> {
  const command = { ...call, timeoutSeconds: 10 };
  const result = await programs.run(command);
  if (typeof result.status !== "number") throw new Failure(explainFailure(command, result));
  return result.status === 0 ? result.stdout : "";
}

/** Key files that ssh would try with these options; -G only prints its settings. */
async function listIdentityFiles(...options: readonly string[]): Promise<readonly string[]> {
  const settings = await query({
    program: "ssh",
    args: ["-G", "-T", "-o", "CanonicalizeHostname=no", ...options, "load-balancer"],
  });
  // ssh takes the home directory from the user database, not from HOME.
  return Array.from(settings.matchAll(/^identityfile (.+)$/gm), ([, file = ""]) =>
    file.replace(/^~(?=\/)/, () => userInfo().homedir),
  );
}

/** Files that may have the key, although the apply does not try them: those of ssh's config, and all in ~/.ssh. */
async function listOtherFiles(): Promise<readonly string[]> {
  const home = process.env["HOME"];
  const directory = home === undefined ? "" : join(home, ".ssh");
  const publicKeys = existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith(".pub")) : [];
  return [...(await listIdentityFiles()), ...publicKeys.map((name) => join(directory, name.replace(/\.pub$/, "")))];
}

interface KeyFile {
  readonly path: string;
  readonly fingerprint: string | undefined;
  /** False if ssh cannot read the private key by itself: it has a passphrase, or others may read the file. */
  readonly isReadable: boolean;
}

const readKeyFiles = (paths: readonly string[]): Promise<readonly KeyFile[]> =>
  Promise.all(
    [...new Set(paths)]
      .filter((path) => existsSync(path))
      .map(async (path) => {
        const [fingerprint] = parseFingerprints(
          await query({ program: "ssh-keygen", args: ["-l", "-E", "sha256", "-f", path] }),
        );
        const derived = getFingerprint(await query({ program: "ssh-keygen", args: ["-y", "-P", "", "-f", path] }));
        return { path, fingerprint, isReadable: derived !== undefined && derived === fingerprint };
      }),
  );

/** Keys of this machine. Each program runs once, however many keys are searched. */
export class SshKeys {
  private readonly namedFile: string | undefined;
  private keys:
    Promise<readonly [agent: readonly string[], files: readonly KeyFile[], hasCertificate: boolean]> | undefined;
  private otherFiles: Promise<readonly KeyFile[]> | undefined;

  /** @param namedFile - `loadBalancer.sshPrivateKeyFile`, with which ssh tries no other key */
  public constructor(namedFile?: string) {
    this.namedFile = namedFile;
  }

  /** Searches the private key of a public key, as Nova returns it. */
  public async search(publicKey = ""): Promise<KeySearch> {
    const fingerprint = getFingerprint(publicKey);
    if (fingerprint === undefined) return { status: "unknown", text: "the cloud shows no public key of SSH" };
    try {
      return await this.searchFingerprint(fingerprint);
    } catch (error) {
      return { status: "unknown", text: getMessage(error) };
    }
  }

  private async readKeys() {
    const paths = this.namedFile === undefined ? await listIdentityFiles("-F", "/dev/null") : [this.namedFile];
    if (paths.length === 0) throw new Failure("ssh -G does not list its default keys");
    const agent = await query({ program: "ssh-add", args: ["-l", "-E", "sha256"] });
    const hasCertificate = agent.includes("-CERT)") || paths.some((path) => existsSync(`${path}-cert.pub`));
    return [parseFingerprints(agent), await readKeyFiles(paths), hasCertificate] as const;
  }

  private async searchFingerprint(fingerprint: string): Promise<KeySearch> {
    const { namedFile } = this;
    const [agent, files, hasCertificate] = await (this.keys ??= this.readKeys());
    const file = files.find((one) => one.fingerprint === fingerprint);
    const isInAgent = agent.includes(fingerprint) && (namedFile === undefined || file !== undefined);
    if (isInAgent || file?.isReadable === true) {
      const earlier = namedFile !== undefined ? 0 : isInAgent ? agent.indexOf(fingerprint) : agent.length;
      // ssh tries the agent's copies of its default keys first.
      if (earlier < MAX_ATTEMPTS || (isInAgent && file !== undefined))
        return { status: "found", text: isInAgent ? "the SSH agent" : (file?.path ?? "") };
      const text = `ssh tries ${earlier} other keys of the agent first, and servers usually allow ${MAX_ATTEMPTS} attempts; set loadBalancer.sshPrivateKeyFile`;
      return { status: "doubtful", text };
    }
    if (hasCertificate && file === undefined) {
      const text = "its private key was not found; the login works only if the image accepts your SSH certificate";
      return { status: "doubtful", text };
    }
    const found = file ?? (await this.findElsewhere(fingerprint));
    return { status: "missing", ...this.explainMissing(fingerprint, found, file !== undefined) };
  }

  private async findElsewhere(fingerprint: string): Promise<KeyFile | undefined> {
    const files = await (this.otherFiles ??= listOtherFiles().then(readKeyFiles));
    return files.find((one) => one.fingerprint === fingerprint);
  }

  private explainMissing(fingerprint: string, found: KeyFile | undefined, isTried: boolean) {
    const { namedFile } = this;
    if (found === undefined) {
      const where =
        namedFile === undefined ? "is neither in the SSH agent nor a default key of ssh" : `is not ${namedFile}`;
      const add = namedFile === undefined ? "add it to the agent with ssh-add, or " : "";
      return {
        text: `its private key (${fingerprint}) ${where}`,
        remedy: `${add}name its file in loadBalancer.sshPrivateKeyFile; or upload a key of this machine with openstack keypair create --public-key FILE NAME, and set loadBalancer.keyPair to that name`,
      };
    }
    // The named file may be the public key of one in the agent.
    const path = shellQuote(found.path.replace(/\.pub$/, ""));
    const load = `ssh-add ${path} (the file needs mode 0600; without an agent, first run eval "$(ssh-agent)")`;
    if (isTried) {
      const text = `ssh cannot read its private key ${found.path} by itself, and the SSH agent does not have it`;
      return { text, remedy: `run ${load}` };
    }
    const name = `set loadBalancer.sshPrivateKeyFile to ${found.path}`;
    return {
      text: `its private key is ${found.path}, which the apply does not try${namedFile === undefined ? ": it ignores ~/.ssh/config" : ""}`,
      remedy: found.isReadable ? name : namedFile === undefined ? `run ${load}` : `${name}, and run ${load}`,
    };
  }
}
