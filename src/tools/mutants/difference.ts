/**
 * Describes in one sentence how a mutant's step differs from the original's, for the report of `synod mutants`. An
 * example is "on prepare, server 0 does not send promise".
 *
 * It compares the effects of the step in both versions: their `writes` and `updates`. The `key` of an update is a value
 * that identifies what it does.
 */

import { dedupe } from "../../base/lists.ts";
import { findFirstDifference } from "../../base/shorten.ts";
import { ALL_SYNCED, type UnsyncedCells } from "../../modelling/actors/disk.ts";
import { tryToDisplay } from "../../modelling/define/display.ts";
import { type Event, unwrapInterrupted } from "../../modelling/define/event.ts";
import { type Effect, isSameComponentValue, type System } from "../../modelling/define/system.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { showValue } from "../../modelling/trace/describe.ts";
import { isIdentical } from "../../modelling/values/entry-order.ts";
import { canonicalText, sameValue, type Value } from "../../modelling/values/value.ts";
import type { CallDifference, GroupCall } from "./recording.ts";

export function describeStepDifference({ call, answer }: CallDifference, system: System<unknown>): string {
  if (answer === undefined) return "a step throws";
  // The recorded call is not to a function of the group, but the application of one update to an old value.
  if (typeof call.method !== "string") {
    const { effect, update, old } = call.method;
    const [component = 0] =
      system.groups[call.group]?.expand(call.values, call.eventFilter)[effect]?.updates[update] ?? [];
    const name = system.components[component]?.name;
    return `an update changes ${name} from ${formatValue(old)} to ${formatInsteadOf(call.answer[0], answer[0])}`;
  }
  if (call.method !== "expand") return "a step reaches a bound or runs a handler at a different point";
  const before = indexByEvent(call.answer as readonly Effect[]);
  const after = indexByEvent(answer as readonly Effect[]);
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const original = before.get(key);
    const changed = after.get(key);
    const effect = (original ?? changed) as Effect;
    const subject = describeSubject(effect.event);
    if (original === undefined) return `${subject} now takes ${describeOneSidedStep(effect, call, system)}`;
    if (changed === undefined) return `${subject} no longer takes ${describeOneSidedStep(effect, call, system)}`;
    const changes = listEffectChanges(original, changed, system);
    if (changes.length > 0) return `${subject} ${changes.join(", ")}`;
  }
  return "a step has a different effect";
}

const MAX_VALUE_LENGTH = 60;

/** The characters that are kept before the first difference between two long values. */
const CONTEXT = 20;

function truncate(text: string, from = 0): string {
  const rest = from > 0 ? `…${text.slice(from)}` : text;
  return rest.length > MAX_VALUE_LENGTH ? `${rest.slice(0, MAX_VALUE_LENGTH - 1)}…` : rest;
}

const formatValue = (value: Value): string => truncate(showValue(value));

function formatInsteadOf(original: Value, changed: Value): string {
  const [one, other] = [showValue(original), showValue(changed)];
  const common = findFirstDifference(one, other);
  const from = common > MAX_VALUE_LENGTH - CONTEXT ? common - CONTEXT : 0;
  return `${truncate(other, from)} instead of ${truncate(one, from)}`;
}

/** Maps effects by their event. An event's `answer` is left out of the key, since it is a result of the step. */
const indexByEvent = (effects: readonly Effect[]) =>
  new Map(effects.map((effect) => [canonicalText({ ...effect.event, answer: undefined }), effect]));

function describeSubject(event: Event): string {
  return event.kind === "action" ? event.action : `on ${describeTrigger(event)}, ${event.node}`;
}

function describeTrigger(event: Event): string {
  if (unwrapInterrupted(event) !== event) return `a crash within ${describeTrigger(unwrapInterrupted(event))}`;
  if ("message" in event) return event.message.type;
  if (event.kind === "timeout") return event.timer;
  return event.kind === "act" ? event.action : event.kind;
}

/** Describes a step that only one version takes, by comparing it with a step that changes nothing. */
function describeOneSidedStep(effect: Effect, { group, values }: GroupCall, system: System<unknown>): string {
  const reads = system.groups[group]?.reads ?? [];
  // The event already implies what happens to the node's inbox and to the fault budgets.
  const isShown = (component: number) =>
    effect.event.kind === "action" || system.components[component]?.definition !== undefined;
  // Build the step that changes nothing: it writes back the old value of each component that is shown.
  const writes = effect.writes.map(([at, value]) => [at, isShown(at) ? values[reads.indexOf(at)] : value] as const);
  const changes = listEffectChanges({ ...effect, writes, updates: [], timers: undefined }, effect, system).join(", ");
  return changes === "" ? "a step" : `a step that ${changes.replace(/^also /, "")}`;
}

