/** Compares the state of a replica or a snapshot with that of the sequential machine, and explains a difference. */
import { sameValue } from "synod";
import { tryOrUndefined } from "../speculation.ts";
import type { Breach, ExecutedFact, SnapshotFact } from "./facts.ts";
import type { DecidedLog, ExecutionFilter, SequentialMachine } from "./sequential.ts";
import { formatId, formatValue } from "./text.ts";

/** A state, and the slots whose execution in this order must give it. */
export interface StateClaim {
  readonly node: string;
  readonly fact: ExecutedFact | SnapshotFact;
  readonly slots: readonly number[];
}

/** Returns whether a recorded state is the result of executing the requests that a filter chooses. */
function isResultOf(machine: SequentialMachine, log: DecidedLog, claim: StateClaim, choice: ExecutionFilter): boolean {
  const run = tryOrUndefined(() => machine.runSlots(log, claim.slots, choice));
  return run !== undefined && sameValue(claim.fact.state, run.state);
}

/** Returns whether a recorded state is the result of executing the duplicates too. */
export const isResultOfDuplicates = (machine: SequentialMachine, log: DecidedLog, claim: StateClaim): boolean =>
  isResultOf(machine, log, claim, () => true);

/**
 * Returns a violation if a recorded state differs from the expected one. To explain it, this tests whether executing
 * one request twice, or skipping one, would give the recorded state.
 */
export function findStateDifference(
  machine: SequentialMachine,
  log: DecidedLog,
  claim: StateClaim,
): Breach | undefined {
  const { node, fact, slots } = claim;
  const { state, executions } = machine.runSlots(log, slots);
  if (sameValue(fact.state, state)) return undefined;
  const isExplainedBy = (choice: ExecutionFilter) => isResultOf(machine, log, claim, choice);
  const states = `${formatValue(fact.state)} instead of ${formatValue(state)}`;
  if (fact.type !== "executed") {
    const message = `${node} ${fact.type} a wrong state for the slots before ${fact.next}: ${states}`;
    return { message, node, slot: slots.at(-1) };
  }
  for (let slot = fact.first ?? fact.slot; slot <= fact.slot; slot++)
    for (const id of log.decided.get(slot) ?? []) {
      const original = executions.find((each) => each.id === id)?.slot;
      if (isExplainedBy((each, at, isFirst) => isFirst || (each === id && at === slot)))
        return {
          message: `request ${formatId(id)} was executed in slots ${original} and ${slot}, so ${node} has ${states}`,
          earlier: [{ type: "executed", slot: original }],
          node,
          slot,
        };
      const hint = "if that is intended, record `executed` with the request in `refused`";
      if (isExplainedBy((each, _, isFirst) => isFirst && each !== id))
        return {
          message: `request ${formatId(id)} was not executed in slot ${slot}, so ${node} has ${states}; ${hint}`,
          node,
          slot,
        };
    }
  return {
    message: `after slot ${fact.slot}, ${node} has ${states}, the result of executing each decided request once`,
    earlier: [{ type: "decided", slot: fact.slot }],
    node,
    slot: fact.slot,
  };
}
