/**
 * Audits properties for purity. Their results are memoised on what they read, so they must not depend on anything else,
 * including the order of keys or members. At the end of a run, they are re-evaluated on reordered copies of the same
 * values.
 */

import { decides, type Span, type Views } from "../../define/evaluate.ts";
import type { Evaluable } from "../../define/property.ts";
import { notDeterministic } from "../../define/purity/audit.ts";
import { largestCollectionIn, ordersFor, REVERSED, reordered } from "../../define/purity/orders.ts";
import type { Value } from "../../define/value.ts";
import { enabledIn, type StateRead, viewsOf } from "../../trace/interpret.ts";
import type { Space } from "../space.ts";

/** The part of a property's status that the audit needs. */
export interface Audited<State> {
  readonly property: Evaluable<State>;
  /** The spans in which it is evaluated: one for the whole property, or one per member. */
  readonly spans: readonly Span[];
  /** The number of evaluations. */
  evaluations: number;
  /** The indices of all places that it has read. */
  readonly reads: Set<number>;
}

/** One evaluation of a property. */
interface Evaluation {
  /** The ids of the state, or of both ends of the step. */
  readonly ends: readonly Int32Array[];
  readonly reads: readonly StateRead[];
}

/**
 * The audit samples the first `FIRST` results (split among the properties), one in every `ONE_OF` after that, and every
 * violation.
 */
const FIRST = 2048;
const ONE_OF = 64;
/** The maximum number of states or steps that are rechecked in other orders. */
const COMPARED = 1024;

export class PropertyAudit<State> {
  private readonly space: Space<State>;
  /** The two ends of the step being audited. For a state, both hold the same values. */
  private readonly before: Value[] = [];
  private readonly after: Value[] = [];
  /** Views of `before` and `after`, shared by all properties. */
  private readonly views: Views<State>;
  /** What the property being audited has read from reordered values. */
  private reads: StateRead[] = [];
  /** The properties that read something in another order that they had not read when their result was memoised. */
  private readonly readingMore = new Set<Audited<State>>();
  /** The order in which the views present values, and the size of the largest collection presented so far. */
  private order = REVERSED;
  private largest = 0;
  /** How many of each property's earliest results are audited. */
  private readonly first: number;

  constructor(space: Space<State>, properties: number) {
    this.space = space;
    this.first = FIRST / properties;
    const shown = (value: Value) => {
      this.largest = Math.max(this.largest, largestCollectionIn(value));
      return reordered(value, this.order);
    };
    this.views = viewsOf(space.system, this.before, this.after, shown, (read) => this.reads.push(read));
  }

  /** Records a result for auditing, if it falls within the sample. */
  note(tracked: Audited<State>, span: Span, hasDecided: boolean, evaluation: () => Evaluation): void {
    const { property, evaluations } = tracked;
    if (!hasDecided && evaluations > this.first && evaluations % ONE_OF !== 0) return;
    const { space } = this;
    const { ends, reads } = evaluation();
    const [first = [], last = first] = ends.map((ids) => space.valuesOf(ids));
    const wasRead = ({ component, projection, isAfter }: StateRead) =>
      reads.some((each) => each.component === component && each.projection === projection && each.isAfter === isAfter);
    const isSame = () => {
      const agrees = this.agrees(tracked, [span], first, last, hasDecided);
      if (!this.reads.every(wasRead)) this.readingMore.add(tracked);
      return agrees;
    };
    space.audit.note({ what: `property ${property.name}`, isSame });
  }

  /** Has a property rechecked in other orders, even if it was not seen to read more in them. */
  suspect(tracked: Audited<State>): void {
    this.readingMore.add(tracked);
  }

  /** Returns whether the given spans of a property yield the expected result in every ordering of the values read. */
  private agrees(
    tracked: Audited<State>,
    spans: readonly Span[],
    first: readonly Value[],
    last: readonly Value[],
    hasDecided: boolean,
  ): boolean {
    const { before, after } = this;
    for (let component = 0; component < first.length; component++) {
      before[component] = first[component];
      after[component] = last[component];
    }
    this.reads = [];
    const agreesIn = (order: number) => {
      this.order = order;
      return spans.some((span) => decides(tracked.property, span, this.views)) === hasDecided;
    };
    this.largest = 0;
    return agreesIn(REVERSED) && ordersFor(this.largest).every((order) => order === REVERSED || agreesIn(order));
  }

  /**
   * Throws SYN013 if a state property depends on the order of keys or members. Its results are memoised on what it
   * reads in one order, so if it read anything else in another order, the earliest states are rechecked one by
   * one. `fails` returns the memoised result for the row at a given offset.
   */
  requireSameInStates(tracked: Audited<State>, rows: Int32Array, states: number, fails: (base: number) => boolean) {
    if (!this.readingMore.has(tracked)) return;
    const { layout } = this.space;
    for (let base = 0; base < Math.min(states, COMPARED) * layout.words; base += layout.words) {
      const values = this.space.valuesOf(layout.unpack(rows, base));
      this.requireSame(tracked, values, values, fails(base));
    }
  }

  /** Like `requireSameInStates`, for a step property that held in all steps from the first `expanded` states. */
  requireSameInSteps(tracked: Audited<State>, rows: Int32Array, expanded: number): void {
    if (!this.readingMore.has(tracked)) return;
    const { layout, system } = this.space;
    for (let state = 0, compared = 0; state < expanded && compared < COMPARED; state++) {
      const values = this.space.valuesOf(layout.unpack(rows, state * layout.words));
      for (const { after } of enabledIn(system, values)) {
        this.requireSame(tracked, values, after, false);
        compared++;
      }
    }
  }

  private requireSame(tracked: Audited<State>, first: readonly Value[], last: readonly Value[], hasDecided: boolean) {
    if (this.agrees(tracked, tracked.spans, first, last, hasDecided)) return;
    throw notDeterministic(
      `property ${tracked.property.name}`,
      "on an equal state in another order, it returns a different result",
    );
  }
}
