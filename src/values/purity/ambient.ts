/**
 * Replaces the clocks and random numbers that a model's functions must not depend on. The audits vary them, random runs
 * count their calls, and the diagnosis of an impure function holds them steady to vary one call at a time.
 */

import { performance } from "node:perf_hooks";
import { pollingWith } from "../../base/long-work.ts";
import { requireNode } from "../../base/runtime.ts";
import { callerOf } from "../../base/site.ts";

// biome-ignore lint/suspicious/noExplicitAny: each clock has its own signature
type Callable = (...given: any[]) => any;

/** `source` is a name such as `Date.now`, and `entry` is the function that stands in for it on the stack. */
interface Ambient {
  /** Returns the milliseconds that a clock shows. */
  time(source: string, entry: Callable, real: number): number;
  random(entry: Callable): number;
  /** Is called for a source whose result the audit does not choose. */
  note(source: string, entry: Callable): void;
}

/** 400 days, 7 hours, 7 minutes and 7.007 seconds in milliseconds, chosen to change every field of a date. */
const LATER = 34_585_627_007;
/** The greatest random number that an audit uses. The smallest is 0, so one of the two passes any threshold. */
export const HIGHEST_RANDOM = 0.999999;

let next = 0;
/** Sets the next value that `Math.random` returns inside `elsewhere`. Subsequent values are evenly distributed. */
export function setNextRandom(luck: number): void {
  next = luck;
}

function nextRandom(): number {
  const value = next;
  next = (next + 0.618034) % 1;
  return value;
}

/** Time still advances, so busy-wait loops terminate. */
const SHIFTED: Ambient = { time: (_source, _entry, real) => real + LATER, random: nextRandom, note: () => {} };

/** The real clocks and random numbers. */
export const { now: realNow } = Date;
const { random: realRandom } = Math;
const REAL: Ambient = { time: (_source, _entry, real) => real, random: () => realRandom(), note: () => {} };

let ambient = REAL;

interface Dated {
  add(duration: { readonly milliseconds: number }): unknown;
}

/** Wraps a clock, or an object with clocks. */
function replacing<Clock extends object>(source: string, original: Clock): Clock {
  function apply(clock: Clock, owner: unknown, given: unknown[]): unknown {
    const time: unknown = Reflect.apply(clock as Callable, owner, given);
    if (typeof time === "number") return ambient.time(source, apply, time);
    ambient.note(source, apply);
    if (typeof time === "bigint") return time + BigInt(LATER) * 1_000_000n;
    if (Array.isArray(time)) return [time[0] + Math.round(LATER / 1000), time[1]];
    // Temporal returns a date, a time, or a string naming the time zone.
    return typeof time === "string" ? time : (time as Dated).add({ milliseconds: LATER });
  }
  function get(owner: Clock, name: string | symbol): unknown {
    const member: unknown = Reflect.get(owner, name);
    return typeof member === "function" ? replacing(`${source}.${String(name)}`, member) : member;
  }
  return new Proxy(original, { apply, get });
}

function constructDate(date: DateConstructor, parts: unknown[], made: Callable | DateConstructor): object {
  const given = parts.length === 0 ? [ambient.time("new Date()", constructDate, realNow())] : parts;
  return Reflect.construct(date, given, made);
}

const callDate = (date: DateConstructor): string => new date(ambient.time("Date()", callDate, realNow())).toString();
const dateNow = (): number => ambient.time("Date.now", dateNow, realNow());
const random = (): number => ambient.random(random);

/**
 * Lets the audits vary `Math.random` and `Date.now` even for a module that stores them when it is loaded, as lodash
 * does. It changes both for good, so it is only for the threads of a command, before they load a model.
 */
export function interceptAmbient(): void {
  Math.random = random;
  Date.now = dateNow;
}

const otherDate = new Proxy(Date, {
  construct: constructDate as NonNullable<ProxyHandler<DateConstructor>["construct"]>,
  apply: callDate,
  get: (date, name) => (name === "now" ? dateNow : Reflect.get(date, name)),
});

requireNode();

const clock: { now: Callable } = Object.getPrototypeOf(performance);
const otherClock = replacing("performance.now", clock.now);
const otherHrtime = replacing("process.hrtime", process.hrtime);
/** Temporal is available in Node 26 and later. */
const { Temporal: temporal = { Now: {} } } = globalThis as { Temporal?: { Now: object } };
const otherNow = replacing("Temporal.Now", temporal.Now);

const silent = new Proxy(console, { get: () => () => undefined });

/** Runs a function with shifted clocks, different random numbers and a muted console. */
export const elsewhere = <T>(run: () => T): T => inAmbient(SHIFTED, run);

