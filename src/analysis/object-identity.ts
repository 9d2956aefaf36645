/**
 * Equal objects of a stored state are one object. An invariant that looks for duplicates with `a !== b` therefore
 * overlooks them, and holds. To notice that, a sample of its evaluations is repeated on copies that share nothing.
 */
import { memoised } from "../base/memo.ts";
import { warning } from "../base/warning.ts";
import { decides, type Span } from "../define/evaluate.ts";
import { type Evaluable, isRecovery } from "../define/property.ts";
import type { TrackedProperty } from "../engine/evaluation/evaluator.ts";
import type { Space } from "../engine/space.ts";
import { type Values, viewsOf } from "../trace/interpret.ts";
import { elsewhere } from "../values/purity/audit.ts";
import { deepCopy, type Value } from "../values/value.ts";

/** Warns about those of the unviolated properties that hold only because equal objects are identical. */
export function identityWarnings<State>(space: Space<State>, unviolated: readonly TrackedProperty<State>[]): string[] {
  // Building views costs more than most evaluations, so all states are shown through the same ones.
  const shown = [...(space.system.initial[0] ?? [])];
  const views = viewsOf(space.system, shown, shown);
  const copies = shown.map(() => new Map<Value, Value>());

  function fails(property: Evaluable<State>, span: Span, values: Values): boolean {
    Object.assign(shown, values);
    try {
      return decides(property, span, views);
    } catch {
      // Throwing is another way to reject a state, as with `assert`.
      return true;
    }
  }

  const reliesOnIdentity = ({ property, examples }: TrackedProperty<State>) =>
    examples.all.some(({ span, ends }) => {
      const stored = space.valuesOf(ends[0]!);
      const copy = stored.map((value, component) => memoised(copies[component]!, value, deepCopy));
      return fails(property, span, copy) && !fails(property, span, stored);
    });

  // A step property may rightly expect an unchanged object to be the same before and after.
  const invariants = unviolated.filter(({ property }) => property.kind === "always" && !isRecovery(property));
  return elsewhere(() => invariants.filter(reliesOnIdentity)).map(({ property: { name } }) =>
    warning(
      "object-identity",
      [name],
      `property ${name} holds only because equal objects of a state are the same object; tell entries apart by their index or key, and compare contents with sameValue`,
    ),
  );
}
