/**
 * Simulates the timers during a fault-free run of `recovers` (synchronous-run.ts). Timers follow their `after` and
 * `resetTimer`, whether or not the checked system has `time`. Only fair timers run.
 *
 * Deadlines are measured in periods. The *period* is the longest duration that any timer has had so far in the run. A
 * timer without a duration takes half to all of a period.
 */

import { createDefinitionError } from "../../errors.ts";
import type { AnyNodeDefinition } from "../../modelling/actors/actors.ts";
import { getMaxRemainingTime, toTimerClock, type Zone } from "../../modelling/define/clocks.ts";
import { type DurationRange, SCALE, UNBOUNDED } from "../../modelling/define/durations.ts";
import { type Address, parseNodeIndex } from "../../modelling/define/event.ts";
import { callUserCode } from "../../modelling/values/purity/call.ts";
import { watchBytes } from "../../modelling/values/purity/private-bytes.ts";
import type { InternedEvent } from "../walk/interned-event.ts";
import type { Random } from "../walk/random.ts";
import type { WalkCell, WalkCells, WalkStep } from "../walk/step.ts";
import type { Cluster, LiveGroup, Survivors } from "./cluster.ts";
import type { RunState } from "./run-state.ts";

/** A fair timer that is enabled. Its timeout event, `move`, identifies it. */
interface FairTimer {
  readonly move: InternedEvent;
  readonly name: string;
  readonly group: LiveGroup;
  readonly duration: DurationRange | undefined;
}

/** A timer that is running, with the earliest time at which it could fire, and the time at which it will. */
interface RunningTimer {
  readonly timer: FairTimer;
  earliest: number;
  due: number;
  /** How much later than `due` the timer could fire. */
  readonly slack: number;
}

/** A timer whose time has come. It has no step if firing would change nothing. */
export interface DueTimer {
  readonly move: InternedEvent;
  readonly step: WalkStep | null;
}

/**
 * A snapshot of the clocks: the time, and for each running timer an object that is replaced whenever the timer
 * restarts.
 */
export interface ClockReading {
  readonly now: number;
  readonly starts: ReadonlyMap<InternedEvent, object>;
}

export interface TimerOptions {
  /** The remaining times of the timers in the first state. If it is absent, all timers start afresh. */
  readonly zone?: Zone | undefined;
  /** A limit on all durations, with which a timer that backs off gets its turns sooner. */
  readonly cap?: number | undefined;
  /** The names of timers without a duration that take only a small part of a period. */
  readonly hurried?: readonly string[] | undefined;
}

/** The share of a period that a `hurried` timer takes. */
const HURRIED_PERIOD_SHARE = 1 / 20;

/** The longest duration with which a run continues. It can be doubled a few more times without overflowing. */
const MAX_DURATION = 1e100;

/** Caches the enabled timers of a group of steps, for each state of the group's node. */
const enabledTimers = new WeakMap<LiveGroup, Map<WalkCell, readonly FairTimer[]>>();

/**
 * The timers of one run. The run calls `advance` to let time pass until the next timer is due, and `update` after every
 * step that it takes, so that timers start and stop as the states of their nodes change.
 */
export class Clocks {
  /**
   * The elapsed time in periods. Each interval is divided by the period at that time, so timeouts may grow without end.
   */
  periods = 0;
  /** The elapsed time in periods if each timer had kept the first duration that it had in this run. */
  periodsWithoutBackoff = 0;
  /** The longest duration with which any timer was first started. */
  longestFirstDuration = 0;
  /** Whether the random duration of a timer may have mattered, because it has fired. */
  hasDrawn = false;
  /** The number of times that a timer was stopped although, with other random durations, it could have fired first. */
  nearMisses = 0;
  /**
   * The current time. It excludes the time that `skipCycles` skips, beside which a short duration would be lost in
   * rounding.
   */
  private now = 0;
  private longestDuration = 0;
  private shortestDuration = Number.POSITIVE_INFINITY;
  /** How much later the last timer could have fired. `advance` sets it, and `update` uses it to count near misses. */
  private slack = 0;
  private readonly cap: number;
  private readonly hurried: readonly string[];
  /** The timers that have been started at least once. */
  private readonly startedTimers = new Set<InternedEvent>();
  private readonly cluster: Cluster;
  private readonly groups: readonly LiveGroup[];
  private readonly random: Random;
  private readonly running = new Map<InternedEvent, RunningTimer>();
  /** For each timer, the time in periods since which it has always been reset or stopped before it could fire. */
  private readonly postponedSince = new Map<InternedEvent, number>();
  /** By name, the latest time in periods at which a timer fired, and at which one without a duration was disabled. */
  private readonly latest = { fired: new Map<string, number>(), disabled: new Map<string, number>() };

