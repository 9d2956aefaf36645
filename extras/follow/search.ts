/**
 * Searches for a run whose steps match the lines of a log. The search is depth-first, because the first run that
 * matches a line usually matches the following lines too. It is also exhaustive, so it fails only if no such run
 * exists.
 */

import {
  type Evidence,
  getInitialValues,
  hashValue,
  isSameComponentValue,
  isSameState,
  pluralise,
  type StateVector,
  type Value,
} from "../internal.ts";
import { errorAt } from "./definition.ts";
import { type Limits, REASONS } from "./limits.ts";
import type { Lines } from "./lines.ts";
import type { Properties } from "./properties.ts";
import type { Steps, Wanted } from "./steps.ts";
import { type Symmetry, symmetryOf } from "./symmetry.ts";
import { extended, type Trail, trimmed } from "./trail.ts";

/** A log index and a line index within that log. */
export type Position = readonly [log: number, index: number];

/** The end of a run that explains a prefix of each log. */
export interface Point {
  readonly trail: Trail;
  /** The index of the next line in each log. */
  readonly next: readonly number[];
  /** The number of lines consumed. */
  readonly passed: number;
  /** The number of lines skipped in each log. */
  readonly skipped: readonly number[];
  /** The number of lines whose step delivers a message that the handler ignores. */
  readonly ignored: number;
  /** The number of unlogged steps. */
  readonly unlogged: number;
  /** The lines that specify nothing, if there are any. */
  readonly blank?: { readonly count: number; readonly first: Position } | undefined;
  /** The last line that described a step. */
  readonly last?: Position | undefined;
  readonly reachedBy: "start" | "line" | "skipping" | "unlogged step";
  /** The most recent points of the run, whose properties have not been evaluated yet. */
  readonly backlog?: Backlog | undefined;
  /** The first violation in the run, and the point at which it occurred. */
  readonly violation?: { readonly found: Evidence & { readonly property: string }; readonly at: Point } | undefined;
}

interface Backlog {
  readonly point: Point;
  readonly length: number;
}

export interface MatchResult {
  /** "undecided" means that a limit or a model bound prevented a complete search. */
  readonly kind: "found" | "none" | "undecided";
  /** The end of the run that was found or, failing that, of the run that got furthest. */
  readonly point: Point;
  readonly reason?: string;
  /** Set if no other run can explain the log. */
  readonly isOnlyRun?: boolean;
}

/** The kind of run to search for: any run, one without a violation, or one with a violation. */
type Goal = "any" | "safe" | "violating";

/** The context shared by all searches on one log. */
export interface Subject<State, Line> {
  readonly lines: Lines<State, Line>;
  readonly steps: Steps<State>;
  readonly properties: Properties<State>;
  readonly limits: Limits;
  /** The total number of points visited by these searches. */
  visited: number;
}

/** The default state limit. Each log line adds one more state. */
const MOST_STATES = 3_000_000;
/** Properties are evaluated in batches of this many steps, so most dead ends are never evaluated. */
const BATCH = 300;
/** Verifying symmetry is expensive, so it is attempted only after the search has revisited this many points. */
const REPEATS_BEFORE_SYMMETRY = 100;

export class Search<State, Line> {
  private readonly subject: Subject<State, Line>;
  private readonly goal: Goal;
  /** The stack of points to visit. Functions are alternatives that are computed only on backtracking. */
  private readonly open: (Point | (() => Point[]))[];
  /** The keys of visited points. Points that only one run can reach are not stored. */
  private readonly seen = new Set<string>();
  /** The distinct values of components, by hash. They share their parts, which their strings would not. */
  private readonly valuesByHash = new Map<number, Value[]>();
  private readonly symmetry: Symmetry | undefined;
  private repeats = 0;
  private hasTriedSymmetry: boolean;
  private furthest: Point;
  /** A model bound that has cut off a step which might have matched the log. */
  private bound: string | undefined;
  /** The furthest position, in lines consumed, at which the next line would have exceeded the fault budget. */
  private lackedFaultsAt = -1;

  constructor(subject: Subject<State, Line>, goal: Goal, symmetry?: Symmetry) {
    const { lines, steps } = subject;
    const starts = steps.system.initial.map((_, initial): Point => {
      const trail = { values: getInitialValues(steps.system, initial), length: 0, initial };
      const zeros = lines.logs.map(() => 0);
      return { trail, next: zeros, passed: 0, skipped: zeros, ignored: 0, unlogged: 0, reachedBy: "start" };
    });
    this.subject = subject;
    this.goal = goal;
    this.symmetry = symmetry;
    // Properties may distinguish between nodes that behave identically.
    this.hasTriedSymmetry = goal !== "any" || symmetry !== undefined;
    this.bound = steps.boundAtStart;
    this.furthest = starts[0] as Point;
    this.open = starts.reverse();
  }

