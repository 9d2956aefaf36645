/**
 * Ends a guided run with ordinary progress, which exposes earlier damage, as in "elect, request, commit". focus.ts uses
 * this after a node has forgotten something. In one *majority phase*, a random bare majority of each role works without
 * faults: it may catch up on old messages, may fire a timer, and serves actions.
 *
 * Unlike the fault-free runs of `recovers`, a phase assumes nothing about timing and proves nothing by itself. It is
 * part of a real run, which is subject to the model's budgets.
 */

import type { InternedEvent } from "../../walk/interned-event.ts";
import { drawNodeGroup } from "../majority.ts";
import type { Propagation } from "./propagation.ts";

/**
 * The number of phases. One majority may decide, another may contradict it, and a third may come first or in between.
 */
const PHASES = 3;

/** The probabilities that a phase delivers old messages, begins with a timer, and goes on with another action. */
const CHANCE = { catchUp: 0.5, timer: 0.4, action: 0.3 };

export function playPhases(propagation: Propagation): void {
  for (let remaining = PHASES; remaining > 0 && propagation.run.isOpen; remaining--) playPhase(propagation);
}

function playPhase(propagation: Propagation): void {
  const { random } = propagation;
  const members = drawNodeGroup(random, propagation.roles);
  const catchesUp = random.chance(CHANCE.catchUp);
  // Delivers the new messages among the members, and then perhaps their old ones, with all that follows from them.
  const settle = () => {
    propagation.settle(members);
    if (!catchesUp || !propagation.run.isOpen) return;
    propagation.nextHop = propagation.listInFlight(({ actor, sender }) => members[actor]! && members[sender]!);
    propagation.settle(members);
  };
  // Takes a random action or timeout of a member and settles. Returns whether there was one.
  const take = (kind: "act" | "timeout") => {
    const isWanted = ({ event, actor }: InternedEvent) => event.kind === kind && members[actor]!;
    const isTaken = propagation.run.isOpen && propagation.takeAny(isWanted) !== undefined;
    if (isTaken) settle();
    return isTaken;
  };
  propagation.nextHop = [];
  settle();
  if (random.chance(CHANCE.timer)) take("timeout");
  do {
    // An action may need a leader, and a timer may elect one.
    const hasActed = take("act");
    if (!hasActed && take("timeout")) take("act");
  } while (random.chance(CHANCE.action));
}
