/**
 * A corpus of saved states from which guided runs continue, as in a fuzzer. The caller (corpora.ts) offers each state
 * under a corpus key. The corpus keeps one cheap state for each key, where a state's *cost* is the number of timeouts,
 * faults and actions that led to it.
 *
 * `pick` prefers the keys that it has tried least and that the fewest runs have shown. So a key that turns up late gets
 * much of the effort.
 */
import type { Random } from "../../walk/random.ts";
import { WeightTree } from "./weight-tree.ts";

/** What the corpus must know about a state. */
export interface CorpusState {
  /** The number of steps that led to it, and of the timeouts, faults and actions among them. */
  readonly length: number;
  readonly cost: number;
}

/** The current state of a run. It is saved only if it is kept. */
export interface CorpusCandidate<Saved> extends CorpusState {
  /** The number of the run. */
  readonly number: number;
  save(): Saved;
}

/** Stands for all states with the same key. */
interface CorpusEntry<Saved> {
  readonly key: number;
  /** Its position in `entries` and in `weights`. */
  index: number;
  saved: Saved;
  /** The number of the last run that has shown the key. */
  lastRun: number;

  // The rest starts afresh when a cheaper state replaces `saved`.
  /** The fewest steps that have led to the key. */
  length: number;
  /** How often a state that is no better has been offered, and how often the entry has been chosen. */
  offers: number;
  picks: number;
  /** The number of runs that have shown the key. */
  hits: number;
  /** The number of picks since `saved` was replaced. */
  picksOfSaved: number;
}

/** When the corpus has this many entries, the half that is least attractive is dropped. */
const CAPACITY = 10_000;
/** States with the same key differ in ways that may matter, so each is tried only this many times. */
const PICKS_PER_STATE = 2;
/** Every `STRIDE` steps that led to a state make it less attractive by the factor `PENALTY_PER_STRIDE`. */
const STRIDE = 10;
const PENALTY_PER_STRIDE = 1.15;
/** Higher costs, and longer runs in strides, are not told apart. */
const MAX_EXPONENT = 30;

export class Corpus<Saved extends CorpusState> {
  /** The number of entries that were ever admitted. */
  admitted = 0;
  private entries: CorpusEntry<Saved>[] = [];
  private readonly byKey = new Map<number, CorpusEntry<Saved>>();
  private weights = new WeightTree();
  private readonly penaltyPerCost: number;

  /** Each timeout, fault or action makes a state less attractive by the given factor. */
  constructor(perCost: number) {
    this.penaltyPerCost = perCost;
  }

  get size(): number {
    return this.entries.length;
  }

  /** Offers a state under a key, and returns whether the key is new. */
  offer(state: CorpusCandidate<Saved>, hash: number): boolean {
    // A key of 31 bits needs no allocation.
    const key = hash >> 1;
    const known = this.byKey.get(key);
    if (known !== undefined) {
      if (known.lastRun !== state.number) {
        known.hits++;
        // To save time, the weight follows the hits only when they have doubled.
        if (isPowerOfTwo(known.hits)) this.updateWeight(known);
      }
      known.lastRun = state.number;
      if (state.cost <= known.saved.cost) this.renew(known, state);
      return false;
    }
    if (this.size >= CAPACITY) this.dropHalf();
    const { length, number: lastRun } = state;
    const saved = state.save();
    const entry = { key, index: this.size, saved, length, offers: 1, picks: 0, hits: 1, lastRun, picksOfSaved: 0 };
    this.byKey.set(key, entry);
    this.entries.push(entry);
    this.admitted++;
    this.updateWeight(entry);
    return true;
  }

  /** Chooses a state to continue from. The corpus must not be empty. */
  pick(random: Random): Saved {
    const entry = this.entries[this.weights.findIndexAt(random.fraction())]!;
    entry.picks++;
    entry.picksOfSaved++;
    this.updateWeight(entry);
    return entry.saved;
  }

  get saved(): Saved[] {
    return this.entries.map(({ saved }) => saved);
  }

  /**
   * Replaces an entry's state if the new one is cheaper or shorter, and sometimes for variety. The state with the
   * lowest cost is the best, because it has the most timeouts and faults left.
   */
  private renew(entry: CorpusEntry<Saved>, state: CorpusCandidate<Saved>): void {
    const isCheaper = state.cost < entry.saved.cost;
    if (isCheaper) {
      entry.picks = 0;
      entry.offers = 0;
      entry.hits = 1;
    }
    const isBetter = isCheaper || state.length < entry.length;
    if (!isBetter) {
      if (state.length > entry.length + STRIDE) return;
      // An equally good state takes over once the saved one has had its picks, and before that ever more rarely.
      entry.offers++;
      const isDueForChange = isPowerOfTwo(entry.offers) || entry.picksOfSaved >= PICKS_PER_STATE;
      if (!isDueForChange) return;
    }
    entry.saved = state.save();
    entry.picksOfSaved = 0;
    if (!isBetter) return;
    entry.length = state.length;
    this.updateWeight(entry);
  }

  private updateWeight(entry: CorpusEntry<Saved>): void {
    const tries = 1 + entry.picks;
    this.weights.set(entry.index, 1 / (tries * tries * entry.hits * this.computePenalty(entry)));
  }

  private computePenalty({ saved, length }: CorpusEntry<Saved>): number {
    return raiseToPower(this.penaltyPerCost, saved.cost) * raiseToPower(PENALTY_PER_STRIDE, length / STRIDE);
  }

  private dropHalf(): void {
    this.entries.sort((a, b) => this.computePenalty(a) - this.computePenalty(b));
    for (const { key } of this.entries.splice(CAPACITY / 2)) this.byKey.delete(key);
    this.weights = new WeightTree();
    for (const [index, entry] of this.entries.entries()) {
      entry.index = index;
      this.updateWeight(entry);
    }
  }
}

const isPowerOfTwo = (count: number) => (count & (count - 1)) === 0;

/** Computes a power, with the exponent rounded up and capped. It does not use `**`, which differs between machines. */
function raiseToPower(base: number, exponent: number): number {
  let product = 1;
  for (let remaining = Math.min(exponent, MAX_EXPONENT); remaining > 0; remaining--) product *= base;
  return product;
}
