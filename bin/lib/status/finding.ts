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

/** Creates findings about a node or the cluster. */
export const createFindingFactory =
  (about: string) =>
  (level: Finding["level"], text: string): Finding => ({ level, about, text });

/**
 * Days before its expiry from which a certificate is reported. Talos and the kubelet renew theirs earlier, so a reported one was
 * not renewed.
 */
const EXPIRY_WARNING_DAYS = 30;

/** True if a certificate expires soon, or has expired. */
export const expiresSoon = (end: Date): boolean => countDaysUntil(end) < EXPIRY_WARNING_DAYS;

/** Describes the expiry of a certificate. */
export const describeExpiry = (end: Date): string =>
  countDaysUntil(end) < 0 ? `expired on ${formatDay(end)}` : `expires in ${countDaysUntil(end)} days`;

const formatDay = (date: Date) => date.toISOString().slice(0, 10);
