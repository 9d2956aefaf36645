/**
 * The clocks of a timed system: one for each running timer, each pause and, if the delay is bounded, each message in
 * flight. A clock counts down to a *deadline*, which may be known only to lie within a range.
 *
 * A step changes the clocks through a list of `ClockOperation`s. Two modules interpret them, each through a
 * `DeadlineTracker`: actors/time/zone.ts, for the zones that a search stores, and trace/timetable.ts, for the concrete
 * times of a trace. A *zone* is the set of times that the clocks may have left in a state, given as a matrix of bounds.
 */

import { compareSortKeys, exclude } from "../../base/lists.ts";
import { UNBOUNDED } from "./durations.ts";
import type { Address } from "./event.ts";

/** The name of a clock. Messages that a network does not tell apart share a name, and are ordered by age. */
export type ClockName = string;

const SEPARATOR = "\0";
const toClockName = (...parts: readonly string[]): ClockName => parts.join(SEPARATOR);

export const toTimerClock = (node: Address, timer: string) => toClockName("timer", node, timer);
export const toPauseClock = (node: Address) => toClockName("pause", node);
/** Returns the name of a message's clock. `order` is its sort key in the inbox, which starts with the sender. */
export const toMessageClock = (to: Address, order: string) => toClockName("message", to, order);

/** Splits the name of a clock into its parts. `name` is the name of the timer, or the sender of the message. */
export function parseClockName(clock: ClockName) {
  const [kind, node, name = ""] = clock.split(SEPARATOR, 3);
  return { kind: kind as "timer" | "pause" | "message", node: node as Address, name };
}

/** The possible remaining times of the running clocks. */
export interface Zone {
  readonly clocks: readonly ClockName[];
  /**
   * A difference bound matrix in canonical form, row by row. Its entry (i, j) is the largest possible value of
   * `remaining(i) - remaining(j)`. Index 0 stands for the constant 0, and the clocks follow.
   */
  readonly bounds: readonly number[];
  /**
   * The timers that could fire now and have been restarted an odd number of times. Their timeout events carry a mark
   * (`turn`), so that fairness sees a different event after each restart. Otherwise a watchdog timer that is always
   * reset in time would look continuously enabled, and fairness would force it to fire.
   */
  readonly turned: readonly ClockName[];
}

/** Returns whether a clock is running and can be the next to run out. */
export function canRunOut({ clocks, bounds }: Pick<Zone, "clocks" | "bounds">, clock: ClockName): boolean {
  const at = clocks.indexOf(clock);
  // Entry (0, at + 1) is the largest value of `-remaining`, so 0 means that the clock may have no time left.
  return at >= 0 && bounds[at + 1] === 0;
}

/** Returns the most time that a clock may have left. That is unbounded if it is not running. */
export function getMaxRemainingTime({ clocks, bounds }: Zone, clock: ClockName): number {
  const at = clocks.indexOf(clock);
  // This is entry (at + 1, 0). A row has one entry for the constant and one for each clock.
  return at < 0 ? UNBOUNDED : (bounds[(at + 1) * (clocks.length + 1)] as number);
}

export type ClockOperation =
  | readonly [kind: "start", clock: ClockName, least: number, most: number]
  /** Starts the clock of a message, which has no deadline while its sender or receiver is paused. */
  | readonly [kind: "send", clock: ClockName, delay: number]
  /** Requires that a timer runs out now. */
  | readonly [kind: "run out", clock: ClockName]
  /** Stops or duplicates the nth of the clocks with this name. */
  | readonly [kind: "stop" | "copy", clock: ClockName, nth: number]
  /** Stops the clocks of the oldest messages on a link. */
  | readonly [kind: "drop", from: Address, to: Address, count: number]
  /** Restarts the clocks of the messages to and from a node that has just paused or resumed. */
  | readonly [kind: "renew", node: Address, delay: number]
  /** Records that a timer has been restarted without firing (see `Zone.turned`). */
  | readonly [kind: "turn", clock: ClockName];

/** Keeps track of what is known about the deadlines. Each is identified by the number that it was given. */
export interface DeadlineTracker {
  /** Adds a deadline that lies between `least` and `most` from now. */
  add(clock: ClockName, least: number, most: number): number;
  /** Adds a deadline that equals another. */
  copy(deadline: number): number;
  /** Requires that a deadline is now. */
  meet(deadline: number): void;
  /** Removes a deadline that has not passed. */
  lift(deadline: number): void;
}

export interface RunningClock {
  readonly clock: ClockName;
  /** The number by which the `DeadlineTracker` identifies the deadline. It is not a time. */
  readonly deadline: number;
}

/** Applies operations to the running clocks, and returns those that run afterwards, sorted by name and then by age. */
export function applyClockOperations(
  before: readonly RunningClock[],
  operations: readonly ClockOperation[],
  deadlines: DeadlineTracker,
): RunningClock[] {
  let running = [...before];
  const listNamed = (name: ClockName) => running.filter(({ clock }) => clock === name);
  const startClock = (clock: ClockName, least: number, most: number) => ({
    clock,
    deadline: deadlines.add(clock, least, most),
  });
  const stop = (stopped: readonly RunningClock[]) => {
    for (const { deadline } of stopped) deadlines.lift(deadline);
    running = exclude(running, stopped);
  };
  const startMessageClock = (clock: ClockName, delay: number) => {
    const { node: receiver, name: sender } = parseClockName(clock);
    // The limit on the delay does not apply while either node is paused.
    const isHeld = [receiver, sender as Address].some((end) => listNamed(toPauseClock(end)).length > 0);
    return startClock(clock, 0, isHeld ? UNBOUNDED : delay);
  };
  const isMessage = ({ clock }: RunningClock, isWanted: (from: string, to: Address) => boolean) => {
    const { kind, node, name } = parseClockName(clock);
    return kind === "message" && isWanted(name, node);
  };

  for (const operation of operations) {
    switch (operation[0]) {
      case "start": {
        const [, clock, least, most] = operation;
        running.push(startClock(clock, least, most));
        break;
      }
      case "send": {
        const [, clock, delay] = operation;
        running.push(startMessageClock(clock, delay));
        break;
      }
      case "run out": {
        const [, clock] = operation;
        for (const { deadline } of listNamed(clock)) deadlines.meet(deadline);
        break;
      }
      case "stop": {
        const [, clock, nth] = operation;
        stop(listNamed(clock).slice(nth, nth + 1));
        break;
      }
      case "copy": {
        const [, clock, nth] = operation;
        const original = listNamed(clock)[nth] as RunningClock;
        running.splice(running.indexOf(original), 0, { ...original, deadline: deadlines.copy(original.deadline) });
        break;
      }
      case "drop": {
        const [, sender, receiver, count] = operation;
        const onLink = running.filter((each) => isMessage(each, (from, to) => from === sender && to === receiver));
        stop(onLink.slice(0, count));
        break;
      }
      case "renew": {
        const [, node, delay] = operation;
        running = running.map((each) => {
          if (!isMessage(each, (from, to) => from === node || to === node)) return each;
          deadlines.lift(each.deadline);
          return startMessageClock(each.clock, delay);
        });
        break;
      }
      case "turn":
        // It changes no deadline. The zone records it.
        break;
    }
  }
  // The sort is stable, so clocks with the same name stay in the order of their age.
  return running.sort((a, b) => compareSortKeys(a.clock, b.clock));
}
