import { readFileSync, type Stats, statSync } from "node:fs";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

/** Content of a text file, or the reason why it cannot be read. */
type ReadResult = { readonly text: string } | { readonly problem: string };

/** Size limit in bytes; larger files are never cluster files, and take long to parse. */
const MAX_BYTES = 256 * 1024;

/** Reads a text file. Disk access of the config layer is limited to this module, which never writes. */
export function readText(path: string): ReadResult {
  try {
    const status = statSync(path);
    const typeProblem = checkFileType(path, status);
    if (typeProblem !== undefined) return { problem: typeProblem };
    if (status.size > MAX_BYTES) {
      return { problem: `${path} has ${status.size} bytes; at most ${MAX_BYTES} are read; is it the right file?` };
    }
    const bytes = readFileSync(path);
    if (isUtf16(bytes)) return { problem: `${path} is saved as UTF-16; save it as UTF-8` };
    return { text: bytes.toString("utf8") };
  } catch (error) {
    return { problem: describeReadError(path, error) };
  }
}

/** True for UTF-16, which Windows calls Unicode: a byte order mark, or a single NUL in the first two bytes. */
const isUtf16 = (bytes: Buffer): boolean => {
  const [first, second] = bytes;
  if (first === undefined || second === undefined) return false;
  return (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff) || (first === 0) !== (second === 0);
};

/** Reason why a path has no file; undefined if it has one, whatever its content. */
export function checkFileExists(path: string): string | undefined {
  try {
    return checkFileType(path, statSync(path));
  } catch (error) {
    return describeReadError(path, error);
  }
}

function checkFileType(path: string, status: Stats): string | undefined {
  if (status.isDirectory()) return `${path} is a directory; give the path of a file`;
  // A device may never end. A shell turns <(command) into a FIFO.
  return status.isFile() || status.isFIFO() ? undefined : `${path} is not a file; give the path of one`;
}

function describeReadError(path: string, error: unknown): string {
  // Node throws only this type here; `instanceof` fails across realms, as in tests.
  const { code, message } = error as NodeJS.ErrnoException;
  return code === "ENOENT" ? `file ${path} does not exist` : `cannot read ${path}: ${message}`;
}

/** Path relative to the directory of the cluster file; `~/` is the home directory of the user who runs the synth. */
export function resolveFilePath(directory: string, path: string): string {
  if (path.startsWith("~/")) return join(homedir(), path.slice(2));
  return isAbsolute(path) ? path : join(directory, path);
}
