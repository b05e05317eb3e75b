import { type KeyPath, updateAt } from "../../../runtime/common/json";
import type { Json } from "../tofu/stack";

/** A change of one key of the cluster file. */
export interface Change {
  /** Keys and list indexes that lead to the value. */
  readonly path: KeyPath;
  readonly value: Json;
  /**
   * New name of the key.
   *
   * @default - as before
   */
  readonly as?: string;
}

/** The data of a file after a change. */
export function applyChange(data: unknown, { path, value, as }: Change): unknown {
  if (as === undefined) return updateAt(data, path, () => value);
  return updateAt(
    updateAt(data, path, () => undefined),
    [...path.slice(0, -1), as],
    () => value,
  );
}
