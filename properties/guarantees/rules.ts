/**
 * Updates the history (../state-machine/history.ts) with a fact that a node has recorded, by passing the fact to the
 * guarantees that it concerns. A violation that one fact shows is stored in `history.broken`. Rules that relate
 * different kinds of facts are evaluated at the end of a step instead, so their order within it does not matter.
 */
import type { Crash } from "synod";
import type { AnyFact } from "../state-machine/facts.ts";
import { addClaim, type MachineClaim, type MachineHistory, NO_FACTS } from "../state-machine/history.ts";
import type { MachineSettings } from "../state-machine/options.ts";
import { NO_READS } from "../state-machine/reads.ts";
import { applyCrashToStorage, applyFactToStorage, NO_STORAGE } from "../state-machine/storage.ts";
import { checkExecutedContent, checkRefusals, observeDecision } from "./agreement.ts";
import { checkReply, checkState } from "./exactly-once.ts";
import { checkSnapshot, forgetDisk, observeDiscard, observeSnapshot } from "./gc-safety.ts";
import type { GuaranteeContext } from "./guarantee.ts";
import { observeExecution, resumeAt } from "./in-order-execution.ts";
import { lacksCommand, observeClient, observeSubmission } from "./integrity.ts";
import { beginRead, checkRead, endRead } from "./no-stale-reads.ts";

export function createHistory(settings: MachineSettings): MachineHistory {
  return {
    ...NO_FACTS,
    ...(settings.refusals && { refused: new Map() }),
    ...(settings.reads && { reads: NO_READS }),
    ...(settings.quorum > 0 && { storage: NO_STORAGE }),
  };
}

export function applyFact(
  before: MachineHistory,
  fact: AnyFact,
  node: string,
  context: GuaranteeContext,
): MachineHistory {
  const { settings } = context;
  const history = checkWaitingClaims(dispatchFact(before, fact, node, context), context);
  if (history.storage === undefined) return history;
  return { ...history, storage: applyFactToStorage(history.storage, fact, node, history.decided, settings) };
}

export function applyCrash(
  history: MachineHistory,
  crash: Crash,
  node: string,
  settings: MachineSettings,
): MachineHistory {
  const { storage, decided } = history;
  if (storage === undefined) return history;
  return { ...history, storage: applyCrashToStorage(storage, crash, node, decided, settings) };
}

function dispatchFact(history: MachineHistory, fact: AnyFact, node: string, context: GuaranteeContext): MachineHistory {
  const { settings } = context;
  switch (fact.type) {
    case "submitted":
      return beginRead(observeClient(observeSubmission(history, fact, node), fact, node, context), fact);
    case "decided":
      return observeDecision(history, fact, node, settings);
    case "executed":
      return observeExecution(history, fact, node, settings);
    case "answered":
      return endRead(history, fact, node) ?? addClaim(history, { node, fact });
    case "snapshotted":
      return observeSnapshot(history, fact, node, settings);
    case "restored":
      return observeSnapshot(resumeAt(history, node, fact.next, settings), fact, node, settings);
    case "discarded":
      return observeDiscard(history, fact, node, settings);
    case "replaced":
      return forgetDisk(resumeAt(history, node, settings.firstSlot, settings), node, settings);
    case "stored":
    case "truncated":
      return history;
  }
}

/** Checks the waiting claims for which enough of the log is known. Checking one can make another ready. */
function checkWaitingClaims(history: MachineHistory, context: GuaranteeContext): MachineHistory {
  if (history.waiting.length === 0 || lacksCommand(history, context.settings)) return history;
  for (const claim of history.waiting) {
    const waiting = history.waiting.filter((each) => each !== claim);
    const checked = checkClaim({ ...history, waiting }, claim, context);
    if (checked !== undefined) return checkWaitingClaims(checked, context);
  }
  return history;
}

/** Compares a claim with the sequential machine. Returns undefined if it must wait. */
function checkClaim(
  history: MachineHistory,
  { node, fact, read, order }: MachineClaim,
  context: GuaranteeContext,
): MachineHistory | undefined {
  const { settings, machine } = context;
  switch (fact.type) {
    case "answered":
      return read === undefined ? checkReply(history, fact, node, context) : checkRead(history, fact, read, machine);
    case "snapshotted":
    case "restored":
      return checkSnapshot(history, fact, node, context);
    case "executed": {
      const agreed = checkExecutedContent(checkRefusals(history, fact, node, context), fact, node, settings);
      const checked = checkState(agreed, fact, node, order, context);
      return checked !== undefined && fact.slot > settings.firstSlot ? { ...checked, hasExecutedTwo: true } : checked;
    }
  }
}
