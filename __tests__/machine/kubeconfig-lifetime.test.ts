import { getKubeconfigHours } from "../../constructs/machine/kubeconfig-lifetime";
import { good } from "../config/good";
import { resolveTestConfig } from "../support/synth";

const buildPatches = (certLifetime: string) => [{ cluster: { adminKubeconfig: { certLifetime } } }];

test("the kubeconfig lifetime defaults to 90 days, and the last patch that sets it wins", () => {
  expect(getKubeconfigHours(resolveTestConfig())).toBe(90 * 24);
  expect(getKubeconfigHours(resolveTestConfig({ patches: { controlPlane: buildPatches("8h") } }))).toBe(8);
  const controlPlane = { ...good.controlPlane, patches: buildPatches("1h30m0s") };
  expect(getKubeconfigHours(resolveTestConfig({ controlPlane, patches: { controlPlane: buildPatches("8h") } }))).toBe(
    1.5,
  );
});
