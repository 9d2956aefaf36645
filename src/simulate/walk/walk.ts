/**
 * A cursor in a state space. It holds the current state and lists its pending events without running their reducers. A
 * reducer runs only when the step of its event is asked for, and the event may then turn out to have no step: the node
 * ignores the message, the guard is false, or a bound cuts it off.
 *
 * There are two implementations, which behave identically. `CachedWalk` remembers every step and verdict, and
 * `PlainWalk` remembers none.
 */

import { combined } from "../../base/hash.ts";
import { callIn, type Event, sameEvent } from "../../define/event.ts";
import type { Fairness } from "../../define/liveness.ts";
import type { Evaluable } from "../../define/property.ts";
import type { Asked, Effect, System } from "../../define/system.ts";
import type { Value } from "../../define/value.ts";
import type { PropertyStatus } from "../../engine/evaluation/evaluator.ts";
import type { EventTable, KnownEvent } from "../../engine/traits.ts";
import { Fingerprints } from "./fingerprints.ts";

/** The pending events of one group. A step is undefined until it is computed, and null if the event has none. */
export interface Block<Step> {
  readonly events: readonly KnownEvent[];
  readonly steps: (Step | null | undefined)[];
}

/** Evaluates properties where a walk currently is. */
export interface WalkEvaluator<State> {
  readonly properties: readonly PropertyStatus<State>[];
  /**
   * Evaluates the undecided properties on the state and on the step into it, and returns whether one is newly
   * violated. It must be called in every state of a run.
   */
  evaluate(): boolean;
  /** Returns whether the state violates an invariant or satisfies a witness, even if that is already decided. */
  decides(property: number): boolean;
  /** Resets all properties to undecided. */
  startAfresh(): void;
  /** Takes over the status of the same properties from another evaluator. */
  continueFrom(properties: readonly PropertyStatus<State>[]): void;
}

/**
 * Returns whether an event is known only once its function has run. An action of a transition system has no separate
 * guard, the event of a call includes its answer, and a crash during a call has a step for each choice of the handler
 * that leaves a different result.
 */
const isKnownByEffect = (event: Event) => event.kind === "action" || callIn(event) !== undefined;

const NO_EVENTS: Block<never> = { events: [], steps: [] };

export abstract class Walk<State, Step = unknown> {
  readonly system: System<State>;
  readonly events: EventTable;
  /** For each component, the groups that read it. */
  readonly readers: readonly (readonly number[])[];
  /** The actions that have been found enabled so far. */
  readonly exercised = new Set<string>();
  /** The current and previous states, and the fingerprint of each component in them. */
  readonly values: Value[] = [];
  readonly valuesBefore: Value[] = [];
  readonly hashes: Int32Array;
  readonly hashesBefore: Int32Array;
  /** The components that the last step changed, in ascending order. */
  changed: number[] = [];
  /** The event of the last step, and the number of steps taken in this run. */
  last: KnownEvent | undefined;
  depth = 0;
  protected readonly fingerprints = new Fingerprints();
  /** The two halves of the state's fingerprint. Each is a sum over the components. */
  private low = 0;
  private high = 0;
  /** Each group's block in the current state, once it has been looked up. */
  private readonly blocks: (Block<Step> | undefined)[];
  /** For each event number, the last run in which the event did nothing. */
  private readonly ignoredIn: number[] = [];
  private run = 0;

  protected constructor(system: System<State>, events: EventTable) {
    const { components, groups } = system;
    this.system = system;
    this.events = events;
    this.readers = components.map((_, component) =>
      [...groups.keys()].filter((group) => groups[group]!.reads.includes(component)),
    );
    this.hashes = new Int32Array(components.length);
    this.hashesBefore = new Int32Array(components.length);
    this.blocks = groups.map(() => undefined);
  }

  /** An estimate of the bytes that the walk's caches hold. */
  abstract readonly bytes: number;

  abstract evaluatorOf(properties: readonly Evaluable<State>[]): WalkEvaluator<State>;

  /** Returns whether a step would change the current state. */
  abstract changes(step: Step): boolean;

  /** Returns the fair events whose steps change a state of this walk, and those that a bound cuts off there. */
  abstract fairEventsIn(values: readonly Value[]): ReadonlyMap<KnownEvent, Fairness>;

  /** Calls `set` for every component of an initial state. */
  protected abstract enter(initial: number): void;

  /** Calls `set` for every component that a step changes, in ascending order. */
  protected abstract apply(step: Step): void;

  /** Returns the block of a group in the current state. */
  protected abstract lookUp(group: number): Block<Step>;

  protected abstract stepOf(effect: Effect): Step;

  /** Resets the walk to an initial state. */
  start(initial: number): void {
    this.blocks.fill(undefined);
    this.changed = [];
    this.enter(initial);
    this.settle();
    this.depth = 0;
    this.last = undefined;
    this.run++;
  }

  /** Takes the step of a pending event, which must have one. */
  take(group: number, index: number): void {
    const step = this.stepAt(group, index) as Step;
    this.last = this.eventsOf(group)[index];
    this.depth++;
    this.settle();
    this.apply(step);
  }

  protected set(component: number, value: Value, hash: number): void {
    const { hashes, blocks } = this;
    this.low = (this.low + hash - hashes[component]!) | 0;
    this.high = (this.high + combined(0, hash) - combined(0, hashes[component]!)) | 0;
    this.values[component] = value;
    hashes[component] = hash;
    this.changed.push(component);
    for (const group of this.readers[component]!) blocks[group] = undefined;
  }

