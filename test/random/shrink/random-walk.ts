/** Seeded, reproducible random walks that choose uniformly among the enabled steps. */
import type { Checkable, Failure } from "synod";
import type { EvaluableProperty } from "../../../src/modelling/define/property.ts";
import { CandidateRunner, type ShrinkStep } from "../../../src/random/shrink/candidate-runner.ts";
import type { RandomWalk } from "../../../src/random/walk/walk.ts";
import { randomNumbers } from "./random-numbers.ts";

export { CandidateRunner, type EvaluableProperty };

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

/** An enabled step, with its position among the pending events of the walk. */
interface Enabled extends ShrinkStep {
  readonly group: number;
  readonly index: number;
}

export class RandomWalks<State> {
  private readonly runs: CandidateRunner;
  private readonly walk: RandomWalk<unknown>;
  private readonly property: EvaluableProperty<State>;

  /** All walks share one cache. */
  constructor({ system }: Checkable<State>, property: EvaluableProperty<State>) {
    this.runs = new CandidateRunner(system, [property], 0);
    this.walk = this.runs.walk;
    this.property = property;
  }

  /** Takes walks from the first initial state until one violates the property. */
  untilFailure(seed: number, { walks, depth, putOff = 0 }: WalkLimits): Walked {
    const random = randomNumbers(seed);
    for (let walk = 1; walk <= walks; walk++) {
      const steps = this.failingWalk(random, depth, putOff)?.map(({ event, choice }) => ({ event, choice }));
      if (steps !== undefined) return { walks: walk, failure: { property: this.property.name, initial: 0, steps } };
    }
    return { walks, failure: undefined };
  }

  private failingWalk(random: () => number, depth: number, putOff: number): Enabled[] | undefined {
    const taken: Enabled[] = [];
    this.replay(taken);
    if (this.isViolated()) return taken;
    let left = this.enabled();
    while (taken.length < depth && left.length > 0) {
      const [step] = left.splice(Math.floor(random() * left.length), 1) as [Enabled];
      this.walk.take(step.group, step.index);
      const fails = this.isViolated();
      if (fails && taken.length < putOff) {
        this.replay(taken);
        continue;
      }
      taken.push(step);
      if (fails) return taken;
      left = this.enabled();
    }
    return undefined;
  }

  private replay(steps: readonly Enabled[]): void {
    this.walk.start(0);
    for (const { group, index } of steps) this.walk.take(group, index);
  }

  private enabled(): Enabled[] {
    const enabled: Enabled[] = [];
    this.walk.someMove(({ event }, group, index) => {
      if (this.walk.getStep(group, index) === null) return;
      enabled.push({ event, choice: enabled.filter((each) => each.event === event).length, group, index });
    });
    return enabled;
  }

  private isViolated(): boolean {
    return this.runs.findViolation() !== undefined;
  }
}
