/** Validates durations and converts them to integers, so that all arithmetic on time is exact. */
import { createDefinitionError } from "../../errors.ts";
import { describeKind } from "../values/value.ts";

/**
 * The timing assumptions of a system. All durations have the same unit, which is up to the model.
 *
 * A system with `time` cannot have a `timeout` budget or a `possible` property. A timer with `after` cannot be strongly
 * fair, nor unfair if its duration is finite.
 *
 * The search uses one thread, and stores a zone with each state: the possible remaining times of all timers and
 * messages. The number of states ignores zones. The number of zones counts pairs of a state and a zone, and is what
 * `--max-states` limits. The explicit search skips zones that a larger one covers, except with a liveness or
 * terminal-state property, so check those in smaller configurations. Decision diagrams never skip them, and run only
 * with `--engine diagrams`.
 */
export interface Time {
  /**
   * The longest time for which a message is in flight. By default there is no limit. With a limit, each message in
   * flight multiplies the number of zones. A limit needs `fifo()` or `bag()`.
   */
  readonly delay?: number | undefined;
  /** A timer that is set for `d` takes between `d * (1 - drift)` and `d * (1 + drift)`. The default is 0. */
  readonly drift?: number | undefined;
  /**
   * The bounds at which time may stop. If a bound cuts off a timer or a message that has a deadline, no node can get
   * past that deadline. A check is then inconclusive, unless the bound is listed here. The `upTo` of a liveness
   * property accepts a bound for that property alone.
   */
  readonly upTo?: readonly string[] | undefined;
}

/** Clocks count in millionths of the model's unit. */
export const SCALE = 1e6;

/** Stands for infinity, which a state cannot hold. Adding a duration leaves it unchanged. */
export const UNBOUNDED = Number.MAX_VALUE;

/** Sums of two such durations are still exact after scaling. */
const MAX_DURATION = 1e9;

/** The shortest and the longest time that something takes, in millionths. */
export type DurationRange = readonly [least: number, most: number];

/** Returns an upper bound in millionths. Throws SYN006 unless it is positive and finite, or absent. */
export function toDurationLimit(what: string, given: unknown): number {
  return given === undefined || given === null
    ? UNBOUNDED
    : requirePositive(what, scaleDuration(what, given, SCALE, Math.ceil));
}

/**
 * Returns the real time that a timer with the given `after` may take. `drift` is in millionths, as `scaleDrift` returns
 * it. Throws SYN006 if `after` is not a duration.
 */
export function toDurationRange(what: string, after: unknown, drift: number): DurationRange {
  if (Array.isArray(after) && after.length !== 2)
    throw createDefinitionError(`${what} has ${after.length} elements, but a range is [least, most]`);
  const [least, most]: readonly unknown[] = Array.isArray(after) ? after : [after, after];
  const isOpen = Array.isArray(after) && most === Number.POSITIVE_INFINITY;
  const range = [
    scaleDuration(what, least, SCALE - drift, Math.floor),
    isOpen ? UNBOUNDED : requirePositive(what, scaleDuration(what, most, SCALE + drift, Math.ceil)),
  ] as const;
  if ((least as number) <= (most as number)) return range;
  throw createDefinitionError(`${what} is [${least}, ${most}], but a range is [least, most]`);
}

/** Returns the drift in millionths, rounded up. Throws SYN006 unless it is at least 0 and less than 1. */
export function scaleDrift(drift: number | undefined): number {
  // The product of two doubles may lie just above the integer that it stands for.
  const millionths = Math.max(0, Math.ceil((drift ?? 0) * SCALE - 1e-6));
  if ((drift ?? 0) >= 0 && millionths < SCALE) return millionths;
  throw createDefinitionError(
    `the drift must be at least 0 and less than 1, not ${drift}`,
    "It is a fraction: 0.02 means 2 %.",
  );
}

/**
 * Validates a duration and multiplies it by `factor`. A product that is not a whole number is rounded with
 * `roundOutwards`, which widens the range so that no run is lost.
 */
function scaleDuration(what: string, given: unknown, factor: number, roundOutwards: (exact: number) => number): number {
  if (typeof given !== "number") throw createDefinitionError(`${what} is ${describeKind(given)}, not a duration`);
  if (!Number.isFinite(given) || given < 0)
    throw createDefinitionError(`${what} is ${given}, but a duration must be finite and not negative`);
  if (given > MAX_DURATION)
    throw createDefinitionError(
      `${what} is ${given}, but a duration can be at most ${MAX_DURATION}`,
      "Use a larger unit of time.",
    );
  const product = Math.abs(given * factor);
  const nearest = Math.round(product);
  // A decimal fraction such as 0.1 is not exact as a double, so a product within rounding error counts as whole.
  return Math.abs(product - nearest) <= 2 * Number.EPSILON * product ? nearest : roundOutwards(product);
}

function requirePositive(what: string, duration: number): number {
  if (duration > 0) return duration;
  throw createDefinitionError(
    `${what} is 0, which could stop time`,
    "If steps that take no time can follow each other forever, no later timer fires. Use a small positive value.",
  );
}
