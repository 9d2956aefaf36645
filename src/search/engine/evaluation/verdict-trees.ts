/**
 * Memoises the results of properties for evaluator.ts, keyed by the values that they read. The keys are the ids of the
 * values at the places (projections.ts) that a property part has read.
 */
import { SynodError } from "../../../errors.ts";
import { growArray } from "../memory.ts";
import type { PlaceTable } from "../projections.ts";

/**
 * A slot in a tree holds a *code*: one of these three, or else the offset of a node. FAILS means that the property is
 * decided, so a `sometimes` property FAILS where it is satisfied, and HOLDS elsewhere.
 */
export const UNKNOWN = 0;
export const HOLDS = 1;
export const FAILS = 2;

export type PartVerdict = typeof HOLDS | typeof FAILS;

/** The root's slot, and the lowest node offset that cannot be confused with one of the codes above. */
const ROOT = 0;
const FIRST_NODE = 3;
/**
 * Each tree node is a hash table with linear probing, kept at most half full, because most nodes see only a few of the
 * many possible ids. Its header holds the place that it reads, its mask (capacity minus 1) and the number of entries in
 * use. Each entry is an id followed by a slot holding the code that the id leads to.
 */
const MASK = 1;
const USED = 2;
const HEADER = 3;
/** Added to the number of a place if it is read in the state after a step, not before it. */
export const AFTER = 1 << 20;

/**
 * One decision tree per part, mapping the values it read to its result. The root is the first place that the property
 * reads, the id found there determines which place it reads next, and so on down to a verdict at the leaf. Each tree is
 * stored in a single array.
 */
export class VerdictTrees {
  private readonly projections: PlaceTable;
  /** Each part's tree, and the offset at which its last node ends. */
  private readonly pools: Int32Array[];
  private readonly ends: number[];

  constructor(projections: PlaceTable, parts: number) {
    this.projections = projections;
    this.pools = Array.from({ length: parts }, () => new Int32Array(FIRST_NODE));
    this.ends = this.pools.map(() => FIRST_NODE);
  }

  /** Looks up the verdict for a step, or for a state if both rows are the same. Returns UNKNOWN on a miss. */
  find(part: number, rows: Int32Array, base: number, nextRows: Int32Array, nextBase: number): number {
    const { projections } = this;
    const pool = this.pools[part]!;
    let code = pool[ROOT]!;
    while (code >= FIRST_NODE) {
      const place = pool[code]!;
      const isAfter = place >= AFTER;
      const id = projections.readId(place & (AFTER - 1), isAfter ? nextRows : rows, isAfter ? nextBase : base);
      code = pool[findSlot(pool, code, id)]!;
    }
    return code;
  }

  /** Like `find`, but works from partial component ids, with -1 marking an unknown id. */
  findByIds(part: number, before: Int32Array, after: Int32Array): number {
    const { projections } = this;
    const pool = this.pools[part]!;
    let code = pool[ROOT]!;
    while (code >= FIRST_NODE) {
      const place = pool[code]! % AFTER;
      const ids = pool[code]! < AFTER ? before : after;
      const componentId = ids[projections.places[place]!.component]!;
      if (componentId < 0) return UNKNOWN;
      const id = projections.projectId(place, componentId);
      code = pool[findSlot(pool, code, id)]!;
    }
    return code;
  }

  /** Returns whether an earlier evaluation that began with the same reads went on to read more. */
  hasFurtherReads(part: number, reads: readonly (readonly [place: number, id: number])[]): boolean {
    const pool = this.pools[part]!;
    let code = pool[ROOT]!;
    for (const [, id] of reads) {
      if (code < FIRST_NODE) return false;
      code = pool[findSlot(pool, code, id)]!;
    }
    return code >= FIRST_NODE;
  }

  /**
   * Inserts a verdict, given the distinct places read, in order. Returns false if the property is nondeterministic,
   * meaning that the same reads previously led to a different place or to a verdict.
   */
  add(part: number, reads: readonly (readonly [place: number, id: number])[], verdict: PartVerdict): boolean {
    const { pools } = this;
    let slot = ROOT;
    for (const [place, id] of reads) {
      const code = pools[part]![slot]!;
      if (code === HOLDS || code === FAILS) return false;
      if (code >= FIRST_NODE && pools[part]![code] !== place) return false;
      const node = this.ensureNode(part, slot, place, id);
      slot = claimSlot(pools[part]!, node, id);
    }
    const isNew = pools[part]![slot] === UNKNOWN;
    pools[part]![slot] = verdict;
    return isNew;
  }

  /** Returns the node that a slot points to, creating or growing it so that it has room for the id. */
  private ensureNode(part: number, slot: number, place: number, id: number): number {
    let pool = this.pools[part]!;
    const old = pool[slot]!;
    const capacity = old === UNKNOWN ? 0 : pool[old + MASK]! + 1;
    if (old !== UNKNOWN) {
      const hasRoom = 2 * pool[old + USED]! < capacity;
      if (hasRoom || pool[findSlot(pool, old, id)] !== UNKNOWN) return old;
    }
    // Append a node of twice the capacity, and move the old one's entries to it. The old space is not reused.
    const node = this.ends[part]!;
    const entries = Math.max(2, 2 * capacity);
    const end = node + HEADER + 2 * entries;
    // Offsets are positive 32-bit integers.
    if (end >= 2 ** 31) throw new SynodError("tooLarge", "the cached results of a property exceed 8 GB");
    if (end > pool.length) this.pools[part] = pool = growArray(pool, 2 * end);
    this.ends[part] = end;
    pool[node] = place;
    pool[node + MASK] = entries - 1;
    for (let at = old + HEADER; at < old + HEADER + 2 * capacity; at += 2)
      if (pool[at + 1] !== UNKNOWN) pool[claimSlot(pool, node, pool[at]!)] = pool[at + 1]!;
    pool[slot] = node;
    return node;
  }
}

/** Returns the slot for an id in a node. If the id is absent, returns a free slot, which contains UNKNOWN. */
function findSlot(pool: Int32Array, node: number, id: number): number {
  const mask = pool[node + MASK]!;
  // Probing starts at the top bits of a multiplicative hash.
  for (let entry = Math.imul(id, 0x9e3779b1) >>> Math.clz32(mask); ; entry = (entry + 1) & mask) {
    const at = node + HEADER + 2 * entry;
    if (pool[at] === id || pool[at + 1] === UNKNOWN) return at + 1;
  }
}

/** Returns the slot for an id in a node, inserting the id if it is new. The caller must write a code to the slot. */
function claimSlot(pool: Int32Array, node: number, id: number): number {
  const slot = findSlot(pool, node, id);
  if (pool[slot] === UNKNOWN) pool[node + USED]!++;
  pool[slot - 1] = id;
  return slot;
}
