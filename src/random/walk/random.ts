/**
 * Random numbers for schedules. Uses xoroshiro128+ from pure-rand, the generator behind fast-check, and only integer
 * arithmetic, so a seed produces the same run on every machine and every version of Node.
 */
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import { mixHash } from "../../base/hash.ts";
import { createParameterError } from "../../errors.ts";

/** The exclusive upper bound for seeds, which are non-negative integers. */
export const SEED_LIMIT = 2 ** 32;

/** Throws SYN004 if the seed is invalid. */
export function requireSeed(seed: number): void {
  if (Number.isInteger(seed) && seed >= 0 && seed < SEED_LIMIT) return;
  throw createParameterError(`a seed cannot be ${seed}`, "It must be a non-negative integer below 2^32.");
}

/** The first outputs are discarded because they are correlated for adjacent seeds. */
const WARM_UP = 8;

export class Random {
  private readonly generator: ReturnType<typeof xoroshiro128plus>;

  constructor(seed: number) {
    this.generator = xoroshiro128plus(seed | 0);
    for (let remaining = WARM_UP; remaining > 0; remaining--) this.generator.next();
  }

  /** Returns an integer from 0 to `count` - 1. The modulo bias is negligible for small counts. */
  below(count: number): number {
    return count === 1 ? 0 : (this.generator.next() >>> 0) % count;
  }

  /** Returns true with probability 1 / `count`. */
  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  /** Returns a number that is at least 0 and less than 1. */
  fraction(): number {
    return (this.generator.next() >>> 0) / 2 ** 32;
  }

  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  /** Returns an item of an array, which must not be empty. */
  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  /** Returns an index with a probability that is proportional to its weight. The first weight must be positive. */
  pickWeightedIndex(weights: readonly number[]): number {
    let remaining = this.fraction() * weights.reduce((sum, weight) => sum + weight, 0);
    for (let at = weights.length - 1; at > 0; at--) {
      remaining -= weights[at]!;
      if (remaining < 0) return at;
    }
    return 0;
  }

  /** Like `pick`, and also removes the item. This changes the order of the others. */
  remove<Item>(items: Item[]): Item {
    const at = this.below(items.length);
    const item = items[at]!;
    items[at] = items.at(-1)!;
    items.pop();
    return item;
  }

  /** Returns an integer from 1 to 2^`bits`, choosing the order of magnitude uniformly. */
  magnitude(bits: number): number {
    return 1 + this.below(2 ** (1 + this.below(bits)));
  }
}

/** Derives the seed of a run. Both mixing steps are invertible, so runs of one simulation never share a seed. */
export function deriveRunSeed(seed: number, run: number): number {
  return mixHash(mixHash(seed) + run) >>> 0;
}
