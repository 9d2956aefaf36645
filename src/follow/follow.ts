/**
 * Trace validation: the search for a run of a model in which each line of a log of another system describes a step. It
 * is depth-first, since the first run that fits a line mostly fits the next ones too, and exact: the verdict is "not
 * explained" only if no run of the model explains the log.
 */
import { performance } from "node:perf_hooks";
import type { Address, Event } from "../define/event.ts";
import type { Checkable } from "../define/model.ts";
import { isAskedToEnd } from "../define/running.ts";
import { begunAt, type System } from "../define/system.ts";
import { canonicalText, isObject, sameValue, type Value } from "../define/value.ts";
import { exceededSince, limitsFrom } from "../engine/limits.ts";
import { describeEvent } from "../trace/describe.ts";
import { enabledIn, startOf, stateOf, stepAt, stepsWith, type Values } from "../trace/interpret.ts";
import { plural } from "../trace/numbers.ts";
import { type Replay, replay, type TraceStep } from "../trace/replay.ts";

/** A partial description of a step. A field that is left out may have any value. */
export interface Told<State> {
  /** Parts of the event, as in `{ node: "server 1", message: { type: "accept" } }`. */
  readonly event?: object;
  /** Parts of the state after the step. */
  readonly after?: Partly<State>;
}

/** Records may lack fields, at any depth. A list, Map or Set is compared as a whole. */
export type Partly<T> = T extends ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>
  ? T
  : T extends readonly (infer Item)[]
    ? T | { readonly [index: number]: Partly<Item> }
    : T extends object
      ? { readonly [Name in keyof T]?: Partly<T[Name]> }
      : T;

/** How the lines of a log relate to a model. */
export interface LogDefinition<State, Line> {
  /** Returns the model of the system that has written the lines, for example with the same number of nodes. */
  model(lines: readonly Line[]): Checkable<State>;
  /** Returns the step that a line describes, given the state before it; nothing if the line is about something else. */
  tells(line: Line, before: State): Told<State> | undefined;
  /** Returns whether a step may be missing in the log, such as the loss of a message. */
  isUnlogged?(event: Event): boolean;
}

/** Defines how to read a log, for `synod follow` and `follow`. */
export function defineLog<State, Line>(definition: LogDefinition<State, Line>): LogDefinition<State, Line> {
  return definition;
}

/** A field with different values in the log and in the model. */
export interface Difference {
  readonly path: string;
  readonly logged: Value;
  readonly model: Value;
}

/** The first line of a log that is no step of the model. */
export interface Unexplained {
  /** Its index, or the number of the event in the journal of `node`. */
  readonly line: number;
  /** The node of which this is the journal. */
  readonly node?: Address;
  /** The event, as the line describes it. */
  readonly event?: object;
  /** The fields that disagree; none if no such step is possible there. */
  readonly differences: readonly Difference[];
  /** The reason, if it is no difference between fields. */
  readonly reason?: string;
  /** The steps that are possible there. */
  readonly possible: readonly string[];
}

export interface Followed {
  readonly model: Checkable;
  readonly verdict: "explained" | "not explained" | "gave up";
  /** The number of lines about the model that a run explains: all, or as many as possible. */
  readonly explained: number;
  readonly about: number;
  /** That run, or its last 300 steps. */
  readonly run: Replay;
  /** The next line, if the verdict is "not explained" or "gave up". */
  readonly unexplained?: Unexplained;
  /** Why the search gave up. */
  readonly reason?: string;
}

export interface FollowOptions {
  /** Seconds. */
  readonly time?: number;
  /** The most states to visit, 3 million by default. */
  readonly maxStates?: number;
}

const MOST_STATES = 3_000_000;
/** The most steps of a run in a result: the last ones. */
export const SHOWN = 300;

/** The end of a run that explains all lines before `line`. */
interface Point {
  /** The index of the initial state. */
  readonly initial: number;
  readonly way?: Way;
  readonly values: Values;
  readonly line: number;
  readonly explained: number;
  /** Whether the last step is not in the log: such steps may form a cycle. */
  readonly isUnlogged: boolean;
}

/** The steps to a point, the last one first. It has no states: those of a long run would fill the memory. */
interface Way extends TraceStep {
  readonly before: Way | undefined;
}