function inAmbient<T>(given: Ambient, run: () => T): T {
  const outer = ambient;
  const { Date: date, console: printer } = globalThis;
  const { random: chance } = Math;
  const { now } = clock;
  const { hrtime } = process;
  const { Now } = temporal;
  // A diagnosis stays in force for the audits of the function that it runs.
  if (outer === REAL || outer === SHIFTED) ambient = given;
  globalThis.Date = otherDate;
  globalThis.console = silent;
  Math.random = random;
  setNextRandom(0);
  clock.now = otherClock;
  process.hrtime = otherHrtime;
  temporal.Now = otherNow;
  try {
    // By the other clocks, every time limit may have passed.
    return pollingWith(undefined, run);
  } finally {
    ambient = outer;
    globalThis.Date = date;
    globalThis.console = printer;
    Math.random = chance;
    clock.now = now;
    process.hrtime = hrtime;
    temporal.Now = Now;
  }
}

/** The calls of a clock or of a source of random numbers from one place. */
export interface AmbientRead {
  readonly source: string;
  /** The place, in words. */
  readonly caller: string;
  /** Whether `steadily` decides what they return. */
  readonly isSteady: boolean;
}

/** Makes the calls from one place return extreme values: a time far in the future, or a random number. */
export interface Variation {
  readonly read: AmbientRead;
  readonly luck: number;
}

/** A steady clock shows 2020-01-01 or, if it counts from the start of the process, 0. Each call adds a millisecond. */
const steadyTimeOf = (source: string): number => (source === "performance.now" ? 0 : 1_577_836_800_000);
/** About a century, so that a varied time is later than any real one that a module has stored. */
const FAR_LATER = 90 * LATER;
/** The calls after these get ordinary random numbers, so that a loop that draws until it has a new value ends. */
const EXTREME_DRAWS = 8;
/** The limit on the places that a steady run records. */
const MOST_READS = 16;

/**
 * Runs a function with clocks and random numbers that are the same every time, apart from a variation. Returns its
 * result, and what it has read.
 */
export function steadily<T>(run: () => T, variation?: Variation): { result: T; reads: readonly AmbientRead[] } {
  const reads: AmbientRead[] = [];
  let ticks = 0;
  let draws = 0;
  const readAt = (source: string, entry: Callable, isSteady = true): "by Synod" | "varied" | "steady" => {
    const caller = callerOf(entry);
    if (caller === undefined) return "by Synod";
    const isThis = (read: AmbientRead | undefined) => read?.source === source && read.caller === caller;
    if (!reads.some(isThis) && reads.length < MOST_READS) reads.push({ source, caller, isSteady });
    return isThis(variation?.read) ? "varied" : "steady";
  };
  const steady: Ambient = {
    time(source, entry, real) {
      const read = readAt(source, entry);
      return read === "by Synod" ? real : steadyTimeOf(source) + ticks++ + (read === "varied" ? FAR_LATER : 0);
    },
    random(entry) {
      const usual = nextRandom();
      const isExtreme = readAt("Math.random", entry) === "varied" && draws++ < EXTREME_DRAWS;
      return isExtreme ? (variation as Variation).luck : usual;
    },
    note: (source, entry) => void readAt(source, entry, false),
  };
  return { result: inAmbient(steady, () => watchingCrypto(run)), reads };
}

/** Loading Web Crypto takes milliseconds, and its results differ anyway, so only a diagnosis watches it. */
function watchingCrypto<T>(run: () => T): T {
  const methods: Record<string, Callable> = Object.getPrototypeOf(globalThis.crypto);
  const originals = ["randomUUID", "getRandomValues"].map((name) => [name, methods[name] as Callable] as const);
  for (const [name, original] of originals)
    methods[name] = function watched(this: unknown, ...given: unknown[]) {
      ambient.note(`crypto.${name}`, watched);
      return Reflect.apply(original, this, given);
    };
  try {
    return run();
  } finally {
    for (const [name, original] of originals) methods[name] = original;
  }
}

let calls = 0;

/** Returns the number of calls of `Math.random` and `Date.now` within `countingAmbientCalls` so far. */
export const ambientCalls = (): number => calls;

/** Lets the audit sample the steps that make such a call. */
export function countingAmbientCalls<Result>(run: () => Result): Result {
  const [random, now] = [Math.random, Date.now];
  const counted = (original: () => number) => () => {
    calls++;
    return original();
  };
  Math.random = counted(random);
  Date.now = counted(now);
  try {
    return run();
  } finally {
    Math.random = random;
    Date.now = now;
  }
}
