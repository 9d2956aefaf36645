/**
 * Evaluates properties of whole runs on the full transition graph: liveness, and where runs may terminate. Runs are
 * evaluated only within the model, and a step that reaches a bound is treated as leaving it.
 */
import type { Happening } from "./actors.ts";
import type { Machine } from "./explorer.ts";

/** A machine that also reports the transitions that bounds cut off. */
export interface Bounded<State, View> extends Machine<State, View> {
  happenings(state: State): readonly Happening<State>[];
}

interface Place<View> {
  readonly isInitial: boolean;
  readonly view: View;
  /** Whether the state has no steps but stuttering ones. */
  readonly isEnd: boolean;
  readonly happenings: readonly Arrow[];
}

interface Arrow extends Omit<Happening, "to"> {
  /** The target state as a string. Absent if the step reaches a bound. */
  readonly to?: string;
}

export type Graph<View = unknown> = ReadonlyMap<string, Place<View>>;

/** Builds the graph, or returns undefined if it exceeds the state limit. */
export function graphOf<State, View>(machine: Bounded<State, View>, maxStates: number): Graph<View> | undefined {
  const worlds = new Map(machine.initial.map((world) => [machine.textOf(world), world]));
  const graph = new Map<string, Place<View>>();
  for (const [text, world] of worlds) {
    if (worlds.size > maxStates) return undefined;
    const all = machine.happenings(world);
    const happenings = all.flatMap((each) => arrowOf(machine, text, each, worlds));
    const isEnd = all.every(({ to }) => to === undefined || machine.textOf(to) === text);
    const isInitial = machine.initial.some((each) => machine.textOf(each) === text);
    graph.set(text, { isInitial, view: machine.view(world, () => {}), isEnd, happenings });
  }
  return graph;
}

/** Stuttering steps are ignored. */
function arrowOf<State>(
  machine: Bounded<State, unknown>,
  from: string,
  { to, ...rest }: Happening<State>,
  worlds: Map<string, State>,
): Arrow[] {
  if (to === undefined) return [rest];
  const text = machine.textOf(to);
  worlds.set(text, worlds.get(text) ?? to);
  return text === from ? [] : [{ ...rest, to: text }];
}

export interface Promise<View> {
  /** The trigger. If absent, the obligation arises once, in the initial state. */
  from?(view: View): boolean;
  isMet(view: View): boolean;
  isExempt(view: View): boolean;
  readonly upTo: readonly string[];
}

export type Verdict = "held" | "violated" | "unknown";

export function evaluateLiveness<View>(graph: Graph<View>, { from, isMet, isExempt, upTo }: Promise<View>): Verdict {
  const at = (text: string) => graph.get(text) as Place<View>;
  const isGoal = (text: string) => isMet(at(text).view);
  const isOpen = (text: string) => !isGoal(text) && !isExempt(at(text).view);
  const isTriggered = (text: string) => from?.(at(text).view) ?? at(text).isInitial;
  const promised = [...graph.keys()].filter(isTriggered);
  const waiting = closure(graph, promised, isOpen);
  if (hasFairRun(graph, waiting)) return "violated";
  const isCut = ({ bounds }: Arrow) => bounds.some((bound) => !upTo.includes(bound));
  if ([...waiting].some((text) => at(text).happenings.some(isCut))) return "unknown";
  // A property that would hold even without its goal holds only because of exemptions.
  const goesOn = ({ to }: Arrow) => to === undefined || !isGoal(to);
  const withoutGoal = new Map(
    [...graph].map(([text, place]) => [text, { ...place, happenings: place.happenings.filter(goesOn) }]),
  );
  return waiting.size === 0 || hasFairRun(withoutGoal, waiting) ? "held" : "unknown";
}

/** Checks that every fair run eventually stays in states that satisfy the goal or are exempt. */
export function evaluateLasting<View>(graph: Graph<View>, claim: Omit<Promise<View>, "from">): Verdict {
  const { isMet, isExempt, upTo } = claim;
  const viewAt = (text: string) => (graph.get(text) as Place<View>).view;
  const all = new Set(graph.keys());
  if (hasFairRun(graph, all, (text) => !isMet(viewAt(text)) && !isExempt(viewAt(text)))) return "violated";
  const isCut = ({ bounds }: Arrow) => bounds.some((bound) => !upTo.includes(bound));
  if ([...graph.values()].some(({ view, happenings }) => !isExempt(view) && happenings.some(isCut))) return "unknown";
  // It is vacuous if no run keeps the goal, or if even the weaker claim that the goal recurs is vacuous.
  if (!hasFairRun(graph, all, (text) => isMet(viewAt(text)))) return "unknown";
  return evaluateLiveness(graph, { ...claim, from: () => true });
}

/** Checks that runs terminate only in acceptable states. */
export function evaluateEnds<View>(
  graph: Graph<View>,
  isFine: (view: View) => boolean,
  upTo: readonly string[],
): Verdict {
  const all = [...graph.values()].filter(({ view, isEnd }) => isEnd && !isFine(view));
  if (all.some(({ happenings }) => happenings.length === 0)) return "violated";
  const isCut = ({ bounds }: Arrow) => bounds.some((bound) => !upTo.includes(bound));
  return all.some(({ happenings }) => happenings.some(isCut)) ? "unknown" : "held";
}

function closure(graph: Graph<unknown>, starts: readonly string[], isIn: (text: string) => boolean): Set<string> {
  const found = new Set(starts.filter(isIn));
  for (const text of found)
    for (const { to } of graph.get(text)?.happenings ?? []) if (to !== undefined && isIn(to)) found.add(to);
  return found;
}

/**
 * Whether a fair run can stay within these states forever, and visit a recurring one infinitely often. Such a run
 * eventually stays within one strongly connected component.
 */
function hasFairRun(graph: Graph<unknown>, states: ReadonlySet<string>, isRecurring = (_: string) => true): boolean {
  const happeningsIn = (text: string) => graph.get(text)?.happenings ?? [];
  const left = new Set(states);
  for (const start of [...states].filter(isRecurring)) {
    if (!happeningsIn(start).some(({ fair }) => fair)) return true;
    if (!left.has(start)) continue;
    const after = closure(graph, [start], (text) => states.has(text));
    const together = new Set([...after].filter((text) => closure(graph, [text], (to) => after.has(to)).has(start)));
    for (const text of together) left.delete(text);
    if (together.size === 1) continue;
    const taken = new Set(
      [...together].flatMap((text) =>
        happeningsIn(text).flatMap(({ to, deed }) => (to !== undefined && together.has(to) ? [deed] : [])),
      ),
    );
    const isNeglected = ({ fair, deed }: Arrow) => fair !== undefined && fair !== false && !taken.has(deed);
    const neglected = [...together].map((text) => happeningsIn(text).filter(isNeglected));
    const [here = []] = neglected;
    if (here.some(({ deed }) => neglected.every((all) => all.some((each) => each.deed === deed)))) continue;
    const strong = new Set(neglected.flat().flatMap(({ fair, deed }) => (fair === "strong" ? [deed] : [])));
    if (strong.size === 0) return true;
    // A run that stays here without taking such a step must avoid the states in which it is enabled.
    const isFree = (text: string) => !happeningsIn(text).some(({ deed }) => strong.has(deed));
    if (hasFairRun(graph, new Set([...together].filter(isFree)), isRecurring)) return true;
  }
  return false;
}
