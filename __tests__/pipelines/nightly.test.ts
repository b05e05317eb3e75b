import type { Shell } from "../support/shell";
import { createShellWithClone, runStep } from "./support";

let shell: Shell;
beforeEach(() => {
  shell = createShellWithClone();
  shell.write("talosconfig/demo/secrets.yaml.sops", "the keys\n");
});
afterEach(() => {
  shell.remove();
});
const runNightly = () => ({ status: runStep(shell, "nightly").status, report: shell.read("report.md") });

test("nightly.sh exits with 0 for a healthy cluster without drift", () => {
  expect(runNightly()).toEqual({
    status: 0,
    report: "## Status\n\n    demo  is well\n\n## The cloud matches the file\n",
  });
});

test("nightly.sh reports drift in the cloud, and exits with 2", () => {
  shell.write("drift", "- the firewall\n");
  const { status, report } = runNightly();
  expect(status).toBe(2);
  expect(report).toMatch(/\n## The cloud differs from the file\n\n {4}- the firewall\n/);
});

test("nightly.sh reports the findings of status, and exits with 2", () => {
  shell.write("status", "attention  demo-general-0: its machine config differs\n");
  expect(runNightly()).toMatchObject({
    status: 2,
    report: expect.stringContaining("its machine config differs") as unknown,
  });
});

test("nightly.sh exits with 1 and reports the error if the plan fails", () => {
  shell.stub("tofu", 'case "$*" in *" plan "*) echo "Error: no login" >&2; exit 1 ;; esac');
  expect(runNightly()).toMatchObject({
    status: 1,
    report: expect.stringMatching(/drift check failed\n\n {4}Error: no login/) as unknown,
  });
});
