/**
 * A leader proposes only in slots that it has prepared, and keeps at most a window's worth of them in flight. Slots
 * inherited from an earlier leader may exceed the window; the limit applies only to the slots it adds.
 */
import { alwaysEach, stepEach, violation } from "synod";
import type { ProposingLeader, ProposingLeadersView } from "./no-gaps.ts";

/** Invariant: a leader proposes only in slots for which it has promises. */
export const proposesWherePrepared = alwaysEach<ProposingLeadersView, ProposingLeader>(
  "proposes-where-prepared",
  ({ leaders }) => leaders,
  (leader) => {
    if (leader.phase !== "leading") return undefined;
    const { name, epoch, next, preparedTo } = leader;
    if (next <= preparedTo) return undefined;
    const last = next - 1;
    return violation(
      `slot ${last}: ${name} has proposed in epoch ${epoch}, but prepared only slots before ${preparedTo}`,
      {
        leader: name,
        next,
        preparedTo,
      },
    );
  },
  { about: "A leader proposes only in slots for which it has promises.", source: "lecture: Multi-Paxos" },
);

/** Step property: a leader never has more slots in flight than its window allows. */
export const staysInWindow = stepEach<ProposingLeadersView, ProposingLeader>(
  "stays-in-window",
  ({ leaders }) => leaders,
  (was, is) => {
    // After taking over or preparing more slots, a leader must complete every slot reported in the promises.
    if (is.phase !== "leading" || was.phase !== "leading") return undefined;
    if (is.epoch !== was.epoch || is.preparedTo !== was.preparedTo) return undefined;
    const firstOpen = firstOpenSlot(is);
    const added = is.proposed.find(
      ({ slot, isChosen }) => !isChosen && slot >= was.next && slot - firstOpen >= is.window,
    );
    if (added === undefined) return undefined;
    const { name, window } = is;
    return violation(
      `slot ${added.slot}: ${name} has proposed ${added.value}, ${window} or more after slot ${firstOpen}`,
      {
        leader: name,
        window,
        firstOpen,
        added,
      },
    );
  },
  { about: "A leader never has more slots in flight than its window allows.", source: "lecture: pipelining" },
);

/** Returns the first slot whose decision the leader does not know. */
function firstOpenSlot({ from, proposed }: ProposingLeader): number {
  const known = new Set(proposed.filter(({ isChosen }) => isChosen).map(({ slot }) => slot));
  let slot = from;
  while (known.has(slot)) slot++;
  return slot;
}
