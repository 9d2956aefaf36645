/** Evaluates a model's properties in every state of a run. */
import { findingOf, isReached, type Views, WHOLE } from "../../define/evaluate.ts";
import type { Checkable } from "../../define/model.ts";
import { type Evaluable, isEvaluable } from "../../define/property.ts";
import { reasonOf } from "../../errors.ts";
import { type Values, viewsOf } from "../../trace/interpret.ts";
import type { Evaluation } from "./picture.ts";

/** A property's status in one state (see `Evaluation.marks`), and its message. */
type Verdict = { readonly mark: string; readonly message?: string };

const NOT_EVALUATED: Verdict = { mark: "a" };

export function evaluationsOf<State>(model: Checkable<State>, states: readonly Values[]): Evaluation[] {
  const verdicts = states.map((state, at) => verdictsAt(model, states[at - 1], state));
  return model.properties.map(({ name, kind, about }, number) => {
    const all = verdicts.map((some) => some[number] ?? NOT_EVALUATED);
    const marks = all.map(({ mark }) => mark).join("");
    const findings = all.flatMap(({ message }, step) =>
      message === undefined || message === all[step - 1]?.message ? [] : [{ step, message }],
    );
    // Once a witness has been reached, it stays reached.
    return { name, kind, about, marks: marks.replace(/r.*/, (rest) => "r".repeat(rest.length)), findings };
  });
}

/** Verdicts cached by state, because the explorer re-evaluates the whole prefix of a run after every step. */
const cache = new WeakMap<
  Values,
  { readonly properties: unknown; readonly before: unknown; readonly verdicts: readonly Verdict[] }
>();

function verdictsAt<State>(model: Checkable<State>, before: Values | undefined, after: Values): readonly Verdict[] {
  const { system, properties } = model;
  const known = cache.get(after);
  if (known?.properties === properties && known.before === before) return known.verdicts;
  // Share one view of the state, since building it costs more than evaluating the properties.
  const state = viewsOf(system, after, after);
  const verdicts = properties.map((property) => {
    // A finite run cannot show what may or must happen later.
    if (!isEvaluable(property)) return NOT_EVALUATED;
    if (property.kind !== "step") return verdictOn(property, state);
    return before === undefined ? { mark: "h" } : verdictOn(property, viewsOf(system, before, after));
  });
  cache.set(after, { properties, before, verdicts });
  return verdicts;
}

function verdictOn<State>(property: Evaluable<State>, views: Views<State>): Verdict {
  try {
    if (property.kind === "sometimes") return { mark: isReached(property, views.after) ? "r" : "y" };
    const finding = findingOf(property, WHOLE, views);
    return finding === undefined ? { mark: "h" } : { mark: "v", message: finding.message };
  } catch (thrown) {
    return { mark: "t", message: reasonOf(thrown) };
  }
}
