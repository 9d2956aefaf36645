/**
 * Multi-valued decision diagrams, stored in one array. A diagram represents a set of states: each path from its root to
 * END is one state, given by the labels on its edges (levels.ts).
 *
 * A node is an offset into the array: a header, followed by edges (label, child) that are sorted by label. Every path
 * has a node at every level, and equal nodes are stored once, so two sets are equal exactly if their nodes are.
 *
 * To build a node, save `top` as `base`, `push` its edges, and call `make(base)`. Operations nest, because each leaves
 * the stack as it found it. Whoever abandons an operation, as after an exception, must restore `top`.
 *
 * An operation spends most of its time waiting for memory, above all for the hash table. A new node usually has a new
 * child, which is still in the processor's cache. The first node whose youngest (most recently built) child is `c` is
 * therefore *filed* in the header of `c`, and only later ones go into the table. If nothing is filed with `c`, no such
 * node exists.
 */
import { growArray } from "../memory.ts";
import type { GcRoot } from "./gc-roots.ts";
import { EdgeSorter } from "./sorting.ts";

/** The empty set, and the node at which every path ends. */
export const EMPTY = 0;
export const END = 1;
/** The result of a lookup that misses the cache. */
export const MISS = -1;

/**
 * Offsets within a node. Word 0 is its number of edges. PARENT is the node filed with it. CLOSURE is the set that steps
 * at or below its level reach from it, or EMPTY until saturation.ts knows that. MARK is 0 outside of a traversal.
 */
const PARENT = 1;
export const CLOSURE = 2;
const MARK = 3;
export const EDGES = 4;
const FIRST_NODE = 4;

/** The kinds of cache entries that the store itself uses. */
const UNION = 1;
const MINUS = 2;
const INTERSECTION = 3;
const SUBSET = 4;

const INITIAL_SLOTS = 1 << 10;
/** The cache grows to this many entries, and beyond that only with the live nodes, up to a limit. */
const BASE_CACHE_ENTRIES = 1 << 22;
const MAX_CACHE_ENTRIES = 1 << 26;
/** Offsets are positive 32-bit integers. */
const MAX_WORDS = 2 ** 31 - 1;
/** Limits are checked once in this many operations. It must be a power of two. */
const POLL_INTERVAL = 1 << 12;

export interface DiagramStoreOptions {
  /** Called regularly. It may throw to abandon the operation, and must do so if `isFull` is set. */
  readonly poll: (isFull: boolean) => void;
  /** Returns the size in words at which to collect garbage, given the size of the live nodes. */
  readonly collectAt: (live: number) => number;
}

export class DiagramStore {
  /** The nodes. The array is replaced when it grows, but an old one still has the edges of the older nodes. */
  words: Int32Array = new Int32Array(1 << 12);
  /** The height of the stack on which the edges of new nodes are collected. */
  top = 0;
  /** The number of operations computed. Unlike time, it is the same in every run. */
  work = 0;
  private end = FIRST_NODE;
  private nodes = 0;
  /** The nodes that are not filed with a child. An entry holds the hash of a node, and the node. */
  private table = new Int32Array(2 * INITIAL_SLOTS);
  private tableEntries = 0;
  /** A lossy cache of results. An entry holds the kind of operation, two operands and the result. */
  private cache: Int32Array = new Int32Array(4 * INITIAL_SLOTS);
  private lastCacheKind = SUBSET;
  private stack: Int32Array = new Int32Array(1 << 10);
  private readonly sorter = new EdgeSorter();
  /** The words in use after the last garbage collection. */
  private live = 0;
  private readonly options: DiagramStoreOptions;

  constructor(options: DiagramStoreOptions) {
    this.options = options;
  }

  /** Returns the offset just past a node's last edge. */
  endOf(node: number): number {
    return node + EDGES + 2 * this.words[node]!;
  }

  push(label: number, child: number): void {
    const { top } = this;
    if (top === this.stack.length) this.stack = growArray(this.stack, 2 * top);
    this.stack[top] = label;
    this.stack[top + 1] = child;
    this.top = top + 2;
  }

