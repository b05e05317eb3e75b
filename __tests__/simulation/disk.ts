const createFsError = (code: string, path: string) => Object.assign(new Error(`${code}: ${path}`), { code });

/** The files of the operator's machine, in memory, with as much of node:fs as the steps use. */
export class Disk {
  /** Undefined for a directory. */
  readonly #files = new Map<string, string | Buffer | undefined>();
  readonly #open: string[] = [];

  public read(path: string): string {
    return this.#content(path).toString();
  }

  public write(path: string, content: string | Buffer): void {
    this.#files.set(path, content);
  }

  public has(path: string): boolean {
    return this.#files.has(path);
  }

  public remove(path: string): void {
    if (this.#files.get(path) === undefined) for (const other of this.#below(path)) this.#files.delete(other);
    this.#files.delete(path);
  }

  /** Leaves only the files that another machine has too. */
  public keepOnly(...paths: readonly string[]): void {
    for (const path of this.#files.keys()) if (!paths.includes(path)) this.#files.delete(path);
  }

  public readonly fs = {
    existsSync: (path: string) => this.has(path),
    readFileSync: (path: string, encoding?: BufferEncoding) =>
      encoding === "utf8" ? this.read(path) : Buffer.from(this.#content(path)).toString(encoding),
    writeFileSync: (path: string, text: string, { flag = "w" } = {}) => {
      this.write(path, flag === "a" && this.has(path) ? this.read(path) + text : text);
    },
    copyFileSync: (from: string, to: string) => {
      this.write(to, this.#content(from));
    },
    renameSync: (from: string, to: string) => {
      if (this.#files.get(from) === undefined) {
        if (this.#below(to).length > 0) throw createFsError("ENOTEMPTY", to);
        for (const path of this.#below(from)) this.#files.set(to + path.slice(from.length), this.#files.get(path));
      }
      this.#files.set(to, this.#files.get(from));
      this.remove(from);
    },
    mkdirSync: (path: string) => {
      for (let end = path.length; end > 0; end = path.lastIndexOf("/", end - 1))
        this.#files.set(path.slice(0, end), undefined);
    },
    readdirSync: (path: string) => {
      const prefix = path === "." ? "" : `${path}/`;
      const names = [...this.#files.keys()].flatMap((one) =>
        one.startsWith(prefix) ? [one.slice(prefix.length)] : [],
      );
      return names.filter((name) => !name.includes("/"));
    },
    rmSync: (path: string) => {
      this.remove(path);
    },
    rmdirSync: (path: string) => this.#files.delete(path),
    statSync: () => ({ mode: 0o700, mtimeMs: Infinity }),
    openSync: (path: string) => this.#open.push(path) - 1,
    fstatSync: (file: number) => ({ size: this.#content(this.#open[file] ?? "").length }),
    readSync: (file: number, target: Buffer, offset: number, length: number, position: number) =>
      Buffer.from(this.#content(this.#open[file] ?? "")).copy(target, offset, position, position + length),
    createReadStream: (path: string, { end = Infinity }) => [Buffer.from(this.#content(path)).subarray(0, end + 1)],
    chmodSync: () => undefined,
    fsyncSync: () => undefined,
    closeSync: () => undefined,
  };

  #content(path: string): string | Buffer {
    const content = this.#files.get(path);
    if (content === undefined) throw createFsError("ENOENT", path);
    return content;
  }

  #below(path: string): readonly string[] {
    const prefix = `${path}/`;
    return [...this.#files.keys()].filter((other) => other.startsWith(prefix));
  }
}
