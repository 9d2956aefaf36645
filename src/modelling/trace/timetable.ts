/**
 * Assigns concrete times to the steps of a run in a system with `time`, for replay.ts. A search knows only zones, which
 * are sets of possible remaining times. So the times are found afterwards: each timer, message and pause constrains the
 * time between the step that starts its clock and the step that ends it, and the result is the earliest solution.
 */

import { getClockOperations } from "../actors/time/zone.ts";
import {
  applyClockOperations,
  type ClockName,
  type ClockOperation,
  type DeadlineTracker,
  parseClockName,
  toTimerClock,
} from "../define/clocks.ts";
import { SCALE, UNBOUNDED } from "../define/durations.ts";
import { unwrapInterrupted } from "../define/event.ts";
import { type Effect, findZoneComponent, type System } from "../define/system.ts";

/**
 * Between two steps, at least `least` and at most `most` must pass, in millionths of the model's time unit. Step 0 is
 * the start, at time 0.
 */
interface TimeConstraint {
  readonly clock: ClockName;
  readonly from: number;
  readonly to: number;
  readonly least: number;
  readonly most: number;
}

type TimetableStep = Pick<Effect, "event" | "updates">;

export class Timetable {
  private readonly constraints: TimeConstraint[] = [];
  private readonly steps: number;

  /** Returns undefined unless the system has time and starts at time 0. */
  static create(system: System<unknown>, initial: number, effects: readonly TimetableStep[]): Timetable | undefined {
    const initialClocks = system.initialClocks?.[initial];
    return initialClocks && new Timetable(initialClocks, effects, findZoneComponent(system));
  }

  private constructor(initialClocks: readonly ClockOperation[], effects: readonly TimetableStep[], zone: number) {
    const started: Omit<TimeConstraint, "to">[] = [];
    let step = 0;
    // `applyClockOperations` calls these functions, during the current `step`. A deadline is an index into `started`.
    // It is *met* if its clock runs out in this step, so both limits apply. It is *lifted* if the clock ends early, so
    // only the upper limit applies.
    const deadlines: DeadlineTracker = {
      add: (clock, least, most) => started.push({ clock, from: step, least, most }) - 1,
      copy: (deadline) => deadline,
      meet: (deadline) => void this.constraints.push({ ...started[deadline]!, to: step }),
      lift: (deadline) => void this.constraints.push({ ...started[deadline]!, least: 0, to: step }),
    };
    let running = applyClockOperations([], initialClocks, deadlines);
    for (const effect of effects) {
      step++;
      running = applyClockOperations(running, listClockOperations(effect, zone), deadlines);
    }
    // The clocks that still run at the end must not be overdue by then.
    for (const { deadline } of running) deadlines.lift(deadline);
    this.steps = effects.length;
  }

  /**
   * Returns the earliest time of each step, in the model's unit. All steps start at time 0, and each round delays those
   * that break a constraint, until none does. This is the algorithm of Bellman and Ford.
   */
  computeEarliestTimes(): number[] {
    const times = new Array<number>(this.steps + 1).fill(0);
    let hasMoved = true;
    const delay = (step: number, time: number) => {
      if (time <= times[step]!) return;
      times[step] = time;
      hasMoved = true;
    };
    for (let round = 0; hasMoved && round <= times.length; round++) {
      hasMoved = false;
      let last = 0;
      // No step may happen before its predecessor. This enforces that up to `step`, continuing from `last`.
      const catchUp = (step: number) => {
        for (; last < step; last++) delay(last + 1, times[last]!);
      };
      // A lower limit delays the later step. The constraints are sorted by that step.
      for (const { from, to, least } of this.constraints) {
        catchUp(to);
        delay(to, times[from]! + least);
      }
      catchUp(this.steps);
      // An upper limit delays the earlier step, which starts the clock.
      for (const { from, to, most } of this.constraints.toReversed()) delay(from, times[to]! - most);
    }
    const earliest = times.slice(1).map((time) => time / SCALE);
    const problem = this.findProblem(earliest);
    if (problem !== undefined) throw new Error(`a run that the zones allow has no times: ${problem}`);
    return earliest;
  }

  /** Returns why the steps cannot happen at these times, or undefined if they can. */
  findProblem(given: readonly number[]): string | undefined {
    const times = [0, ...given].map((time) => Math.round(time * SCALE));
    const early = times.findIndex((time, step) => step > 0 && !(time >= times[step - 1]!));
    if (early >= 0) return `step ${early} happens before ${early === 1 ? "the start" : `step ${early - 1}`}`;
    for (const { clock, from, to, least, most } of this.constraints) {
      const elapsed = times[to]! - times[from]!;
      // Very late times are not exact in floating point, so allow for rounding.
      const error = Math.floor(4 * Number.EPSILON * times[to]!);
      if (elapsed >= least - error && (most === UNBOUNDED || elapsed <= most + error)) continue;
      // Only a timer that ran out during a pause has no time at all.
      if (most === 0)
        return `at step ${to}, ${describeClock(clock)} is overdue, so it must fire at the time of step ${from}`;
      const limit = elapsed < least ? `at least ${least / SCALE}` : `at most ${most / SCALE}`;
      return `at step ${to}, ${describeClock(clock)} has taken ${elapsed / SCALE}, but it takes ${limit}`;
    }
    return undefined;
  }
}

/**
 * Returns what a step does to the clocks. A step that throws or is not enabled does not update the zone, but the timer
 * that it fires must still be due.
 */
function listClockOperations({ event, updates }: TimetableStep, zone: number): readonly ClockOperation[] {
  const operations = updates.flatMap(([component, update]) => (component === zone ? getClockOperations(update) : []));
  const cause = unwrapInterrupted(event);
  return operations.length === 0 && "timer" in cause
    ? [["run out", toTimerClock(cause.node, cause.timer)]]
    : operations;
}

function describeClock(clock: ClockName): string {
  const { kind, node, name } = parseClockName(clock);
  if (kind === "message") return `a message from ${name} to ${node}`;
  return kind === "pause" ? `the pause of ${node}` : `the timer ${name} of ${node}`;
}
