import { type CheckOutcome, type Problem, toOutcome } from "../cluster/checks";

/** Use of one quota of the project. */
export interface QuotaUse {
  readonly what: string;
  /** Number of new resources. */
  readonly needed: number;
  /** Quota; -1 means no limit. */
  readonly limit: number | undefined;
  readonly used: number | undefined;
}

/** Problems of quotas that an apply would exceed. */
export const findExceededQuotas = (uses: readonly QuotaUse[]): readonly Problem[] =>
  uses.flatMap(({ what, needed, limit = -1, used = 0 }) => {
    if (needed === 0 || limit < 0 || used + needed <= limit) return [];
    return [
      {
        text: `${what}: ${needed} more needed, ${Math.max(limit - used, 0)} of ${limit} free`,
        remedy: `ask the cloud's operator for ${used + needed}, free some, or make the cluster smaller`,
      },
    ];
  });

/** Checks several quotas. */
export const checkQuotas = (uses: readonly QuotaUse[]): CheckOutcome =>
  toOutcome(
    findExceededQuotas(uses),
    uses.every(({ needed }) => needed === 0)
      ? "nothing more is needed"
      : `there is room: ${uses.flatMap(({ what, needed }) => (needed > 0 ? [`${what} ${needed}`] : [])).join(", ")}`,
  );

/** The sum of some numbers. */
export const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);
