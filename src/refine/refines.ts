/**
 * Refinement with stuttering, as TLC checks it for a safety specification. A mapping turns each state of a model into a
 * state of a specification. Every initial state must become an initial state, and every step must become either a step
 * of the specification or no change at all.
 */
import type { About, Finding } from "../define/evidence.ts";
import { always, type Property, type Step, sometimes, step, violation } from "../define/property.ts";
import { requireFinished } from "../define/purity/call.ts";
import { callersOf } from "../define/site.ts";
import type { System } from "../define/system.ts";
import { canonicalText, requireKind } from "../define/value.ts";
import { SynodError } from "../errors.ts";
import { changesBy } from "../trace/change-text.ts";
import { describeEvent, showValue } from "../trace/describe.ts";
import { type Change, differences } from "../trace/difference.ts";
import type { Values } from "../trace/interpret.ts";
import { Specification } from "./specification.ts";

/** The number of steps of the specification that a counterexample lists. */
const MOST_LISTED = 100;

/**
 * Defines the property that a model implements a specification, which is a transition system. `mapping` returns the
 * state of the specification that corresponds to a state of the model. Because a constant mapping would implement
 * anything, the property comes with the witness `<name>-advances`.
 *
 * @example
 * const implementsConsensus = refines("consensus", consensus, (view: PaxosView) => ({ chosen: view.chosen }));
 */
export function refines<View, Abstract extends object>(
  name: string,
  specification: System<Abstract> | { readonly system: System<Abstract> },
  mapping: (view: View) => NoInfer<Abstract>,
  about: About = {},
): Step<View> {
  requireKind("refines: the name", name, "a string");
  const abstract = new Specification(name, specification);
  requireKind(`the mapping of ${name}`, mapping, "a function");
  const imageOf = (view: View) => abstract.stateFrom(requireFinished(`the mapping of ${name}`, mapping(view)));
  const shared = { definedAt: callersOf(refines), abstractionOf: (view: View) => abstract.fieldsOf(imageOf(view)) };
  const invariant = (check: (view: View) => Finding) => ({ ...always(name, check, about), ...shared });

  function checkStep(before: View, after: View): Finding {
    const [from, to] = [imageOf(before), imageOf(after)];
    return abstract.allows(from, to) ? undefined : stepViolation(abstract, from, to);
  }

  /** If an initial state is wrong, it is the shortest counterexample, and the steps need no check. */
  function propertiesFor(starts: readonly Values[]): readonly Property<View>[] {
    const isAmong = (states: readonly Values[]) => {
      const texts = new Set(states.map((state) => canonicalText(state)));
      return (view: View) => texts.has(canonicalText(imageOf(view)));
    };
    const wrong = starts.filter((state) => !abstract.startsIn(state));
    const [isWrongStart, isStart] = [isAmong(wrong), isAmong(starts)];
    if (wrong.length > 0)
      return [invariant((view) => (isWrongStart(view) ? startViolation(abstract, imageOf(view)) : undefined))];
    const advances = sometimes<View>(`${name}-advances`, (view) => !isStart(view), {
      about: `The mapping of ${name} leaves its initial states.`,
    });
    return [
      { ...step(name, checkStep, about), ...shared },
      { ...advances, definedAt: shared.definedAt },
    ];
  }

  function startingIn(initial: readonly View[]): readonly Property<View>[] {
    try {
      return propertiesFor(initial.map(imageOf));
    } catch (thrown) {
      // This is reported like any other exception in a property.
      return [always(name, () => rethrow(thrown), about)];
    }
  }

  const unbound = () => rethrow(new SynodError("badDefinition", `${name} must be among the properties of a model`));
  return { ...step(name, unbound, about), ...shared, startingIn };
}

function rethrow(thrown: unknown): never {
  throw thrown;
}

function startViolation(abstract: Specification, state: Values): Finding {
  const [first = [], ...others] = abstract.system.initial;
  const from = abstract.fieldsOf(state);
  const wrong = changesIn(abstract, first, state).map(
    (change) => `${placeOf(change)} ${showValue(change.after)} instead of ${showValue(change.before)}`,
  );
  const problem = others.length === 0 ? `has ${wrong.join(", ")}` : `is ${showValue(from)}`;
  return violation(`the specification cannot start here: the mapped initial state ${problem}`, { from });
}

/** Stands for any step of a specification, none of which belongs to a node. */
const ACTION = { kind: "action", action: "", args: {} } as const;

function stepViolation(abstract: Specification, from: Values, to: Values): Finding {
  const changes = (before: Values, after: Values) => changesBy(ACTION, changesIn(abstract, before, after));
  const possible = abstract
    .stepsFrom(from)
    .filter(({ after }) => canonicalText(after) !== canonicalText(from))
    .map((each) => ({ ...each, distance: changes(each.after, to).length }))
    .sort((a, b) => a.distance - b.distance);
  return violation(`no step of the specification makes this change: ${changes(from, to).join("; ")}`, {
    from: abstract.fieldsOf(from),
    to: abstract.fieldsOf(to),
    possibleSteps: possible
      .slice(0, MOST_LISTED)
      .map(({ event, after }) => `${describeEvent(event)} (${changes(from, after).join("; ")})`),
    possibleCount: possible.length,
  });
}

/** Compares all variables, including any that the specification hides in its own traces. */
function changesIn({ variables }: Specification, before: Values, after: Values): Change[] {
  const components = variables.map((name) => ({ name }));
  return differences(components, before, after);
}

function placeOf({ component, path }: Change): string {
  return path === "" || path.startsWith("[") ? component + path : `${component}.${path}`;
}
