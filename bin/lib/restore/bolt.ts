import { fstatSync, readSync, writeSync } from "node:fs";
import { Failure } from "../../../runtime/result";

/** An entry of a leaf page; the value of a bucket has the page of its own tree. */
interface Entry {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly isBucket: boolean;
}

/** An entry of a branch page; a key is below the last child whose key is not greater. */
interface Child {
  readonly key: Buffer;
  readonly page: bigint;
}

type Node = { readonly entries: readonly Entry[] } | { readonly children: readonly Child[] };

const MAGIC = 0xed0cdaed;
const HEADER = 16;
const [BRANCH, LEAF] = [1, 2];
/** Marks a missing list of free pages; bbolt then builds it from all unreferenced pages. */
const NO_FREE_LIST = 0xffff_ffff_ffff_ffffn;

/**
 * Writes keys into a bbolt database, such as a snapshot of etcd. No other process may have the file open.
 *
 * Like bbolt, it writes changes into new pages at the end of the file, and `commit` activates them. Large nodes get overflow pages
 * instead of being split; bbolt splits them at its next write.
 *
 * @see https://github.com/etcd-io/bbolt/blob/v1.4.3/internal/common/page.go
 */
export class BoltFile {
  readonly #file: number;
  readonly #meta: Buffer;
  readonly #pageSize: number;

  /** Takes the descriptor of a file that is open for reading and writing. */
  public constructor(file: number) {
    this.#file = file;
    const first = this.#read(0n, 80);
    if (first.readUInt32LE(16) !== MAGIC) throw new Failure("it is not a database of etcd");
    this.#pageSize = first.readUInt32LE(24);
    const second = this.#read(BigInt(this.#pageSize), 80);
    const metas = [first, second].filter((meta) => meta.readBigUInt64LE(72) === computeChecksum(meta));
    const [meta] = metas.sort((a, b) => Number(b.readBigUInt64LE(64) - a.readBigUInt64LE(64)));
    if (meta === undefined) throw new Failure("it is damaged: the checksum of its header is wrong");
    this.#meta = Buffer.from(meta);
  }

  /** Reads every page in use, and fails if one is missing or damaged. */
  public check(): void {
    const [size, needed] = [fstatSync(this.#file).size, Number(this.#end) * this.#pageSize];
    if (size < needed) throw new Failure(`it is incomplete: it has ${size} of ${needed} bytes`);
    this.#checkBelow(this.#readRoot());
  }

  /** The greatest key of a bucket; undefined if it is empty. */
  public getLastKey(bucket: string): Buffer | undefined {
    let node = this.#readBucket(bucket);
    for (;;) {
      if ("entries" in node) return node.entries.at(-1)?.key;
      const child = node.children.at(-1);
      if (child === undefined) return undefined;
      node = this.#readNode(child.page);
    }
  }

  /** Sets the value of a key in a bucket. */
  public put(bucket: string, key: Buffer, value: Buffer): void {
    const page = this.#writeWithEntry(this.#readBucket(bucket), { key, value, isBucket: false });
    const name = Buffer.from(bucket);
    const tree = Buffer.alloc(16);
    tree.writeBigUInt64LE(page);
    // Keep the bucket's sequence number, which etcd does not use.
    this.#findEntry(name).value.copy(tree, 8, 8, 16);
    const root = this.#writeWithEntry(this.#readRoot(), { key: name, value: tree, isBucket: true });
    this.#meta.writeBigUInt64LE(root, 32);
  }

  /** Activates the changes; returns the new size of the database in bytes. */
  public commit(): number {
    const transaction = this.#meta.readBigUInt64LE(64) + 1n;
    const page = transaction % 2n;
    this.#meta.writeBigUInt64LE(page, 0);
    this.#meta.writeBigUInt64LE(NO_FREE_LIST, 48);
    this.#meta.writeBigUInt64LE(transaction, 64);
    this.#meta.writeBigUInt64LE(computeChecksum(this.#meta), 72);
    this.#write(page, this.#meta);
    return Number(this.#end) * this.#pageSize;
  }

  /** First unused page. */
  get #end(): bigint {
    return this.#meta.readBigUInt64LE(56);
  }

  #readRoot(): Node {
    return this.#readNode(this.#meta.readBigUInt64LE(32));
  }

  #findEntry(bucket: Buffer): Entry {
    let node = this.#readRoot();
    while ("children" in node) node = this.#readNode(findChild(node.children, bucket).page);
    const entry = node.entries.find(({ key, isBucket }) => isBucket && key.equals(bucket));
    if (entry === undefined) throw new Failure(`it is not a snapshot of etcd: it has no bucket ${bucket.toString()}`);
    return entry;
  }

