import { good } from "../../__tests__/config/good";
import { createForm, loadAccepted } from "../../__tests__/support/hostile-file";
import { TEXTS } from "../../__tests__/support/hostile-texts";
import { loadText } from "../../constructs/load";
import { buildClusterJsonSchema } from "../../tools/schema/json-schema";

const texts = Object.values(TEXTS);
const buildNumberedKeys = (key: string) => Object.fromEntries(texts.map((_, i) => [`${key}${i}`, "as before"]));

/** Has a key and a value for each text wherever any text may stand; it is escaped on its way. */
const FORM = createForm(
  {
    ...good,
    image: { properties: buildNumberedKeys("hw_") },
    workers: { general: { count: 1, flavor: "m1.large", annotations: buildNumberedKeys("example.org/") } },
    patches: { global: [{ machine: { env: buildNumberedKeys("KEY") } }] },
    cni: { cilium: { values: buildNumberedKeys("key") } },
  },
  buildClusterJsonSchema(),
);

/** The cluster file with all texts as values, or as keys, that are accepted there. */
export function loadHostileFile(what: "values" | "keys") {
  const places = FORM.places.filter(({ isKey, original }) =>
    what === "keys" ? isKey && /\d$/.test(String(original)) : original === "as before",
  );
  const desired = new Map(places.map((place, i) => [place, texts[i % texts.length] ?? ""]));
  return loadAccepted(FORM, desired, (text) => loadText(text, "cluster.yaml"));
}
