/**
 * The timers of a synchronous run. They keep to `after` and `resetTimer`, whether or not the checked system has `time`.
 * The *period* is the longest duration that any of them has had. A timer without one takes half to all of a period.
 */
import type { AnyNode } from "../../actors/actors.ts";
import { memoised } from "../../base/memo.ts";
import type { Range } from "../../define/durations.ts";
import { numberOf } from "../../define/event.ts";
import { SynodError } from "../../errors.ts";
import { callUserCode } from "../../values/purity/call.ts";
import type { Random } from "../random.ts";
import type { Move } from "../walk/moves.ts";
import type { Cell, Cells, Step } from "../walk/step.ts";
import type { Cluster, LiveGroup, Survivors } from "./cluster.ts";
import type { Moment } from "./moment.ts";

/** A fair timer that is enabled. */
interface Timer {
  readonly move: Move;
  readonly name: string;
  readonly group: LiveGroup;
  readonly duration: Range | undefined;
}

/** A timer that is running, with the earliest time at which it could fire, and the time at which it will. */
interface Running {
  readonly timer: Timer;
  readonly earliest: number;
  readonly due: number;
}

/** The timers of a group in each state of its node. */
const enabledTimers = new WeakMap<LiveGroup, Map<Cell, readonly Timer[]>>();

export class Clocks {
  /** The time in periods. Each stretch counts by the period at that time, so timeouts may grow without end. */
  periods = 0;
  private now = 0;
  private longest = 0;
  private readonly cluster: Cluster;
  private readonly groups: readonly LiveGroup[];
  private readonly random: Random;
  private readonly running = new Map<Move, Running>();
  /** For each timer, the time in periods since which it has always been reset or stopped before it could fire. */
  private readonly postponedSince = new Map<Move, number>();

  constructor(cluster: Cluster, { groups }: Survivors, random: Random, { cells }: Moment) {
    this.cluster = cluster;
    this.groups = groups.timeout;
    this.random = random;
    this.startAll(this.groups.flatMap((group) => this.timersOf(group, cells)));
  }

  private get period(): number {
    return this.longest || 1;
  }

  /** Lets time pass until a timer is due, and returns it with its step. Without a running timer, a period passes. */
  advance(cells: Cells): { readonly move: Move; readonly step: Step | null } | undefined {
    let next: Running | undefined;
    for (const each of this.running.values()) if (next === undefined || each.due < next.due) next = each;
    const due = next?.due ?? this.now + this.period;
    this.periods += (due - this.now) / this.period;
    this.now = due;
    if (next === undefined) return undefined;
    const { move, group } = next.timer;
    const moves = group.steps.movesIn(cells);
    const step = group.steps.stepOf(cells, moves, moves.indexOf(move));
    this.stop(next);
    if (step === null) this.startAll(this.timersOf(group, cells));
    return { move, step };
  }

  /** Stops and starts the timers that the last step has affected. */
  update({ cells, before, taken }: Moment): void {
    for (const group of this.groups) {
      const node = group.reads[0]!;
      const isActor = taken!.move.actor === node;
      if (!isActor && cells[node] === before!.cells[node]) continue;
      const enabled = this.timersOf(group, cells);
      for (const { move, name } of this.timersOf(group, before!.cells)) {
        const isOver = (isActor && taken!.step.resets?.includes(name)) || !enabled.some((each) => each.move === move);
        const running = this.running.get(move);
        if (isOver && running !== undefined) this.stop(running);
      }
      this.startAll(enabled);
    }
  }

  /** Returns the timers that have always been reset or stopped in time during the second half of the run. */
  get postponed(): Move[] {
    const isOverdue = (move: Move) => (this.running.get(move)?.earliest ?? Number.POSITIVE_INFINITY) <= this.now;
    return [...this.postponedSince].flatMap(([move, since]) =>
      since < this.periods / 2 && !isOverdue(move) ? [move] : [],
    );
  }

  isRunning(move: Move): boolean {
    return this.running.has(move);
  }

  private stop({ timer: { move }, earliest }: Running): void {
    this.running.delete(move);
    if (earliest <= this.now) this.postponedSince.delete(move);
    else if (!this.postponedSince.has(move)) this.postponedSince.set(move, this.periods);
  }

  private startAll(enabled: readonly Timer[]): void {
    const { now, running } = this;
    for (const { duration } of enabled) this.longest = Math.max(this.longest, duration?.[1] ?? 0);
    for (const timer of enabled) {
      if (running.has(timer.move)) continue;
      const [least, most] = timer.duration ?? [this.period / 2, this.period];
      const due = now + least + this.random.fraction() * (most - least);
      running.set(timer.move, { timer, earliest: now + (timer.duration?.[0] ?? 0), due });
    }
  }

  private timersOf(group: LiveGroup, cells: Cells): readonly Timer[] {
    const node = group.reads[0]!;
    const known = memoised(enabledTimers, group, () => new Map());
    return memoised(known, cells[node]!, ({ value }) => {
      const { name: address, definition } = this.cluster.system.components[node]!;
      return group.steps.movesIn(cells).flatMap((move): Timer[] => {
        if (move.event.kind !== "timeout" || move.fairness === undefined) return [];
        const name = move.event.timer;
        const what = `${address}: ${name}`;
        // The timers of sequential code have no definition.
        const { enabled, after } = (definition as AnyNode).timers?.[name] ?? {};
        if (enabled && !callUserCode(`${what}: enabled`, () => enabled(value, numberOf(address)))) return [];
        if (after === undefined) return [{ move, name, group, duration: undefined }];
        const given = typeof after === "function" ? callUserCode(what, () => after(value, numberOf(address))) : after;
        return [{ move, name, group, duration: durationOf(`${what}: after`, given) }];
      });
    });
  }
}

/** A timer without a latest time gets twice its earliest one. Throws SYN006 for an invalid duration. */
function durationOf(what: string, given: unknown): Range | undefined {
  const [least, most, ...others]: readonly unknown[] = Array.isArray(given) ? given : [given, given];
  const areNumbers = typeof least === "number" && typeof most === "number" && others.length === 0;
  if (!(areNumbers && Number.isFinite(least) && least >= 0 && most >= least && most > 0))
    throw new SynodError("badDefinition", `${what} is ${String(given)}, not a positive number or [least, most]`);
  if (Number.isFinite(most)) return [least, most];
  return least === 0 ? undefined : [least, 2 * least];
}
