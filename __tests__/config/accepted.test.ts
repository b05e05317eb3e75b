import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { configWarnings } from "../../constructs/config/warnings";
import { loadConfig } from "../../constructs/load";

const ACCEPTED = join(__dirname, "..", "fixtures", "accepted");

/** Each fixture is valid since release 60e8eaa, and comes close to the rule in its name. Lines with "warns:" quote its warnings. */
test.each(readdirSync(ACCEPTED))("the cluster file %s stays valid, and has exactly its expected warnings", (file) => {
  const path = join(ACCEPTED, file);
  const expected = [...readFileSync(path, "utf8").matchAll(/^# warns: (.+)$/gm)].map(([, text = ""]) => text);
  expect(configWarnings(loadConfig(path).config)).toEqual(
    expected.map((text): unknown => expect.stringContaining(text)),
  );
});
