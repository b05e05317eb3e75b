import { listNodeNames } from "../constructs/config/nodes";
import { loadConfig } from "../constructs/load";
import { Cluster } from "../runtime/cluster/cluster";
import { UsageError } from "../runtime/result";
import { checkCluster, formatClusterCheck } from "./lib/check/check";
import { resolveTargets } from "./lib/check/targets";
import { adaptCommands } from "./lib/cli/adapt-commands";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { ACCESS_VARIABLES, buildAccessInput, findControlPlanes } from "./lib/cluster/access-input";

const HOST = "[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?";

/** Options with a value, and what that has to look like. */
const OPTION_FORMATS = {
  outside: [new RegExp(`^${HOST}$`), "a DNS name or none"],
  egress: [new RegExp(`^(${HOST}:[0-9]{1,5}|none)$`), "HOST:PORT or none"],
  image: [/^\S+$/, "the name of an image"],
  timeout: [/^([3-9][0-9]|[1-9][0-9]{2})$/, "a number of seconds from 30 to 999"],
} as const;

void command(
  {
    usage: "npm run check [-- FILE]",
    clusterFile: "argument",
    does: `Uses a running cluster as people do, and prints a remedy for each thing that does not work: pods on each node,
kubectl logs and exec, the pod network, Services, DNS, egress, volumes, load balancers and metrics.
Works in a namespace of its own, and removes it with everything that it has created.`,
    example: "npm run check -- blue.yaml",
    options: {
      outside: "a name that pods have to resolve, or none (default: the name of the API)",
      egress: "HOST:PORT that pods have to reach, or none (default: where nodes fetch images from)",
      image: "an image with busybox (default: docker.io/library/busybox:1)",
      timeout: "seconds until it gives up, from 30 to 999 (default: 180)",
    },
    flags: { json: "prints JSON; its keys are in docs/commands.md" },
    environment: { ...CLUSTER_VARIABLES, ...ACCESS_VARIABLES },
  },
  async (_, option) => {
    const readOption = (name: keyof typeof OPTION_FORMATS) => {
      const text = option(name).at(-1);
      const [pattern, expected] = OPTION_FORMATS[name];
      if (text !== undefined && !pattern.test(text)) throw new UsageError(`--${name} must be ${expected}; got ${text}`);
      return text;
    };
    const { config } = loadConfig(getClusterFile());
    const targets = resolveTargets(config, readOption("outside"), readOption("egress"));
    const image = readOption("image") ?? "docker.io/library/busybox:1";
    const timeoutSeconds = Number(readOption("timeout") ?? 180);
    const { kubernetes } = await Cluster.open(await buildAccessInput(config, await findControlPlanes(config)));
    const nodes = listNodeNames(config);
    const metrics = config.manifests.metricsServer;
    const check = await checkCluster(config, kubernetes, { targets, image, timeoutSeconds, nodes, metrics });
    console.log(
      option("json").length > 0 ? JSON.stringify(check, undefined, 2) : adaptCommands(formatClusterCheck(check)),
    );
    process.exitCode = EXIT_STATUS[check.status];
  },
);
