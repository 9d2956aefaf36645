/**
 * Lets a guided run duplicate a message that it has already delivered, by rewriting its past. A duplicate is worth
 * making only if it has an effect when it arrives, which is usually much later. So the choice is made then, and the run
 * is repeated with the duplication inserted. Every step of the repetition is checked, and costs little because it is
 * memoised.
 */

import type { PendingMove } from "../../walk/interned-event.ts";
import type { Random } from "../../walk/random.ts";
import { toSchedule } from "../../walk/walk.ts";
import type { CheckedWalk } from "../checking/checked-walk.ts";

/**
 * Tries to put a random message that was delivered earlier in flight again, and returns its pending delivery. If that
 * is impossible or would have no effect, returns undefined and leaves the run as it is.
 */
export function insertLateDuplicate<State>(checked: CheckedWalk<State>, random: Random): PendingMove | undefined {
  const { walk } = checked;
  const inboxes = walk.tables.wiring?.inboxes;
  // A set keeps its messages anyway, and in an ordered inbox a duplicate would block those behind it.
  if (inboxes?.[0]?.network !== "bag" || walk.trail === undefined) return undefined;
  // A copy could not stay in flight for longer than the delay.
  if (walk.system.assumptions?.delay !== undefined) return undefined;
  // Picks a random earlier step. The trail is a linked list from the last step backwards.
  const at = random.below(walk.depth);
  let earlier = walk.trail;
  for (let each = walk.depth - 1; each > at; each--) earlier = earlier.parent!;
  const move = walk.toMove(earlier.event).plain;
  const { event } = move;
  if (event.kind !== "deliver" || "connection" in event) return undefined;

  // The model must allow this message to be duplicated, and the copy must have an effect now.
  const { deliveries: group, faults } = inboxes[move.actor]!;
  const duplication = faults.find(({ kind }) => kind === "duplicate");
  if (duplication === undefined || duplication.types?.includes(move.eventType) === false) return undefined;
  // The second component that a group of message faults reads is their budget.
  const [, budget] = walk.system.groups[duplication.group]!.reads;
  if (walk.cells[budget!]!.value === 0) return undefined;
  const [wouldReact] = walk.probes.probeEach([move], (each) => walk.probes.wouldReact(each, walk.cells));
  if (!wouldReact) return undefined;

  const { initial, steps } = toSchedule(walk);
  // Repeats the run, with the duplication just before the original delivery.
  checked.start(initial);
  const rewritten = steps.toSpliced(at, 0, { event: { ...event, kind: "duplicate" }, choice: 0 });
  for (const step of rewritten) {
    const place = checked.end === undefined ? walk.findStep(step) : undefined;
    if (place === undefined) break;
    checked.take(...place);
  }
  return { group, move };
}