  /** Returns the node with the edges pushed since `base`, which must be sorted. */
  make(base: number): number {
    if (this.top === base) return EMPTY;
    const node = this.findOrAdd(base);
    this.top = base;
    return node;
  }

  private findOrAdd(base: number): number {
    const youngest = findYoungestChild(this.stack, base, this.top);
    // END has no header.
    if (youngest === END) return this.findOrAddInTable(base);
    const parent = this.words[youngest + PARENT]!;
    if (parent !== EMPTY) return this.hasEdgesSince(parent, base) ? parent : this.findOrAddInTable(base);
    const node = this.add(base);
    this.words[youngest + PARENT] = node;
    return node;
  }

  private findOrAddInTable(base: number): number {
    const { table } = this;
    const hash = hashEdges(this.stack, base, this.top);
    const mask = table.length - 1;
    let slot = (hash << 1) & mask;
    for (; table[slot + 1] !== EMPTY; slot = (slot + 2) & mask)
      if (table[slot] === hash && this.hasEdgesSince(table[slot + 1]!, base)) return table[slot + 1]!;
    const node = this.add(base);
    this.addToTable(hash, node);
    return node;
  }

  /** Returns whether a node has exactly the edges that have been pushed since `base`. */
  private hasEdgesSince(node: number, base: number): boolean {
    const { stack, words } = this;
    const size = this.top - base;
    if (2 * words[node]! !== size) return false;
    let at = 0;
    while (at < size && words[node + EDGES + at] === stack[base + at]) at++;
    return at === size;
  }

  private add(base: number): number {
    const node = this.end;
    const size = this.top - base;
    const end = node + EDGES + size;
    if (end > this.words.length) this.growWords(end);
    const { words, stack } = this;
    words[node] = size >> 1;
    words[node + PARENT] = EMPTY;
    words[node + CLOSURE] = EMPTY;
    words[node + MARK] = 0;
    for (let at = 0; at < size; at++) words[node + EDGES + at] = stack[base + at]!;
    this.end = end;
    this.nodes++;
    // Keep a cache entry per node. There is no rehashing: old entries stay valid, and half of them are found again.
    if (4 * this.nodes === this.cache.length && this.nodes < BASE_CACHE_ENTRIES)
      this.cache = growArray(this.cache, 8 * this.nodes);
    return node;
  }

  private growWords(end: number): void {
    if (end > MAX_WORDS) this.options.poll(true);
    this.words = growArray(this.words, Math.min(2 * end, MAX_WORDS));
  }

  /** Adds a node to the table, which stays less than half full. */
  private addToTable(hash: number, node: number): void {
    const { table } = this;
    insert(table, hash, node);
    if (4 * ++this.tableEntries < table.length) return;
    this.table = new Int32Array(2 * table.length);
    for (let at = 0; at < table.length; at += 2)
      if (table[at + 1] !== EMPTY) insert(this.table, table[at]!, table[at + 1]!);
  }

  /** Files all nodes again, as `make` would. Children precede their parents, so each header is reset before its use. */
  private reindexNodes(): void {
    const { words } = this;
    this.table.fill(EMPTY);
    this.tableEntries = 0;
    for (let node = FIRST_NODE; node < this.end; node = this.endOf(node)) {
      words[node + PARENT] = EMPTY;
      const youngest = findYoungestChild(words, node + EDGES, this.endOf(node));
      if (youngest !== END && words[youngest + PARENT] === EMPTY) words[youngest + PARENT] = node;
      else this.addToTable(hashEdges(words, node + EDGES, this.endOf(node)), node);
    }
  }

  /** Like `make`, for edges in any order. Children with equal labels are united. */
  makeSorted(base: number): number {
    const { top } = this;
    if (top - base <= 2) return this.make(base);
    this.sorter.sort(this.stack, base, top);
    let out = base;
    for (let from = base; from < top; out += 2) {
      const label = this.stack[from]!;
      let to = from + 2;
      while (to < top && this.stack[to] === label) to += 2;
      const child = this.uniteRange(from, to);
      this.stack[out] = label;
      this.stack[out + 1] = child;
      from = to;
    }
    this.top = out;
    return this.make(base);
  }

