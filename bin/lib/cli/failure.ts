import { Failure } from "../../../runtime/result";

/** Wrong usage of a command: the message is followed by the usage, and the exit status is 2. */
export class UsageError extends Failure {}
