/**
 * Refinement with stuttering, as TLC checks it for a safety specification. A mapping turns each state of a model into a
 * state of a specification. Every initial state must become an initial state, and every step must become either a step
 * of the specification or no change at all.
 *
 * The *abstract* state is the state of the specification. A refinement is a step property. Its companions
 * (define/property-list.ts) check that the mapping starts in an initial state and that it is not constant.
 */

import { exclude } from "../../base/lists.ts";
import { iterateWithPolling } from "../../base/long-work.ts";
import { captureCallers } from "../../base/site.ts";
import { requireArguments } from "../define/arguments.ts";
import { recordCreatedProperty } from "../define/created-properties.ts";
import { getUnchangedVariables } from "../define/evaluate.ts";
import { type Finding, type PropertyOptions, validatePropertyOptions } from "../define/evidence.ts";
import {
  always,
  type Property,
  type RefinementStart,
  type Step,
  sometimes,
  step,
  violation,
} from "../define/property.ts";
import type { System } from "../define/system.ts";
import { describeChanges } from "../trace/change-text.ts";
import { describeEvent, formatDistinctly, formatExactly, looksAlike, showValue } from "../trace/describe.ts";
import { diffStates, type StateChange } from "../trace/difference.ts";
import type { StateVector } from "../trace/interpret.ts";
import { requireFinished } from "../values/purity/call.ts";
import { requireKind, sameValue } from "../values/value.ts";
import { Specification } from "./specification.ts";
import { StateSet } from "./state-set.ts";

/** The number of steps of the specification that a counterexample lists. */
const MAX_LISTED_STEPS = 100;

/** Options for `refines`. */
export interface AboutRefinement extends PropertyOptions {
  /** The variables of the specification that are meant to keep their value, so that they cause no warning. */
  readonly constant?: readonly string[];
}

/**
 * Defines the property that a model implements a specification, which is a transition system. `mapping` returns the
 * state of the specification that corresponds to a state of the model. Because a constant mapping would implement
 * anything, the property comes with the witness `<name>-advances`. A wrong initial state violates `<name>-initially`.
 *
 * The witness is left out if a step of the specification connects two mapped initial states, and initial states are not
 * checked in a model with `startsFrom`. States are compared as by `sameValue`. The property runs once for each pair of
 * the values that the mapping reads before and after a step, so read no more than you need.
 *
 * @example
 * const implementsConsensus = refines("consensus", consensus, (view: PaxosView) => ({ chosen: view.chosen }));
 */
export function refines<View, Abstract extends object>(
  name: string,
  specification: System<Abstract> | { readonly system: System<Abstract> },
  mapping: (view: View) => NoInfer<Abstract>,
  options: AboutRefinement = {},
): Step<View> {
  requireArguments("refines(name, specification, (state) => abstractState)", [name], ["a string"]);
  // A string in place of the options is a harmless description.
  const { constant = [], ...about }: AboutRefinement = typeof options === "string" ? {} : options;

  const abstract = new Specification(name, specification);
  requireKind(`the mapping of ${name}`, mapping, "a function");
  requireKind(`property ${name}: constant`, constant, "a list");
  const mapState = (view: View) => abstract.toState(requireFinished(`the mapping of ${name}`, mapping(view)));
  const abstractionOf = (view: View) => abstract.toFields(mapState(view));
  const definedAt = captureCallers(refines);

  function checkStep(before: View, after: View): Finding {
    const [from, to] = [mapState(before), mapState(after)];
    // The engine keeps the set of the specification's variables that no step has changed yet, and warns about those
    // that are left at the end. Remove the ones that this step changes.
    const unchanged = getUnchangedVariables();
    if (unchanged?.size)
      for (const [at, variable] of abstract.variables.entries())
        if (unchanged.has(variable) && !sameValue(from[at], to[at])) unchanged.delete(variable);
    return abstract.allows(from, to) ? undefined : createStepViolation(abstract, from, to);
  }

  function createMembershipTest(states: readonly StateVector[]): (view: View) => boolean {
    const all = new StateSet(states);
    return (view) => all.has(mapState(view));
  }

  /** Returns an invariant that fails in the initial states that are wrong, if there are any. */
  function createInitialInvariants({ name }: RefinementStart<View>, starts: readonly StateVector[]): Property<View>[] {
    const wrong = starts.filter((state) => !abstract.isInitial(state));
    if (wrong.length === 0) return [];
    const isWrong = createMembershipTest(wrong);
    const check = (view: View) => (isWrong(view) ? createStartViolation(abstract, mapState(view)) : undefined);
    return [
      {
        ...always(`${name}-initially`, check, { about: `The mapping of ${name} starts in an initial state.` }),
        abstractionOf,
      },
    ];
  }

  /**
   * Returns the witness that the mapping leaves its initial states. There is none if a step connects two of those
   * states: a clock that may start at any hour, for example, advances without leaving them.
   */
  function createAdvanceWitnesses({ name }: RefinementStart<View>, starts: readonly StateVector[]): Property<View>[] {
    if (abstract.hasStepAmong(starts)) return [];
    const isStart = createMembershipTest(starts);
    const about = `The mapping of ${name} leaves its initial states.`;
    return [sometimes<View>(`${name}-advances`, (view) => !isStart(view), { about })];
  }

  /** Creates the companions, once the initial states of the model are known. */
  function createCompanions(start: RefinementStart<View>): Property<View>[] {
    try {
      const starts = Array.from(iterateWithPolling(start.initial), (view) => mapState(view));
      return [
        // A prepared start, as with `startsFrom`, lies in the middle of a run, so it need not map to an initial state.
        ...(start.isPrepared ? [] : createInitialInvariants(start, starts)),
        ...createAdvanceWitnesses(start, starts),
      ];
    } catch (thrown) {
      // This is reported like any other exception in a property.
      return [
        always(`${start.name}-initially`, () => {
          throw thrown;
        }),
      ];
    }
  }

  const companionsFor = (start: RefinementStart<View>) =>
    createCompanions(start).map((each) => ({ ...each, definedAt }));
  const variables = exclude(abstract.variables, constant);
  const { deferred } = abstract.system;
  // A refinement covers every step, so `step` gets an empty `except`. The user's options are validated separately, so
  // that an `except` among them is reported as unknown.
  const property = { ...step(name, checkStep, { ...about, except: [] }), ...validatePropertyOptions(name, about) };
  return recordCreatedProperty({ ...property, definedAt, abstractionOf, companionsFor, variables, deferred });
}