  /** `budget` caps the states visited by this search. The limit shared by all searches still applies. */
  run(budget = Number.POSITIVE_INFINITY): MatchResult {
    const { subject, open } = this;
    const { lines, limits } = subject;
    const maxStates = Math.min(limits.maxStates ?? MOST_STATES + lines.total, subject.visited + budget);
    for (let entry = open.pop(); entry !== undefined; entry = open.pop()) {
      if (typeof entry === "function") this.push(entry());
      const point = typeof entry === "function" ? undefined : this.admitted(entry);
      if (point !== undefined) {
        if (this.isGoal(point)) {
          const isOnlyRun = open.length === 0 && this.repeats === 0 && this.bound === undefined;
          return { kind: "found", point, isOnlyRun };
        }
        if (point.passed > this.furthest.passed) this.furthest = point;
        subject.visited++;
      }
      const limit = subject.visited > maxStates ? "states" : limits.exceeded();
      if (limit !== undefined) return this.undecided(`${REASONS[limit]} after ${pluralise(subject.visited, "state")}`);
      limits.progress("searching", this.furthest.passed, lines.total);
      if (point !== undefined) this.expand(point);
      if (this.symmetry?.holds === false) return this.undecided("the nodes are not interchangeable");
      const reduced = this.repeats < REPEATS_BEFORE_SYMMETRY ? undefined : this.outcomeWithSymmetry();
      if (reduced !== undefined) return reduced;
    }
    if (this.bound !== undefined)
      return this.undecided(`the bound ${this.bound} of the model cuts off steps that may explain it`);
    if (this.lackedFaultsAt === this.furthest.passed)
      return this.undecided("the log has more faults than the model allows for");
    return { kind: "none", point: this.furthest };
  }

  private isGoal({ passed, backlog, violation }: Point): boolean {
    if (passed < this.subject.lines.total || backlog !== undefined) return false;
    return this.goal !== "violating" || violation !== undefined;
  }

  /** Repeats the search with symmetry reduction. Returns undefined if the reduction does not apply. */
  private outcomeWithSymmetry(): MatchResult | undefined {
    if (this.hasTriedSymmetry) return undefined;
    this.hasTriedSymmetry = true;
    const { steps, lines, limits } = this.subject;
    const symmetry = symmetryOf(steps.system, lines, limits);
    if (symmetry === undefined) return undefined;
    const outcome = new Search(this.subject, "any", symmetry).run();
    return symmetry.holds ? outcome : undefined;
  }

  private undecided(reason: string): MatchResult {
    return { kind: "undecided", point: this.furthest, reason };
  }

  /** Pushes points so that the first one is visited next. */
  private push(points: readonly Point[]): void {
    for (const point of points.toReversed()) this.open.push(point);
  }

  /** Returns the point annotated with its violation, or undefined if the search can prune it. */
  private admitted(point: Point): Point | undefined {
    if (this.goal === "any") return this.isSeen(point) ? undefined : this.evaluatedInBatches(point);
    // Evaluate before deduplicating: two steps may reach the same state while only one violates a property.
    const evaluated = this.evaluated(point);
    if (this.goal === "safe" && evaluated.violation !== undefined) return undefined;
    return this.isSeen(evaluated) ? undefined : evaluated;
  }

  /**
   * Adds a point to the backlog, and evaluates the backlog once it is full or the run is complete. If a limit is
   * reached, the backlog stays unevaluated.
   */
  private evaluatedInBatches(point: Point): Point {
    const { lines, properties, limits } = this.subject;
    if (point.violation !== undefined || properties.names.length === 0) return point;
    const backlog = { point, length: (point.backlog?.length ?? 0) + 1 };
    if (backlog.length < BATCH && point.passed < lines.total) return { ...point, backlog };
    const points: Point[] = [];
    for (let at: Point | undefined = point; at !== undefined; at = at.backlog?.point) points.push(at);
    for (const earlier of points.reverse()) {
      if (limits.exceeded() !== undefined) return { ...point, backlog };
      const { violation } = this.evaluated(earlier);
      if (violation !== undefined) return { ...point, backlog: undefined, violation };
    }
    return { ...point, backlog: undefined };
  }

  private isSeen({ trail, next, reachedBy, violation }: Point): boolean {
    // With no alternatives left on the stack, only a cycle of unlogged steps can return to this point.
    if (this.open.length === 0 && reachedBy !== "unlogged step") return false;
    const { seen } = this;
    const values = this.symmetry?.representative(trail.values) ?? trail.values;
    const state = values.map((value, component) => this.identify(component, value));
    const mark = this.goal === "violating" && violation !== undefined ? "!" : "";
    const isRepeat = seen.size === seen.add(mark + [...next, ...state].join()).size;
    if (isRepeat) this.repeats++;
    return isRepeat;
  }

