/**
 * The naive explorer: a plain breadth-first search over whole states, identified by their string form. It is the oracle
 * for the optimized search, shares no code with it, and is small enough to verify by reading. A `Machine` provides the
 * semantics: actors.ts and transitions.ts interpret definitions directly, as documented, and naive.ts uses the system
 * compiled by src/modelling/define.
 */
import { firstWithoutFuture, Steps } from "./futures.ts";

/** Repeats one of a property's reads on another state. */
export type Look<State> = (state: State) => string;

export interface Step<State> {
  readonly to: State;
  /** The name under which the step counts as exercised, if it has an effect. */
  readonly action?: string | undefined;
}

export interface Machine<State, View> {
  readonly initial: readonly State[];
  steps(state: State): readonly Step<State>[];
  /** Whether a bound of the model cuts off a step in a state. */
  isCutOff?(state: State): boolean;
  /** Other names that count as exercised in a state, even though no step carries them. */
  alsoExercised?(state: State): readonly string[];
  /** Returns equal strings if and only if the states are equal. */
  textOf(state: State): string;
  /** Like `textOf`, for the part of the state that properties can see, if that is not all of it. */
  visibleTextOf?(state: State): string;
  /** Returns the state as properties see it. Every read is recorded with `note`. */
  view(state: State, note: (look: Look<State>) => void): View;
}

/** A minimal representation of a property. */
export interface Claim<View> {
  readonly name: string;
  readonly kind: "always" | "step" | "sometimes" | "possible";
  /** The number of members that are evaluated separately in a state. Defaults to one. */
  members?(view: View): number;
  /** For a step claim, the element that a member is about. Without one, it is about the whole state. */
  elementOf?(member: number, view: View): { readonly element: unknown } | undefined;
  /** Describes a state or step that is a violation (always, step) or a target (sometimes, possible). */
  finds(member: number, before: View, after: View): string | undefined;
  /** If given, the claim fires where this and `finds` decide differently. */
  readonly comparedWith?: Claim<View>["finds"];
  excuses?(view: View): boolean;
}

/** The minimum number of steps until a claim fires or, for `possible`, until the goal becomes unreachable. */
export interface Hit {
  readonly steps: number;
  readonly evidence: string;
}

export interface Counts {
  readonly distinct: number;
  /** The number of successors before deduplication, plus the initial states. */
  readonly generated: number;
  /** The number of states on the longest shortest path, or 1 if there are only initial states. */
  readonly depth: number;
  /** States without a successor. */
  readonly terminal: number;
}

export interface Explored extends Counts {
  readonly isComplete: boolean;
  /** The `possible` claims whose goal may lie beyond a bound. */
  readonly undecided: ReadonlySet<string>;
  /** The depth up to which these results are complete. Infinite if the whole state space was explored. */
  readonly maxDepth: number;
  readonly exercised: ReadonlySet<string>;
  /** Keyed by claim name. Claims that never fire are absent. */
  readonly hits: Readonly<Record<string, Hit>>;
  /** Returns the states as strings, in discovery order. */
  texts(): string[];
}

/** A state prepared for evaluation. */
export interface Known<State, View> {
  readonly state: State;
  readonly view: View;
  /** The reads made through the view. */
  readonly looks: Look<State>[];
  visibleText(): string;
}

export function known<State, View>(machine: Machine<State, View>, state: State): Known<State, View> {
  const looks: Look<State>[] = [];
  const visibleText = () => machine.visibleTextOf?.(state) ?? machine.textOf(state);
  return { state, looks, visibleText, view: machine.view(state, (look) => void looks.push(look)) };
}

/** Evaluates a claim on a state. */
export function findingIn<State, View>(claim: Claim<View>, { view, looks }: Known<State, View>): string | undefined {
  const found = firstFinding(claim, view, (finds, member) => finds(member, view, view));
  looks.length = 0;
  return found;
}

/**
 * Evaluates a claim on a step, for each member separately. A stuttering step is skipped, as in TLA+'s `[][A]_v`. It
 * changes nothing visible or, for a claim about an element, neither that element nor anything that the claim reads.
 */
export function findingAcross<State, View>(
  claim: Claim<View>,
  before: Known<State, View>,
  after: Known<State, View>,
): string | undefined {
  return firstFinding(claim, before.view, (finds, member) => {
    before.looks.length = after.looks.length = 0;
    const found = finds(member, before.view, after.view);
    if (found === undefined) return undefined;
    const elements = [before, after].map(({ view }) => claim.elementOf?.(member, view));
    if (elements[0] === undefined) return before.visibleText() === after.visibleText() ? undefined : found;
    // Copying an element looks at all of its fields.
    for (const each of elements) Object.assign({}, each?.element);
    const hasChanged = [...before.looks, ...after.looks].some((look) => look(before.state) !== look(after.state));
    return hasChanged ? found : undefined;
  });
}

function firstFinding<View>(
  claim: Claim<View>,
  view: View,
  evaluate: (finds: Claim<View>["finds"], member: number) => string | undefined,
): string | undefined {
  return firstOf(membersOf(claim, view), (member) => {
    const found = evaluate(claim.finds, member);
    if (claim.comparedWith === undefined) return found;
    return (found === undefined) === (evaluate(claim.comparedWith, member) === undefined) ? undefined : "they differ";
  });
}

