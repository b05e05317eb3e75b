import type { ClusterFile } from "../../../constructs/config/cluster";
import { type ExecResult, programs } from "../../../runtime/exec";
import { Shell } from "../../support/shell";
import { matchAttention, matchNote, matchPassed, RUNNING_STATE, useTestbed } from "./support";

/** Two keys, and the answers below, as OpenSSH 9.2p1 prints them. */
const OURS = {
  publicKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPLDFF+GTGjIFOTYJyPWxzqb3X2aorokaxvDdkRm9B/N demo\n",
  listing: "256 SHA256:929i11CVdFn9r2L35QyIbVX1Tdbd4H2+Ytfrr7niIzc demo (ED25519)\n",
};
const OTHER = {
  publicKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIE+xOEkxeAEtrj41rFUISEkqhsDiqJpGxt5g0TNIenh locked\n",
  listing: "256 SHA256:D7y3IMXwTEPcr4G5/3RpQHOqr6mpNJnQwzXTd9nbJfM locked (ED25519)\n",
};
type Key = typeof OURS;

const succeed = (stdout: string): ExecResult => ({ status: 0, stdout, stderr: "" });
const NO_AGENT = { status: 2, stdout: "", stderr: "Could not open a connection to your authentication agent.\n" };
const LOCKED = { status: 255, stdout: "", stderr: "Load key: incorrect passphrase supplied to decrypt private key\n" };

const testbed = useTestbed();
let shell: Shell;
let agent: ExecResult;
const files = new Map<string, Key & { readonly isLocked: boolean }>();

function addFile(name: string, key: Key, isLocked = false): string {
  files.set(shell.write(name, ""), { ...key, isLocked });
  return shell.path(name);
}
const fillAgent = (...keys: readonly Key[]) => (agent = succeed(keys.map(({ listing }) => listing).join("")));

function answer(program: string, args: readonly string[]): ExecResult {
  const file = files.get(args.at(-1) ?? "");
  if (program === "ssh-add") return agent;
  if (program === "ssh" && args.includes("-G"))
    return succeed(`identityfile ${shell.path(args.includes("-F") ? "id_ed25519" : "of-config")}\n`);
  if (file === undefined) return succeed("");
  return args.includes("-l") ? succeed(file.listing) : file.isLocked ? LOCKED : succeed(file.publicKey);
}

beforeEach(() => {
  shell = new Shell();
  agent = NO_AGENT;
  files.clear();
  jest.mocked(programs.run).mockImplementation(({ program, args }) => Promise.resolve(answer(program, args)));
  testbed.cloud.answers.set("/compute/os-keypairs/demo", { keypair: { name: "demo", public_key: OURS.publicKey } });
});
afterEach(() => {
  shell.remove();
});

const check = (keys: { readonly sshPrivateKeyFile?: string; readonly packages?: boolean } = {}) => {
  const loadBalancer: ClusterFile["loadBalancer"] = {
    flavor: "m1.small",
    image: "debian-12",
    keyPair: "demo",
    ...keys,
  };
  return testbed.check("key pair", { loadBalancer });
};

test("preflight reports a machine with no SSH agent and no keys before the first apply", async () => {
  expect(await check()).toEqual(matchAttention("is neither in the SSH agent nor a default key of ssh", "ssh-add"));
});

test("preflight reports a machine that has only other SSH keys", async () => {
  fillAgent(OTHER);
  addFile("id_ed25519", OTHER);
  expect(await check()).toEqual(matchAttention("its private key (SHA256:929i11CV"));
});

test("preflight finds the private key of the key pair in the SSH agent", async () => {
  fillAgent(OTHER, OURS);
  expect(await check()).toEqual(matchPassed("demo, with its private key in the SSH agent"));
});

test("preflight finds the private key of the key pair among ssh's default keys", async () => {
  const path = addFile("id_ed25519", OURS);
  expect(await check()).toEqual(matchPassed(`demo, with its private key in ${path}`));
});

test("preflight accepts a key with a passphrase only if the SSH agent has it", async () => {
  const sshPrivateKeyFile = addFile("key", OURS, true);
  expect(await check({ sshPrivateKeyFile })).toEqual(matchAttention("ssh cannot read", `ssh-add ${sshPrivateKeyFile}`));
  fillAgent(OURS);
  expect(await check({ sshPrivateKeyFile })).toMatchObject({ status: "well" });
});

test("preflight reports a wrong sshPrivateKeyFile, with which ssh ignores the right key in the agent", async () => {
  fillAgent(OURS);
  const sshPrivateKeyFile = addFile("key", OTHER);
  expect(await check({ sshPrivateKeyFile })).toEqual(matchAttention(`is not ${sshPrivateKeyFile}`));
});

test("preflight names a key that only ssh's config has, since the apply ignores that", async () => {
  const path = addFile("of-config", OURS);
  expect(await check()).toEqual(
    matchAttention("ignores ~/.ssh/config", `set loadBalancer.sshPrivateKeyFile to ${path}`),
  );
  expect(await check({ sshPrivateKeyFile: path })).toMatchObject({ status: "well" });
});

test("preflight warns if the SSH agent offers more keys first than a server allows", async () => {
  fillAgent(...Array.from({ length: 6 }, () => OTHER), OURS);
  expect(await check()).toEqual(matchNote("warning: demo: ssh tries 6 other keys"));
});

test("preflight only warns about a missing private key if the cluster runs", async () => {
  testbed.cloud.objects.set(...RUNNING_STATE);
  expect(await check()).toEqual(matchNote("warning: demo: its private key"));
});

test("preflight only warns about a missing private key if the image is a prepared one", async () => {
  expect(await check({ packages: false })).toEqual(matchNote("warning: demo: its private key"));
});

test("preflight says that the private key is not checked if ssh-add is not installed", async () => {
  agent = { status: "missing", stdout: "", stderr: "" };
  expect(await check()).toEqual(
    matchNote("not checked: whether this machine has the private key of demo: ssh-add is not"),
  );
});
