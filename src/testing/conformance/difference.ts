/**
 * Compares an implementation's messages and state with the model's, for a conformance test (player.ts). Each difference
 * is described in one clause of the error message.
 */

import { dedupe } from "../../base/lists.ts";
import { isRecord } from "../../modelling/define/views.ts";
import type { AddressedMessage } from "../../modelling/trace/interpret.ts";
import { formatBytes, isBytes } from "../../modelling/values/bytes.ts";
import { sameValue, type Value } from "../../modelling/values/value.ts";
import type { OutgoingMessage } from "./host.ts";
import type { RoleUnderTest } from "./role.ts";

/**
 * Compares the messages of one step. Their order counts only if the network keeps it, and duplicates count only if the
 * network is not a set.
 */
export function listMessageDifferences(
  expected: readonly AddressedMessage[],
  actual: readonly OutgoingMessage[],
  { isOrdered, isSet }: RoleUnderTest["network"],
): string[] {
  if (expected.length === actual.length && expected.every((each, at) => isSame(each, actual[at] as OutgoingMessage)))
    return [];
  const missing = isSet ? listAbsentFrom(actual, expected) : subtractMessages(expected, actual);
  const surplus = isSet ? listAbsentFrom(expected, actual) : subtractMessages(actual, expected);
  if (missing.length + surplus.length === 0) return isOrdered ? listOrderDifferences(expected, actual) : [];
  // A surplus and a missing message with the same receiver and type are reported as one message with wrong fields. That
  // removes it from `missing`.
  const problems = surplus.flatMap((sent) => {
    const at = missing.findIndex(({ to, message }) => to === sent.to && message.type === sent.message?.type);
    const [intended] = at < 0 ? [] : missing.splice(at, 1);
    if (intended === undefined) return [`it sends ${formatMessage(sent)}, but the model does not`];
    return listValueDifferences(intended.message, sent.message).map(
      (each) => `in ${intended.message.type} to ${sent.to}, ${each}`,
    );
  });
  return [...problems, ...missing.map((each) => `it does not send ${formatMessage(each)}, but the model does`)];
}

const isSame = (one: OutgoingMessage, other: OutgoingMessage) =>
  one.to === other.to && sameValue(one.message, other.message);

const listAbsentFrom = (others: readonly OutgoingMessage[], all: readonly OutgoingMessage[]) =>
  all.filter((each) => !others.some((other) => isSame(each, other)));

/** Returns the multiset difference. */
function subtractMessages(all: readonly OutgoingMessage[], others: readonly OutgoingMessage[]): OutgoingMessage[] {
  const remaining = [...all];
  for (const other of others) {
    const at = remaining.findIndex((each) => isSame(each, other));
    if (at >= 0) remaining.splice(at, 1);
  }
  return remaining;
}

function listOrderDifferences(expected: readonly OutgoingMessage[], actual: readonly OutgoingMessage[]): string[] {
  return dedupe(expected.map(({ to }) => to)).flatMap((receiver) => {
    const isToReceiver = ({ to }: OutgoingMessage) => to === receiver;
    const sent = actual.filter(isToReceiver);
    const pairs = expected.filter(isToReceiver).map((each, at) => [each, sent[at] as OutgoingMessage] as const);
    const wrong = pairs.find((pair) => !isSame(...pair));
    if (wrong === undefined) return [];
    const [intended, early] = wrong.map(formatMessage);
    return `it sends ${early} before ${intended}, but the network keeps the order`;
  });
}

const formatMessage = ({ to, message }: OutgoingMessage) => `${formatValue(message)} to ${to}`;

/** Descends as far as both values have the same shape, so that the field that differs is named. */
export function listValueDifferences(expected: Value, actual: Value, path = ""): string[] {
  if (sameValue(expected, actual)) return [];
  if (isRecord(expected) && isRecord(actual))
    return dedupe([...Object.keys(expected), ...Object.keys(actual)]).flatMap((key) =>
      listValueDifferences(expected[key], actual[key], path === "" ? key : `${path}.${key}`),
    );
  if (Array.isArray(expected) && Array.isArray(actual) && expected.length === actual.length)
    return [...expected].flatMap((item, at) => listValueDifferences(item, actual[at], `${path}[${at}]`));
  return [`${path || "its state"} is ${formatValue(actual)}, but the model has ${formatValue(expected)}`];
}

/** The longest text of one value. */
const MAX_VALUE_LENGTH = 240;

/**
 * Formats a value. Unlike a trace, this distinguishes `null` from `undefined`, `1` from `"1"`, and a Map from an
 * object.
 */
function formatValue(value: Value): string {
  const text = formatLiteral(value);
  return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH)}…`;
}

function formatLiteral(value: Value): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(", ")}]`;
  if (isBytes(value)) return formatBytes(value);
  if (value instanceof Set) return `Set {${[...value].map(formatLiteral).join(", ")}}`;
  if (value instanceof Map)
    return `Map {${[...value].map(([key, item]) => `${formatLiteral(key)} => ${formatLiteral(item)}`).join(", ")}}`;
  return `{${Object.entries(value)
    .map(([key, item]) => `${key}: ${formatLiteral(item)}`)
    .join(", ")}}`;
}