  /** Makes the previous state equal to the current one. */
  private settle(): void {
    for (const component of this.changed) {
      this.valuesBefore[component] = this.values[component];
      this.hashesBefore[component] = this.hashes[component]!;
    }
    this.changed = [];
  }

  /** Whether the last step changed the state. False before the first step. */
  get hasChanged(): boolean {
    return this.changed.length > 0;
  }

  /** The fingerprint of the current state, an integer of 52 bits. */
  get fingerprint(): number {
    return (this.high >>> 12) * 2 ** 32 + (this.low >>> 0);
  }

  /** Returns the pending events of a group in definition order. An event is addressed by its group and its index. */
  eventsOf(group: number): readonly KnownEvent[] {
    return this.blockOf(group).events;
  }

  /** Returns the step of a pending event, or null if the event does nothing in the current state. */
  stepAt(group: number, index: number): Step | null {
    const { events, steps } = this.blockOf(group);
    if (steps[index] === undefined) steps[index] = this.computeStep(group, events, index);
    const step = steps[index] as Step | null;
    if (step === null) this.noteIgnored(events[index]!);
    return step;
  }

  private blockOf(group: number): Block<Step> {
    return this.blocks[group] ?? this.enterBlock(group);
  }

  private enterBlock(group: number): Block<Step> {
    const block = this.lookUp(group);
    this.blocks[group] = block;
    return block;
  }

  private noteIgnored({ number }: KnownEvent): void {
    while (this.ignoredIn.length <= number) this.ignoredIn.push(0);
    this.ignoredIn[number] = this.run;
  }

  /** Calls `visit` with the pending events in definition order until it returns true, and returns whether it did. */
  someEvent(visit: (event: KnownEvent, group: number, index: number) => unknown): boolean {
    for (let group = 0; group < this.blocks.length; group++) {
      const events = this.eventsOf(group);
      for (let index = 0; index < events.length; index++) if (visit(events[index]!, group, index) === true) return true;
    }
    return false;
  }

  /** Returns whether no step is enabled. */
  isTerminal(): boolean {
    return !this.someStep(any, any);
  }

  /** Returns whether one of the wanted events has a step that changes the state. */
  canChange(isWanted: (event: KnownEvent) => boolean = any): boolean {
    return this.someStep(isWanted, (step) => this.changes(step));
  }

  /** Events that did nothing earlier in the run are tried last, because most of them are obsolete messages. */
  private someStep(isWanted: (event: KnownEvent) => boolean, passes: (step: Step) => boolean): boolean {
    const among = (wasIgnored: boolean) =>
      this.someEvent((event, group, index) => {
        if ((this.ignoredIn[event.number] === this.run) !== wasIgnored || !isWanted(event)) return false;
        const step = this.stepAt(group, index);
        return step !== null && passes(step);
      });
    return among(false) || among(true);
  }

  /** Lists a group's pending events by declining every event that it offers. */
  protected computeBlock(group: number): Block<Step> {
    const { reads, expand } = this.system.groups[group]!;
    const values = reads.map((component) => this.values[component]);
    const offered: KnownEvent[] = [];
    const effects = expand(values, (event) => {
      if (isKnownByEffect(event)) return true;
      offered.push(this.events.of(event));
      return false;
    });
    // The group of the `start` handlers reads nothing and has no steps.
    if (effects.length > 0 || reads.length === 0) this.noteEnabled(group, values, isKnownByEffect, effects);
    if (effects.length === 0)
      return offered.length === 0 ? NO_EVENTS : { events: offered, steps: offered.map(unknown) };
    const known = effects.map(({ event }) => this.events.of(event));
    // A custom group may return effects that it was not asked for.
    const others = offered.filter((event) => !known.includes(event));
    const steps = effects.map((effect) => this.stepOf(effect));
    return { events: [...known, ...others], steps: [...steps, ...others.map(unknown)] };
  }

  private computeStep(group: number, events: readonly KnownEvent[], index: number): Step | null {
    const { reads, expand } = this.system.groups[group]!;
    const values = reads.map((component) => this.values[component]);
    const wanted = events[index]!;
    const asked = (event: Event) =>
      event === wanted.event || (isLike(event, wanted.event) && sameEvent(event, wanted.event));
    const effects = expand(values, asked);
    // A fault may count as enabled although it changes nothing. An ignored message never does.
    if (effects.length > 0 || wanted.isSpontaneous) this.noteEnabled(group, values, asked, effects);
    if (effects.length === 0) return null;
    // On a FIFO network, the loss of a message is pending once for each copy.
    let choice = 0;
    for (let earlier = 0; earlier < index; earlier++) if (events[earlier] === wanted) choice++;
    const effect = effects.filter(({ event }) => asked(event))[choice];
    return effect === undefined ? null : this.stepOf(effect);
  }

  private noteEnabled(group: number, values: readonly Value[], asked: Asked, effects: readonly Effect[]): void {
    for (const action of this.system.groups[group]!.alsoEnabled?.(values, asked) ?? []) this.exercised.add(action);
    for (const { action } of effects) if (action !== null) this.exercised.add(action);
  }
}

const any = () => true;
const unknown = () => undefined;

/** A quick test that rules out most of the other messages in an inbox. */
function isLike(event: Event, other: Event): boolean {
  if (!("message" in event && "message" in other)) return event.kind === other.kind;
  return event.from === other.from && event.message.type === other.message.type;
}
