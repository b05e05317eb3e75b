import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(__dirname, "..");
const FIXTURES = "__tests__/fixtures/invalid";
const RELEASES = "constructs/config/releases.ts";
const BACKUP = "constructs/machine/etcd-backup.ts";
const CILIUM = "manifests/cilium-install.yaml";
const CSI = "manifests/cinder-csi.yaml";

/** A text that a file holds for a version. */
interface Place {
  readonly file: string;
  readonly text: (version: string) => string;
  /** A file that need not hold it. */
  readonly optional?: boolean;
}

/** A version that this program ships, and every place where it is written by hand. */
export interface Pin {
  readonly form: RegExp;
  readonly example: string;
  /** Pattern of the version, which is the first group. */
  readonly source: readonly [file: string, pattern: RegExp];
  readonly places: readonly Place[];
}

/** Files, as the pins are read and written. */
export interface Files {
  readonly read: (file: string) => string;
  readonly write: (file: string, text: string) => void;
}

const repositoryFiles: Files = {
  read: (file) => readFileSync(join(ROOT, file), "utf8"),
  write: (file, text) => {
    writeFileSync(join(ROOT, file), text);
  },
};

const createPlace = (file: string, text: Place["text"]): Place => ({ file, text });
/** The messages that fixtures expect name versions, after these words. */
const listFixturePlaces = (...prefixes: readonly string[]): Place[] =>
  readdirSync(join(ROOT, FIXTURES)).flatMap((file) =>
    prefixes.map((prefix) => ({
      file: `${FIXTURES}/${file}`,
      text: (version: string) => `${prefix} ${version}`,
      optional: true,
    })),
  );
/** Cluster files and programs to copy, which name the versions of a new cluster. */
const listExamplePlaces = (key: string): Place[] =>
  readdirSync(join(ROOT, "examples"), { recursive: true, encoding: "utf8" })
    .filter((file) => /\.(yaml|ts)$/.test(file))
    .flatMap((file) =>
      [": { version: ", ': { version: "', ":\n  version: "].map((between) => ({
        file: `examples/${file}`,
        text: (version: string) => `${key}${between}${version}`,
        optional: true,
      })),
    );
const createImagePin = (file: string, name: string, form: RegExp, example: string): Pin => ({
  form,
  example,
  source: [file, new RegExp(`image: ${name}:(\\S+)`)],
  places: [createPlace(file, (version) => `image: ${name}:${version}`)],
});

const WITH_V = /^v\d+\.\d+\.\d+$/;
const BARE = /^\d+\.\d+\.\d+$/;

