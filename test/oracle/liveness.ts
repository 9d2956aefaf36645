/**
 * Decides a liveness property on a graph by brute force. An infinite run takes some strongly connected set of steps
 * infinitely often, so this tries every set of steps. It computes no components and shares no code with the engine.
 */
import { type Arrow, dutyOf, type Fairness, type Graph } from "../search/analysis/liveness/graphs.ts";

export function isKept(graph: Graph, fairness: Fairness): boolean {
  const steps = realSteps(graph);
  const isMissed = (state: number) => !graph.goal.includes(state);
  const open = closure(beginnings(graph), steps, (state) => isPersistent(graph) || isMissed(state));
  const inside = steps.filter(([from, , to]) => open.has(from) && open.has(to));
  if ([...open].some((state) => isMissed(state) && isFair(graph, fairness, new Set([state]), []))) return false;
  for (let set = 1; set < 2 ** inside.length; set++) {
    const taken = inside.filter((_, at) => (set >> at) & 1);
    const states = new Set(taken.flatMap(([from, , to]) => [from, to]));
    const isLoop = [...states].every((state) => closure([state], taken, () => true).size === states.size);
    if (isLoop && [...states].some(isMissed) && isFair(graph, fairness, states, taken)) return false;
  }
  return true;
}

/** Whether a violating loop may pass through the goal. */
const isPersistent = ({ promise }: Graph) => promise === "eventuallyAlways";

/** Removes stuttering steps. */
function realSteps({ steps }: Graph): readonly Arrow[] {
  return steps.filter(([from, , to]) => from !== to);
}

/** Returns the states that trigger the obligation to reach the goal. */
function beginnings(graph: Graph): readonly number[] {
  const { initial = [0], promise, from = [] } = graph;
  if (promise === "eventually") return initial;
  const reachable = [...closure(initial, realSteps(graph), () => true)];
  return promise === "leadsTo" ? reachable.filter((state) => from.includes(state)) : reachable;
}

function closure(starts: readonly number[], steps: readonly Arrow[], isIn: (state: number) => boolean): Set<number> {
  const found = new Set(starts.filter(isIn));
  for (const state of found) for (const [from, , to] of steps) if (from === state && isIn(to)) found.add(to);
  return found;
}

function dutiesIn(graph: Graph, fairness: Fairness, state: number): ReadonlySet<string> {
  const here = realSteps(graph).filter(([from]) => from === state);
  return new Set(here.flatMap(([, action]) => dutyOf(graph, fairness, action) ?? []));
}

/** Whether a run that visits these states and takes these steps infinitely often is fair. */
function isFair(graph: Graph, fairness: Fairness, states: ReadonlySet<number>, taken: readonly Arrow[]): boolean {
  const done = new Set(taken.map(([, action]) => dutyOf(graph, fairness, action)));
  const duties = [...states].map((state) => dutiesIn(graph, fairness, state));
  return owed(fairness, duties).every((duty) => done.has(duty));
}

/** Returns the duties that a fair run must perform, given those enabled in each state of its loop. */
function owed(fairness: Fairness, duties: readonly ReadonlySet<string>[]): readonly string[] {
  const all = [...new Set(duties.flatMap((here) => [...here]))];
  return fairness === "strong" ? all : all.filter((duty) => duties.every((here) => here.has(duty)));
}

/** A run whose goal is either pending or not yet triggered, along with its loop once that has started. */
interface Run {
  readonly at: number;
  readonly isOpen: boolean;
  readonly loop?: { readonly start: number; readonly seen: readonly number[]; readonly taken: readonly Arrow[] };
}

/**
 * Returns the length of a shortest counterexample, among either all runs or only the finite ones. Its loop begins in a
 * state that lacks the goal.
 */
export function shortestBreak(graph: Graph, fairness: Fairness, which: "any" | "ending"): number {
  const steps = realSteps(graph);
  const { goal } = graph;
  const begins = new Set(beginnings(graph));
  const after = (at: number, wasOpen: boolean, isFirst: boolean): Run => {
    const isTriggered = graph.promise === "eventually" ? isFirst : begins.has(at);
    return { at, isOpen: !goal.includes(at) && (wasOpen || isTriggered) };
  };
  const seen = new Set<string>();
  let level = (graph.initial ?? [0]).map((at) => after(at, false, true));
  for (let length = 0; level.length > 0; length++) {
    const begun = level.flatMap((run) => (run.isOpen && !run.loop ? [beginning(run)] : []));
    const all = [...level, ...begun].filter((run) => isNew(seen, run));
    const isBreak = ({ at, loop }: Run) =>
      loop?.start === at &&
      (which === "any" || loop.taken.length === 0) &&
      isFair(graph, fairness, new Set(loop.seen), loop.taken);
    if (all.some(isBreak)) return length;
    level = all.flatMap((run) =>
      steps
        .filter(([from]) => from === run.at)
        .flatMap((step): Run[] => {
          const to = step[2];
          if (run.loop === undefined) return [after(to, run.isOpen, false)];
          if (goal.includes(to) && !isPersistent(graph)) return [];
          const { start, seen: states, taken } = run.loop;
          return [{ at: to, isOpen: true, loop: { start, seen: joined(states, to), taken: joined(taken, step) } }];
        }),
    );
  }
  return Number.NaN;
}

function beginning({ at }: Run): Run {
  return { at, isOpen: true, loop: { start: at, seen: [at], taken: [] } };
}

function joined<T>(all: readonly T[], one: T): readonly T[] {
  return all.includes(one) ? all : [...all, one].sort();
}

function isNew(seen: Set<string>, run: Run): boolean {
  const text = JSON.stringify(run);
  return !seen.has(text) && seen.add(text).size > 0;
}