function listEffectChanges(original: Effect, changed: Effect, system: System<unknown>): string[] {
  // A component with a `definition` is a node's state, which is compared by field. An `internal` one is Synod's own.
  const state = system.components.flatMap(({ name, definition, internal, show }, component) => {
    const [one, other] = [original, changed].map(({ writes }) => writes.find(([at]) => at === component)?.[1]);
    if (internal !== undefined || isSameComponentValue(system.components[component], one, other)) return [];
    if (definition === undefined) return [`sets ${name} to ${formatInsteadOf(one, other)}`];
    return listDifferingFields(one, other, show).map(({ field, values }) => `sets ${field} to ${values}`);
  });
  const changes = [
    ...state,
    ...listMessageChanges(original, changed, system),
    ...listUpdateChanges(original, changed, system),
  ];
  if (changes.length > 0) return dedupe(changes);
  if (!sameValue(original.event, changed.event)) return ["gets a different answer"];
  // Timers and disks are mentioned only if nothing else differs, since any other change would explain theirs.
  return [...listTimerChanges(original, changed), ...listDiskChanges(original, changed, system)];
}

function listTimerChanges(original: Effect, changed: Effect): string[] {
  const [before, after] = [new Map(original.timers?.started), new Map(changed.timers?.started)];
  return dedupe([...before.keys(), ...after.keys()]).flatMap((timer) => {
    if (!after.has(timer)) return `does not start the timer ${timer}`;
    if (!before.has(timer)) return `also starts the timer ${timer}`;
    return sameValue(before.get(timer), after.get(timer)) ? [] : `starts the timer ${timer} with another duration`;
  });
}

function listDiskChanges(original: Effect, changed: Effect, { components }: System<unknown>): string[] {
  const [before, after] = [original, changed].map(
    ({ updates }) => updates.findLast(([at]) => components[at]?.internal === "disk")?.[1],
  );
  if (sameValue(before?.key, after?.key)) return [];
  // To see how many writes an update leaves unsynced, apply it to a disk that has none.
  const countUnsynced = (update: typeof before) =>
    (update?.apply(ALL_SYNCED) as UnsyncedCells | undefined)?.length ?? 0;
  const syncsLess = after === undefined || countUnsynced(after) > countUnsynced(before);
  return [syncsLess ? "does not sync its writes" : "syncs at another point"];
}

/**
 * Returns the fields in which two objects differ. It compares them as traces show them, and so without hidden fields.
 */
function listDifferingFields(one: Value, other: Value, show: ((value: Value) => Value) | undefined) {
  if (!isRecord(one) || !isRecord(other)) return [];
  const [original, changed] = [tryToDisplay(one, show), tryToDisplay(other, show)];
  if (!isRecord(original) || !isRecord(changed)) return [];
  return Object.keys({ ...original, ...changed })
    .filter((field) => !isIdentical(original[field], changed[field]))
    .map((field) => ({ field, values: formatInsteadOf(original[field], changed[field]) }));
}

/** Describes the recorded events of a node, or the keys of an action's updates. */
function listUpdateChanges(original: Effect, changed: Effect, { components }: System<unknown>): string[] {
  return components.flatMap(({ name, inboxOf, internal }, component) => {
    const [one = [], other = []] = [original, changed].map(({ updates }) =>
      updates.flatMap(([at, { key }]) => (at === component ? [key] : [])),
    );
    if (inboxOf !== undefined || internal !== undefined || sameValue(one, other)) return [];
    const isOfNode = original.event.kind !== "action";
    // The key of an observer's update is the node, followed by its events.
    const listEvents = (keys: readonly Value[]) => keys.flatMap((key) => (key as [string, Value[]])[1]);
    const formatKeys = (keys: readonly Value[]) =>
      (isOfNode ? listEvents(keys) : keys).map(formatValue).join(", ") || "nothing";
    // The keys may differ although the events do not: that of a crash has no events, and differs whenever the node's
    // state does.
    if (isOfNode && sameValue(listEvents(one), listEvents(other))) return [];
    return [`${isOfNode ? "records" : `updates ${name} with`} ${formatKeys(other)} instead of ${formatKeys(one)}`];
  });
}

function listMessageChanges(original: Effect, changed: Effect, { components, show }: System<unknown>): string[] {
  const listSent = ({ updates }: Effect) =>
    updates.flatMap(([to, { sends = [] }]) => sends.map(({ message }) => ({ to, message })));
  const listSentOnlyBy = (one: Effect, other: Effect) =>
    listSent(one).filter((sent) => !listSent(other).some((each) => isIdentical(each, sent)));
  const missing = listSentOnlyBy(original, changed);
  const added = listSentOnlyBy(changed, original);
  if (missing.length + added.length === 0)
    return sameValue(listSent(original), listSent(changed)) ? [] : ["sends its messages in another order or number"];
  const types = new Set([...missing, ...added].map(({ message }) => message.type));
  return [...types].map((type) => {
    const [one, other] = [missing, added].map((all) => all.find(({ message }) => message.type === type));
    if (other === undefined) return `does not send ${type}`;
    if (one === undefined) return `also sends ${type}`;
    if (isIdentical(one.message, other.message)) return `sends ${type} to another node`;
    const showMessage = (message: Value) => show?.(message, components[one.to]?.inboxOf) ?? message;
    const fields = listDifferingFields(one.message, other.message, showMessage).map(
      (each) => `${each.field} ${each.values}`,
    );
    return `sends ${type} with ${fields.join(", ") || "other content"}`;
  });
}
