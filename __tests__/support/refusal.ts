import type { Ended } from "../../runtime/exec";

/** A refusal of a program. */
export const refusal = (text: string, status = 1): Partial<Ended> => ({ status, stderr: `${text}\n` });
