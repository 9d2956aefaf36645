/**
 * Divides the random runs of a simulation into *chunks*, the units of work that threads take. Runs come in *rounds* of
 * 256, and shards take rounds in turn. A chunk is one round or, if the model's parameters are drawn at random, the runs
 * of one draw. A chunk depends on no earlier run, so any thread can execute it.
 */

import { sum } from "../../base/numbers.ts";
import type { DrawDomain } from "../../modelling/define/draws.ts";
import type { Shard } from "../../verdict/result.ts";
import { listDrawLengths } from "./draws/sequence.ts";
import { ROUND_LENGTH } from "./runner.ts";

export interface ChunkPosition {
  /** Its 0-based position in its shard, and that of its round among the rounds of all shards. */
  readonly nth: number;
  readonly round: number;
  /** The 0-based number of its first run, and the number of its runs. */
  readonly first: number;
  readonly length: number;
}

/** The chunks of one shard, in order. */
export class ChunkSequence {
  /** The number of chunks, which may be infinite. */
  readonly count: number;
  private readonly limit: number;
  private readonly shard: Shard;
  /** The lengths of the chunks in the shard's first round, and in each later one. */
  private readonly firstRoundLengths: readonly number[];
  private readonly laterRoundLengths: readonly number[];

  /** `limit` is the number of runs in all shards. */
  constructor(draws: DrawDomain | undefined, limit: number, shard: Shard = { part: 1, of: 1 }) {
    this.limit = limit;
    this.shard = shard;
    // Only round 0 is divided into draws differently, so round 1 stands for all later ones.
    this.firstRoundLengths = draws ? listDrawLengths(shard.part - 1) : [ROUND_LENGTH];
    this.laterRoundLengths = draws ? listDrawLengths(1) : [ROUND_LENGTH];
    // The number of rounds of this shard that begin before the limit. Shard 2 of 4 has the rounds 1, 5, 9 and so on.
    const rounds = Math.ceil((limit / ROUND_LENGTH - shard.part + 1) / shard.of);
    let count = rounds <= 0 ? 0 : this.firstRoundLengths.length + (rounds - 1) * this.laterRoundLengths.length;
    // The limit may fall within the last round. Drop the chunks that begin after it.
    while (count > 0 && Number.isFinite(count) && this.at(count - 1).length <= 0) count--;
    this.count = count;
  }

  /** Returns the position of the shard's nth chunk. */
  at(nth: number): ChunkPosition {
    const { firstRoundLengths, laterRoundLengths, shard } = this;
    const afterFirstRound = nth - firstRoundLengths.length;
    const isInFirstRound = afterFirstRound < 0;
    const lengths = isInFirstRound ? firstRoundLengths : laterRoundLengths;
    // The chunk's index within its round, and the number of this shard's rounds before that one.
    const index = isInFirstRound ? nth : afterFirstRound % laterRoundLengths.length;
    const roundsBefore = isInFirstRound ? 0 : 1 + Math.floor(afterFirstRound / laterRoundLengths.length);
    const round = shard.part - 1 + roundsBefore * shard.of;
    const first = round * ROUND_LENGTH + sum(lengths.slice(0, index));
    return { nth, round, first, length: Math.min(lengths[index]!, this.limit - first) };
  }
}
