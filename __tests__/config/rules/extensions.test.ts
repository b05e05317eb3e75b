import type { ClusterFile } from "../../../constructs/config/cluster";
import { configWarnings } from "../../../constructs/config/warnings";
import { parseFile } from "../../../constructs/load";
import { good } from "../good";

const general = { count: 2, flavor: "m1.large" };
const parse = (changes: Partial<ClusterFile>) => () => parseFile({ ...good, workers: { general }, ...changes });
const buildImage = (name: string) => ({ schematic: { extensions: [`siderolabs/${name}`] } });
const buildServiceConfig = (name: string, rest: object = { environment: ["A=b"] }) => ({
  apiVersion: "v1alpha1",
  kind: "ExtensionServiceConfig",
  name,
  ...rest,
});

describe.each(["tailscale", "lldpd", "nut-client"])("%s, which waits for its config", (name) => {
  const image = buildImage(name);

  test("an extension that waits for an ExtensionServiceConfig is accepted only with one", () => {
    expect(parse({ image })).toThrow(`siderolabs/${name} waits for its config in the pool control-plane`);
    expect(parse({ image, patches: { global: [buildServiceConfig(name)] } })).not.toThrow();
  });

  test("an extension's required config must reach every node that has the extension", () => {
    expect(parse({ image, patches: { controlPlane: [buildServiceConfig(name)] } })).toThrow("in the pool general");
    const nodes = { "demo-general-1": [buildServiceConfig(name, { $patch: "delete" })] };
    expect(parse({ image, patches: { global: [buildServiceConfig(name)], nodes } })).toThrow("in the pool general");
  });

  test("an extension's config is required only in the pool that has the extension", () => {
    expect(
      parse({ workers: { general, edge: { ...general, image, patches: [buildServiceConfig(name)] } } }),
    ).not.toThrow();
  });

  test("an extension's required config may be in a secret patch, which only the apply reads", () => {
    expect(parse({ image, patches: { secret: ["token.yaml"] } })).not.toThrow();
  });
});

test("an extension whose config is optional is accepted without one", () => {
  expect(parse({ image: buildImage("multipath-tools") })).not.toThrow();
});

test("the guest agent is refused if an image property disables it, even an inherited one", () => {
  const agent = buildImage("qemu-guest-agent");
  const image = { properties: { hw_qemu_guest_agent: "no" } };
  expect(parse({ image, workers: { general: { ...general, image: agent } } })).toThrow(
    /workers\.general\.image: .* hw_qemu_guest_agent: "no" turns off/,
  );
  expect(parse({ image: { ...agent, properties: { hw_qemu_guest_agent: "True" } } })).not.toThrow();
});

const parseKernelArgs = (kernelArgs: readonly string[]) =>
  parse({ image: { schematic: { kernelArgs: [...kernelArgs] } } });

test.each(["-pti", "-pti=on", "-slab_nomerge", "talos.experimental.wipe=system", "talos.halt_if_installed=1"])(
  "the kernel argument %s is refused, since no node can run with it",
  (arg) => {
    expect(parseKernelArgs(["quiet", arg, "nosmt"])).toThrow(`kernelArgs[1]: ${arg} `);
  },
);

test.each([[["pti=off"]], [["-pti", "pti=on"]], [["-selinux"]], [["talos.halt_if_installed=0"]]])(
  "the kernel arguments %j are accepted",
  (args) => {
    expect(parseKernelArgs(args)).not.toThrow();
  },
);

test.each([
  [["console=ttyS1"], 1],
  [["console=tty0"], 1],
  [["-console"], 1],
  [["console=ttyS1", "console=ttyS0,115200n8"], 0],
  [["-console=tty1"], 0],
  [["consoleblank=5"], 0],
])("the kernel arguments %j get %i warnings that Nova's console log is empty", (args, count) => {
  expect(configWarnings(parseKernelArgs(args)().config)).toEqual(
    Array(count).fill(expect.stringMatching(/^image: .* has nothing of Talos; add console=ttyS0 after it$/)),
  );
});
