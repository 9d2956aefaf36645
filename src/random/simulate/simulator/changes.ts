/**
 * Lets a run of the simulator check a property after every step at little cost. A property is pure, so its result
 * stands until a step changes something that it has read. Most steps record no fact, and so change no guarantee.
 */

import type { EvaluableProperty } from "../../../modelling/define/property.ts";
import type { ReadComponent } from "../../../modelling/define/system.ts";
import type { StateVector } from "../../../modelling/trace/interpret.ts";
import type { LiveSystem } from "./live-system.ts";

/** A component, or the messages in flight of one type. */
type ChangedPart = number | string;

export class ChangeTracker<State> {
  /** Readers of the states before and after the latest step. */
  past: ReadComponent;
  present: ReadComponent;
  /** Views of those states, which record what is read. */
  readonly before: State;
  readonly after: State;
  private readonly live: LiveSystem<State>;
  private values: StateVector;
  private changed: ChangedPart[] = [];
  private changedEarlier: ChangedPart[] = [];
  private readonly readsByProperty = new Map<EvaluableProperty<State>, Set<ChangedPart>>();
  /** The reads of the property that is being evaluated. */
  private reads = new Set<ChangedPart>();

  constructor(live: LiveSystem<State>) {
    this.live = live;
    this.values = live.snapshotValues();
    this.present = live.readPresent(this.values);
    this.past = this.present;
    const createView = (side: "past" | "present") =>
      live.system.state((component, projection) => {
        this.reads.add(projection?.messages ?? component);
        return this[side](component, projection);
      });
    this.before = createView("past");
    this.after = createView("present");
  }

  /** Must be called after every step. */
  noteStep(): void {
    const values = this.live.snapshotValues();
    this.changedEarlier = this.changed;
    this.changed = this.live.packets.takeChanges();
    for (let at = 0; at < values.length; at++) if (values[at] !== this.values[at]) this.changed.push(at);
    this.values = values;
    this.past = this.present;
    this.present = this.live.readPresent(values);
  }

  /** Returns whether a property's result may have changed. If so, evaluate it next, on `before` and `after`. */
  beginIfAffected(property: EvaluableProperty<State>): boolean {
    const reads = this.readsByProperty.get(property);
    // The earlier step has changed the state that a step property now sees as `before`.
    const isAffected =
      reads === undefined ||
      hasAny(reads, this.changed) ||
      (property.kind === "step" && hasAny(reads, this.changedEarlier));
    if (!isAffected) return false;
    this.reads = reads ?? this.readsByProperty.getOrInsertComputed(property, () => new Set());
    return true;
  }

  /** Makes the next step evaluate a property, whatever it changes. */
  forget(property: EvaluableProperty<State>): void {
    this.readsByProperty.delete(property);
  }

  /** Returns whether a property has read a `sampled` observer that the run no longer updates. */
  readsOutdatedObserver(property: EvaluableProperty<State>): boolean {
    const { outdatedComponents } = this.live;
    return outdatedComponents.length > 0 && hasAny(this.readsByProperty.get(property), outdatedComponents);
  }
}

/** A plain loop, since this runs for every property in every step. */
function hasAny(reads: ReadonlySet<ChangedPart> | undefined, parts: readonly ChangedPart[]): boolean {
  for (const part of parts) if (reads?.has(part)) return true;
  return false;
}