function membersOf<View>({ members }: Claim<View>, view: View): Iterable<number> {
  return Array(members?.(view) ?? 1).keys();
}

function firstOf<T, Found>(items: Iterable<T>, find: (item: T) => Found | undefined): Found | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

interface Place<State, View> extends Known<State, View> {
  readonly text: string;
  readonly steps: number;
}

/**
 * Explores the whole state space and does not stop at violations. If the space exceeds the state limit, returns the
 * levels that were completed.
 */
export function explore<State, View>(
  machine: Machine<State, View>,
  claims: readonly Claim<View>[] = [],
  maxStates = 1_000_000,
): Explored {
  const explorer = new Explorer(machine, claims);
  return explorer.explore(maxStates);
}

class Explorer<State, View> {
  private readonly machine: Machine<State, View>;
  private readonly ofStates: readonly Claim<View>[];
  private readonly ofSteps: readonly Claim<View>[];
  private readonly goals: readonly Claim<View>[];
  private readonly seen = new Map<string, Place<State, View>>();
  private readonly steps = new Steps();
  private readonly exercised = new Set<string>();
  private readonly undecided = new Set<string>();
  private readonly hits: Record<string, Hit> = {};
  private readonly counts = { generated: 0, depth: 0, terminal: 0 };

  constructor(machine: Machine<State, View>, claims: readonly Claim<View>[]) {
    this.machine = machine;
    this.ofStates = claims.filter(({ kind }) => kind === "always" || kind === "sometimes");
    this.ofSteps = claims.filter(({ kind }) => kind === "step");
    this.goals = claims.filter(({ kind }) => kind === "possible");
  }

  explore(maxStates: number): Explored {
    for (const state of this.machine.initial) this.visit(state, 0);
    let level = this.resultsUpTo(0);
    for (const place of this.seen.values()) {
      if (place.steps > level.maxDepth) level = this.resultsUpTo(place.steps);
      if (this.seen.size > maxStates) return level;
      this.expand(place);
    }
    for (const goal of this.goals) this.evaluateFuture(goal);
    return this.resultsUpTo(Number.POSITIVE_INFINITY);
  }

  /** Returns the results before the states at `maxDepth` are expanded. They are complete up to that depth. */
  private resultsUpTo(maxDepth: number): Explored {
    const distinct = this.seen.size;
    return {
      ...this.counts,
      distinct,
      isComplete: maxDepth === Number.POSITIVE_INFINITY,
      maxDepth,
      exercised: new Set(this.exercised),
      hits: { ...this.hits },
      undecided: new Set(this.undecided),
      texts: () => [...this.seen.keys()].slice(0, distinct),
    };
  }

  private visit(state: State, steps: number): Place<State, View> {
    this.counts.generated++;
    const text = this.machine.textOf(state);
    const before = this.seen.get(text);
    if (before !== undefined) return before;
    const place = { ...known(this.machine, state), text, steps };
    this.seen.set(text, place);
    this.counts.depth = Math.max(this.counts.depth, steps + 1);
    for (const claim of this.ofStates) this.settle(claim, steps, () => findingIn(claim, place));
    return place;
  }

  private expand(from: Place<State, View>): void {
    const successors = this.machine.steps(from.state);
    if (successors.length === 0) this.counts.terminal++;
    for (const action of this.machine.alsoExercised?.(from.state) ?? []) this.exercised.add(action);
    for (const { to, action } of successors) {
      if (action !== undefined) this.exercised.add(action);
      const next = this.visit(to, from.steps + 1);
      if (this.goals.length > 0) this.steps.add(from.text, next.text);
      if (next === from) continue;
      for (const claim of this.ofSteps) this.settle(claim, from.steps + 1, () => findingAcross(claim, from, next));
    }
  }

  /** The search is breadth-first, so the first hit has the fewest steps. */
  private settle(claim: Claim<View>, steps: number, evaluate: () => string | undefined): void {
    if (claim.name in this.hits) return;
    const evidence = evaluate();
    if (evidence !== undefined) this.hits[claim.name] = { steps, evidence };
  }

  /** Checks that from every reachable state, some run reaches the goal or an exempt state. */
  private evaluateFuture(goal: Claim<View>): void {
    const isEnd = (place: Place<State, View>) =>
      findingIn(goal, place) !== undefined || (goal.excuses?.(place.view) ?? false);
    const ends = [...this.seen.values()].filter(isEnd).map(({ text }) => text);
    if (firstWithoutFuture(this.seen.keys(), this.steps, ends) === undefined) return;
    // The goal may lie beyond a bound.
    const cutOff = [...this.seen.values()].filter(({ state }) => this.machine.isCutOff?.(state));
    const lost = firstWithoutFuture(this.seen.keys(), this.steps, [...ends, ...cutOff.map(({ text }) => text)]);
    if (lost === undefined) return void this.undecided.add(goal.name);
    const { steps } = this.seen.get(lost.text) as Place<State, View>;
    this.hits[goal.name] = { steps, evidence: `${lost.following} follow` };
  }
}
