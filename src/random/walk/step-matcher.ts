/**
 * Finds the step of a walk's current state that corresponds to a step of another run. The shrinker needs that after it
 * has edited a run, and a replay after the user has edited the model.
 */

import { sendHeartbeat } from "../../base/thread-status.ts";
import type { Event } from "../../modelling/define/event.ts";
import type { TraceStep } from "../../modelling/trace/replay.ts";
import { computeEventDistance, getSimilarityKey } from "./similarity.ts";
import { listOutcomes } from "./step.ts";
import type { RandomWalk, StepPlace } from "./walk.ts";

/** A step that is enabled in the walk's current state, with the arguments that `walk.take` needs for it. */
export interface EnabledWalkStep extends TraceStep {
  readonly place: StepPlace;
}

export class StepMatcher {
  private readonly walk: RandomWalk<unknown>;
  /** Caches each event's similarity key. */
  private readonly keys = new Map<Event, string>();

  constructor(walk: RandomWalk<unknown>) {
    this.walk = walk;
  }

  /**
   * Returns the enabled steps of the wanted events in definition order. Only their reducers are run. `like` only saves
   * time: it lets the walk skip the events of other kinds and other nodes.
   */
  listEnabled(isWanted: (event: Event) => boolean, like?: Event): EnabledWalkStep[] {
    const enabled: EnabledWalkStep[] = [];
    this.walk.someMove((move, group, index) => {
      const step = isWanted(move.event) ? this.walk.getStep(group, index) : null;
      for (const outcome of step === null ? [] : listOutcomes(step)) {
        // If a move has several outcomes, as when its handler chooses, `traced` has the event and choice by which a
        // trace records this one.
        const { event } = outcome.traced ?? move;
        // A choice numbers the steps that have the same event.
        const choice = outcome.traced?.choice ?? enabled.filter((each) => each.event === event).length;
        enabled.push({ event, choice, place: [group, index, outcome] });
      }
    }, like);
    return enabled;
  }

  findExact({ event, choice }: TraceStep): EnabledWalkStep | undefined {
    // Tells the supervising thread that this one is not stuck.
    sendHeartbeat();
    const place = this.walk.findStep({ event, choice });
    return place && { event, choice, place };
  }

  /** Returns the enabled steps that have the same similarity key as a step. */
  listSimilar({ event }: TraceStep, isAllowed = (_: Event) => true): EnabledWalkStep[] {
    const key = this.getKey(event);
    return this.listEnabled((other) => isAllowed(other) && this.getKey(other) === key, event);
  }

  findMostSimilar(step: TraceStep, isAllowed?: (event: Event) => boolean): EnabledWalkStep | undefined {
    return selectClosest(this.listSimilar(step, isAllowed), step);
  }

  private getKey(event: Event): string {
    return this.keys.getOrInsertComputed(event, getSimilarityKey);
  }
}

/** Returns the first of the candidates that differ least from a step. */
export function selectClosest(
  candidates: readonly EnabledWalkStep[],
  { event }: TraceStep,
): EnabledWalkStep | undefined {
  if (candidates.length <= 1) return candidates[0];
  const distances = candidates.map((each) => computeEventDistance(each.event, event));
  return candidates[distances.reduce((best, each, at) => (each < distances[best]! ? at : best), 0)];
}
