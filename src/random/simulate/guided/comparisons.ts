/**
 * Compares values for guided runs, which use the results to recognise unusual states (corpora.ts). The result of a
 * comparison is a set of comparison facts (facts.ts), such as "`term` is less on the left". It is returned as a bit
 * mask or as a hash, and cached by the hashes of the two values. A collision merely misleads the search.
 */
import { combineHash } from "../../../base/hash.ts";
import { type InternedValue, LEAF, RECORD } from "../../walk/interned-value.ts";
import { extendPath, FactCollector, type FactComparisonMode } from "./facts.ts";
import type { ComparedField } from "./fields.ts";
import type { GuidedParticipant } from "./participants.ts";

/** The base-2 logarithm of the number of results that are remembered. */
const CACHE_BITS = 14;

/**
 * The facts about a field are the bits of an integer. These bits are reserved. The others are assigned to facts as they
 * occur, and reused once they run out.
 */
const EQUAL = 1;
const LEFT_MISSING = 2;
const RIGHT_MISSING = 4;
const RESERVED_BITS = 3;

/** The roots of the paths for the three kinds of facts about two disks, which keep those kinds apart. */
const DIFFERENCE = 1;
const MENTION_BY_LEFT = 2;
const MENTION_BY_RIGHT = 3;

/** Each method calls `findOrClaimSlot` first. A negative slot is a miss, whose result it then passes to `store`. */
export class ComparisonCache {
  private readonly facts = new FactCollector();
  /** A direct-mapped cache, keyed by two hashes. */
  private readonly keys = new Int32Array(2 << CACHE_BITS);
  private readonly results = new Int32Array(1 << CACHE_BITS);

  /** Returns the facts that hold between two values of a field, one bit for each. */
  compareField(field: ComparedField, left: InternedValue | undefined, right: InternedValue | undefined): number {
    if (left === right) return EQUAL;
    if (left === undefined || right === undefined) return left === undefined ? LEFT_MISSING : RIGHT_MISSING;
    const slot = this.findOrClaimSlot(left.hash ^ field.hash, right.hash);
    if (slot >= 0) return this.results[slot]!;
    const { bits } = field;
    this.facts.compare(left, right, 0);
    let mask = 0;
    for (const fact of this.facts.takeSignature().facts) {
      const bit = bits.getOrInsertComputed(fact, () => RESERVED_BITS + (bits.size % (31 - RESERVED_BITS)));
      mask |= 1 << bit;
    }
    return this.store(slot, mask);
  }

  /** Returns a hash of how a value differs from an earlier one. It is 0 if no fact holds. */
  hashChange(now: InternedValue, earlier: InternedValue, path: number, comparison: FactComparisonMode): number {
    const slot = this.findOrClaimSlot(combineHash(path, now.hash), earlier.hash);
    if (slot >= 0) return this.results[slot]!;
    this.facts.compare(now, earlier, path, comparison);
    return this.store(slot, this.facts.takeSignature().hash);
  }

  /** Returns a hash of the words (strings without digits) near the top of a value, such as "leader". */
  hashWords(interned: InternedValue): number {
    const isString = interned.kind === LEAF && typeof interned.value === "string";
    if (interned.kind !== RECORD && !isString) return 0;
    const slot = this.findOrClaimSlot(interned.hash, 0);
    if (slot >= 0) return this.results[slot]!;
    // The path is empty, and the level is 1 because the value is a field of a state.
    this.facts.recordWords(interned, 0, 1);
    return this.store(slot, this.facts.takeSignature().hash);
  }

  /** Returns a hash of how the durable fields of two nodes differ, and of where each has the other's address. */
  hashDiskDifference(
    node: GuidedParticipant,
    nodeState: InternedValue,
    peer: GuidedParticipant,
    peerState: InternedValue,
  ): number {
    const { facts } = this;
    let key = 0;
    for (const name of node.disk)
      key = combineHash(combineHash(key, nodeState.field(name)?.hash ?? 0), peerState.field(name)?.hash ?? 0);
    const slot = this.findOrClaimSlot(key, combineHash(node.bit, peer.bit));
    if (slot >= 0) return this.results[slot]!;
    for (const [at, name] of node.disk.entries()) {
      const [left, right] = [nodeState.field(name), peerState.field(name)];
      if (left !== undefined && right !== undefined) facts.compare(left, right, extendPath(DIFFERENCE, at));
      if (left !== undefined) facts.recordMentions(left, peer.bit, extendPath(MENTION_BY_LEFT, at));
      if (right !== undefined) facts.recordMentions(right, node.bit, extendPath(MENTION_BY_RIGHT, at));
    }
    return this.store(slot, facts.takeSignature().hash);
  }

  /**
   * Returns the slot that holds the result for two hashes. Otherwise it claims one, and returns its bitwise complement,
   * which is negative.
   */
  private findOrClaimSlot(left: number, right: number): number {
    const { keys } = this;
    const slot = combineHash(left, right) >>> (32 - CACHE_BITS);
    if (keys[2 * slot] === left && keys[2 * slot + 1] === right) return slot;
    keys[2 * slot] = left;
    keys[2 * slot + 1] = right;
    return ~slot;
  }

  private store(claimed: number, result: number): number {
    this.results[~claimed] = result;
    return result;
  }
}
