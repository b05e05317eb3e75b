import { normalize } from "node:path";
import type { KeyPath } from "../../../runtime/common/json";
import type { Finding } from "../reader/errors";

/** Error for a file that must persist, if it is inside a generated directory. */
export function* checkOutsideOutput(path: KeyPath, place: string): Iterable<Finding> {
  const output = normalize(place)
    .split("/")
    .find((part) => part === "cdktf.out" || part === ".gen");
  if (output !== undefined) {
    yield {
      path,
      message: `must not be inside ${output}, which is generated; got ${place}; use another directory`,
    };
  }
}