/** Follows the lines of a log. Throws a SynodError if a definition is wrong. */
export function follow<State, Line>(
  definition: LogDefinition<State, Line>,
  lines: readonly Line[],
  options: FollowOptions = {},
): Followed {
  const { isUnlogged = () => false } = definition;
  const model = definition.model(lines);
  // Not audited, for speed: the end of the run is replayed with an audited one.
  const system = model.system.fresh("trusting");
  /** The components of budgets that a run has used up. */
  const spent = new Set<number>();
  /** One state serves all comparisons: it reads these values. */
  let compared: Values = [];
  const state = system.state((component, part) => (part ? part.of(compared[component]) : compared[component]));

  function search({ time, maxStates = MOST_STATES }: FollowOptions): Followed {
    const exceeded = exceededSince(performance.now(), limitsFrom(time === undefined ? {} : { time }));
    const open = [...system.initial.keys()].reverse().map((initial): Point => {
      return { initial, values: startOf(system, initial), line: 0, explained: 0, isUnlogged: false };
    });
    /** The visited points, in canonical form, except those that only one run can reach. */
    const met = new Set<string>();
    let furthest = open.at(-1) as Point;
    for (let point = open.pop(), looked = 1; point !== undefined; point = open.pop(), looked++) {
      const { line, values } = point;
      const mayBeMet = open.length > 0 || point.isUnlogged;
      if (mayBeMet && met.size === met.add(`${line} ${values.map((value) => canonicalText(value))}`).size) continue;
      if (line > furthest.line) furthest = point;
      if (line === lines.length)
        return point.explained > 0 ? result(point, "explained") : result(point, "gave up", "no line describes a step");
      const limit = looked > maxStates ? "states" : isAskedToEnd() ? "signal" : exceeded();
      if (limit !== undefined) return result(furthest, "gave up", `${REASONS[limit]} after ${plural(looked, "state")}`);
      open.push(...successorsOf(point).reverse());
    }
    const bound = system.bounds.find(({ isFault, reached }) => !isFault && reached((at) => (spent.has(at) ? [0] : [])));
    if (bound !== undefined)
      return result(furthest, "gave up", `the bound ${bound.name} of the model cuts off steps that may explain it`);
    const withBudgets = furthest.values.map((value, at) => (system.components[at]?.isBudget ? 1 : value));
    if (successorsOf({ ...furthest, values: withBudgets }).some(({ line }) => line > furthest.line))
      return result(furthest, "gave up", "the log has more faults than the model allows for");
    return result(furthest, "not explained");
  }

  /**
   * Steps that change the state come first, since later lines may depend on them, then steps that stutter, and unlogged
   * steps last.
   */
  function successorsOf(point: Point): Point[] {
    const { initial, values, line, explained } = point;
    const told = toldAt(point);
    if (told === undefined) return [{ ...point, line: line + 1, isUnlogged: false }];
    const [changing, idle, unlogged]: [Point[], Point[], Point[]] = [[], [], []];
    for (const { event, choice, after } of stepsFrom(values, (it) => isAsTold(told.event, it) || isUnlogged(it))) {
      const to = { initial, way: { event, choice, before: point.way }, values: after };
      if (isAsTold(told.event, event) && isAsTold(told.after, stateWith(after))) {
        const isIdle = after.every((value, component) => sameValue(value, values[component]));
        (isIdle ? idle : changing).push({ ...to, line: line + 1, explained: explained + 1, isUnlogged: false });
      }
      if (isUnlogged(event)) unlogged.push({ ...to, line, explained, isUnlogged: true });
    }
    return [...changing, ...idle, ...unlogged];
  }

  function toldAt({ values, line }: Point): Told<State> | undefined {
    // A copy of the state, since the result may have parts of it, and is compared with the state after the step.
    return definition.tells(lines[line] as Line, stateOf(system, values));
  }

  function stateWith(values: Values): State {
    compared = values;
    return state;
  }

  function stepsFrom(values: Values, isWanted: (event: Event) => boolean = () => true) {
    values.forEach((value, component) => {
      if (value === 0 && system.components[component]?.isBudget) spent.add(component);
    });
    // The name of the result of an action is known only after the step.
    const mayBeWanted = (event: Event) => event.kind === "action" || isWanted(event);
    const enabled = enabledIn(system, values, mayBeWanted).filter(({ event }) => isWanted(event));
    return enabled.map((_, at) => stepAt(enabled, at));
  }

  function result(point: Point, verdict: Followed["verdict"], reason?: string): Followed {
    const { explained } = point;
    const left = lines.length - point.line;
    return {
      ...{ model, verdict, explained, about: explained + left, run: endOf(system, point) },
      ...(left > 0 && { unexplained: unexplainedAt(point) }),
      ...(reason !== undefined && { reason }),
    };
  }

  /** The next line, with the fields that disagree in the most similar step. */
  function unexplainedAt(point: Point): Unexplained {
    const told = toldAt(point) ?? {};
    const steps = stepsFrom(point.values);
    const [nearest = []] = steps
      .filter(({ event }) => isAsTold(told.event, event))
      .map(({ after }) => [...differences(told.after, stateWith(after))])
      .sort((a, b) => a.length - b.length);
    const possible = [...new Set(steps.map(({ event }) => describeEvent(event)))];
    return { line: point.line, ...(told.event && { event: told.event }), differences: nearest, possible };
  }

  return search(options);
}

/** Returns the last steps of a run, from the state before them. */
function endOf(system: System<unknown>, { initial, way }: Point): Replay {
  const steps: TraceStep[] = [];
  for (let step = way; step !== undefined; step = step.before) steps.push(step);
  const earlier = steps.reverse().splice(0, Math.max(0, steps.length - SHOWN));
  if (earlier.length === 0) return replay(system.fresh(), initial, steps);
  let values = startOf(system, initial);
  for (const { event, choice } of earlier) values = stepsWith(system, values, event)[choice]?.after ?? [];
  return replay(begunAt(system.fresh(), values), 0, steps);
}

export const REASONS = {
  states: "there are too many runs that may explain it: it gave up",
  time: "the time limit was reached",
  memory: "the memory was full",
  signal: "it was interrupted",
};

/** Returns the fields of a value that differ from its partial description. */
export function* differences(told: unknown, value: unknown, path = ""): Generator<Difference> {
  const isRecord = isObject(told) && !(told instanceof Map || told instanceof Set);
  if (told === undefined) return;
  if (!isRecord || typeof value !== "object" || value === null) {
    if (!sameValue(told, value)) yield { path, logged: told, model: value };
    return;
  }
  for (const [name, part] of Object.entries(told))
    yield* differences(part, (value as Record<string, unknown>)[name], path === "" ? name : `${path}.${name}`);
}

const isAsTold = (told: unknown, value: unknown): boolean => differences(told, value).next().done === true;
