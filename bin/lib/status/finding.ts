import { countDaysUntil } from "../cluster/certificate";

/** A finding of a status, in one sentence. */
export interface Finding {
  /**
   * `attention`: a problem to solve. `unknown`: a check without a result. `note`: information; the next apply does not change it.
   */
  readonly level: "attention" | "unknown" | "note";
  /** Name of a node, or of the cluster. */
  readonly about: string;
  readonly text: string;
}

/** A finding without its subject. */
export type Remark = readonly [level: Finding["level"], text: string];

/** Creates findings about a node or the cluster. */
export const createFindings = (about: string, remarks: Iterable<Remark>): Finding[] =>
  Array.from(remarks, ([level, text]) => ({ level, about, text }));

/**
 * Days before its expiry from which a certificate is reported. Talos and the kubelet renew theirs earlier, so a reported one was
 * not renewed.
 */
const EXPIRY_WARNING_DAYS = 30;

/** True if a certificate expires soon, or has expired. */
export const expiresSoon = (end: Date): boolean => countDaysUntil(end) < EXPIRY_WARNING_DAYS;

/** Describes the expiry of a certificate. */
export const describeExpiry = (end: Date): string =>
  countDaysUntil(end) < 0 ? `expired on ${end.toISOString().slice(0, 10)}` : `expires in ${countDaysUntil(end)} days`;