  constructor(
    cluster: Cluster,
    survivors: Survivors,
    random: Random,
    { cells }: RunState,
    { zone, cap = Number.POSITIVE_INFINITY, hurried = [] }: TimerOptions,
  ) {
    this.cluster = cluster;
    this.groups = survivors.groups.timeout;
    this.random = random;
    this.cap = cap;
    this.hurried = hurried;
    this.startAll(this.groups.flatMap((group) => this.listEnabledTimers(group, cells)));
    if (zone !== undefined) this.continueFrom(zone);
  }

  /**
   * Lets the timers continue from the checked state, instead of starting afresh. A zone is the set of remaining times
   * that the clocks may have. Each timer gets its longest one, since a zone always allows all these maxima together.
   */
  private continueFrom(zone: Zone): void {
    for (const running of this.running.values()) {
      const { group, name } = running.timer;
      const node = this.cluster.system.components[group.reads[0]!]!.name as Address;
      const latest = getMaxRemainingTime(zone, toTimerClock(node, name));
      if (latest >= UNBOUNDED) continue;
      // A zone counts in fractions of the model's unit of time.
      running.due = Math.max(0, latest / SCALE);
      running.earliest = running.due;
    }
  }

  get reading(): ClockReading {
    return { now: this.now, starts: new Map(this.running) };
  }

  get isNearOverflow(): boolean {
    return this.longestDuration > MAX_DURATION;
  }

  /**
   * Skips the repetitions of a cycle of steps until another timer is nearly due. One repetition takes the time `cycle`,
   * and restarts the `busy` timers.
   */
  skipCycles(cycle: number, busy: readonly InternedEvent[]): void {
    const { now } = this;
    const waiting = [...this.running.values()].filter(({ timer }) => !busy.includes(timer.move));
    const wait = Math.min(...waiting.map(({ due }) => due - now));
    if (waiting.length === 0 || cycle <= 0 || wait <= 2 * cycle) return;
    // Whole cycles are skipped, and between one and two are left to run. `now` stays as it is: instead, the waiting
    // timers are brought forward.
    const rest = cycle + (wait % cycle);
    const shiftTime = (time: number) => now + rest + (time - now - wait);
    for (const running of waiting) {
      running.due = shiftTime(running.due);
      running.earliest = shiftTime(running.earliest);
    }
    this.addElapsedTime(wait - rest);
  }

  private addElapsedTime(time: number): void {
    this.periods += time / this.period;
    this.periodsWithoutBackoff += time / (this.longestFirstDuration || this.period);
  }

  private get period(): number {
    return this.longestDuration || 1;
  }

  /** Returns the current time plus a share of the shortest timeout so far, or of half a period if that is shorter. */
  computeTimeAfter(share: number): number {
    return this.now + share * Math.min(this.shortestDuration, this.period / 2);
  }

  /** Acts like `advance` if a timer is due by the time `limit`. Otherwise it only lets time pass until then. */
  advanceUpTo(limit: number, cells: WalkCells): DueTimer | undefined {
    for (const { due } of this.running.values()) if (due <= limit) return this.advance(cells);
    this.addElapsedTime(limit - this.now);
    this.now = limit;
    return undefined;
  }

  /** Lets time pass until a timer is due, and returns it with its step. Without a running timer, a period passes. */
  advance(cells: WalkCells): DueTimer | undefined {
    let next: RunningTimer | undefined;
    for (const each of this.running.values()) if (next === undefined || each.due < next.due) next = each;
    const due = next?.due ?? this.now + this.period;
    this.addElapsedTime(due - this.now);
    this.now = due;
    if (next === undefined) return undefined;
    const { move, name, group, duration } = next.timer;
    this.latest.fired.set(name, this.periods);
    this.slack = next.slack;
    this.hasDrawn ||= duration !== undefined && duration[0] < duration[1];
    const moves = group.steps.listMoves(cells);
    const step = group.steps.getStep(cells, moves, moves.indexOf(move));
    this.stop(next);
    // A timeout without effect leads to no call of `update`, so its timer must be restarted here.
    if (step === null) this.startAll(this.listEnabledTimers(group, cells));
    return { move, step };
  }

  /** Stops and starts the timers that the last step has affected. */
  update({ cells, before, taken }: RunState): void {
    for (const group of this.groups) {
      const node = group.reads[0]!;
      const isActor = taken!.move.actor === node;
      if (!isActor && cells[node] === before!.cells[node]) continue;
      const enabled = this.listEnabledTimers(group, cells);
      for (const { move, name } of this.listEnabledTimers(group, before!.cells)) {
        const isReset = isActor && taken!.step.resets?.includes(name);
        const mustStop = isReset || !enabled.some((each) => each.move === move);
        const running = this.running.get(move);
        if (!mustStop || running === undefined) continue;
        // With a shorter draw for this timer, or a longer one for the last that fired, it would have fired first.
        if (running.timer.duration && running.earliest < this.now + this.slack) this.nearMisses++;
        if (!running.timer.duration) this.latest.disabled.set(name, this.periods);
        this.stop(running);
      }
      this.startAll(enabled);
    }
  }

