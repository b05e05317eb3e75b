import { Failure } from "../../../runtime/result";
import { toOutcome } from "../cluster/checks";
import { StackCloud } from "../openstack/resources/cloud";
import { findLeftovers } from "../openstack/resources/leftovers";
import { findNameConflicts, NAME_CONFLICT_ADVICE } from "../openstack/resources/name-conflicts";
import type { CloudCheck } from "./check";

/**
 * Finds resources of a killed apply: the next one would create them again, and a destroy would leave them behind. Also finds servers of
 * another tool with the names of this cluster's.
 */
export const leftoversCheck: CloudCheck = {
  name: "earlier applies",
  run: async ({ config, stack, state }, cloud) => {
    if (state !== undefined && "reason" in state) throw new Failure("the state cannot be read");
    const lists = Promise.resolve(new StackCloud(cloud));
    const found = await findLeftovers(stack, state, () => lists);
    const foreign = await findNameConflicts(stack, state, () => lists);
    // The owner of resources that match only by name is unknown.
    const ours = found.filter(({ proven, id }) => proven && !foreign.some((server) => server.id === id));
    const problems = [
      {
        about: ours.map(({ what, name, id }) => `${what} ${name} (${id})`),
        text: `OpenStack has resources of cluster ${config.name} that are not in its state`,
        remedy:
          "npm run adopt adds them to the state, or says how to delete them; to remove the cluster, run tofu destroy afterwards",
      },
      {
        about: foreign.map(({ name, id }) => `${name} (${id})`),
        text: `servers have the name of one of cluster ${config.name}, but not its port`,
        remedy: NAME_CONFLICT_ADVICE,
      },
    ];
    return toOutcome(
      problems.flatMap(({ about, text, remedy }) =>
        about.length === 0 ? [] : [{ text: `${text}: ${about.join(", ")}`, remedy }],
      ),
      "all resources of the cluster in OpenStack are in its state",
    );
  },
};
