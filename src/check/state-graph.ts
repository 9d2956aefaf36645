/**
 * The steps out of a state with their events and fairness, which neither searches nor random runs keep. Stuttering
 * steps are left out. An event that a bound cuts off is enabled, and leads beyond the model.
 */
import { type Event, roleOf, withoutAlternative } from "../../define/event.ts";
import type { Fairness } from "../../define/progress.ts";
import type { Group } from "../../define/system.ts";
import { NO_PROPERTIES } from "../../engine/affected-parts.ts";
import { Batch } from "../../engine/batch.ts";
import type { Search } from "../../engine/search.ts";
import type { Space } from "../../engine/space.ts";
import { Steps } from "../../engine/steps.ts";
import { sortOf } from "../../engine/traits.ts";
import type { Visited } from "../../engine/visited.ts";
import { IMPURE, SynodError } from "../../errors.ts";

/** The successor of an event that a bound cuts off. */
const BEYOND = -1;

/**
 * Receives the event of a step, by number and without its alternative, and a function that finds the successor. Returns
 * true to end the iteration.
 */
export type Visit = (event: number, fairness: Fairness, to: () => number) => boolean;

/** An event that a bound cuts off. */
interface Cut {
  readonly event: number;
  readonly bound: string;
}

export class FairSteps<State> {
  readonly hasStrong: boolean;
  private readonly space: Space<State>;
  private readonly steps: Steps<State>;
  /** The states of a complete search. A random run has none: its states are given by their ids. */
  private readonly visited: Visited | undefined;
  /** The state after the step that is visited. */
  private readonly after: Int32Array;
  /** By event, the result of `traitsOf`. */
  private readonly known: { readonly plain: number; readonly fairness: Fairness }[] = [];
  /** By block of steps. */
  private readonly cuts = new Map<number, readonly Cut[]>();
  /** States to which no step is visited. */
  readonly isLeftOut?: (state: number) => boolean;

  constructor(space: Space<State>, visited?: Visited, steps = new Steps(space)) {
    this.space = space;
    this.steps = steps;
    this.visited = visited;
    this.after = new Int32Array(space.domains.length);
    this.hasStrong = space.system.hasStrongFairness ?? false;
  }

  /** Returns the same without steps to some states. Memoised traits of events are shared. */
  without(isLeftOut: (state: number) => boolean): FairSteps<State> {
    return Object.assign(Object.create(this) as FairSteps<State>, { isLeftOut });
  }

  eventOf(event: number): Event {
    return this.steps.traits.events[event] as Event;
  }

  isDelivery(event: number): boolean {
    return this.eventOf(event).kind === "deliver";
  }

  /** The name of an event in reports: a timer or an action, with the role of its node. */
  nameOf(event: number): string {
    const each = this.eventOf(event);
    const name = each.kind === "timeout" ? each.timer : sortOf(each);
    return "node" in each ? `${roleOf(each.node)}: ${name}` : name;
  }

  /** The fairness of an event, and as `plain` the number of the same event without its alternative. */
  traitsOf(event: number): { readonly plain: number; readonly fairness: Fairness } {
    this.known[event] ??= {
      plain: this.steps.traits.numberOf(withoutAlternative(this.eventOf(event))),
      fairness: this.space.system.fairness?.(this.eventOf(event)),
    };
    return this.known[event];
  }

  private idsOf(state: number): Int32Array {
    const { space, visited } = this;
    if (visited === undefined) throw new Error("a walk has no numbers of states");
    return space.layout.unpack(visited.rows, state * space.layout.words);
  }

  private readonly find = (): number => {
    const row = new Int32Array(this.space.layout.words);
    this.space.layout.pack(this.after, row, 0);
    return this.visited?.find(row, 0) ?? BEYOND;
  };

  /** Visits each step of a group out of the state with some ids. Returns whether `visit` has ended the iteration. */
  private visitGroup(group: number, ids: Int32Array, visit: Visit): boolean {
    const { steps, after } = this;
    const block = steps.blockOf(group, ids);
    const call = (event: number, to: () => number) => {
      const { plain, fairness } = this.traitsOf(event);
      return visit(plain, fairness, to);
    };
    for (const { event } of this.cutsOf(group, ids)) if (call(event, () => BEYOND)) return true;
    for (let at = block + 1, end = block + (steps.code[block] as number); at <= end; at++) {
      const step = steps.code[at] as number;
      after.set(ids);
      steps.take(step, after);
      if (after.every((id, component) => id === ids[component]) || this.isLeftOut?.(this.find())) continue;
      if (call(steps.code[step] as number, this.find)) return true;
    }
    return false;
  }

  /**
   * Visits each step out of a state, given by its number or its ids. Returns whether `visit` has ended the iteration.
   */
  each(state: number | Int32Array, visit: Visit): boolean {
    const ids = typeof state === "number" ? this.idsOf(state) : state;
    return this.space.system.groups.some((_, group) => this.visitGroup(group, ids, visit));
  }

  /**
   * Returns an event that must happen if no other does, a delivery if there is one; -1 if a run may end in the state.
   */
  dueIn(state: number): number {
    const ids = this.idsOf(state);
    let due = -1;
    for (const group of this.space.system.groups.keys()) {
      const isDue = this.visitGroup(group, ids, (event, fairness) => {
        if (fairness !== undefined) due = event;
        return fairness !== undefined;
      });
      if (isDue && this.isDelivery(due)) break;
    }
    return due;
  }

  /** Returns the bounds that cut an event off in a state. */
  boundsAt(state: number): readonly string[] {
    const ids = this.idsOf(state);
    return this.space.system.groups.flatMap((_, group) => this.cutsOf(group, ids).map(({ bound }) => bound));
  }

  private cutsOf(group: number, ids: Int32Array): readonly Cut[] {
    const { domains, system } = this.space;
    const { cutOffs, reads } = system.groups[group] as Group;
    const block = this.steps.blockOf(group, ids);
    const known = this.cuts.get(block);
    if (known !== undefined || cutOffs === undefined) return known ?? [];
    const values = reads.map((component) => domains[component]?.values[ids[component] as number]);
    const cuts = cutOffs(values).map(({ event, bound }) => ({ event: this.steps.traits.numberOf(event), bound }));
    this.cuts.set(block, cuts);
    return cuts;
  }
}

/**
 * Returns the successors of a state by number, without the state itself. The search is over and has kept no steps, so
 * they are computed again. Throws SYN013 if a complete search has not found one.
 */
export type SuccessorsOf = (state: number) => readonly number[];

export function successorsIn<State>({ space, visited, reduction, isComplete }: Search<State>): SuccessorsOf {
  const batch = new Batch(1, space.layout.words);
  return (state) => {
    batch.size = 0;
    const count = space.expand(visited.rows, state, batch, 0, 0, 0, NO_PROPERTIES);
    const isExpanded = count >= 0 && reduction?.replace(batch, 0) !== false;
    const { rows } = reduction?.keptOf(batch) ?? batch;
    const successors = Array.from({ length: batch.size }, (_, each) => visited.find(rows, each * batch.words));
    if ((!isExpanded || successors.includes(-1)) && isComplete)
      throw new SynodError("impure", "a step leads to a state that the search did not find", IMPURE);
    // A search that a limit has ended may know rows beyond its last state.
    return successors.filter((next) => next >= 0 && next < visited.size && next !== state);
  };
}
