/**
 * Describes how the outcome of a step differs from its outcome in the correct model, which is the model without its
 * planted bug or at a git revision. explanation.ts finds that step.
 *
 * The two outcomes, and everything computed from them, are passed around as pairs. Side 0 is what happened, and side 1
 * is what the correct model does, so `1 - side` is the other side.
 */

import { dedupeWith } from "../base/lists.ts";
import { toPrintable } from "../base/printable.ts";
import type { FailureCause } from "../job/result/explanation.ts";
import { toDisplayedEvent } from "../modelling/define/display.ts";
import { type Event, isSameEvent } from "../modelling/define/event.ts";
import type { Component, System } from "../modelling/define/system.ts";
import { isRecord } from "../modelling/define/views.ts";
import { describeChanges } from "../modelling/trace/change-text.ts";
import { describeAnswer, toEventColumns } from "../modelling/trace/describe.ts";
import { diffStates, type StateChange } from "../modelling/trace/difference.ts";
import { describeInternalEffects, listDifferingEffects } from "../modelling/trace/internal-effects.ts";
import type { EnabledTransition, StateVector } from "../modelling/trace/interpret.ts";
import { describeSends, MessageTracker } from "../modelling/trace/message-tracker.ts";
import { describeObserverChanges, type HistoryDescriber } from "../modelling/trace/step-history.ts";
import { sameValue } from "../modelling/values/value.ts";
import type { NewFields } from "./new-fields.ts";

/** The systems with and without the bug, and what is needed to compare their outcomes. */
export interface ModelVersions<State> {
  readonly system: System<State>;
  /** The system of the correct model. */
  readonly sound: System<unknown>;
  /** Describes the recorded history that the violated property reads. It is lazy, since it evaluates the property. */
  readonly history: () => HistoryDescriber<State>;
  readonly newFields: NewFields | undefined;
}

/** Returns the texts of each side that the other side lacks. */
const selectUniqueTexts = (sides: readonly (readonly string[])[]): string[][] =>
  sides.map((texts, side) => texts.filter((text) => !sides[1 - side]?.includes(text)));

/** Returns the effects that only one side has. If the sides differ, one without such effects says so. */
function contrastEffects(verb: "sends" | "records", sides: readonly (readonly string[])[]): string[][] {
  const unique = selectUniqueTexts(sides);
  if (unique.flat().length === 0) return unique;
  return unique.map((texts, side) =>
    texts.length > 0 ? texts : [`${verb} nothing${sides[side]?.length ? " else" : ""}`],
  );
}

/** Describes the results, state changes, history and messages that differ between two outcomes of a step. */
export function contrastOutcomes<State>(
  versions: ModelVersions<State>,
  before: StateVector,
  ...outcomes: readonly [happened: EnabledTransition, expected: EnabledTransition]
): Pick<FailureCause, "happened" | "expected"> {
  const { system } = versions;
  const { components, show } = system;
  const sent = outcomes.map(({ event, after }) =>
    describeSends(system, event, new MessageTracker(components, before).advance(event, after).sent, true),
  );
  const sends = contrastEffects("sends", sent);
  const listChanges = (parts: readonly Component[]) =>
    selectDifferingChanges(outcomes.map(({ after }) => diffStates(parts, before, after)));
  const changes = listChanges(components);
  const histories = contrastHistories(versions, before, outcomes);
  // Internal effects are those on timers and unsynced writes.
  const internals = outcomes.map((outcome, side) =>
    describeInternalEffects(side === 0 ? system : versions.sound, before, outcome),
  );
  const uniqueInternals = internals.map((texts, side) => listDifferingEffects(texts, internals[1 - side] ?? texts));
  // If nothing above tells the outcomes apart, try the events for hidden observers, and then the hidden fields.
  const isAlike = [...changes, ...histories, ...sends, ...uniqueInternals].flat().length === 0;
  const records = isAlike ? contrastRecordedEvents(versions, before, outcomes) : [];
  const differsInvisibly = isAlike && records.flat().length === 0;
  // Without its display function, a component shows the fields that reports normally hide.
  const reveal = (each: Component) => (each.inboxOf || each.internal || each.isHidden ? each : { name: each.name });
  // If only hidden fields differ, showing one is enough to distinguish the outcomes.
  const shownChanges = differsInvisibly
    ? listChanges(components.map(reveal)).map((texts) => texts.slice(0, 1))
    : changes;
  const hasSameResult = isSameEvent(outcomes[0].event, outcomes[1].event);
  const [happened = [], expected = []] = outcomes.map(({ event }, side) => {
    const shown = toDisplayedEvent(event, show);
    const result = hasSameResult ? [] : [describeEventResult(shown)];
    const others = [histories, records, sends, uniqueInternals].flatMap((texts) => texts[side] ?? []);
    return [...describeChanges(shown, shownChanges[side] ?? []), ...others, ...result];
  });
  return { happened, expected };
}

