/**
 * Measures how far random runs get, for the report. An observer may have a `measure` function, which maps a recorded
 * event to named readings. For numeric readings, the meter keeps the maximum. For strings, it counts the distinct ones
 * in a run, and keeps the maximum count. The counts are not part of the state, where they would cost a search more
 * states.
 */
import type { Component, Update } from "../../../modelling/define/system.ts";
import type { Value } from "../../../modelling/values/value.ts";
import { UpdateChange, type WalkStep } from "../../walk/step.ts";

/** The distinct strings of a run, as a linked list with the latest first. Runs that branch off share the tail. */
export type MeasuredStrings =
  { readonly name: string; readonly member: string; readonly earlier: MeasuredStrings } | undefined;

export class ObserverMeter {
  /** The maximum of each measure over all runs. */
  readonly furthest = new Map<string, number>();
  private readonly measures: readonly Component["measure"][];
  private readonly hasNoMeasures: boolean;
  /** The latest list, and its strings by name. Searching the list itself would make a long run quadratic. */
  private indexed: MeasuredStrings;
  private readonly members = new Map<string, Set<string>>();

  constructor(components: readonly Component[]) {
    this.measures = components.map(({ measure }) => measure);
    this.hasNoMeasures = this.measures.every((measure) => measure === undefined);
  }

  /** Measures the events that a step gives to observers. Takes and returns the strings of the run so far. */
  measureStep(before: MeasuredStrings, { changes }: WalkStep): MeasuredStrings {
    if (this.hasNoMeasures) return before;
    let counted = before;
    for (const change of changes)
      if (change instanceof UpdateChange) counted = this.measureUpdate(counted, change.component, change.update);
    return counted;
  }

  measureUpdate(before: MeasuredStrings, component: number, { key }: Update): MeasuredStrings {
    if (this.measures[component] === undefined) return before;
    // The key of an observer's update consists of the node and the events that it has recorded.
    const [, events] = key as readonly [node: string, events: readonly Value[]];
    return this.measureEvents(before, component, events);
  }

  measureEvents(before: MeasuredStrings, component: number, events: readonly Value[]): MeasuredStrings {
    const measure = this.measures[component];
    if (measure === undefined) return before;
    let counted = before;
    for (const event of events) {
      const readings = measure(event);
      for (const name in readings) {
        const reading = readings[name];
        if (typeof reading === "string") counted = this.addMember(counted, name, reading);
        else if (reading !== undefined) this.recordMaximum(name, reading);
      }
    }
    return counted;
  }

  /** Adds a string to the list of a run unless it is there already, and returns the list. */
  private addMember(earlier: MeasuredStrings, name: string, member: string): MeasuredStrings {
    // The index is of another list if a new run has begun, or one has resumed from a saved state.
    if (earlier !== this.indexed) this.rebuildIndex(earlier);
    const members = this.getMembers(name);
    if (members.has(member)) return earlier;
    this.recordMaximum(name, members.add(member).size);
    this.indexed = { name, member, earlier };
    return this.indexed;
  }

  private rebuildIndex(counted: MeasuredStrings): void {
    this.indexed = counted;
    this.members.clear();
    for (let each = counted; each !== undefined; each = each.earlier) this.getMembers(each.name).add(each.member);
  }

  private getMembers(name: string): Set<string> {
    return this.members.getOrInsertComputed(name, () => new Set());
  }

  private recordMaximum(name: string, value: number): void {
    this.furthest.set(name, Math.max(value, this.furthest.get(name) ?? value));
  }
}
