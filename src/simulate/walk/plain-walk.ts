/**
 * A walk on plain values, for models so large that values rarely repeat. A step runs one reducer and keeps nothing, so
 * its garbage dies young. Only the events are interned.
 */
import type { Fairness } from "../../define/liveness.ts";
import type { Evaluable } from "../../define/property.ts";
import { freeze } from "../../define/purity/freeze.ts";
import { asStored } from "../../define/stored-form.ts";
import { cutOffsIn, type Effect, type System } from "../../define/system.ts";
import { pathFrom, requireValue, sameValue, type Value } from "../../define/value.ts";
import { eventTable, type KnownEvent } from "../../engine/traits.ts";
import { applied, enabledIn, startOf } from "../../trace/interpret.ts";
import { PlainEvaluator } from "./plain-evaluator.ts";
import { type Block, Walk, type WalkEvaluator } from "./walk.ts";

/** The rough size of an interned event in bytes, including its message and canonical strings. */
const EVENT = 2000;

export class PlainWalk<State> extends Walk<State, Effect> {
  constructor(system: System<State>) {
    super(system, eventTable(system));
  }

  get bytes(): number {
    return EVENT * this.events.all.length;
  }

  evaluatorOf(properties: readonly Evaluable<State>[]): WalkEvaluator<State> {
    return new PlainEvaluator(this, properties);
  }

  changes(effect: Effect): boolean {
    return !sameValue(applied(effect, this.values), this.values);
  }

  fairEventsIn(values: readonly Value[]): ReadonlyMap<KnownEvent, Fairness> {
    const changing = enabledIn(this.system, values).filter(({ after }) => !sameValue(after, values));
    const events = [...cutOffsIn(this.system, values), ...changing].map(({ event }) => this.events.of(event));
    const fair = events.map((event) => event.plain ?? event).filter(({ fairness }) => fairness);
    return new Map(fair.map((event) => [event, event.fairness]));
  }

  protected enter(initial: number): void {
    for (const [component, value] of startOf(this.system, initial).entries()) this.store(component, value, "always");
  }

  protected apply({ writes, updates }: Effect): void {
    // A call may update a component twice, once for each of its nodes.
    const after = this.values.slice();
    for (const [component, value] of writes) after[component] = value;
    for (const [component, { apply }] of updates) after[component] = apply(after[component]);
    for (let component = 0; component < after.length; component++)
      if (after[component] !== this.values[component]) this.store(component, after[component], "if changed");
  }

  /** Validates and normalises a value, as interning does, and makes it the value of a component. */
  private store(component: number, given: Value, when: "always" | "if changed"): void {
    const { name, definition, inboxOf } = this.system.components[component]!;
    let value = given;
    let hash = this.fingerprints.of(component, value);
    if (hash === undefined) {
      const isOfNode = definition !== undefined || inboxOf !== undefined;
      requireValue(value, pathFrom(name), isOfNode ? "are refused" : "are one");
      value = freeze(asStored(value), true);
      hash = this.fingerprints.of(component, value) ?? 0;
    }
    // Frozen arrays are slow, and model code never sees an inbox itself.
    if (inboxOf === undefined) freeze(value);
    const isSame = when === "if changed" && hash === this.hashes[component] && sameValue(value, this.values[component]);
    if (!isSame) this.set(component, value, hash);
  }

  protected lookUp(group: number): Block<Effect> {
    return this.computeBlock(group);
  }

  protected stepOf(effect: Effect): Effect {
    return effect;
  }
}
