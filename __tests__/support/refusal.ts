import type { ExecResult } from "../../runtime/exec";

/** A refusal of a program. */
export const refusal = (text: string, status = 1): Partial<ExecResult> => ({ status, stderr: `${text}\n` });