  /** Returns the union of the children in a range of the stack, by halving the range. */
  private uniteRange(from: number, to: number): number {
    if (to - from === 2) return this.stack[from + 1]!;
    const middle = from + 2 * ((to - from) >> 2);
    return this.union(this.uniteRange(from, middle), this.uniteRange(middle, to));
  }

  /** Returns the union of the children pushed since `base`, ignoring their labels. */
  unite(base: number): number {
    const all = this.top === base ? EMPTY : this.uniteRange(base, this.top);
    this.top = base;
    return all;
  }

  /** Returns a new *cache kind*, the number that distinguishes one operation's entries in the shared cache. */
  allocateCacheKind(): number {
    return ++this.lastCacheKind;
  }

  getCached(kind: number, a: number, b: number): number {
    const { cache } = this;
    const slot = this.computeCacheSlot(kind, a, b);
    return cache[slot + 1] === a && cache[slot + 2] === b && cache[slot] === kind ? cache[slot + 3]! : MISS;
  }

  putCached(kind: number, a: number, b: number, result: number): number {
    const { cache } = this;
    const slot = this.computeCacheSlot(kind, a, b);
    cache[slot] = kind;
    cache[slot + 1] = a;
    cache[slot + 2] = b;
    cache[slot + 3] = result;
    this.countWork();
    return result;
  }

  countWork(): void {
    if ((++this.work & (POLL_INTERVAL - 1)) === 0) this.options.poll(false);
  }

  /** Returns an entry's slot. Nodes that were built together tend to be visited together, so they get nearby slots. */
  private computeCacheSlot(kind: number, a: number, b: number): number {
    const mixed = Math.imul(b, 0x85ebca6b) ^ Math.imul(kind, 0x27d4eb2f);
    const hash = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
    return (((a >> 2) + (hash >>> 6)) << 2) & (this.cache.length - 1);
  }

  union(a: number, b: number): number {
    if (a === b || b === EMPTY) return a;
    if (a === EMPTY) return b;
    // The younger operand goes first, since it is the one that `computeCacheSlot` keeps near its neighbours.
    if (a < b) return this.union(b, a);
    const cached = this.getCached(UNION, a, b);
    if (cached !== MISS) return cached;
    const { words, top: base } = this;
    const endA = this.endOf(a);
    const endB = this.endOf(b);
    let i = a + EDGES;
    let j = b + EDGES;
    while (i < endA && j < endB) {
      const x = words[i]!;
      const y = words[j]!;
      if (x < y) this.push(x, words[i + 1]!);
      else if (y < x) this.push(y, words[j + 1]!);
      else this.push(x, this.union(words[i + 1]!, words[j + 1]!));
      if (x <= y) i += 2;
      if (y <= x) j += 2;
    }
    for (; i < endA; i += 2) this.push(words[i]!, words[i + 1]!);
    for (; j < endB; j += 2) this.push(words[j]!, words[j + 1]!);
    // One operand often contains the other, and comparing with it is cheaper than a lookup in the table.
    let result: number;
    if (this.hasEdgesSince(a, base)) result = a;
    else if (this.hasEdgesSince(b, base)) result = b;
    else result = this.make(base);
    this.top = base;
    // A set that is its own closure is closed: no step leads out of it. The union of two closed sets is closed too.
    if (this.words[a + CLOSURE] === a && this.words[b + CLOSURE] === b) this.words[result + CLOSURE] = result;
    return this.putCached(UNION, a, b, result);
  }

  minus(a: number, b: number): number {
    if (a === b || a === EMPTY) return EMPTY;
    if (b === EMPTY) return a;
    const cached = this.getCached(MINUS, a, b);
    if (cached !== MISS) return cached;
    const { words, top: base } = this;
    const endB = this.endOf(b);
    for (let i = a + EDGES, j = b + EDGES, end = this.endOf(a); i < end; i += 2) {
      while (j < endB && words[j]! < words[i]!) j += 2;
      const child = j < endB && words[j] === words[i] ? this.minus(words[i + 1]!, words[j + 1]!) : words[i + 1]!;
      if (child !== EMPTY) this.push(words[i]!, child);
    }
    return this.putCached(MINUS, a, b, this.make(base));
  }

