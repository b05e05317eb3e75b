import { existsSync, readFileSync } from "node:fs";
import { type IncomingHttpHeaders, request as plain } from "node:http";
import { Agent, request as secure, type RequestOptions } from "node:https";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { HttpProxyAgent } from "http-proxy-agent";
import { HttpsProxyAgent } from "https-proxy-agent";
import { getProxyForUrl } from "proxy-from-env";
import { readSystemCaCertificates } from "./ca-certificates";
import { Failure, getMessage } from "./result";
import { clock } from "./wait";

/** TLS settings: trusted CAs and the client certificate. */
export interface TlsSettings {
  /** CA certificates in PEM, or the path of their file; by default those of Node and of the machine. */
  readonly cacert?: string | undefined;
  /** CA certificates that replace Node's own list if there is no `cacert`. */
  readonly getCaCertificates?: (() => readonly string[] | undefined) | undefined;
  /** False to accept any server certificate. */
  readonly verify?: boolean | undefined;
  /** Client certificate and its key. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** Response with its body as text. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** The server's certificate is signed by an unknown CA. */
export class UntrustedError extends Failure {}

/** A server that did not answer, and may do so later. */
export class UnreachableError extends Failure {}

/** Limits of a response: time in total, and size. */
const REQUEST_TIMEOUT = 60;
const MAX_RESPONSE_MIB = 64;

/**
 * Sends an HTTP request and returns the response, whatever its status. `fetch` cannot use other CAs.
 *
 * Errors name the URL, but never the content of the request.
 */
export async function send(
  method: string,
  url: string,
  headers: Readonly<Record<string, string>> = {},
  body?: string,
  tlsSettings: TlsSettings = {},
  timeoutSeconds = REQUEST_TIMEOUT,
): Promise<HttpResponse> {
  const signal = AbortSignal.timeout(timeoutSeconds * 1000);
  const attempt = (settings: TlsSettings) =>
    exchange(url, { method, headers, signal, ...getTlsOptions(url, settings), ...getProxyOptions(url) }, body);
  try {
    return await attempt(tlsSettings).catch((error: unknown) => {
      // Company CAs are often installed in the system's store, which Node does not read.
      const usesDefaultCas = tlsSettings.cacert === undefined && tlsSettings.getCaCertificates === undefined;
      if (usesDefaultCas && isUnknownCaError(error)) return attempt(SYSTEM_TRUST);
      throw error;
    });
  } catch (error) {
    const reason = signal.aborted ? `no answer in ${timeoutSeconds} seconds` : getMessage(error);
    const text = `${method} ${redactUrl(url)}: ${reason}`;
    if (isUnknownCaError(error)) throw new UntrustedError(text);
    if (error instanceof Failure) throw new Failure(text);
    throw (error as NodeJS.ErrnoException).code === "ENOTFOUND" ? new Error(text) : new UnreachableError(text);
  }
}

/** URL for messages: without its user, password and query. */
export const redactUrl = (url: string): string => url.replace(/^(\w+:\/\/)[^/]*@/, "$1").replace(/\?.*/, "");

/** True if a proxy of the environment applies, by the rules of Go programs: never for this machine itself. */
export const hasProxy = (url: string): boolean =>
  getProxyForUrl(url) !== "" && !/^(localhost|127\..*|\[::1\])$/.test(new URL(url).hostname);

function getProxyOptions(url: string): Pick<RequestOptions, "agent"> {
  if (!hasProxy(url)) return {};
  const proxy = getProxyForUrl(url);
  return { agent: url.startsWith("https:") ? new HttpsProxyAgent(proxy) : new HttpProxyAgent(proxy) };
}

const SYSTEM_TRUST: TlsSettings = { getCaCertificates: () => readSystemCaCertificates(process.env) };

/**
 * Cached TLS contexts: parsing a hundred certificates takes a tenth of a second. Each has its own agent, since Node's would reuse a
 * connection that other certificates have opened.
 */
const contexts = new WeakMap<TlsSettings, Options>();

type Options = RequestOptions & Pick<ConnectionOptions, "secureContext">;

function getTlsOptions(url: string, tlsSettings: TlsSettings): Options {
  if (!url.startsWith("https:")) return {};
  const { cacert, getCaCertificates, verify = true, cert, key } = tlsSettings;
  const ca = cacert === undefined ? getCaCertificates?.() : existsSync(cacert) ? readFileSync(cacert, "utf8") : cacert;
  const context = contexts.get(tlsSettings) ?? {
    agent: new Agent({ keepAlive: true, timeout: 5000 }),
    secureContext: createSecureContext({
      ...(ca === undefined ? {} : { ca: typeof ca === "string" ? ca : [...ca] }),
      ...(cert === undefined || key === undefined ? {} : { cert, key }),
    }),
  };
  contexts.set(tlsSettings, context);
  return { rejectUnauthorized: verify, ...context };
}

function exchange(url: string, options: Options, body: string | undefined): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const request = (url.startsWith("https:") ? secure : plain)(url, options, (response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > MAX_RESPONSE_MIB * 2 ** 20)
          response.destroy(new Failure(`the answer has more than ${MAX_RESPONSE_MIB} MiB`));
      });
      response.on("error", reject);
      response.on("end", () => {
        const text = Buffer.concat(chunks).toString();
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      });
    });
    request.on("error", (error: NodeJS.ErrnoException) => {
      // The server closed a keep-alive connection while the request was sent:
      // https://nodejs.org/api/http.html#requestreusedsocket
      if (request.reusedSocket && error.code === "ECONNRESET") resolve(exchange(url, options, body));
      else reject(error);
    });
    request.end(body);
  });
}

/**
 * OpenSSL codes for a certificate chain without a known CA:
 * https://nodejs.org/api/tls.html#x509-certificate-error-codes
 */
const UNKNOWN_AUTHORITY = new Set([
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
]);

const isUnknownCaError = (error: unknown): boolean =>
  UNKNOWN_AUTHORITY.has((error as NodeJS.ErrnoException).code ?? "");

/** Attempts for a server that fails or is unreachable. */
const MAX_ATTEMPTS = 4;

/** Retries a request while the server fails or is unreachable, but not one that would fail in the same way. */
export async function sendWithRetry(attempt: () => Promise<HttpResponse>): Promise<HttpResponse> {
  for (let tries = 1; ; tries++) {
    try {
      const response = await attempt();
      if (response.status < 500 || tries === MAX_ATTEMPTS) return response;
    } catch (error) {
      const isFinal = error instanceof Failure && !(error instanceof UnreachableError);
      if (tries === MAX_ATTEMPTS || isFinal) throw error;
    }
    await clock.sleep(tries);
  }
}

/** Fetches text and follows redirects; a response above the limit in bytes is refused. */
export async function fetchText(url: string, limit: number, redirects = 5): Promise<string> {
  const { status, headers, text } = await sendWithRetry(() => send("GET", url));
  const { location } = headers;
  if (status >= 300 && status < 400 && location !== undefined && redirects > 0) {
    return await fetchText(new URL(location, url).href, limit, redirects - 1);
  }
  if (status !== 200) throw new Failure(`HTTP ${status}`);
  if (Buffer.byteLength(text) > limit) throw new Failure(`it has more than ${limit} bytes`);
  return text;
}
