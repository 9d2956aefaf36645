/**
 * Evaluates the invariants and step properties of in-place runs. Nothing is memoised: a part of a property runs after
 * every step that changes something that it has ever read. As on a walk, a step property is also evaluated on the new
 * state as a stuttering step, which shows what it reads there.
 */

import { memoised } from "../../base/memo.ts";
import { decides, type Span, spansOf, type Views, WHOLE } from "../../define/evaluate.ts";
import type { Evaluable } from "../../define/property.ts";
import type { Projection, Read, System } from "../../define/system.ts";
import { frozen } from "../../define/views.ts";
import { stateOf } from "../../trace/interpret.ts";
import { sameValue, type Value } from "../../values/value.ts";
import { MONITOR_PRICE as PRICE } from "../../walk/prices.ts";

/** The two ends of a step. */
export type End = "before" | "after";

type ReadAt = (end: End, component: number, projection: Projection | undefined) => Value;

/** A whole property, or one member of a per-member property. */
interface Part<State> {
  readonly property: Evaluable<State>;
  readonly span: Span;
  isAffected: boolean;
}

export class Monitor<State> {
  work = 0;
  private parts: readonly Part<State>[];
  /** By component, the parts that have read all of it, and those that have read a field or a type of message. */
  private readonly readersOfWhole: readonly Part<State>[][];
  private readonly readersOfKey: readonly Map<string, Part<State>[]>[];
  private readonly readAt: ReadAt;
  private readonly state: State;
  private readonly views: Views<State>;
  private current!: Part<State>;
  private isStuttering = false;
  /** What the current member of a step property has read. */
  private reads: [component: number, projection: Projection | undefined][] = [];

  constructor(system: System<State>, properties: readonly Evaluable<State>[], readAt: ReadAt) {
    const initial = frozen(stateOf(system, system.initial[0]!));
    this.parts = properties.flatMap((property) =>
      spansOf(property, initial).map((span) => ({ property, span, isAffected: true })),
    );
    this.readersOfWhole = system.components.map(() => []);
    this.readersOfKey = system.components.map(() => new Map());
    this.readAt = readAt;
    this.state = frozen(
      system.state((component, projection) =>
        projection?.isDerived ? undefined : readAt("after", component, projection),
      ),
    );
    this.views = {
      before: frozen(system.state(this.reader("before"))),
      after: frozen(system.state(this.reader("after"))),
      begin: () => {
        if (this.reads.length > 0) this.reads = [];
      },
      hasChanged: () => this.reads.some((place) => !sameValue(readAt("before", ...place), readAt("after", ...place))),
    };
  }

  /** Stops evaluating some properties. */
  drop(properties: readonly Evaluable<State>[]): void {
    this.parts = this.parts.filter(({ property }) => !properties.includes(property));
  }

  noteNewRun(): void {
    markAffected(this.parts);
  }

  /** `key` is the field or the type of message that has changed. */
  noteChange(component: number, key?: string): void {
    markAffected(this.readersOfWhole[component]!);
    const byKey = this.readersOfKey[component]!;
    const readers = key !== undefined && byKey.size > 0 ? byKey.get(key) : undefined;
    if (readers !== undefined) markAffected(readers);
  }

  /** Returns a property that the last step or the state after it violates. */
  findViolated(): Evaluable<State> | undefined {
    for (const part of this.parts) {
      if (!part.isAffected) continue;
      part.isAffected = false;
      this.current = part;
      this.isStuttering = false;
      if (part.property.kind === "step" && this.fails(part)) return part.property;
      this.isStuttering = true;
      if (this.fails(part)) return part.property;
    }
    return undefined;
  }

  /** Evaluates an invariant that is not monitored, in the current state only. */
  violates(property: Evaluable<State>): boolean {
    return decides(property, WHOLE, { ...this.views, before: this.state, after: this.state });
  }

  private fails({ property, span }: Part<State>): boolean {
    this.work += PRICE.evaluation;
    return decides(property, span, this.views);
  }

  private reader(end: End): Read {
    return (component, projection) => {
      this.work += projection?.isDerived ? PRICE.derived : projection?.messages ? PRICE.messages : PRICE.read;
      // Without a summary, `derived` reads its source and computes the value itself.
      if (projection?.isDerived) return undefined;
      const key = projection?.field ?? projection?.messages;
      const readers =
        key === undefined ? this.readersOfWhole[component]! : memoised(this.readersOfKey[component]!, key, () => []);
      if (!readers.includes(this.current)) readers.push(this.current);
      if (this.isStuttering) return this.readAt("after", component, projection);
      this.reads.push([component, projection]);
      return this.readAt(end, component, projection);
    };
  }
}

function markAffected<State>(parts: readonly Part<State>[]): void {
  for (const part of parts) part.isAffected = true;
}
