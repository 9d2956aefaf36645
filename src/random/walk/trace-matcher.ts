/**
 * Matches the steps of a trace with those of a model that has changed since. A step that is no longer possible is
 * replaced by the most similar one that is, or else skipped. The result is always a real run of the present model, so
 * a generous match cannot lead to a wrong violation.
 */

import type { Event } from "../../modelling/define/event.ts";
import type { System } from "../../modelling/define/system.ts";
import { createCatchingSystem, findException } from "../../modelling/trace/catching-system.ts";
import type { TraceStep } from "../../modelling/trace/replay.ts";
import type { EventSequence } from "../../modelling/trace/replay-to-violation.ts";
import { canonicalText } from "../../modelling/values/value.ts";
import { toValues } from "./step.ts";
import { type EnabledWalkStep, StepMatcher, selectClosest } from "./step-matcher.ts";
import { RandomWalk, toSchedule } from "./walk.ts";

export class TraceMatcher {
  /** The index of the trace's initial state, or of the last one if the model now has fewer. */
  readonly initial: number;
  private readonly matcher: StepMatcher;
  /** The types of message, timers and actions that occur in the trace. */
  private readonly names: ReadonlySet<string | undefined>;

  constructor(walk: RandomWalk<unknown>, { initial, steps }: EventSequence) {
    this.initial = Math.min(initial, walk.system.initial.length - 1);
    this.matcher = new StepMatcher(walk);
    this.names = new Set(steps.map(({ event }) => getEventName(event)));
  }

  /** Returns the step that stands for one of the trace in the walk's current state, if there is one. */
  findStep(step: TraceStep): EnabledWalkStep | undefined {
    return this.matcher.findExact(step) ?? this.matcher.findMostSimilar(step) ?? this.findRenamed(step);
  }

  /** Looks for a step between the same nodes whose name the trace does not know, as after a rename. */
  private findRenamed(step: TraceStep): EnabledWalkStep | undefined {
    if (getEventName(step.event) === undefined) return undefined;
    const place = describePlace(step.event);
    const isRenamed = (other: Event) => !this.names.has(getEventName(other)) && describePlace(other) === place;
    return selectClosest(this.matcher.listEnabled(isRenamed, step.event), step);
  }
}

function getEventName(event: Event): string | undefined {
  if ("message" in event) return event.message.type;
  if ("timer" in event) return event.timer;
  return "action" in event ? event.action : undefined;
}

/** Describes an event without its name and its contents. */
function describePlace(event: Event): string {
  if (event.kind === "action") return canonicalText(event.args);
  return `${event.kind} ${event.node} ${"from" in event ? event.from : ""}`;
}

/** Returns the run of a system that follows a trace as closely as it can. It ends early at a step that throws. */
export function matchTrace(system: System<unknown>, trace: EventSequence): EventSequence {
  const walk = new RandomWalk(createCatchingSystem(system.fresh()));
  const matcher = new TraceMatcher(walk, trace);
  let loop: number | undefined;
  walk.start(matcher.initial);
  for (const [at, step] of trace.steps.entries()) {
    if (at === trace.loop) loop = walk.depth;
    const found = matcher.findStep(step);
    if (found === undefined) continue;
    walk.take(...found.place);
    if (findException(toValues(walk.cells)) !== undefined) return toSchedule(walk);
  }
  return { ...toSchedule(walk), loop: trace.loop === trace.steps.length ? walk.depth : loop };
}

/** How many steps a trace has, and for how many of them the present model has the same step or a similar one. */
export interface TraceMatch {
  readonly steps: number;
  readonly matched: number;
}

export const measureMatch = (system: System<unknown>, trace: EventSequence): TraceMatch => ({
  steps: trace.steps.length,
  matched: matchTrace(system, trace).steps.length,
});
