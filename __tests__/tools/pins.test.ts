import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Files, PINS, readPinnedVersion, repin, syncPins } from "../../tools/pins";
import { ROOT } from "../support/root";

/** The files of the repository; what is written stays here. */
function createOverlay(): Files & { readonly written: Map<string, string> } {
  const written = new Map<string, string>();
  return {
    written,
    read: (file) => written.get(file) ?? readFileSync(join(ROOT, file), "utf8"),
    write: (file, text) => written.set(file, text),
  };
}

const OTHER = {
  talos: "v1.14.70",
  kubernetes: "v1.37.70",
  cilium: "1.20.70",
  approver: "0.70.0",
  "metrics-server": "v0.70.0",
  "cloud-controller": "v1.70.0",
  "cinder-csi": "v1.70.0",
  "snapshot-controller": "v8.70.0",
  rclone: "1.70.0",
};

test.each(Object.entries(OTHER))(
  "npm run shipped --%s updates every file that pins that version",
  (option, version) => {
    const files = createOverlay();
    const pin = PINS[option];
    if (pin === undefined) throw new Error(`no pin ${option}`);
    const before = readPinnedVersion(pin, files);
    repin(option, version, files);
    expect(readPinnedVersion(pin, files)).toBe(version);
    for (const { file, text, optional } of pin.places) {
      const now = files.read(file);
      expect(now).not.toContain(text(before));
      if (optional !== true) expect(now).toContain(text(version));
    }
    expect(files.written.size).toBeGreaterThan(0);
  },
);

test("a version change in releases.ts is propagated to all other files that pin it", () => {
  const files = createOverlay();
  const releases = "constructs/config/releases.ts";
  files.write(
    releases,
    files
      .read(releases)
      .replace(/NEW_CLUSTERS = .+/, 'NEW_CLUSTERS = { talos: "v1.14.70", kubernetes: "v1.37.70" } as const;'),
  );
  expect(syncPins(files)).toEqual(["talos", "kubernetes"]);
  expect(files.read("lab/lib/settings.sh")).toContain("TALOS_VERSION=v1.14.70 KUBERNETES_VERSION=v1.37.70\n");
  expect(files.read("docs/compose.md")).toContain('talos: { version: "v1.14.70" }');
  expect(syncPins(files)).toEqual([]);
});

test("the Helm image must be pinned by digest", () => {
  const files = createOverlay();
  const version = `4.99.0@sha256:${"0".repeat(64)}`;
  repin("helm", version, files);
  expect(files.read("manifests/cilium-install.yaml")).toContain(`image: docker.io/alpine/helm:${version}\n`);
  expect(() => {
    repin("helm", "4.99.0", files);
  }).toThrow("--helm must be like 4.3.0@sha256:…; got 4.99.0");
});

test("repinning fails with the file's name, and writes nothing, if a file lacks the old version", () => {
  const files = createOverlay();
  files.write("lab/lib/settings.sh", "TALOS_VERSION=v1.0.0 ");
  const before = files.written.size;
  expect(() => {
    repin("talos", "v1.14.70", files);
  }).toThrow(
    /^lab\/lib\/settings\.sh does not hold "TALOS_VERSION=v[\d.]+ "; write it there, or change tools\/pins\.ts$/,
  );
  expect(files.written.size).toBe(before);
});