  /** Returns the timers that have always been reset or stopped in time during the second half of the run. */
  get postponedTimers(): InternedEvent[] {
    const isOverdue = (move: InternedEvent) =>
      (this.running.get(move)?.earliest ?? Number.POSITIVE_INFINITY) <= this.now;
    return [...this.postponedSince].flatMap(([move, since]) =>
      since < this.periods / 2 && !isOverdue(move) ? [move] : [],
    );
  }

  /**
   * Returns the names of the timers without a duration that were disabled, but never fired, in the second half of the
   * run.
   */
  get interruptedTimers(): string[] {
    const { fired, disabled } = this.latest;
    const isLate = (time = 0) => time > this.periods / 2;
    return [...disabled.keys()].filter((name) => isLate(disabled.get(name)) && !isLate(fired.get(name))).sort();
  }

  isRunning(move: InternedEvent): boolean {
    return this.running.has(move);
  }

  private stop({ timer: { move }, earliest }: RunningTimer): void {
    this.running.delete(move);
    if (earliest <= this.now) this.postponedSince.delete(move);
    else if (!this.postponedSince.has(move)) this.postponedSince.set(move, this.periods);
  }

  /** Scales a timer's range of durations down, so that its maximum does not exceed the cap. */
  private capDuration(timer: FairTimer): FairTimer {
    const { cap } = this;
    const { duration } = timer;
    if (duration === undefined || duration[1] <= cap) return timer;
    return { ...timer, duration: [(cap * duration[0]) / duration[1], cap] };
  }

  /** Starts each of the timers that is not running, and draws the time at which it fires. */
  private startAll(timers: readonly FairTimer[]): void {
    const { now, running } = this;
    const enabled = timers.map((timer) => this.capDuration(timer));
    for (const { duration } of enabled) this.longestDuration = Math.max(this.longestDuration, duration?.[1] ?? 0);
    for (const timer of enabled) {
      if (running.has(timer.move)) continue;
      if (!this.startedTimers.has(timer.move))
        this.longestFirstDuration = Math.max(this.longestFirstDuration, timer.duration?.[1] ?? 0);
      this.startedTimers.add(timer.move);
      // A timer without a duration takes half to all of this time. It could fire at any moment, so `earliest` is now.
      const assumed = this.hurried.includes(timer.name) ? HURRIED_PERIOD_SHARE * this.period : this.period;
      const [min, max] = timer.duration ?? [assumed / 2, assumed];
      if (timer.duration) this.shortestDuration = Math.min(this.shortestDuration, min || max / 2);
      const due = now + min + this.random.fraction() * (max - min);
      running.set(timer.move, {
        timer,
        earliest: now + (timer.duration?.[0] ?? 0),
        due,
        slack: timer.duration ? now + max - due : 0,
      });
    }
  }

  private listEnabledTimers(group: LiveGroup, cells: WalkCells): readonly FairTimer[] {
    const node = group.reads[0]!;
    const cache = enabledTimers.getOrInsertComputed(group, () => new Map());
    return cache.getOrInsertComputed(cells[node]!, () => this.computeEnabledTimers(group, cells));
  }

  /** Calls `enabled` and `after` of each fair timer in a group, with the state of the group's node. */
  private computeEnabledTimers(group: LiveGroup, cells: WalkCells): readonly FairTimer[] {
    const node = group.reads[0]!;
    const { value } = cells[node]!;
    const { components, deferred } = this.cluster.system;
    const { name: address, definition } = components[node]!;
    return group.steps.listMoves(cells).flatMap((move): FairTimer[] => {
      if (move.event.kind !== "timeout" || move.fairness === undefined) return [];
      const name = move.event.timer;
      const label = `${address}: ${name}`;
      // The timers of sequential code (extras/services/) have no definition.
      const { enabled, after } = (definition as AnyNodeDefinition).timers?.[name] ?? {};
      const call = <Result>(name: string, run: () => Result) => callUserCode(name, run, { deferred });
      if (enabled && !call(`${label}: enabled`, () => enabled(watchBytes(value), parseNodeIndex(address)))) return [];
      if (after === undefined) return [{ move, name, group, duration: undefined }];
      const rawDuration =
        typeof after === "function" ? call(label, () => after(value, parseNodeIndex(address))) : after;
      return [{ move, name, group, duration: parseTimerDuration(`${label}: after`, rawDuration) }];
    });
  }
}

/**
 * Converts the value of `after` to a range. If it has no maximum, twice the minimum is used, and `[0, Infinity]` counts
 * as no duration. Throws SYN006 for an invalid duration.
 */
function parseTimerDuration(label: string, value: unknown): DurationRange | undefined {
  const [min, max, ...others]: readonly unknown[] = Array.isArray(value) ? value : [value, value];
  const areNumbers = typeof min === "number" && typeof max === "number" && others.length === 0;
  if (!(areNumbers && Number.isFinite(min) && min >= 0 && max >= min && max > 0))
    throw createDefinitionError(`${label} is ${String(value)}, not a positive number or [least, most]`);
  if (Number.isFinite(max)) return [min, max];
  return min === 0 ? undefined : [min, 2 * min];
}
