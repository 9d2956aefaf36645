/** Describes in one sentence how a mutant's step differs from the original. */
import type { Event } from "../define/event.ts";
import type { Effect, System } from "../define/system.ts";
import { canonicalText, sameValue, type Value } from "../define/value.ts";
import { isRecord } from "../define/views.ts";
import type { Difference } from "./recording.ts";

export function differenceText({ call, answer }: Difference, system: System<unknown>): string {
  if (answer === undefined) return "a step throws";
  if (typeof call.method !== "string") return "an update computes a different value";
  if (call.method !== "expand") return "a step reaches a bound or runs a handler at a different point";
  const before = byEvent(call.answer as readonly Effect[]);
  const after = byEvent(answer as readonly Effect[]);
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const original = before.get(key);
    const changed = after.get(key);
    const changes = changesBetween(original, changed, system);
    const event = (original ?? changed)?.event;
    if (event !== undefined && changes.length > 0) return `${subjectOf(event)} ${changes.join(", ")}`;
  }
  return "a step has a different effect";
}

/** The answer to a call is part of its event, but it is an effect of the step. */
const byEvent = (effects: readonly Effect[]) =>
  new Map(effects.map((effect) => [canonicalText({ ...effect.event, answer: undefined }), effect]));

function subjectOf(event: Event): string {
  if (event.kind === "action") return event.action;
  if ("message" in event) return `on ${event.message.type}, ${event.node}`;
  if (event.kind === "timeout") return `on ${event.timer}, ${event.node}`;
  return `on ${event.kind === "act" ? event.action : event.kind}, ${event.node}`;
}

function changesBetween(original: Effect | undefined, changed: Effect | undefined, system: System<unknown>): string[] {
  if (changed === undefined) return ["no longer does anything"];
  if (original === undefined) return ["now takes a step"];
  const fields = system.components.flatMap(({ name, definition }, component) => {
    const [one, other] = [original, changed].map(({ writes }) => writes.find(([at]) => at === component)?.[1]);
    if (sameValue(one, other)) return [];
    return definition !== undefined && isRecord(one) && isRecord(other) ? differingKeys(one, other) : [name];
  });
  const state = fields.length === 0 ? [] : [`sets ${fields.join(", ")} differently`];
  const changes = [...state, ...messageChanges(original, changed)];
  const keysOf = ({ updates }: Effect) => updates.map(([component, { key }]) => [component, key]);
  if (changes.length > 0) return changes;
  if (!sameValue(original.event, changed.event)) return ["gets a different answer"];
  return sameValue(keysOf(original), keysOf(changed)) ? [] : ["records or updates something else"];
}

const differingKeys = (one: Readonly<Record<string, Value>>, other: Readonly<Record<string, Value>>): string[] =>
  Object.keys({ ...one, ...other }).filter((key) => !sameValue(one[key], other[key]));

function messageChanges(original: Effect, changed: Effect): string[] {
  const sentBy = ({ updates }: Effect) =>
    updates.flatMap(([to, { sends = [] }]) => sends.map(({ message }) => ({ to, message })));
  const onlyIn = (one: Effect, other: Effect) =>
    sentBy(one)
      .filter((sent) => !sentBy(other).some((each) => sameValue(each, sent)))
      .map(({ message }) => message.type);
  const missing = onlyIn(original, changed);
  const added = onlyIn(changed, original);
  return [...new Set([...missing, ...added])].map((type) => {
    if (!added.includes(type)) return `does not send ${type}`;
    return missing.includes(type) ? `sends a different ${type}` : `also sends ${type}`;
  });
}
