import { existsSync } from "node:fs";
import { verdict } from "../cluster/trouble";
import type { CheckContext, Check } from "./check";

/** Files of the cluster file that are read only during an apply, with their keys. Other checks cover the rest. */
const namedFiles = ({ config }: Pick<CheckContext, "config">): readonly (readonly [key: string, file: string])[] => [
  ...(config.image.kind === "file" ? [["image.file", config.image.path] as const] : []),
  ...config.patches.secret.map((file, i) => [`patches.secret[${i}]`, file] as const),
  ...config.registries.flatMap(({ host, credentialsFile: file }) =>
    file === undefined ? [] : [[`registries["${host}"].credentialsFile`, file] as const],
  ),
  ...(["loadBalancers", "volumes"] as const).flatMap((part) => {
    const file = config.cloudProvider[part]?.credentialsFile;
    return file === undefined ? [] : [[`cloudProvider.${part}.credentialsFile`, file] as const];
  }),
];

/** Checks that the files that the apply reads are on this machine. */
export const filesCheck: Check = {
  name: "files",
  needed: (context) => namedFiles(context).length > 0,
  ask: (context) => {
    const files = namedFiles(context);
    const missing = files.filter(([, file]) => !existsSync(file));
    return Promise.resolve(
      verdict(
        missing.map(([key, file]) => ({
          text: `${file} is not on this machine`,
          remedy: `put it there, or correct ${key}`,
        })),
        files.map(([, file]) => file).join(", "),
      ),
    );
  },
};
