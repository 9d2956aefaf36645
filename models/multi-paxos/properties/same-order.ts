/**
 * Of any two learners' logs, one is a prefix of the other. This is the defining property of a replicated state machine.
 * Agreeing on decisions would be useless without it.
 */
import { alwaysEach, violation } from "synod";
import { pairsOf } from "../../../properties/shared/pairs.ts";
import type { Logger } from "../../replicated-log/properties/logger.ts";

/** Invariant: of any two logs of executed requests, one is a prefix of the other. */
export const logsArePrefixes = alwaysEach<{ readonly learners: readonly Logger[] }, readonly [Logger, Logger]>(
  "logs-are-prefixes",
  ({ learners }) => pairsOf(learners),
  ([one, other]) => {
    const { log } = one;
    const otherLog = other.log;
    for (const [position, entry] of log.entries()) {
      const its = otherLog[position];
      if (its === undefined) return undefined;
      if (its.request === entry.request && its.slot === entry.slot) continue;
      return violation(`${executionText(one.name, entry)}, but ${executionText(other.name, its)}`, { log, otherLog });
    }
    return undefined;
  },
  { about: "Of any two logs of executed requests, one is a prefix of the other.", source: "lecture: pipelining" },
);

function executionText(name: string, { slot, request }: Logger["log"][number]): string {
  return `${name} has executed ${request} from slot ${slot}`;
}