  intersection(a: number, b: number): number {
    if (a === b) return a;
    if (a === EMPTY || b === EMPTY) return EMPTY;
    const cached = this.getCached(INTERSECTION, a, b);
    if (cached !== MISS) return cached;
    const { words, top: base } = this;
    for (let at = a + EDGES, end = this.endOf(a); at < end; at += 2) {
      const child = this.intersection(words[at + 1]!, this.findChild(b, words[at]!));
      if (child !== EMPTY) this.push(words[at]!, child);
    }
    return this.putCached(INTERSECTION, a, b, this.make(base));
  }

  /** Returns whether all paths of `subset` are in `superset`. Unlike `minus`, it builds no nodes and stops early. */
  isSubset(subset: number, superset: number): boolean {
    if (subset === superset || subset === EMPTY) return true;
    const { words } = this;
    // A node with more edges has a label that the other one lacks.
    if (superset === EMPTY || words[subset]! > words[superset]!) return false;
    const cached = this.getCached(SUBSET, subset, superset);
    if (cached !== MISS) return cached === END;
    const supersetEnd = this.endOf(superset);
    let holds = true;
    for (let i = subset + EDGES, j = superset + EDGES, end = this.endOf(subset); holds && i < end; i += 2) {
      while (j < supersetEnd && words[j]! < words[i]!) j += 2;
      holds = j < supersetEnd && words[j] === words[i] && this.isSubset(words[i + 1]!, words[j + 1]!);
    }
    this.putCached(SUBSET, subset, superset, holds ? END : EMPTY);
    return holds;
  }

  /** Returns the child of a node for a label, or EMPTY if it has none. */
  findChild(node: number, label: number): number {
    const { words } = this;
    for (let low = 0, high = words[node]!; low < high;) {
      const middle = (low + high) >> 1;
      const at = node + EDGES + 2 * middle;
      if (words[at] === label) return words[at + 1]!;
      if (words[at]! < label) low = middle + 1;
      else high = middle;
    }
    return EMPTY;
  }

  /** Returns the set of the paths that start with the given labels and continue in `rest`. */
  makePath(labels: readonly number[], rest = END): number {
    return labels.reduceRight((child, label) => {
      const base = this.top;
      this.push(label, child);
      return this.make(base);
    }, rest);
  }

  /** Returns one path of a set that is not empty. `choose` picks one of a number of edges. */
  pickPath(set: number, choose: (edges: number) => number = () => 0): number[] {
    const { words } = this;
    const path: number[] = [];
    for (let node = set; node > END;) {
      const at = node + EDGES + 2 * choose(words[node]!);
      path.push(words[at]!);
      node = words[at + 1]!;
    }
    return path;
  }

  /** Returns the exact number of paths in a set, and the size of its diagram in nodes and edges. */
  measure(set: number): { readonly paths: bigint; readonly size: number } {
    let edges = 0;
    const rounded = this.sumPaths(set, [0, 1], (sum, paths) => {
      edges++;
      return sum + paths;
    });
    // Floating-point numbers are much faster, and exact up to 2^53.
    const exact = Number.isSafeInteger(rounded.sum) ? rounded : this.sumPaths(set, [0n, 1n], (sum, each) => sum + each);
    return { paths: BigInt(exact.sum), size: edges + rounded.nodes };
  }

  /**
   * Adds up the paths of a set, and calls `add` once per edge. `counts` starts with the counts of EMPTY and END, zero
   * and one. Each visited node appends its own count, and keeps the index of that in its mark.
   */
  private sumPaths<Count>(set: number, counts: Count[], add: (sum: Count, paths: Count) => Count) {
    const { words } = this;
    const marked: number[] = [];
    const countPaths = (node: number): Count => {
      if (node <= END) return counts[node]!;
      if (words[node + MARK] !== 0) return counts[words[node + MARK]!]!;
      let sum: Count = counts[EMPTY]!;
      for (let at = node + EDGES, end = this.endOf(node); at < end; at += 2) sum = add(sum, countPaths(words[at + 1]!));
      words[node + MARK] = counts.push(sum) - 1;
      marked.push(node);
      return sum;
    };
    const sum = countPaths(set);
    for (const node of marked) words[node + MARK] = 0;
    return { sum, nodes: marked.length };
  }

