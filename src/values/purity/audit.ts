/**
 * The purity audit checks that model functions depend only on their arguments. Each function is rerun with different
 * clocks and random numbers, and on values whose entries are reordered (orders.ts). All results must be equal.
 */

import { performance } from "node:perf_hooks";
import { pollingWith } from "../../base/long-work.ts";
import { requireNode } from "../../base/runtime.ts";
import { SynodError } from "../../errors.ts";
import { sameValue, type Value } from "../value.ts";
import { largestCollectionIn, ordersFor, reordered } from "./orders.ts";

/**
 * Whether reducer results are validated, and a sample of them is audited (`checked`, the default). Anything found in
 * `trusting` mode must be confirmed by a replay. `uncached` is like `trusting`, and is for callers that will not pass
 * the same values again.
 */
export type AuditMode = "checked" | "trusting" | "uncached";

/** Runs the function described by `what` and returns its result. Throws SYN013 if a rerun gives a different result. */
export function audited<T>(what: string, values: readonly Value[], run: (values: readonly Value[]) => T): T {
  const result = run(values);
  requireDeterministic(what, result, values, run, differenceInResult);
  return result;
}

/**
 * Throws SYN013 if the result changes when the input is reordered. One more run on the original input then identifies
 * the cause. `differenceBetween` describes how two results differ, or returns undefined if they are equal.
 */
export function requireDeterministic<T>(
  what: string,
  result: T,
  values: readonly Value[],
  run: (values: readonly Value[]) => T,
  differenceBetween: (one: T, other: T) => string | undefined,
): void {
  const differenceOn = (given: readonly Value[]) =>
    differenceBetween(
      result,
      elsewhere(() => run(given)),
    );
  for (const order of ordersFor(Math.max(0, ...values.map(largestCollectionIn)))) {
    const difference = differenceOn(values.map((value) => reordered(value, order)));
    if (difference === undefined) continue;
    const again = differenceOn(values);
    throw again === undefined
      ? notDeterministic(what, `with the keys of its state in another order, ${difference}`)
      : notDeterministic(what, `run twice on the same state, ${again}`);
  }
}

export function differenceInResult(one: Value, other: Value): string | undefined {
  return sameValue(one, other) ? undefined : "it returns a different result";
}

export function notDeterministic(what: string, how: string): SynodError {
  return new SynodError("impure", `${what} is not deterministic: ${how}`, {
    hint: "It must depend only on its arguments, not on clocks, random numbers or the order of keys.",
  });
}

/** 400 days, 7 hours, 7 minutes and 7.007 seconds in milliseconds, chosen to change every field of a date. */
const LATER = 34_585_627_007;

/** A proxy handler that shifts a clock, or an object's clocks. Time still advances, so busy-wait loops terminate. */
const later: ProxyHandler<Clock> = {
  apply(clock, owner, given) {
    const time: unknown = Reflect.apply(clock, owner, given);
    if (typeof time === "number") return time + LATER;
    if (typeof time === "bigint") return time + BigInt(LATER) * 1_000_000n;
    if (Array.isArray(time)) return [time[0] + Math.round(LATER / 1000), time[1]];
    // Temporal returns a date, a time, or a string naming the time zone.
    return typeof time === "string" ? time : (time as Dated).add({ milliseconds: LATER });
  },
  get(owner, name) {
    const member: unknown = Reflect.get(owner, name);
    return typeof member === "function" ? new Proxy(member as Clock, later) : member;
  },
};

// biome-ignore lint/suspicious/noExplicitAny: each clock has its own signature
type Clock = (...given: any[]) => any;

interface Dated {
  add(duration: { readonly milliseconds: number }): unknown;
}

const laterDate = new Proxy(Date, {
  construct: (date, parts, made) => Reflect.construct(date, parts.length === 0 ? [date.now() + LATER] : parts, made),
  apply: (date) => new date(date.now() + LATER).toString(),
  get: (date, name) => (name === "now" ? () => date.now() + LATER : Reflect.get(date, name)),
});

requireNode();

const clock: { now: Clock } = Object.getPrototypeOf(performance);
const laterClock = new Proxy(clock.now, later);
const laterHrtime = new Proxy(process.hrtime, later as ProxyHandler<typeof process.hrtime>);
/** Temporal is available in Node 26 and later. */
const { Temporal: temporal = { Now: () => undefined } } = globalThis as { Temporal?: { Now: Clock } };
const laterNow = new Proxy(temporal.Now, later);

let next = 0;
/** Sets the next value that `Math.random` returns inside `elsewhere`. Subsequent values are evenly distributed. */
export function setNextRandom(luck: number): void {
  next = luck;
}
const random = () => {
  const value = next;
  next = (next + 0.618034) % 1;
  return value;
};

const silent = new Proxy(console, { get: () => () => undefined });

/** Runs a function with shifted clocks, different random numbers and a muted console. */
export function elsewhere<T>(run: () => T): T {
  const { Date: date, console: printer } = globalThis;
  const { random: chance } = Math;
  const { now } = clock;
  const { hrtime } = process;
  const { Now } = temporal;
  globalThis.Date = laterDate;
  globalThis.console = silent;
  Math.random = random;
  setNextRandom(0);
  clock.now = laterClock;
  process.hrtime = laterHrtime;
  temporal.Now = laterNow;
  try {
    // By the shifted clocks, every time limit has passed.
    return pollingWith(undefined, run);
  } finally {
    globalThis.Date = date;
    globalThis.console = printer;
    Math.random = chance;
    clock.now = now;
    process.hrtime = hrtime;
    temporal.Now = Now;
  }
}
