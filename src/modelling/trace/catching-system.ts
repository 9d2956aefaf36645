/**
 * Wraps a system so that a step that throws leads to a state containing the exception. Runs that end in an exception
 * can then be replayed and shrunk like runs that end in a violation.
 *
 * A step that throws overwrites one component with a mark: a unique string under which the exception is stored in
 * `exceptionByMark`.
 */

import { findUserSite, type Site } from "../../base/site.ts";
import { findPackageFrame, getTrimmedStack, runWithLongStacks } from "../../base/throw-site.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { SynodError, summariseError } from "../../errors.ts";
import { createFilterForEvent, type Event, isSameEvent } from "../define/event.ts";
import type { Evidence } from "../define/evidence.ts";
import { getFailedChoices } from "../define/failed-choices.ts";
import { type Always, always, violation } from "../define/property.ts";
import type { Effect, EventFilter, Group, System } from "../define/system.ts";
import { canonicalText, type Value } from "../values/value.ts";
import type { StateVector } from "./interpret.ts";

/** The prefix of component values that represent exceptions. It is random so that no model can produce it. */
const MARK_PREFIX = `threw ${Math.random()} `;

/** Every exception that has been caught in this thread. States hold only the marks, since they must be plain values. */
const exceptionByMark = new Map<Value, unknown>();

function createExceptionMark(failure: unknown): Value {
  const mark = `${MARK_PREFIX}${summariseError(failure)} ${computeExceptionKey(failure)} ${canonicalText(getFailedChoices(failure))}`;
  exceptionByMark.set(mark, failure);
  return mark;
}

/**
 * Returns the exception stored in a state, along with the model's error message. The message is empty if Synod itself
 * threw.
 */
export function findException(values: StateVector) {
  const mark = values.find((value) => exceptionByMark.has(value));
  if (mark === undefined) return undefined;
  const failure = exceptionByMark.get(mark);
  return { failure, reason: getUserErrorMessage(failure), chose: getFailedChoices(failure) };
}

/** Returns the message of what the model threw, which a `SynodError` has as its cause. It is empty if there is none. */
export function getUserErrorMessage(failure: unknown): string {
  if (!(failure instanceof SynodError)) return summariseError(failure);
  return failure.cause === undefined ? "" : summariseError(failure.cause);
}

/**
 * Returns a key that is equal for exceptions of the same kind from the same place. Their messages may differ, since a
 * message often quotes the state. The message stands in for the place only if the stack has no user code.
 */
export function computeExceptionKey(failure: unknown): string {
  const [kind, original] = failure instanceof SynodError ? [failure.kind, failure.cause ?? failure] : ["", failure];
  const place = listInnermostCalls(getTrimmedStack(original));
  const maskNumbers = (text: string) => text.replace(/\d+/g, "0");
  return JSON.stringify([
    kind,
    findPackageFrame(original),
    place.length > 0 ? place : maskNumbers(summariseError(original)),
  ]);
}

/** Returns the innermost consecutive frames of user code. One is not enough, because assertions may share a helper. */
function listInnermostCalls(stack: string): Site[] {
  const calls: Site[] = [];
  for (const line of stack.split("\n")) {
    const site = findUserSite(line);
    if (site !== undefined) calls.push(site);
    else if (calls.length > 0) break;
  }
  return calls;
}

/** Removes exceptions from a sequence of states, treating a step that throws as changing nothing. */
export function removeExceptions(states: readonly StateVector[]): readonly StateVector[] {
  return states.map((values, at) => (findException(values) === undefined ? values : (states[at - 1] ?? values)));
}

type ExceptionState = { readonly thrown: ReturnType<typeof findException> };

/**
 * Returns a system in which exceptions are states. Its `fresh` always audits reducers, so that their errors are
 * detected.
 */
export function createCatchingSystem(system: System<unknown>): System<ExceptionState> {
  return {
    ...system,
    groups: system.groups.map(createCatchingGroup),
    fresh: () => createCatchingSystem(system.fresh()),
    state: (read) => ({
      get thrown() {
        return findException(system.components.map((_, component) => read(component)));
      },
    }),
  };
}

/** Turns an exception into the evidence of a violation. */
export type ExceptionToEvidence = (thrown: unknown) => Evidence;

export const toViolation: ExceptionToEvidence = (failure) => violation(summariseError(failure), { thrown: failure });

/** The name of the property that a step violates by throwing. */
export const NOTHING_THROWS = "nothing-throws";

export function createNothingThrowsProperty(name: string, toEvidence: ExceptionToEvidence): Always<ExceptionState> {
  return always(name, ({ thrown: found }) => found && toEvidence(found.failure));
}

/** Wraps a group so that each event that throws becomes a step that stores the exception's mark. */
function createCatchingGroup(group: Group): Group {
  const expand = (values: StateVector, filter: EventFilter = () => true): readonly Effect[] => {
    // An exception ends a run.
    if (findException(values) !== undefined) return [];
    try {
      return group.expand(values, filter).map(catchUpdateErrors);
    } catch (failure) {
      // Retry each event separately, since only some of the group's steps may throw.
      const events = listOfferedEvents(group, values).filter(filter);
      // A custom group need not offer its events to the filter. The exception then gets an event named after the group.
      if (events.length === 0)
        return [createExceptionEffect(failure, group, { kind: "action", action: group.name, args: {} })];
      return events.flatMap((event): readonly Effect[] => {
        try {
          return runWithLongStacks(() => group.expand(values, (other) => isSameEvent(other, event))).map(
            catchUpdateErrors,
          );
        } catch (eventFailure) {
          return [createExceptionEffect(eventFailure, group, event)];
        }
      });
    }
  };
  // An exception is not lost here, since `expand` turns it into a step.
  const cutOffs = (values: StateVector, filter?: EventFilter) =>
    tryOrUndefined(() => group.cutOffs?.(values, filter)) ?? [];
  // `alsoEnabled` would run the reducers without catching their exceptions.
  const { alsoEnabled: _, ...rest } = group;
  return { ...rest, expand, cutOffs };
}

/** Returns the events that a group offers to `filter`, without executing them. */
function listOfferedEvents(group: Group, values: StateVector): Event[] {
  const events: Event[] = [];
  try {
    group.expand(values, (event) => {
      events.push(event);
      return false;
    });
  } catch {
    // This group executes its events whether or not they are asked for.
  }
  return events;
}

/** Whether an event can occur in a state, even if it has no effect. */
export function mayHappen({ groups }: System<unknown>, values: StateVector, event: Event): boolean {
  return groups.some((group) => {
    const read = group.reads.map((component) => values[component]);
    return listOfferedEvents(group, read).some(createFilterForEvent(event));
  });
}

/** Returns a step that stores the mark of an exception in the first component that the group reads. */
function createExceptionEffect(failure: unknown, { reads: [component = 0] }: Group, event: Event): Effect {
  const mark = createExceptionMark(failure);
  return { event, action: null, writes: [], updates: [[component, { key: mark, apply: () => mark }]] };
}

/** Wraps the updates of an effect, so that an update that throws yields the exception's mark. */
function catchUpdateErrors(effect: Effect): Effect {
  const updates = effect.updates.map(([component, { key, apply, mayBeNoop }]) => {
    const applyOrMark = (old: Value) => {
      try {
        return apply(old);
      } catch (failure) {
        return createExceptionMark(failure);
      }
    };
    return [component, { key, apply: applyOrMark, ...(mayBeNoop && { mayBeNoop }) }] as const;
  });
  return { ...effect, updates };
}
