/**
 * Confines a machine to the runs of a level: those from which at most so many external events can be deleted such that
 * the rest is a subsequence of the saved ones. It tries every way of doing so, each in a state of its own.
 */
import type { Event } from "synod";
import { type Claim, type Explored, explore, type Machine, type Step } from "./explorer.ts";
import { textOf } from "./texts.ts";

const EXTERNAL = ["timeout", "act", "action", "restart", "destroy", "pause", "partition"];
const OUTCOMES = ["chose", "alternative", "lost", "turn", "within", "sync"];

/** Returns the external events of a step without their outcomes. A crash comes after the step that it interrupts. */
export function externalEventsOf(event: Event | undefined): Event[] {
  if (event === undefined || !EXTERNAL.includes(event.kind)) return [];
  const own = Object.fromEntries(Object.entries(event).filter(([field]) => !OUTCOMES.includes(field))) as Event;
  return [...externalEventsOf("within" in event ? event.within : undefined), own];
}

/** One way to account for the external events of a run. */
interface Match {
  /** The number of saved events that have been matched or left out. */
  readonly position: number;
  readonly deleted: number;
}

/** A state of the whole machine. Many matches share it, so its steps are computed only once. */
interface Place<State> {
  readonly state: State;
  readonly number: number;
  steps?: readonly (Step<Place<State>> & { readonly externals: readonly string[] })[];
}

interface Matched<State> extends Match {
  readonly place: Place<State>;
}

export interface Level<State> extends Pick<Explored, "hits"> {
  readonly states: readonly State[];
  /** The saved events that occur in no run of the level. */
  readonly neverEnabled: readonly Event[];
}

export interface Scope {
  /** Only external events, without their outcomes. */
  readonly saved: readonly Event[];
  readonly level: number;
}

/** Returns undefined if there are too many pairs of a state and a match. */
export function exploreLevel<State, View>(
  whole: Machine<State, View>,
  claims: readonly Claim<View>[],
  scope: Scope,
  maxStates: number,
): Level<State> | undefined {
  const machine = new Confined(whole, scope);
  const { isComplete, hits } = explore(machine, claims, maxStates);
  if (!isComplete) return undefined;
  const neverEnabled = scope.saved.filter((event) => !machine.taken.has(textOf(event)));
  return { hits, states: [...machine.expanded].map(({ state }) => state), neverEnabled };
}

class Confined<State, View> implements Machine<Matched<State>, View> {
  readonly initial: readonly Matched<State>[];
  readonly expanded = new Set<Place<State>>();
  /** The external events of the steps so far. */
  readonly taken = new Set<string>();
  private readonly whole: Machine<State, View>;
  private readonly saved: readonly string[];
  private readonly level: number;
  private readonly places = new Map<string, Place<State>>();

  constructor(whole: Machine<State, View>, { saved, level }: Scope) {
    this.whole = whole;
    this.saved = saved.map(textOf);
    this.level = level;
    this.initial = whole.initial.map((state) => ({ place: this.placeOf(state), position: 0, deleted: 0 }));
  }

  steps({ place, ...match }: Matched<State>): Step<Matched<State>>[] {
    this.expanded.add(place);
    place.steps ??= this.whole
      .steps(place.state)
      .map(({ to, event }) => ({ to: this.placeOf(to), externals: externalEventsOf(event).map(textOf) }));
    return place.steps.flatMap(({ to, externals }) => {
      let matches = [match];
      for (const event of externals) matches = matches.flatMap((each) => this.matchesAfter(each, event));
      if (matches.length > 0) for (const event of externals) this.taken.add(event);
      return matches.map((each) => ({ to: { ...each, place: to } }));
    });
  }

  /** The event is deleted, or it is any of the saved events that are still ahead. */
  private matchesAfter({ position, deleted }: Match, event: string): Match[] {
    const kept = this.saved.flatMap((saved, at) =>
      at >= position && saved === event ? [{ position: at + 1, deleted }] : [],
    );
    return deleted < this.level ? [...kept, { position, deleted: deleted + 1 }] : kept;
  }

  private placeOf(state: State): Place<State> {
    const text = this.whole.textOf(state);
    const place = this.places.get(text) ?? { state, number: this.places.size };
    this.places.set(text, place);
    return place;
  }

  textOf({ place, position, deleted }: Matched<State>): string {
    return `${place.number} ${position} ${deleted}`;
  }

  view({ place }: Matched<State>, note: (look: (state: Matched<State>) => string) => void): View {
    return this.whole.view(place.state, (look) => note((other) => look(other.place.state)));
  }
}