/** Describes how two outcomes differ in the observers that the property reads, or in the abstract state. */
function contrastHistories<State>(
  versions: ModelVersions<State>,
  before: StateVector,
  outcomes: readonly EnabledTransition[],
): string[][] {
  const { system, sound } = versions;
  const history = versions.history();
  const observed = selectDifferingChanges(outcomes.map(({ after }) => history.diffReadObservers(before, after)));
  const abstract = selectDifferingChanges(outcomes.map(({ after }) => history.diffAbstractStates(before, after)));
  const changes = outcomes.map(({ event }, side) => [
    ...describeObserverChanges(event, observed[side] ?? []),
    ...describeChanges(event, abstract[side] ?? []),
  ]);
  if (observed.flat().length === 0) return changes;
  // The observers differ, so add the recorded events that their changes do not show.
  const events = outcomes.map((outcome, side) => {
    const recorded = history.listRecorded(side === 0 ? system : sound, before, outcome);
    return history.describeUnstored(recorded, before, outcome);
  });
  const uniqueEvents = selectUniqueTexts(events);
  return changes.map((texts, side) => [...(uniqueEvents[side] ?? []), ...texts]);
}

/** Describes how two outcomes differ in the events for hidden observers, whose values mean nothing to the user. */
function contrastRecordedEvents<State>(
  versions: ModelVersions<State>,
  before: StateVector,
  outcomes: readonly [happened: EnabledTransition, expected: EnabledTransition],
): string[][] {
  const { system, sound } = versions;
  const history = versions.history();
  const recorded = outcomes.map((outcome, side) => {
    const events = history.listRecorded(side === 0 ? system : sound, before, outcome);
    return history.describeHidden(events, outcome.event, outcomes[0].after, outcomes[1].after);
  });
  const contrasted = contrastEffects("records", recorded);
  // The same events may differ in their order or their number.
  return contrasted.flat().length === 0 ? recorded : contrasted;
}

/** Describes the result of a step: the answer to a call, an action's alternative, a choice, or the kind of crash. */
function describeEventResult(event: Event): string {
  if (event.kind === "action") return toPrintable(`alternative: ${event.alternative ?? "unnamed"}`, 240);
  if (event.kind === "restart" || event.chose !== undefined) {
    const { what, details } = toEventColumns(event);
    return toPrintable(`${what} ${details}`.trim(), 240);
  }
  const otherwise = "connection" in event ? "returns nothing" : "makes no choice";
  return toPrintable(("answer" in event && describeAnswer(event.answer)) || otherwise, 240);
}

/**
 * Returns each outcome's changes where the two differ. A value that only the other outcome changes is listed as
 * unchanged.
 */
function selectDifferingChanges(outcomes: readonly (readonly StateChange[])[]): readonly (readonly StateChange[])[] {
  const isAtSamePlace = (change: StateChange) => (other: StateChange) =>
    other.component === change.component && other.path === change.path;
  const places = dedupeWith(outcomes.flat(), (one, other) => isAtSamePlace(one)(other));
  // For each place that either side changes, a pair with the change of each side.
  const pairs = places.map((place) =>
    outcomes.map((changes) => changes.find(isAtSamePlace(place)) ?? { ...place, after: place.before }),
  );
  const differingPairs = pairs.filter(([one, other]) => !sameValue(one?.after, other?.after));
  return outcomes.map((_, side) => {
    const sideChanges = differingPairs.flatMap(narrowToDifferingFields).flatMap((sides) => sides[side] ?? []);
    // Omit a value that exists neither before nor after the step, unless this side would have nothing to show.
    const existing = sideChanges.filter(({ before, after }) => before !== undefined || after !== undefined);
    return existing.length > 0 ? existing : sideChanges;
  });
}

/** If both outcomes create an object in one place, returns only the fields in which these differ. */
function narrowToDifferingFields(sides: readonly StateChange[]): (readonly StateChange[])[] {
  const [one, other] = sides;
  if (one === undefined || other === undefined || !isRecord(one.after) || !isRecord(other.after)) return [sides];
  // Diff the two new objects as if one had become the other. Each difference has the value of side 0 in `before` and
  // that of side 1 in `after`, and is turned into a pair of changes that create the field.
  return diffStates([{ name: one.component }], [one.after], [other.after]).map(({ component, path, ...values }) =>
    [values.before, values.after].map((after) => ({
      component,
      path: [one.path, path].filter((part) => part !== "").join("."),
      before: undefined,
      after,
    })),
  );
}
