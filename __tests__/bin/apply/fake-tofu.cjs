// An OpenTofu whose answers are in tofu.json of the test's directory: for each command, a list of what its calls do in turn.
const { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");

const [chdir, command, ...args] = process.argv.slice(2);
const directory = chdir.slice("-chdir=".length);
const getOption = (name) => args.find((arg) => arg.startsWith(`-${name}=`))?.slice(name.length + 2);
const calls = readFileSync("calls", "utf8")
  .split("\n")
  .filter((call) => call.split(" ")[2] === command).length;
const answers = JSON.parse(readFileSync("tofu.json", "utf8"))[command] ?? [];
const { status = command === "plan" ? 2 : 0, events, stdout = "", changes = [], waits } = answers[calls - 1] ?? {};

if (command === "init") mkdirSync(join(directory, ".terraform"), { recursive: true });
if (command === "plan" && status !== 1) writeFileSync(getOption("out"), "");
if (command === "apply" && !existsSync(args.at(-1))) throw new Error("the plan does not exist");
if (command === "show") {
  const { variable } = JSON.parse(readFileSync(join(directory, "cdk.tf.json"), "utf8"));
  const configuration = { root_module: { variables: variable } };
  writeFileSync(
    getOption("json-into"),
    JSON.stringify({ format_version: "1.2", configuration, resource_changes: changes }),
  );
}
if (events !== undefined) writeFileSync(getOption("json-into"), readFileSync(events));
process.stdout.write(stdout);
process.exitCode = status;
if (waits) {
  process.on("SIGINT", () => appendFileSync("signals", "SIGINT\n"));
  writeFileSync("signals", "");
  const timer = setInterval(() => existsSync("end") && clearInterval(timer), 20);
}