/** The pins, by the option of `npm run shipped` that sets them. */
export const PINS: Readonly<Record<string, Pin>> = {
  talos: {
    form: WITH_V,
    example: "v1.14.1",
    source: [RELEASES, /NEW_CLUSTERS = \{ talos: "(.+?)"/],
    places: [
      createPlace(RELEASES, (version) => `NEW_CLUSTERS = { talos: "${version}"`),
      createPlace("lab/lib/settings.sh", (version) => `TALOS_VERSION=${version} `),
      createPlace("examples/pipelines/tools.sh", (version) => `TALOS=${version}`),
      createPlace("examples/lab/cluster.yaml", (version) => `talos-${version}`),
      createPlace("docs/compose.md", (version) => `talos: { version: "${version}" }`),
      createPlace("cluster.yaml", (version) => `talos: { version: ${version} }`),
      createPlace("README.md", (version) => `talos: { version: ${version} }`),
      ...listFixturePlaces("for example"),
      ...listExamplePlaces("talos"),
    ],
  },
  kubernetes: {
    form: WITH_V,
    example: "v1.37.3",
    source: [RELEASES, /NEW_CLUSTERS = .+ kubernetes: "(.+?)"/],
    places: [
      createPlace(RELEASES, (version) => `kubernetes: "${version}" } as const`),
      createPlace("lab/lib/settings.sh", (version) => ` KUBERNETES_VERSION=${version}\n`),
      createPlace("docs/compose.md", (version) => `kubernetes: { version: "${version}" }`),
      createPlace("examples/pipelines/tools.sh", (version) => `KUBERNETES=${version}`),
      createPlace("cluster.yaml", (version) => `kubernetes: { version: ${version} }`),
      createPlace("README.md", (version) => `kubernetes: { version: ${version} }`),
      ...listFixturePlaces("for example"),
      ...listExamplePlaces("kubernetes"),
    ],
  },
  cilium: {
    form: BARE,
    example: "1.20.2",
    source: [CILIUM, /CILIUM_VERSION\n +value: (\S+)/],
    places: [
      createPlace(CILIUM, (version) => `value: ${version}\n`),
      createPlace("constructs/config/sections/cni.ts", (version) => `createVersionSchema("${version}")`),
      ...listFixturePlaces("for example"),
    ],
  },
  helm: createImagePin(CILIUM, "docker.io/alpine/helm", /^\d+\.\d+\.\d+@sha256:[0-9a-f]{64}$/, "4.3.0@sha256:…"),
  approver: createImagePin(
    "manifests/kubelet-serving-cert-approver.yaml",
    "ghcr.io/alex1989hu/kubelet-serving-cert-approver",
    BARE,
    "0.11.0",
  ),
  "metrics-server": createImagePin(
    "manifests/metrics-server.yaml",
    "registry.k8s.io/metrics-server/metrics-server",
    WITH_V,
    "v0.9.0",
  ),
  "cloud-controller": createImagePin(
    "manifests/cloud-controller.yaml",
    "registry.k8s.io/provider-os/openstack-cloud-controller-manager",
    WITH_V,
    "v1.36.0",
  ),
  "cinder-csi": createImagePin(CSI, "registry.k8s.io/provider-os/cinder-csi-plugin", WITH_V, "v1.36.0"),
  "csi-provisioner": createImagePin(CSI, "registry.k8s.io/sig-storage/csi-provisioner", WITH_V, "v5.3.0"),
  "csi-attacher": createImagePin(CSI, "registry.k8s.io/sig-storage/csi-attacher", WITH_V, "v4.10.0"),
  "csi-resizer": createImagePin(CSI, "registry.k8s.io/sig-storage/csi-resizer", WITH_V, "v1.14.0"),
  "csi-snapshotter": createImagePin(CSI, "registry.k8s.io/sig-storage/csi-snapshotter", WITH_V, "v8.4.0"),
  "csi-liveness": createImagePin(CSI, "registry.k8s.io/sig-storage/livenessprobe", WITH_V, "v2.17.0"),
  "csi-registrar": createImagePin(CSI, "registry.k8s.io/sig-storage/csi-node-driver-registrar", WITH_V, "v2.15.0"),
  "snapshot-controller": createImagePin(
    "manifests/snapshot-controller.yaml",
    "registry.k8s.io/sig-storage/snapshot-controller",
    WITH_V,
    "v8.4.0",
  ),
  rclone: {
    form: BARE,
    example: "1.76.0",
    source: [BACKUP, /rclone\/rclone:([\d.]+)/],
    places: [
      createPlace(BACKUP, (version) => `rclone/rclone:${version}`),
      createPlace("lab/talos/images.py", (version) => `rclone/rclone:${version}`),
      createPlace("lab/go/tools.sh", (version) => `fs.Version=v${version}`),
    ],
  },
};

/** The version that ships. */
export function readPinnedVersion({ source: [file, pattern] }: Pin, { read }: Files = repositoryFiles): string {
  const [, version] = pattern.exec(read(file)) ?? [];
  if (version === undefined) throw new Error(`${file} holds no ${String(pattern)}`);
  return version;
}

/** Writes a version into every place of a pin. */
export function repin(option: string, version: string, files: Files = repositoryFiles): void {
  const pin = PINS[option];
  if (pin === undefined) throw new Error(`--${option} is none of ${Object.keys(PINS).join(", ")}`);
  if (!pin.form.test(version)) throw new Error(`--${option} must be like ${pin.example}; got ${version}`);
  replace(pin, readPinnedVersion(pin, files), version, files);
}

/**
 * Brings all other places of the pins to what was written where they are read; returns the options of those that differed.
 *
 * So a new version is one edit, whether a person makes it or Renovate.
 */
export function syncPins(files: Files = repositoryFiles): string[] {
  return Object.entries(PINS).flatMap(([option, pin]) => {
    const version = readPinnedVersion(pin, files);
    const before = findOtherVersion(pin, version, files);
    if (before === undefined || before === version) return [];
    if (!pin.form.test(version))
      throw new Error(`${pin.source[0]} must hold a version like ${pin.example}; got ${version}`);
    replace(pin, before, version, files);
    return [option];
  });
}

/** The version that other files than the first still have; undefined if there is no other. */
function findOtherVersion({ source: [file], places }: Pin, version: string, { read }: Files): string | undefined {
  const versions = places.flatMap((place) => {
    const [start = ""] = place.text(version).split(version);
    if (place.file === file || place.optional === true || start === "") return [];
    const [, ...rest] = read(place.file).split(start);
    return rest.flatMap((text) => /^v?\d+\.\d+\.\d+/.exec(text) ?? []);
  });
  return versions.find((one) => one !== version) ?? versions[0];
}

function replace({ places }: Pin, before: string, version: string, files: Files): void {
  const holds = (place: Place, one: string) => files.read(place.file).includes(place.text(one));
  const missing = places.find((place) => place.optional !== true && !holds(place, before) && !holds(place, version));
  if (missing !== undefined) {
    throw new Error(
      `${missing.file} does not hold ${JSON.stringify(missing.text(before))}; write it there, or change tools/pins.ts`,
    );
  }
  for (const { file, text } of places) {
    const old = files.read(file);
    const fresh = old.replaceAll(text(before), text(version));
    if (fresh !== old) files.write(file, fresh);
  }
}
