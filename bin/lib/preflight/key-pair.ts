import { existsSync } from "node:fs";
import type { Problem } from "../cluster/checks";
import { SshKeys } from "../cluster/ssh-keys";
import { type CloudCheck, isFirstApply, markUnchecked, warn } from "./check";

/** Checks that the key pair of the load balancer exists, and that ssh on this machine can use its private key. */
export const keyPairCheck: CloudCheck = {
  name: "key pair",
  isNeeded: ({ config }) => config.loadBalancer.kind === "haproxy",
  run: async (context, cloud) => {
    const { loadBalancer } = context.config;
    if (loadBalancer.kind !== "haproxy") return "";
    const { keyPair: name, sshPrivateKeyFile: file, packages } = loadBalancer;
    const found = await cloud.find<{ readonly keypair: { readonly public_key?: string } }>(
      "compute",
      `/os-keypairs/${encodeURIComponent(name)}`,
    );
    const problems: Problem[] = [];
    if (found === undefined) {
      problems.push({
        text: `the user of the credentials has no key pair ${name}`,
        remedy: `openstack keypair create --public-key ~/.ssh/id_ed25519.pub ${name}, or correct loadBalancer.keyPair`,
      });
    }
    if (file !== undefined && !existsSync(file)) {
      problems.push({
        text: `its private key ${file} is not on this machine`,
        remedy: "put it there, correct loadBalancer.sshPrivateKeyFile, or remove that key to use the SSH agent",
      });
    }
    if (problems.length > 0) return problems;
    const key = await new SshKeys(file).search(found?.keypair.public_key);
    if (key.status === "found") return `${name}, with its private key in ${key.text}`;
    if (key.status === "unknown")
      return markUnchecked(`whether this machine has the private key of ${name}: ${key.text}`);
    const text = `${name}: ${key.text}`;
    if (key.status !== "missing") return warn(text);
    // A running server, or an image of your own, may accept other keys; and most applies need no SSH.
    return isFirstApply(context) && packages ? [{ text, remedy: key.remedy }] : warn(`${text}; ${key.remedy}`);
  },
};
