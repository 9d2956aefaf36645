/**
 * Adds clocks to a system with `time`, as a layer around its groups of steps (../layer.ts). Each running timer, each
 * pause and each message with a deadline has a clock. One component holds the zone (zone.ts). This file translates each
 * step into operations on that zone.
 *
 * Every step may happen after any delay that misses no deadline, so only the groups that fire timers have to read the
 * zone. All others update it without reading it.
 */

import {
  type ClockName,
  type ClockOperation,
  canRunOut,
  toMessageClock,
  toTimerClock,
  type Zone,
} from "../../define/clocks.ts";
import { UNBOUNDED } from "../../define/durations.ts";
import { type Address, type Event, unwrapInterrupted } from "../../define/event.ts";
import { computeSortKey } from "../../define/network.ts";
import type { Effect, TimerChanges } from "../../define/system.ts";
import { type ActorNode, findNode } from "../actors.ts";
import { type ActorGroup, applyLayer, type LayerReader } from "../layer.ts";
import { type InboxOperation, listInboxOperations, type NetworkedNodes } from "../traffic.ts";
import { createClockUpdate } from "./zone.ts";

export interface TimedSystem extends NetworkedNodes {
  /** The longest delay of a message, in millionths of the model's time unit. */
  readonly delay: number;
  /** The component that holds the zone. */
  readonly zone: number;
}

/** Makes every step update the zone, and rules out the timers that cannot be the next to run out. */
export function addClockLayer(groups: readonly ActorGroup[], timed: TimedSystem): ActorGroup[] {
  const { zone, nodes } = timed;
  const cache = new WeakMap<Effect, Effect>();
  const rewrite = (effect: Effect, read: LayerReader) =>
    cache.getOrInsertComputed(effect, (): Effect => {
      const operations = listStepOperations(effect, read, timed);
      if (operations.length === 0) return effect;
      return { ...effect, updates: [...effect.updates, [zone, createClockUpdate(operations)]] };
    });
  const rename = (event: Event, read: LayerReader): Event | undefined => {
    const clock = findFiredClock(event, nodes);
    if (clock === undefined) return event;
    const now = read(zone) as Zone;
    if (!canRunOut(now, clock)) return undefined;
    // `turn` makes this another event for fairness, after an odd number of restarts of the timer (`Zone.turned`).
    return event.kind === "timeout" && now.turned.includes(clock) ? Object.freeze({ ...event, turn: 1 }) : event;
  };
  return groups.map((each) => ({
    ...each,
    group: applyLayer(each.group, each.firesTimers ? { reads: [zone], rename, rewrite } : { reads: [], rewrite }),
  }));
}

/** Returns the clock of the timer that a step fires, if that has a duration. */
export function findFiredClock(event: Event, nodes: readonly ActorNode[]) {
  const cause = unwrapInterrupted(event);
  if (cause.kind !== "timeout") return undefined;
  const timer = findNode(nodes, cause.node)?.definition.timers?.[cause.timer];
  return timer?.after === undefined ? undefined : toTimerClock(cause.node, cause.timer);
}

/** Returns what a step does to the clocks. `ClockOperation` (../../define/clocks.ts) explains the tuples. */
function listStepOperations(effect: Effect, read: LayerReader, timed: TimedSystem): ClockOperation[] {
  const { event, timers } = effect;
  const fired = findFiredClock(event, timed.nodes);
  const runningOut = fired === undefined ? [] : [["run out", fired] as const];
  const ofMessages = listTrafficOperations(listInboxOperations(effect, read, timed), timed);
  // The kind "action" belongs to transition systems, and has no node.
  if (event.kind === "action") return [...runningOut, ...ofMessages];
  // A timer whose step a crash interrupts has run out too, but it is the crash that restarts it.
  const ofTimers = listTimerOperations(event.node, timers, event.kind === "timeout" ? fired : undefined);
  return [...runningOut, ...ofMessages, ...ofTimers];
}

/**
 * Returns the operations for the timers that a step stops and starts. A timer that is restarted without firing also
 * gets a `turn`, so that fairness treats it as a new timer (see `Zone.turned`).
 */
export function listTimerOperations(
  node: Address,
  changes: TimerChanges | undefined,
  fired?: ClockName,
): ClockOperation[] {
  const { stopped = [], started = [] } = changes ?? {};
  const operations = stopped.map((name): ClockOperation => ["stop", toTimerClock(node, name), 0]);
  for (const [name, [min, max]] of started) {
    const clock = toTimerClock(node, name);
    operations.push(["start", clock, min, max]);
    if (stopped.includes(name) && clock !== fired) operations.push(["turn", clock]);
  }
  return operations;
}

/** Returns the operations on the clocks of messages. Messages have no clocks if their delay is unbounded. */
export function listTrafficOperations(
  all: readonly InboxOperation[],
  { network, delay }: TimedSystem,
): ClockOperation[] {
  if (delay === UNBOUNDED) return [];
  return all.flatMap((traffic): ClockOperation[] => {
    const { to } = traffic;
    if (traffic.kind === "drop") return traffic.senders.map((from) => ["drop", from, to, traffic.count ?? UNBOUNDED]);
    const clock = toMessageClock(to, computeSortKey(network.kind, traffic.envelope));
    if (traffic.kind === "send") return [["send", clock, delay]];
    return [[traffic.kind === "copy" ? "copy" : "stop", clock, traffic.nth]];
  });
}
