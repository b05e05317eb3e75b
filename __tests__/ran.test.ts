import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { satisfies } from "semver";
import { DEFAULT_VERSIONS } from "../constructs/config/releases";
import { hashShippedFile, type TestedVersions, readTestedVersions, stripDigest } from "../tools/ran";
import { ROOT } from "./support/root";

const read = (file: string) => readFileSync(join(ROOT, file), "utf8");
const files = ["patches", "manifests"].flatMap((folder) =>
  readdirSync(join(ROOT, folder)).map((file) => `${folder}/${file}`),
);
const images = files.flatMap((file) =>
  Array.from(read(file).matchAll(/ image: (\S+)/g), ([, image = ""]) => stripDigest(image)),
);
const { talos, kubernetes, openstackProvider, nullProvider } = DEFAULT_VERSIONS;
const cilium = /CILIUM_VERSION\n +value: (\S+)/.exec(read("manifests/cilium-install.yaml"))?.[1];

/** Every default of a cluster, with a check of whether an e2e run has used it. */
const DEFAULTS: readonly (readonly [what: string, ranIn: (run: TestedVersions) => boolean])[] = [
  [`Talos ${talos}`, (run) => run.talos === talos],
  [`Kubernetes ${kubernetes}`, (run) => run.kubernetes === kubernetes],
  [`Cilium ${cilium}`, (run) => run.cilium === cilium],
  [`provider openstack ${openstackProvider}`, (run) => satisfies(run.providers["openstack"] ?? "", openstackProvider)],
  [`provider null ${nullProvider}`, (run) => satisfies(run.providers["null"] ?? "", nullProvider)],
  ...images.map((image) => [`image ${image}`, (run: TestedVersions) => run.images.includes(image)] as const),
  ...files.map(
    (file) => [`${file} as it is now`, (run: TestedVersions) => run.files[file] === hashShippedFile(file)] as const,
  ),
];

test.each(DEFAULTS)(
  "%s is recorded in e2e/ran.json (if not, run npm run e2e -- cluster, or e2e:full -- cloud-provider default-versions)",
  (_what, ranIn) => {
    expect(Object.values(readTestedVersions()).some(ranIn)).toBe(true);
  },
);

test("docs/tested.md lists every version recorded in e2e/ran.json", () => {
  const ran = Object.values(readTestedVersions()).flatMap((run) => [
    run.talos,
    run.kubernetes,
    run.tofu,
    run.cilium ?? "",
    ...Object.values(run.providers),
  ]);
  const page = read("docs/tested.md");
  expect(ran.filter((version) => !page.includes(version))).toEqual([]);
});
