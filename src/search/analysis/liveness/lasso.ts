/**
 * Finds a counterexample to a liveness property. It is a *lasso*: a path to some state (the prefix), followed by a fair
 * loop back to that state that repeats forever. If the loop is empty, the run terminates. Several loop entry points are
 * tried in order to keep the total length short.
 *
 * open-states.ts defines open and live states. The entry point is always open, so a fair loop through it also violates
 * a goal that must stay true (`eventuallyAlways`).
 */
import type { EventWithFairness } from "../../engine/event-attributes.ts";
import { findStateNumber, type StateGraph } from "../state-graph.ts";
import { createComponentFinder, type FairComponents } from "./fair-components.ts";
import type { ExplicitLasso, OpenStates } from "./open-states.ts";

/** The maximum number of loop entry points to try. */
const MAX_LOOP_STARTS = 100;

/** Returns a run that violates a liveness property, if there is one. Yields periodically. */
export function* findLasso<State>(open: OpenStates<State>): Generator<undefined, ExplicitLasso | undefined> {
  const { graph } = open;
  if (open.liveCount === 0) return undefined;
  // Prefer a run that terminates: one that reaches an open state in which fairness forces no step.
  if (open.hasEnd)
    for (const { state, path } of open.visitInOrder(open.isLive)) {
      if (open.isOpen(state) && graph.dueIn(state) === undefined) return { prefix: path(), loop: [] };
      yield;
    }
  const components = createComponentFinder(open, open.isLive, open.isOpen);
  if ((yield* components.search("end")) !== "fair") return undefined;
  // Some strongly connected component has a fair loop. Try its states as entry points, the shallowest first.
  let best: ExplicitLasso | undefined;
  let bestLength = Number.POSITIVE_INFINITY;
  let tried = 0;
  for (const { state, depth, path } of open.visitInOrder(open.isLive)) {
    if (depth >= bestLength || tried === MAX_LOOP_STARTS) break;
    yield;
    if (!open.isOpen(state) || !components.isFair(state)) continue;
    tried++;
    const loop = findFairLoop(graph, components, state, bestLength - depth);
    if (loop === undefined) continue;
    best = { prefix: path(), loop };
    bestLength = depth + loop.length;
  }
  if (best === undefined) throw new Error("a fair component has no fair loop");
  return best;
}

type LassoStep = ExplicitLasso["loop"][number];

/** A path from the entry point to the state `at`, which may become a loop. `last` links its steps backwards. */
interface LoopPath {
  readonly at: number;
  readonly length: number;
  /**
   * The untaken events that keep this path from being a fair loop: weakly fair events that were enabled throughout, and
   * strongly fair events that were enabled at some point.
   */
  readonly neglected: readonly EventWithFairness[];
  /** The events taken so far. They are tracked only under strong fairness, where an event may become enabled again. */
  readonly taken: readonly EventWithFairness[];
  readonly last?: { readonly step: LassoStep; readonly before: LoopPath };
}

/** The maximum number of paths explored when looking for the shortest loop from one state. */
const MAX_PATHS = 5_000;

/**
 * Looks for a fair loop of fewer than `maxLength` steps, starting from a state in a fair component. Returns an empty
 * loop if a run may terminate in that state.
 */
function findFairLoop<State>(graph: StateGraph<State>, components: FairComponents, start: number, maxLength: number) {
  if (graph.dueIn(start) === undefined) return [];
  const known = new Map<number, { readonly events: Set<EventWithFairness>; readonly steps: LassoStep[] }>();

  /** Returns the fair events enabled in a state, and the steps that stay within its component. */
  const getEnabled = (state: number) =>
    known.getOrInsertComputed(state, () => {
      const events = new Set<EventWithFairness>();
      const steps: LassoStep[] = [];
      // The visitor returns nothing, so this visits every enabled event.
      graph.some(state, (event, after) => {
        if (event.fairness !== undefined) events.add(event);
        const to = findStateNumber(graph.search, after);
        if (components.areTogether(state, to)) steps.push({ event, to });
      });
      return { events, steps };
    });

  function extendPath(before: LoopPath, step: LassoStep): LoopPath {
    const { event, to } = step;
    const enabledThere = getEnabled(to).events;
    const stillNeglected = before.neglected.filter(
      (each) => each !== event && (enabledThere.has(each) || each.fairness === "strong"),
    );
    const path = { at: to, length: before.length + 1, last: { step, before } };
    if (!graph.search.space.system.hasStrongFairness) return { ...path, neglected: stillNeglected, taken: [] };
    const taken = sortEvents([...before.taken, event]);
    const newlyOwed = [...enabledThere].filter((each) => each.fairness === "strong" && !taken.includes(each));
    return { ...path, neglected: sortEvents([...stillNeglected, ...newlyOwed]), taken };
  }

  /** Finds a path by breadth-first search. Among paths with the same key, only the first is extended. */
  function findNearest(
    from: LoopPath,
    isFound: (path: LoopPath) => boolean,
    getKey: (path: LoopPath) => string | number,
    maxPaths = Number.POSITIVE_INFINITY,
  ): LoopPath | undefined | "too many" {
    const seen = new Set([getKey(from)]);
    const paths = [from];
    for (const before of paths) {
      if (before.length + 1 >= maxLength) return undefined;
      for (const step of getEnabled(before.at).steps) {
        const path = extendPath(before, step);
        if (isFound(path)) return path;
        const key = getKey(path);
        if (seen.has(key)) continue;
        if (seen.add(key).size > maxPaths) return "too many";
        paths.push(path);
      }
    }
    return undefined;
  }

  const first: LoopPath = { at: start, length: 0, neglected: sortEvents(getEnabled(start).events), taken: [] };
  const isLoop = ({ at, length, neglected }: LoopPath) => at === start && length > 0 && neglected.length === 0;
  let path = findNearest(first, isLoop, getPathKey, MAX_PATHS);
  // With too many paths, fall back to a greedy walk: take the nearest neglected event until none remain, then return.
  if (path === "too many") {
    path = first;
    while (typeof path === "object" && !isLoop(path)) {
      const { neglected } = path;
      const isNearer = ({ at, neglected: stillNeglected }: LoopPath) =>
        neglected.length === 0 ? at === start : neglected.some((each) => !stillNeglected.includes(each));
      path = findNearest(path, isNearer, ({ at }) => at);
    }
  }
  return typeof path === "object" ? listSteps(path) : undefined;
}

const sortEvents = (events: Iterable<EventWithFairness>) => [...new Set(events)].sort((a, b) => a.number - b.number);

function getPathKey({ at, neglected, taken }: LoopPath): string {
  return `${at}|${neglected.map(({ number }) => number)}|${taken.map(({ number }) => number)}`;
}

function listSteps(path: LoopPath): LassoStep[] {
  const steps: LassoStep[] = [];
  for (let { last } = path; last !== undefined; last = last.before.last) steps.push(last.step);
  return steps.reverse();
}
