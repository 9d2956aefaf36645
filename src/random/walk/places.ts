/**
 * Tracks the places that properties read (search/engine/projections.ts) during random runs. A `Projection` selects a
 * place from its component.
 *
 * evaluator.ts uses places to tell whether a step can have changed a property's result.
 */
import type { Projection } from "../../modelling/define/system.ts";
import type { InternedEvent } from "./interned-event.ts";
import type { InternedValue } from "./interned-value.ts";
import { WalkMailbox } from "./mailbox.ts";
import { MAP_ENTRY_BYTES, type WalkCell } from "./step.ts";
import type { WalkTables } from "./tables.ts";

export class TrackedPlace {
  readonly component: number;
  private readonly projection: Projection | undefined;
  /** The results of a projection that is not just a field, by the interned value that they are computed from. */
  private readonly projected = new Map<InternedValue, InternedValue>();

  constructor(component: number, projection: Projection | undefined) {
    this.component = component;
    this.projection = projection;
  }

  /** The name of the node's field that this place is, or is derived from. */
  get field(): string | undefined {
    return this.projection?.field;
  }

  /** Returns whether the place may differ between two values of its component. */
  mayDiffer(before: WalkCell, after: WalkCell, tables: WalkTables): boolean {
    const { field, messages, isDerived } = this.projection ?? NO_PROJECTION;
    if (before instanceof WalkMailbox)
      return messages === undefined || before.differsIn(messages, after as WalkMailbox);
    // Only an object has a `shape`.
    const isField = field !== undefined && before.shape !== undefined;
    if (isField && before.field(field) === (after as InternedValue).field(field)) return false;
    if (!isDerived) return true;
    // A derived value may stay the same although its source has changed. Its projection yields a comparable summary of
    // it (modelling/values/summaries.ts), or undefined if there is none, in which case a change must be assumed.
    const summary = this.readInterned(after, before, tables);
    return summary.value === undefined || summary !== this.readInterned(before, after, tables);
  }

  /** Returns the place's value in a cell. `other` is the cell at the other end of the step. */
  readInterned(cell: WalkCell, other: WalkCell, tables: WalkTables): InternedValue {
    const { projection } = this;
    if (cell instanceof WalkMailbox) return this.readMessages(cell, other as WalkMailbox, tables);
    if (projection === undefined) return cell;
    const { field, isDerived } = projection;
    const isField = field !== undefined && cell.shape !== undefined;
    const source = isField ? (cell.field(field) ?? tables.interner.intern(undefined)) : cell;
    if (isField && !isDerived) return source;
    const known = this.projected.get(source);
    if (known !== undefined) return known;
    // A projection may have a quicker variant without purity checks. It is used for all but a sample of the calls.
    const { unaudited } = projection;
    const isAudited = unaudited === undefined || tables.audit?.shouldSample(projection.name);
    const value = isAudited ? projection.of(cell.value) : unaudited(cell.value);
    const interned = tables.interner.internValidated(value, projection.name, "are one");
    this.projected.set(source, interned);
    tables.bytes += MAP_ENTRY_BYTES;
    return interned;
  }

  private readMessages({ arrivals }: WalkMailbox, other: WalkMailbox, { interner }: WalkTables): InternedValue {
    const { messages, isCompared } = this.projection ?? NO_PROJECTION;
    // With `isCompared`, the property only asks which messages the step has added or removed. Leaving out those that
    // both ends have in common then lets many more steps share a result.
    const relevant = isCompared ? listMissingFrom(other.arrivals, arrivals) : arrivals;
    const ofType = relevant.filter(({ eventType }) => messages === undefined || eventType === messages);
    return interner.internArray(ofType.map((arrival) => arrival.internedEnvelope));
  }

  /** Discards the memoised projections. */
  clearCache(): void {
    this.projected.clear();
  }
}

const NO_PROJECTION: Partial<Projection> = {};

/** Returns the `arrivals` that are not in `others`, as a multiset difference. */
function listMissingFrom(
  others: readonly InternedEvent[],
  arrivals: readonly InternedEvent[],
): readonly InternedEvent[] {
  if (others === arrivals) return [];
  const unmatched: (InternedEvent | undefined)[] = others.slice();
  return arrivals.filter((arrival) => {
    const at = unmatched.indexOf(arrival);
    if (at >= 0) unmatched[at] = undefined;
    return at < 0;
  });
}
