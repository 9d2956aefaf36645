/**
 * Draws the parameter values for each random run of a configuration with `draw`. A few consecutive runs share a draw.
 * The draw depends only on the seed and the run's number. Within a round, the values of each parameter are drawn
 * without replacement, so a short job meets all of them.
 */

import { type DrawDomain, pickCombination } from "../../../modelling/define/draws.ts";
import { instantiateDraw } from "../../../modelling/define/instances.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import type { ParameterValue, ParameterValues } from "../../../modelling/define/parameters.ts";
import { deriveRunSeed, Random } from "../../walk/random.ts";
import { ROUND_LENGTH } from "../runner.ts";

/** Most bugs need the right bounds rather than many runs, so this many first runs each have a draw of their own. */
const SINGLE_RUN_DRAWS = 64;

/**
 * The runs of each draw, by quarter of a round. Short draws try more combinations, and long ones let guided runs go
 * deep. Shards get whole rounds, so each of them meets every length. The first round uses only the first length.
 */
const RUNS_PER_DRAW = [8, 16, 8, 64];

/**
 * How the search for an allowed combination relaxes. Up to `all` attempts use unused values for all parameters. Up to
 * `one`, they do that for one random parameter. Up to `any`, they use any values.
 */
const TRIES = { all: 16, one: 256, any: 10_000 };

export class DrawSequence {
  private readonly domain: DrawDomain;
  private readonly seed: number;
  private round = -1;
  private combinations: readonly ParameterValues[] = [];

  constructor(domain: DrawDomain, seed: number) {
    this.domain = domain;
    this.seed = seed;
  }

  /** Returns the values for a run, whose number is 0-based. The runs of one draw get the same object. */
  getCombination(run: number): ParameterValues {
    const round = Math.floor(run / ROUND_LENGTH);
    if (round !== this.round) {
      this.combinations = this.drawRound(round);
      this.round = round;
    }
    return this.combinations[run % ROUND_LENGTH]!;
  }

  private drawRound(round: number): ParameterValues[] {
    // No run has a negative number, so this seed differs from those of all runs.
    const urn = new ParameterUrn(this.domain, new Random(deriveRunSeed(this.seed, -1 - round)));
    return listDrawLengths(round).flatMap((runs) => new Array<ParameterValues>(runs).fill(urn.draw()));
  }
}

/** Returns the number of runs in each draw of a round. All rounds after the first are alike. */
export function listDrawLengths(round: number): number[] {
  const splitRuns = (total: number, runs: number) => new Array<number>(total / runs).fill(runs);
  if (round > 0) return RUNS_PER_DRAW.flatMap((runs) => splitRuns(ROUND_LENGTH / RUNS_PER_DRAW.length, runs));
  return [...splitRuns(SINGLE_RUN_DRAWS, 1), ...splitRuns(ROUND_LENGTH - SINGLE_RUN_DRAWS, RUNS_PER_DRAW[0]!)];
}

/** Draws allowed combinations, and prefers the values that have not had their turn. */
export class ParameterUrn {
  private readonly domain: DrawDomain;
  private readonly random: Random;
  private readonly unusedValues = new Map<string, ParameterValue[]>();

  constructor(domain: DrawDomain, random: Random) {
    this.domain = domain;
    this.random = random;
  }

  draw(): ParameterValues {
    for (const [name, list] of Object.entries(this.domain.values))
      if (!this.unusedValues.get(name)?.length) this.unusedValues.set(name, [...list]);
    const combination = this.findAllowed();
    for (const [name, list] of this.unusedValues) {
      const at = list.indexOf(combination[name]!);
      if (at >= 0) list.splice(at, 1);
    }
    return combination;
  }

  private findAllowed(): ParameterValues {
    const { domain, random, unusedValues } = this;
    const names = [...unusedValues.keys()];
    for (let tries = 0; tries < TRIES.any; tries++) {
      // The parameters that must get an unused value in this attempt.
      let favoured: readonly string[] = [];
      if (tries < TRIES.all) favoured = names;
      else if (tries < TRIES.one) favoured = [random.pick(names)];
      const combination = pickCombination(domain.values, (list, name) =>
        random.pick(favoured.includes(name) ? unusedValues.get(name)! : list),
      );
      if (domain.allows(combination)) return combination;
    }
    return { ...domain.first };
  }
}

const SAMPLED_DRAWS = 32;

/** Returns the instances of some draws, which are always the same. There are none if the model draws nothing. */
export function sampleInstances<State>(model: Checkable<State>): Checkable<State>[] {
  if (model.draws === undefined) return [];
  const urn = new ParameterUrn(model.draws, new Random(1));
  // Each value gets its turn.
  const length = Math.max(SAMPLED_DRAWS, ...Object.values(model.draws.values).map((list) => list.length));
  return Array.from({ length }, () => instantiateDraw(model, urn.draw()));
}