  /** Returns a short name that only equal values of a component have. */
  private identify(component: number, value: Value): string {
    // Replicas often have equal states, but share no parts, which makes them slow to compare.
    const hash = (hashValue(value) + component) | 0;
    const known = this.valuesByHash.getOrInsertComputed(hash, () => [value]);
    const { components } = this.subject.steps.system;
    const at = known.findIndex((each) => isSameComponentValue(components[component], each, value));
    return `${hash}.${at < 0 ? known.push(value) - 1 : at}`;
  }

  private evaluated(point: Point): Point {
    const { lines, steps, properties } = this.subject;
    const { trail, last, violation, reachedBy } = point;
    if (violation !== undefined || reachedBy === "skipping") return point;
    const evaluate = () => properties.violationAt(steps.system, trail);
    const found = last === undefined ? beforeFirstLine(evaluate) : lines.at(...last, evaluate);
    return found === undefined ? point : { ...point, violation: { found, at: point } };
  }

  /** Tries the log that is furthest behind first, to keep few messages in flight. Unlogged steps are tried last. */
  private expand(reached: Point): void {
    const { lines, steps } = this.subject;
    const trail = trimmed(reached.trail);
    const point = trail === reached.trail ? reached : { ...reached, trail };
    const heads = headsOf(lines, point).map((position) => ({
      position,
      ...lines.at(...position, () => lines.describe(...position, trail.values)),
    }));
    // A line that is skipped in every state need not be tried in any other order.
    const noise = heads.find(({ logged, readsState }) => logged === undefined && !readsState);
    if (noise !== undefined) return this.push([skipping(point, noise.position)]);
    const { unlogged } = steps;
    const [first] = heads;
    if (unlogged !== undefined && first !== undefined)
      this.open.push(() => lines.at(...first.position, () => this.afterUnlogged(point, unlogged)));
    for (const { position, logged, isBlank } of heads.reverse()) {
      if (logged === undefined) this.open.push(skipping(point, position));
      else
        this.open.push(() =>
          lines.at(...position, () => this.afterLine(point, position, steps.describedBy(logged), isBlank)),
        );
    }
  }

  /** Steps that change the state come first, since later lines may depend on them. */
  private afterLine(point: Point, position: Position, wanted: Wanted, isBlank: boolean): Point[] {
    const { trail, passed, skipped, ignored, unlogged, backlog, violation } = point;
    const found = this.stepsFrom(trail.values, wanted);
    if (found.length === 0 && passed > this.lackedFaultsAt && this.subject.steps.lacksFaults(trail.values, wanted))
      this.lackedFaultsAt = passed;
    const stutters = ({ after }: { readonly after: StateVector }) =>
      Number(isSameState(this.subject.steps.system, after, trail.values));
    const next = advanced(point, position);
    const blank = isBlank ? { first: position, ...point.blank, count: (point.blank?.count ?? 0) + 1 } : point.blank;
    return found
      .sort((one, other) => stutters(one) - stutters(other))
      .map(({ event, after, isIgnored }) => ({
        trail: extended(trail, event, after),
        next,
        passed: passed + 1,
        skipped,
        ignored: ignored + Number(isIgnored),
        unlogged,
        blank,
        last: position,
        reachedBy: "line",
        backlog,
        violation,
      }));
  }

  private afterUnlogged(point: Point, unlogged: Wanted): Point[] {
    return this.stepsFrom(point.trail.values, unlogged).map(({ event, after }) => ({
      ...point,
      trail: extended(point.trail, event, after),
      unlogged: point.unlogged + 1,
      reachedBy: "unlogged step",
    }));
  }

  private stepsFrom(values: StateVector, wanted: Wanted) {
    const { steps } = this.subject;
    const found = steps.from(values, wanted);
    this.symmetry?.verify(values, wanted, wanted === steps.unlogged);
    this.bound ??= steps.boundOn(values, wanted);
    return found;
  }
}

/** Returns the next line of each unfinished log, starting with the log that is furthest behind. */
export function headsOf<State, Line>({ logs }: Lines<State, Line>, { next }: Point): Position[] {
  const share = ([log, index]: Position) => index / (logs[log]?.lines.length ?? 0);
  return [...next.entries()].filter((position) => share(position) < 1).sort((one, other) => share(one) - share(other));
}

const advanced = ({ next }: Point, [log, index]: Position) => next.with(log, index + 1);

function skipping(point: Point, position: Position): Point {
  const [log] = position;
  const skipped = point.skipped.with(log, (point.skipped[log] ?? 0) + 1);
  return { ...point, next: advanced(point, position), passed: point.passed + 1, skipped, reachedBy: "skipping" };
}

function beforeFirstLine<T>(run: () => T): T {
  try {
    return run();
  } catch (thrown) {
    throw errorAt("before the first line", thrown);
  }
}
