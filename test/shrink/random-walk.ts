/** Seeded, reproducible random walks that choose uniformly among the enabled steps. */
import type { Checkable, Failure } from "synod";
import type { Evaluable } from "../../src/define/property.ts";
import { Runs, type Step } from "../../src/shrink/runs.ts";
import { randomNumbers } from "./random-numbers.ts";

export { type Evaluable, Runs };

export interface WalkLimits {
  /** The maximum number of walks. */
  readonly walks: number;
  /** The maximum number of steps per walk. */
  readonly depth: number;
  /** Avoids violating steps for this many steps, to produce long runs to a shallow violation. Defaults to 0. */
  readonly putOff?: number;
}

export interface Walked {
  /** The number of walks taken, including the failing one. */
  readonly walks: number;
  readonly failure: Failure | undefined;
}

export class RandomWalks<State> {
  private readonly runs: Runs<State>;
  private readonly property: string;

  /** All walks share one cache. */
  constructor({ system }: Checkable<State>, property: Evaluable<State>) {
    this.runs = new Runs(system, [property], 0);
    this.property = property.name;
  }

  /** Takes walks from the first initial state until one violates the property. */
  untilFailure(seed: number, { walks, depth, putOff = 0 }: WalkLimits): Walked {
    const random = randomNumbers(seed);
    for (let walk = 1; walk <= walks; walk++) {
      const taken = this.walk(random, depth, putOff);
      if (taken === undefined) continue;
      return { walks: walk, failure: { property: this.property, initial: 0, steps: taken } };
    }
    return { walks, failure: undefined };
  }

  private walk(random: () => number, depth: number, putOff: number): Step[] | undefined {
    const { runs } = this;
    const taken: Step[] = [];
    if (runs.run(taken) !== undefined) return taken;
    let left = [...runs.enabledAfter(taken).now];
    while (taken.length < depth && left.length > 0) {
      const [step] = left.splice(Math.floor(random() * left.length), 1) as [Step];
      const fails = runs.run([...taken, step], "exact") !== undefined;
      if (fails && taken.length < putOff) continue;
      taken.push(step);
      if (fails) return taken;
      left = [...runs.enabledAfter(taken).now];
    }
    return undefined;
  }
}
