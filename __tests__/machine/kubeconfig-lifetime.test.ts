import { kubeconfigHours } from "../../constructs/machine/kubeconfig-lifetime";
import { good } from "../config/good";
import { config } from "../support/synth";

const of = (certLifetime: string) => [{ cluster: { adminKubeconfig: { certLifetime } } }];

test("the kubeconfig lifetime defaults to 90 days, and the last patch that sets it wins", () => {
  expect(kubeconfigHours(config())).toBe(90 * 24);
  expect(kubeconfigHours(config({ patches: { controlPlane: of("8h") } }))).toBe(8);
  const controlPlane = { ...good.controlPlane, patches: of("1h30m0s") };
  expect(kubeconfigHours(config({ controlPlane, patches: { controlPlane: of("8h") } }))).toBe(1.5);
});