/** Describes a mapped initial state in which the specification cannot start. */
function createStartViolation(abstract: Specification, state: StateVector): Finding {
  const [first = [], ...others] = abstract.system.initial;
  const from = abstract.toFields(state);
  const wrong = listChanges(abstract, first, state).map(
    (change) => `${formatChangePath(change)} ${formatDistinctly(change.after, change.before).join(" instead of ")}`,
  );
  // If the usual format would make the state look like a valid one, the exact format is used.
  const show = [first, ...others].some((start) => looksAlike(start, state)) ? formatExactly : showValue;
  // With a single valid initial state, the differences from it say more than the whole state.
  const problem = others.length === 0 ? `has ${wrong.join(", ")}` : `is ${show(from)}`;
  return violation(`the specification cannot start here: the mapped initial state ${problem}`, { from });
}

/** `describeChanges` needs an event. This placeholder stands for any step of a specification. */
const ACTION = { kind: "action", action: "", args: {} } as const;

/** Describes a step that the specification does not allow, and lists the allowed steps, most similar first. */
function createStepViolation(abstract: Specification, from: StateVector, to: StateVector): Finding {
  const describeDiff = (before: StateVector, after: StateVector) =>
    describeChanges(ACTION, listChanges(abstract, before, after));
  const possible = abstract
    .listSteps(from)
    .filter(({ after }) => !sameValue(after, from))
    .map((each) => ({ ...each, distance: describeDiff(each.after, to).length }))
    .sort((a, b) => a.distance - b.distance);
  const listed = possible.slice(0, MAX_LISTED_STEPS);
  const formatPlain = (after: StateVector) => describeDiff(from, after).join("; ");
  // Whether the plain format makes an allowed step look like the offending one, wholly or in some part.
  const hidesDifference = (after: StateVector) =>
    formatPlain(after) === formatPlain(to) ||
    listChanges(abstract, after, to).some((change) => looksAlike(change.before, change.after));
  // The reader compares the change with the possible ones, so all of them are printed in the same form.
  const isExact = formatPlain(to) === "" || listed.some(({ after }) => hidesDifference(after));
  const format = isExact
    ? (after: StateVector) => listChanges(abstract, from, after).map(formatExactChange).join("; ")
    : formatPlain;
  return violation(`no step of the specification makes this change: ${format(to)}`, {
    from: abstract.toFields(from),
    to: abstract.toFields(to),
    possibleSteps: listed.map(({ event, after }) => `${describeEvent(event)} (${format(after)})`),
    possibleCount: possible.length,
  });
}

function formatExactChange(change: StateChange): string {
  return `${formatChangePath(change)}: ${formatExactly(change.before)} → ${formatExactly(change.after)}`;
}

/** Compares all variables, including any that the specification hides in its own traces. */
function listChanges({ variables }: Specification, before: StateVector, after: StateVector): StateChange[] {
  return variables.flatMap((name, at) => {
    const changes = diffStates([{ name }], [before[at]], [after[at]]);
    if (changes.length > 0 || sameValue(before[at], after[at])) return changes;
    // `diffStates` pairs the entries of Maps by the text of their keys, so it misses keys that look alike.
    return [{ component: name, path: "", before: before[at], after: after[at] }];
  });
}

function formatChangePath({ component, path }: StateChange): string {
  return path === "" || path.startsWith("[") ? component + path : `${component}.${path}`;
}