  /** Returns the nodes of a set, level by level. */
  listNodesByLevel(set: number): number[][] {
    const { words } = this;
    const levels: number[][] = [];
    for (let nodes = [set]; nodes[0]! > END;) {
      levels.push(nodes);
      const children: number[] = [];
      for (const node of nodes)
        for (let at = node + EDGES, end = this.endOf(node); at < end; at += 2) {
          const child = words[at + 1]!;
          if (child === END) return levels;
          // The mark, which `push` makes positive, keeps a shared child from being listed twice.
          if (words[child + MARK] === 0) words[child + MARK] = children.push(child);
        }
      for (const child of children) words[child + MARK] = 0;
      nodes = children;
    }
    return levels;
  }

  /** Whether there may be enough garbage to collect. */
  get isCollectionDue(): boolean {
    return this.end >= this.options.collectAt(this.live);
  }

  /** Frees the nodes that no root reaches, and moves the others together. No operation may be in progress. */
  collectGarbage(roots: ReadonlySet<GcRoot>): void {
    const { words, end } = this;
    // `mark` returns its argument, so this first `move` only visits the nodes of the roots.
    for (const root of roots) root.move((node) => this.mark(node));
    // The mark of a live node becomes its new offset.
    let out = FIRST_NODE;
    for (let node = FIRST_NODE; node < end; node = this.endOf(node)) {
      if (words[node + MARK] === 0) continue;
      words[node + MARK] = out;
      out += this.endOf(node) - node;
    }
    const relocate = (node: number) => (node <= END ? node : words[node + MARK]!);
    for (const root of roots) root.move(relocate);
    for (let node = FIRST_NODE; node < end; node = this.endOf(node)) {
      if (words[node + MARK] === 0) continue;
      for (let at = node + EDGES, last = this.endOf(node); at < last; at += 2) words[at + 1] = relocate(words[at + 1]!);
      words[node + CLOSURE] = relocate(words[node + CLOSURE]!);
    }
    this.compact();
  }

  private mark(node: number): number {
    const { words } = this;
    if (node <= END || words[node + MARK] !== 0) return node;
    words[node + MARK] = 1;
    for (let at = node + EDGES, end = this.endOf(node); at < end; at += 2) this.mark(words[at + 1]!);
    return node;
  }

  /** Moves the marked nodes to the front of the array, and clears the cache, whose offsets are now wrong. */
  private compact(): void {
    const { words, end } = this;
    this.nodes = 0;
    this.end = FIRST_NODE;
    for (let node = FIRST_NODE; node < end;) {
      const next = this.endOf(node);
      if (words[node + MARK] !== 0) {
        words[node + MARK] = 0;
        for (let at = node; at < next; at++) words[this.end++] = words[at]!;
        this.nodes++;
      }
      node = next;
    }
    this.live = this.end;
    const cacheLength = Math.min(2 ** Math.floor(Math.log2(2 * this.live)), 4 * MAX_CACHE_ENTRIES);
    if (cacheLength > this.cache.length) this.cache = new Int32Array(cacheLength);
    else this.cache.fill(0);
    this.reindexNodes();
  }
}

function insert(table: Int32Array, hash: number, node: number): void {
  const mask = table.length - 1;
  let slot = (hash << 1) & mask;
  while (table[slot + 1] !== EMPTY) slot = (slot + 2) & mask;
  table[slot] = hash;
  table[slot + 1] = node;
}

/** Returns the child of some edges that was built last. Garbage collection preserves that order. */
function findYoungestChild(items: Int32Array, from: number, to: number): number {
  let youngest = END;
  for (let at = from + 1; at < to; at += 2) if (items[at]! > youngest) youngest = items[at]!;
  return youngest;
}

function hashEdges(items: Int32Array, from: number, to: number): number {
  let hash = 0x2545f491;
  for (let at = from; at < to; at++) {
    hash = Math.imul(hash ^ items[at]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash;
}
