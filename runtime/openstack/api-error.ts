import { type HttpResponse, redactUrl } from "../http";
import { Failure } from "../result";

/** A failed request, after which it is unknown whether the requested object exists. */
export class OpenStackApiError extends Failure {
  public readonly status: number;

  public constructor(what: string, response: HttpResponse) {
    const { status, text } = response;
    const meaning = MEANINGS[status];
    const redirectAdvice = `${describeRedirect(response) ?? ""}; write the service's address, with its version, into openstack.provider.endpoints`;
    const reason = status < 400 ? redirectAdvice : parseErrorReason(text);
    super(`${what}: ${status} ${reason}${meaning === undefined ? "" : ` (${meaning})`}`);
    this.status = status;
  }
}

/** True if a service has refused a request with one of these HTTP statuses. */
export const hasStatus = (error: unknown, ...statuses: readonly number[]): error is OpenStackApiError =>
  error instanceof OpenStackApiError && statuses.includes(error.status);

/** Result of a request; undefined if it is refused with one of these HTTP statuses. */
export const ignoreStatus = <T>(request: Promise<T>, ...statuses: readonly number[]): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (hasStatus(error, ...statuses)) return undefined;
    throw error;
  });

const DENIED = [401, 403];

/** True if a service does not allow a request with these credentials, so that asking again is useless. */
export const isDenied = (error: unknown): error is OpenStackApiError => hasStatus(error, ...DENIED);

/** A list; empty if these credentials may not read it. */
export const ignoreDenied = async <T>(list: Promise<readonly T[]>): Promise<readonly T[]> =>
  (await ignoreStatus(list, ...DENIED)) ?? [];

const MEANINGS: Readonly<Record<number, string>> = {
  401: "the login has expired, or this service does not accept it",
  403: "the cloud does not allow this with these credentials",
  429: "the cloud limits requests; try again later",
};

/** Meaning of a response that points elsewhere; undefined for all others. */
export function describeRedirect({ status, headers }: HttpResponse): string | undefined {
  if (status < 300 || status >= 400) return undefined;
  if (status === 300) return "Multiple Choices, a list of the service's versions";
  return `a redirect to ${redactUrl(headers.location ?? "no address")}`;
}

/**
 * Parsed JSON of a response.
 *
 * @throws {Failure} for other text, without quoting it: it may have a token or a secret
 */
export function parseJsonResponse(what: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const kind = text.trimStart().startsWith("<") ? "a web page, perhaps of a proxy" : "not JSON";
    throw new Failure(`${what}: the answer is ${kind}; check the address of the service`);
  }
}

/** Reason of a refusal on one line; every API has its own format, and Octavia another key. */
export function parseErrorReason(text: string): string {
  const message = /"(?:message|faultstring)":\s*("(?:[^"\\]|\\.)*")/.exec(text)?.[1];
  const reason = message === undefined ? text.replace(/<[^>]*>/g, " ") : (JSON.parse(message) as string);
  return reason.replace(/\s+/g, " ").trim().slice(0, 200);
}

/** Seconds after which a limited request may be repeated; undefined for all other responses. */
export function getRetryDelay({ status, headers }: HttpResponse): number | undefined {
  const after = headers["retry-after"];
  // Nova and others also use 413, and restarting services 503.
  if (status !== 429 && !([413, 498, 503].includes(status) && after !== undefined)) return undefined;
  const seconds = Number(after ?? 1);
  return Math.max(1, Number.isNaN(seconds) ? (Date.parse(String(after)) - Date.now()) / 1000 : seconds);
}