  /** The root node of a bucket. A small bucket is stored inline, after its header. */
  #readBucket(name: string): Node {
    const { value } = this.#findEntry(Buffer.from(name));
    const page = value.readBigUInt64LE(0);
    return page === 0n ? parseNode(value.subarray(HEADER)) : this.#readNode(page);
  }

  #readNode(page: bigint): Node {
    const at = page * BigInt(this.#pageSize);
    const header = this.#read(at, HEADER);
    if (header.readBigUInt64LE(0) !== page) throw new Failure(`it is damaged: page ${page} has a wrong number`);
    return parseNode(this.#read(at, (header.readUInt32LE(12) + 1) * this.#pageSize));
  }

  #checkBelow(node: Node): void {
    const pages =
      "children" in node
        ? node.children.map(({ page }) => page)
        : node.entries.flatMap(({ value, isBucket }) => (isBucket ? value.readBigUInt64LE(0) : []));
    // A small bucket has no page of its own.
    for (const page of pages) if (page !== 0n) this.#checkBelow(this.#readNode(page));
  }

  /** Writes new copies of a node and of the path below it, with this entry; returns the page of the copy. */
  #writeWithEntry(node: Node, entry: Entry): bigint {
    if ("entries" in node) {
      const others = node.entries.filter(({ key }) => !key.equals(entry.key));
      return this.#add({ entries: [...others, entry].sort((a, b) => a.key.compare(b.key)) });
    }
    const child = findChild(node.children, entry.key);
    const page = this.#writeWithEntry(this.#readNode(child.page), entry);
    const key = child.key.compare(entry.key) > 0 ? entry.key : child.key;
    return this.#add({ children: node.children.map((each) => (each === child ? { key, page } : each)) });
  }

  #add(node: Node): bigint {
    const page = this.#end;
    const body = serializeNode(node);
    const pages = Math.ceil(body.length / this.#pageSize);
    body.writeBigUInt64LE(page, 0);
    body.writeUInt32LE(pages - 1, 12);
    this.#write(page, Buffer.concat([body, Buffer.alloc(pages * this.#pageSize - body.length)]));
    this.#meta.writeBigUInt64LE(page + BigInt(pages), 56);
    return page;
  }

  #read(at: bigint, length: number): Buffer {
    const buffer = Buffer.alloc(length);
    if (readSync(this.#file, buffer, 0, length, at) < length) throw new Failure("it is incomplete");
    return buffer;
  }

  #write(page: bigint, body: Buffer): void {
    writeSync(this.#file, body, 0, body.length, Number(page) * this.#pageSize);
  }
}

const findChild = (children: readonly Child[], key: Buffer): Child => {
  const child = children.filter((each) => each.key.compare(key) <= 0).at(-1) ?? children[0];
  if (child === undefined) throw new Failure("it is damaged: a branch is empty");
  return child;
};

/** FNV-1a of all bytes before the checksum. */
function computeChecksum(meta: Buffer): bigint {
  let sum = 0xcbf2_9ce4_8422_2325n;
  for (const byte of meta.subarray(HEADER, 72)) sum = ((sum ^ BigInt(byte)) * 0x100_0000_01b3n) & NO_FREE_LIST;
  return sum;
}

function parseNode(page: Buffer): Node {
  const [kind, count] = [page.readUInt16LE(8), page.readUInt16LE(10)];
  const elements = Array.from({ length: count }, (_, n) => HEADER + n * 16);
  if (kind === BRANCH) {
    return {
      children: elements.map((at) => {
        const start = at + page.readUInt32LE(at);
        return { key: page.subarray(start, start + page.readUInt32LE(at + 4)), page: page.readBigUInt64LE(at + 8) };
      }),
    };
  }
  if (kind !== LEAF) throw new Failure(`it is damaged: a page has the unknown type ${kind}`);
  return {
    entries: elements.map((at) => {
      const start = at + page.readUInt32LE(at + 4);
      const middle = start + page.readUInt32LE(at + 8);
      return {
        key: page.subarray(start, middle),
        value: page.subarray(middle, middle + page.readUInt32LE(at + 12)),
        isBucket: (page.readUInt32LE(at) & 1) === 1,
      };
    }),
  };
}

/** Content of a page, without its number and length: header, elements, and their keys and values. */
function serializeNode(node: Node): Buffer {
  const isLeaf = "entries" in node;
  const list: readonly (Entry | Child)[] = isLeaf ? node.entries : node.children;
  const elements = Buffer.alloc(HEADER + list.length * 16);
  elements.writeUInt16LE(isLeaf ? LEAF : BRANCH, 8);
  elements.writeUInt16LE(list.length, 10);
  let end = elements.length;
  const data = list.flatMap((each, n) => {
    const at = HEADER + n * 16;
    const start = end - at;
    end += each.key.length;
    if ("page" in each) {
      elements.writeUInt32LE(start, at);
      elements.writeUInt32LE(each.key.length, at + 4);
      elements.writeBigUInt64LE(each.page, at + 8);
      return [each.key];
    }
    end += each.value.length;
    elements.writeUInt32LE(each.isBucket ? 1 : 0, at);
    elements.writeUInt32LE(start, at + 4);
    elements.writeUInt32LE(each.key.length, at + 8);
    elements.writeUInt32LE(each.value.length, at + 12);
    return [each.key, each.value];
  });
  return Buffer.concat([elements, ...data]);
}
