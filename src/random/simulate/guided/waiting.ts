/**
 * Lets time pass in a guided run, which waves.ts sometimes does instead of an ordinary step. While it waits, timers
 * fire as they come due, messages arrive promptly, and no fault begins or ends. So a partition or a pause can outlast a
 * timeout, however many heartbeats fit into that.
 *
 * Only systems with heartbeats wait. In others a timeout is only a step or two away, and waits slow the search.
 */

import type { PauseState } from "../../../modelling/actors/time/pauses.ts";
import type { InternedEvent } from "../../walk/interned-event.ts";
import type { RandomWalk } from "../../walk/walk.ts";
import type { Propagation } from "./propagation.ts";

/** The probability of a wait while a partition or a pause lasts, and otherwise if messages have deadlines. */
const WAIT_CHANCE_IN_FAULT = 0.5;
const WAIT_CHANCE_WITH_DELAY = 0.05;
/**
 * The share of the waits in which an action follows each timeout. A fault may open a window that the next one closes.
 */
const BUSY_SHARE = 0.5;
/** The most timers that fire in one wait. */
const MAX_TICKS = 1024;

const isTimer = ({ event: { kind } }: InternedEvent) => kind === "timeout" || kind === "expire";
const isAction = ({ event: { kind } }: InternedEvent) => kind === "act";

/** Returns whether a link is cut or a node is paused. */
function isInFault({ system, cells }: RandomWalk<unknown>): boolean {
  return system.components.some(({ internal }, component) => {
    if (internal === "cut links") return (cells[component]!.value as readonly string[]).length > 0;
    return internal === "pause" && (cells[component]!.value as PauseState).isPaused;
  });
}

/**
 * Decides at random whether to wait. If neither a fault nor a message in flight can hold up the timers, ordinary steps
 * fire them often enough.
 */
export function shouldWait({ run: { walk, time }, random }: Propagation): boolean {
  if (!time.hasHeartbeats) return false;
  if (isInFault(walk)) return random.chance(WAIT_CHANCE_IN_FAULT);
  return walk.system.assumptions?.delay !== undefined && random.chance(WAIT_CHANCE_WITH_DELAY);
}

/** Waits for a time on the scale of the model's timers. Returns whether any has fired. */
export function wait(propagation: Propagation): boolean {
  const { run, random } = propagation;
  const { walk, time } = run;
  const hasDelay = walk.system.assumptions?.delay !== undefined;
  const isBusy = random.chance(BUSY_SHARE);
  const seen = new Set<number>();
  let hasFired = false;
  run.isWaiting = true;
  let remaining = time.drawDuration(random);
  for (let ticks = 0; remaining > 0 && ticks < MAX_TICKS && run.isOpen; ticks++) {
    // With a bounded delay, any message in flight holds up the timers.
    if (hasDelay) propagation.deliverAll();
    else propagation.settle();
    // If a state recurs, heartbeats keep resetting the timeouts, and more waiting is useless. `isCrowded` means that
    // too many messages with deadlines have piled up.
    if (seen.has(walk.fingerprint) || time.isCrowded) break;
    seen.add(walk.fingerprint);
    if (propagation.takeAny(isTimer) === undefined) continue;
    hasFired = true;
    remaining -= time.lastStepDuration;
    if (!isBusy || time.wasHeartbeat) continue;
    propagation.settle();
    propagation.takeAny(isAction);
  }
  propagation.settle();
  run.isWaiting = false;
  return hasFired;
}
