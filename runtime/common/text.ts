import { createHash } from "node:crypto";

/** Host and path of a URL, for messages and plans: user and query may be credentials. */
export function getHostAndPath(url: string): string {
  if (!URL.canParse(url)) return url;
  const { host, pathname } = new URL(url);
  return host + pathname;
}

/** SHA-256 of text in UTF-8, in lower-case hex. */
export const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** Short fingerprint of a text, with 16 hex digits, which shows whether a config must be rendered again. */
export const fingerprint = (text: string): string => sha256(text).slice(0, 16);

/** Quotes a text as one argument for bash, zsh and fish. */
export const shellQuote = (text: string): string =>
  /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
