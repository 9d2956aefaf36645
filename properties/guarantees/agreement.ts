/**
 * Agreement: all nodes decide the same in each slot, and no decision changes.
 *
 * The history keeps the first decision of each slot, and every later decision or execution is compared with it.
 */
import { always, sameValue } from "synod";
import {
  type Breach,
  type DecidedFact,
  type ExecutedFact,
  formatContent,
  type SlotContent,
  toIds,
} from "../state-machine/facts.ts";
import type { MachineHistory } from "../state-machine/history.ts";
import { getHistory, type ObservedMachine } from "../state-machine/observed.ts";
import type { MachineSettings } from "../state-machine/options.ts";
import { listSlots } from "../state-machine/sequential.ts";
import { formatId } from "../state-machine/text.ts";
import {
  type GuaranteeCheck,
  type GuaranteeContext,
  listStorageFacts,
  toViolation,
  warnOfUnknownLog,
} from "./guarantee.ts";
import { findMissingQuorum, recordBreach } from "./reporting.ts";

/** Remembers the first decision of a slot, and compares a later one with it. */
export function observeDecision(
  history: MachineHistory,
  { slot, id }: DecidedFact,
  node: string,
  settings: MachineSettings,
): MachineHistory {
  const firstDecision = history.decided.get(slot);
  if (firstDecision === undefined) return { ...history, decided: new Map(history.decided).set(slot, toIds(id)) };
  return recordBreach(history, "conflict", findConflict(node, "decided", slot, id, firstDecision), settings);
}

/** Checks that a replica has executed what was decided, if it says what it has executed. */
export function checkExecutedContent(
  history: MachineHistory,
  { slot, id }: ExecutedFact,
  node: string,
  settings: MachineSettings,
): MachineHistory {
  const conflict = id === undefined ? undefined : findConflict(node, "executed", slot, id, history.decided.get(slot));
  return recordBreach(history, "conflict", conflict, settings);
}

/** Returns a violation if a node takes a slot to hold something other than `held`. */
function findConflict(
  node: string,
  verb: string,
  slot: number,
  content: SlotContent,
  held: readonly string[] | undefined,
): Breach | undefined {
  const ids = toIds(content);
  if (held === undefined || sameValue(held, ids)) return undefined;
  return {
    message: `${node} ${verb} ${formatContent(ids)} in slot ${slot}, which already holds ${formatContent(held)}`,
    earlier: [{ type: "decided", slot }],
    node,
    slot,
  };
}

/** Finds an execution that still waits for other slots, but already contradicts a decision or another execution. */
function findWaitingConflict({ waiting, decided }: MachineHistory): Breach | undefined {
  if (waiting.length === 0) return undefined;
  const contents = new Map(decided);
  for (const { node, fact } of waiting) {
    if (fact.type !== "executed" || fact.id === undefined) continue;
    const conflict = findConflict(node, "executed", fact.slot, fact.id, contents.get(fact.slot));
    if (conflict !== undefined) return conflict;
    contents.set(fact.slot, toIds(fact.id));
  }
  return undefined;
}

/**
 * With the option `refusals`: checks that the replicas refuse the same requests. The first one to execute a slot
 * determines which those are.
 */
export function checkRefusals(
  before: MachineHistory,
  fact: ExecutedFact,
  node: string,
  { settings, machine }: GuaranteeContext,
): MachineHistory {
  const { slot: last, first = last, refused: listed = [] } = fact;
  const slots = listSlots(first, last + 1);
  if (before.refused === undefined || !slots.every((slot) => before.decided.has(slot))) return before;
  const getDecidedIds = (slot: number) => before.decided.get(slot) ?? [];
  const listRefusedIds = (slot: number) => getDecidedIds(slot).filter((id) => listed.includes(id));
  const refused = new Map([...slots.map((slot) => [slot, listRefusedIds(slot)] as const), ...before.refused]);
  const history = { ...before, refused };
  const undecidedId = listed.find((id) => !slots.flatMap(getDecidedIds).includes(id));
  if (undecidedId !== undefined) {
    const message = `${node} refused request ${formatId(undecidedId)} in slot ${last}, which holds ${formatContent(getDecidedIds(last))}`;
    return recordBreach(history, "conflict", { message, node, slot: last }, settings);
  }
  const { executions } = machine.run(history);
  for (const slot of slots)
    for (const id of getDecidedIds(slot)) {
      const isDuplicate = executions.some((each) => each.id === id && each.slot < slot);
      if (isDuplicate || listed.includes(id) === refused.get(slot)?.includes(id)) continue;
      const [ownVerb, otherVerb] = listed.includes(id) ? ["refused", "executed"] : ["executed", "refused"];
      const message = `${node} ${ownVerb} request ${formatId(id)} in slot ${slot}, where it has already been ${otherVerb}`;
      const earlier = [{ type: "executed", slot }];
      return recordBreach(history, "conflict", { message, earlier, node, slot }, settings);
    }
  return history;
}

// ---- The property

export function defineAgreement(context: GuaranteeContext): GuaranteeCheck {
  const { settings, mayBeEmpty } = context;
  const findBreach = (history: MachineHistory) =>
    history.broken.agreement ?? findMissingQuorum(history, "agreement", settings) ?? findWaitingConflict(history);
  const check = (state: ObservedMachine) => {
    const history = getHistory(state);
    warnOfUnknownLog(history, context);
    return toViolation(findBreach(history));
  };
  const about = "All nodes decide the same in each slot, and no decision changes.";
  return {
    invariant: always("agreement", check, { about, mayBeEmpty }),
    findBreach,
    shows: ["decided", "executed", ...listStorageFacts(settings)],
    witness: { name: "a-slot-is-decided", needs: "decided", isReached: ({ decided }) => decided.size > 0 },
  };
}
