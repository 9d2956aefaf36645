/**
 * In-order execution. Slots may be chosen in any order, but a learner executes a slot only after all earlier ones.
 * Otherwise two learners that received the decisions in different orders would end up in different states.
 */
import { alwaysEach, violation } from "synod";
import type { ExecutionView, Executor } from "./exactly-once.ts";

/** Invariant: a slot is executed only after all earlier slots. */
export const executesInOrder = alwaysEach<ExecutionView, Executor>(
  "executes-in-order",
  ({ learners }) => learners,
  ({ name, executed, learned, log }) => {
    const known = new Set(learned.map(({ slot }) => slot));
    for (let slot = 0; slot < executed; slot++)
      if (!known.has(slot))
        return violation(`${name} has executed up to slot ${executed - 1}, but does not know slot ${slot}`, {
          learned,
        });
    const early = log.find(({ slot }, at) => slot >= executed || slot <= (log[at - 1]?.slot ?? -1));
    if (early === undefined) return undefined;
    return violation(`${name} has executed ${early.request} of slot ${early.slot} out of order`, { log });
  },
  { about: "A slot is executed only after all earlier slots.", source: "lecture: pipelining" },
);
