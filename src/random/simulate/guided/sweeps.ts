/**
 * A *node sweep* tries each thing that can happen next at one node, returning to the same saved state each time. Guided
 * runs (campaign.ts) use it on suspicious states. A dangerous state often lasts only until the next message repairs it,
 * so a random next step is seldom the one that exposes it.
 */
import type { InternedEvent } from "../../walk/interned-event.ts";
import type { Propagation } from "./propagation.ts";
import type { GuidedCheckpoint } from "./run.ts";

/** The most steps that are tried from one state. */
const MAX_BRANCHES = 8;

/** Takes each step of the node that has just acted, and delivers all messages that follow from it. */
export function sweep(propagation: Propagation, from: GuidedCheckpoint): void {
  for (const _ of takeEachBranch(propagation, from, ({ actor }) => actor === from.actor)) propagation.settle();
}

/** Takes the wanted steps from a state in a random order, and yields after each. It stops where the run ends. */
export function* takeEachBranch(
  propagation: Propagation,
  from: GuidedCheckpoint,
  isWanted: (move: InternedEvent) => boolean,
): Generator<void> {
  const { run } = propagation;
  run.resume(from);
  const candidates = run.isOpen ? propagation.listPending(isWanted) : [];
  let remaining = MAX_BRANCHES;
  while (remaining > 0 && candidates.length > 0 && !run.hasEnded) {
    run.resume(from);
    // Forgets the messages that the previous branch has sent, so that `settle` delivers only those of this one.
    propagation.nextHop = [];
    if (!propagation.take(propagation.random.remove(candidates))) continue;
    remaining--;
    if (run.isOpen) yield;
  }
}
