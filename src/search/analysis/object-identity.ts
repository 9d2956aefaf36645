/**
 * Warns about invariants that compare objects by identity. The search interns values, so equal objects in a stored
 * state are the same object. An invariant that looks for duplicates with `a !== b` therefore overlooks them, and holds.
 *
 * To notice that, a sample of its evaluations is repeated on deep copies that share nothing. A rare duplicate may be
 * missing from the sample, and evaluations that use a `derived` value are not repeated.
 */
import { sendHeartbeat } from "../../base/thread-status.ts";
import { createWarning } from "../../base/warning.ts";
import { decides, type MemberSpan, type TrackedViews } from "../../modelling/define/evaluate.ts";
import { type EvaluableProperty, isRecovery } from "../../modelling/define/property.ts";
import type { Projection, System } from "../../modelling/define/system.ts";
import { freezeView } from "../../modelling/define/views.ts";
import type { StateVector } from "../../modelling/trace/interpret.ts";
import { runWithShiftedClocks } from "../../modelling/values/purity/ambient.ts";
import { freeze } from "../../modelling/values/purity/freeze.ts";
import { deepCopy, type Value } from "../../modelling/values/value.ts";
import type { TrackedProperty } from "../engine/evaluation/evaluator.ts";
import type { StateSpace } from "../engine/state-space.ts";

/** Warns about those of the unviolated properties that may hold only because equal objects are identical. */
export function warnAboutObjectIdentity<State>(
  space: StateSpace<State>,
  unviolated: readonly TrackedProperty<State>[],
): string[] {
  // A step property may rightly expect an unchanged object to be the same before and after.
  const invariants = unviolated.filter(({ property }) => property.kind === "always" && !isRecovery(property));
  const comparison = new IdentityComparison(space.system);
  const dependsOnIdentity = ({ property, examples }: TrackedProperty<State>) =>
    examples.all.some(({ span, ends }) => comparison.differsOnCopy(property, span, space.toValues(ends[0]!)));
  return runWithShiftedClocks(() => invariants.filter(dependsOnIdentity)).map(({ property: { name } }) =>
    createWarning(
      "object-identity",
      [name],
      `property ${name} compares objects by identity, but equal objects of a state are the same object; use sameValue for their contents, or an index to tell them apart`,
    ),
  );
}

/**
 * Compares evaluations on stored values with those on copies. It reuses one view of the state for all of them, because
 * building a view costs more than most evaluations.
 */
class IdentityComparison<State> {
  private readonly views: TrackedViews<State>;
  /** For each component of the state, the deep copies of its values. */
  private readonly copies: readonly Map<Value, Value>[];
  /** Where the view gets its values. `evaluate` sets this and resets `reads`, and the view then calls `read`. */
  private valueOfComponent: (component: number) => Value;
  /** The parts of the state that the current evaluation has read, and whether one is a derived value. */
  private reads = { places: new Set<string>(), hasDerived: false };

  constructor(system: System<State>) {
    this.copies = system.components.map(() => new Map());
    this.valueOfComponent = (component) => system.initial[0]?.[component];
    const state = freezeView(system.state((component, projection) => this.read(component, projection)));
    this.views = { before: state, after: state, begin: () => undefined, hasChanged: () => false, isFault: () => false };
  }

  /**
   * Returns whether a property that holds on the stored `values` behaves differently on copies of them.
   *
   * A sampled state is reliable only in the parts that its evaluation has read. The rest, which includes the source of
   * a derived value, depends on the engine. So reading any other part counts as a difference, whatever is found there.
   */
  differsOnCopy(property: EvaluableProperty<State>, span: MemberSpan, values: StateVector): boolean {
    const stored = this.evaluate(property, span, (component) => values[component]);
    if (stored.fails || stored.hasDerived) return false;
    const copied = this.evaluate(property, span, (component) =>
      this.copies[component]!.getOrInsertComputed(values[component], (value) => freeze(deepCopy(value), true)),
    );
    return copied.fails || !copied.places.isSubsetOf(stored.places);
  }

  private evaluate(
    property: EvaluableProperty<State>,
    span: MemberSpan,
    valueOfComponent: (component: number) => Value,
  ) {
    // Show that this thread is not stuck.
    sendHeartbeat();
    this.valueOfComponent = valueOfComponent;
    this.reads = { places: new Set(), hasDerived: false };
    try {
      return { fails: decides(property, span, this.views), ...this.reads };
    } catch {
      // Throwing is another way to reject a state, as with `assert`.
      return { fails: true, ...this.reads };
    }
  }

  private read(component: number, projection: Projection | undefined): Value {
    this.reads.places.add(`${component} ${projection?.name}`);
    if (projection?.isDerived) this.reads.hasDerived = true;
    const value = this.valueOfComponent(component);
    return projection === undefined ? value : projection.of(value);
  }
}
