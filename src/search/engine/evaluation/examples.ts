/**
 * Keeps a sample of a property's evaluations, which the warnings about likely mistakes examine afterwards.
 *
 * The engines make the same evaluations, but in different orders and with different ids. The sample is therefore chosen
 * by hashes of what was read, so that a warning, and with it the verdict of a strict check, is the same in all of them.
 */
import { combineHash, hashText } from "../../../base/hash.ts";
import type { MemberSpan } from "../../../modelling/define/evaluate.ts";
import { hashValue } from "../../../modelling/values/hash.ts";
import type { PlaceTable } from "../projections.ts";
import { AFTER } from "./verdict-trees.ts";

/** An evaluation, with the ids of its state or of both ends of its step. Only what it read is meaningful. */
export interface EvaluationExample {
  readonly span: MemberSpan;
  readonly ends: readonly Int32Array[];
}

/** The hashes of the places (locations in the state) that an evaluation has read, without and with their values. */
interface EvaluationHashes {
  readonly placesHash: number;
  readonly valuesHash: number;
}

/** The maximum number of typical examples, and of examples of branches. */
const MAX_EXAMPLES = 32;

/**
 * The sampled evaluations of one property. Keeping those with the lowest hashes gives a pseudo-random sample that does
 * not depend on their order. Examples are ranked by the hash of their values.
 */
export class ExampleSample {
  private readonly typical = new LowestKeySample();
  /** A rare branch of a property usually reads other places, so each sequence of places has an example. */
  private readonly branches = new LowestKeySample();

  offer({ placesHash, valuesHash }: EvaluationHashes, example: () => EvaluationExample): void {
    this.typical.offer(valuesHash, valuesHash, example);
    this.branches.offer(placesHash, valuesHash, example);
  }

  /** The examples of both samples, without duplicates, in the order of their ranks. */
  get all(): EvaluationExample[] {
    const byRank = new Map(
      [...this.typical.examples, ...this.branches.examples].map(({ rank, example }) => [rank, example]),
    );
    return [...byRank].sort(([a], [b]) => a - b).map(([, example]) => example);
  }
}

/** Keeps the lowest keys, each with its example of the lowest rank. The order of the offers does not matter. */
class LowestKeySample {
  private readonly entries = new Map<number, { readonly rank: number; readonly example: EvaluationExample }>();
  /** The lowest key that has been dropped. */
  private ceiling = Number.POSITIVE_INFINITY;

  get examples() {
    return this.entries.values();
  }

  offer(key: number, rank: number, example: () => EvaluationExample): void {
    const { entries } = this;
    if (key >= this.ceiling) return;
    const known = entries.get(key);
    if (known !== undefined && rank >= known.rank) return;
    entries.set(key, { rank, example: example() });
    if (entries.size <= MAX_EXAMPLES) return;
    this.ceiling = Math.max(...entries.keys());
    entries.delete(this.ceiling);
  }
}

/** Hashes what an evaluation has read by names and values, so that the hash does not depend on ids. */
export class ReadHasher {
  private readonly projections: PlaceTable;
  /** For each place, the hash of its name, and those of its values by id. */
  private readonly hashesByPlace: { readonly name: number; readonly values: number[] }[] = [];

  constructor(projections: PlaceTable) {
    this.projections = projections;
  }

  hashReads({ from }: MemberSpan, reads: readonly (readonly [place: number, id: number])[]): EvaluationHashes {
    let placesHash = from;
    let valuesHash = from;
    for (const [place, id] of reads) {
      // A place that is read in the state after a step has AFTER added to its number.
      const number = place % AFTER;
      const afterOffset = place - number;
      const { domain } = this.projections.places[number]!;
      this.hashesByPlace[number] ??= { name: hashText(domain.name), values: [] };
      const { name, values } = this.hashesByPlace[number];
      values[id] ??= hashValue(domain.at(id));
      placesHash = combineHash(placesHash, name + afterOffset);
      valuesHash = combineHash(valuesHash, values[id]);
    }
    return { placesHash, valuesHash: combineHash(placesHash, valuesHash) };
  }
}
