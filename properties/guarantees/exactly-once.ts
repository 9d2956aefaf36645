/**
 * Exactly-once replies: every state and reply results from executing each decided request once.
 *
 * Each recorded state or reply is compared with a single machine that executes the log and skips the duplicates. It
 * waits in the history until enough of the log is decided, which for a reply must be by the end of its step, unless
 * `mayWait` says otherwise.
 */
import { always, endsOnlyWhen, type Property, sameValue } from "synod";
import type { AnsweredFact, AnyFact, Breach, ExecutedFact } from "../state-machine/facts.ts";
import type { MachineClaim, MachineHistory } from "../state-machine/history.ts";
import { getHistory, type ObservedMachine } from "../state-machine/observed.ts";
import type { MachineSettings } from "../state-machine/options.ts";
import { findRead } from "../state-machine/reads.ts";
import { isSlotKnown, listSlots } from "../state-machine/sequential.ts";
import { findStateDifference, isResultOfDuplicates } from "../state-machine/states.ts";
import { formatId, formatValue } from "../state-machine/text.ts";
import { type GuaranteeCheck, type GuaranteeContext, toViolation } from "./guarantee.ts";
import { describeOpenSlot } from "./in-order-execution.ts";
import { lacksCommand } from "./integrity.ts";
import { ReadCheck, raiseReadFloor } from "./no-stale-reads.ts";
import { recordBreach } from "./reporting.ts";

// ---- Replies and states are those of the single machine

/** Compares a reply with that of the first execution of its request. Returns undefined if there is none yet. */
export function checkReply(
  history: MachineHistory,
  { id, reply }: AnsweredFact,
  node: string,
  { settings, machine }: GuaranteeContext,
): MachineHistory | undefined {
  const { executions } = machine.run(history);
  const execution = executions.find((each) => each.id === id);
  if (execution === undefined) return undefined;
  const observed = raiseReadFloor(history, id, executions.indexOf(execution) + 1);
  if (sameValue(reply, execution.reply)) return { ...observed, hasAnswered: true };
  const { slot } = execution;
  const message = `${node} got the reply ${formatValue(reply)} to request ${formatId(id)}, whose execution in slot ${slot} returns ${formatValue(execution.reply)}`;
  return recordBreach(observed, "wrong-reply", { message, earlier: [{ type: "executed", slot }], slot }, settings);
}

/**
 * Compares the state of a replica with that of the single machine. Returns undefined if too little of the log is known.
 * A replica that is out of order may have the state of its own `order`, or that of the log up to this slot.
 */
export function checkState(
  history: MachineHistory,
  fact: ExecutedFact,
  node: string,
  order: MachineClaim["order"],
  { settings, machine }: GuaranteeContext,
): MachineHistory | undefined {
  const inOrder = listSlots(settings.firstSlot, fact.slot + 1);
  const areKnown = (slots: readonly number[]) => slots.every((each) => isSlotKnown(history, each));
  const orders = order === undefined ? [inOrder] : [inOrder, order];
  const claims = orders.filter(areKnown).map((slots) => ({ node, fact, slots }));
  const differences = claims.map((claim) => findStateDifference(machine, history, claim));
  if (differences.includes(undefined)) return history;
  // The replica's own order must be known before its state is called wrong. With late decisions, both must be.
  const required = settings.lateDecisions ? orders : [order ?? inOrder];
  if (!required.every(areKnown)) return undefined;
  const hasDuplicates = claims.some((claim) => isResultOfDuplicates(machine, history, claim));
  return recordBreach(history, hasDuplicates ? "executed-duplicates" : "wrong-state", differences[0], settings);
}

// ---- A reply that the log does not confirm by the end of its step

function findOverdueReply(history: MachineHistory, context: GuaranteeContext): Breach | undefined {
  for (const { node, fact, read } of history.waiting)
    if (fact.type === "answered" && !mayWait(findObstacle(history, fact, read, context), context.settings))
      return explainReply(history, fact, node, read, context);
  return undefined;
}

/** Why the log does not confirm a reply. */
type ReplyObstacle = "unsubmitted" | "missing-command" | "impossible-read" | "undecided";

function mayWait(obstacle: ReplyObstacle, { lateDecisions }: MachineSettings): boolean {
  switch (obstacle) {
    // No later decision can make the reply right.
    case "unsubmitted":
    case "impossible-read":
      return false;
    // The program cannot compute the right reply, and integrity reports why.
    case "missing-command":
      return true;
    case "undecided":
      return lateDecisions;
  }
}

function findObstacle(
  history: MachineHistory,
  fact: AnsweredFact,
  read: MachineClaim["read"],
  { settings, machine }: GuaranteeContext,
): ReplyObstacle {
  // Without clients nothing is known of the requests, so any of them may still be decided.
  if (!settings.hasClients) return "undecided";
  if (!history.submitted.has(fact.id)) return "unsubmitted";
  if (lacksCommand(history, settings)) return "missing-command";
  const isRead = (id: string) => findRead(history.reads, id) !== undefined;
  const isImpossible = read !== undefined && new ReadCheck(machine, history, read, fact).isHopeless(isRead);
  return isImpossible ? "impossible-read" : "undecided";
}

/** Says why the log does not confirm a reply. */
function explainReply(
  history: MachineHistory,
  fact: AnsweredFact,
  node: string,
  read: MachineClaim["read"],
  { settings, machine }: GuaranteeContext,
): Breach {
  if (read !== undefined) return new ReadCheck(machine, history, read, fact).describeBreach(node);
  const reply = `${node} got a reply to request ${formatId(fact.id)}, which`;
  if (settings.hasClients && !history.submitted.has(fact.id)) return { message: `${reply} no client has submitted` };
  const refusals = [...(history.refused ?? [])].flatMap(([each, ids]) => (ids.includes(fact.id) ? [each] : []));
  if (refusals.length > 0) {
    const last = Math.max(...refusals);
    const message = `${reply} was refused in slot ${last}; record \`answered\` only for a reply that reports success`;
    return { message, earlier: [{ type: "executed", slot: last }], slot: last };
  }
  const slot = machine.findFirstUnknownSlot(history);
  const reason = `slot ${slot} ${describeOpenSlot(history, slot)}${suggestFactForReply(history, settings)}`;
  return { message: `${reply} cannot have been executed: ${reason}`, slot };
}

function suggestFactForReply(history: MachineHistory, settings: MachineSettings): string {
  if (hasUndecidedExecution(history))
    return "; if it is certain to be decided, record `decided` in the step that makes it so";
  if (settings.isClientSupplied) return "";
  return "; if it is a read that takes no slot, record `submitted` with readOnly: true";
}

const hasUndecidedExecution = ({ waiting, next }: MachineHistory) =>
  waiting.some(({ node, fact }) => fact.type === "executed" && fact.slot < (next.get(node) ?? 0));

// ---- With the option `lateDecisions`, a claim may still wait at the end of a step

/** Finds two different states after the same slot. Whatever is decided later, only one of them can be right. */
function findDivergence({ waiting }: MachineHistory): Breach | undefined {
  const executions = waiting.flatMap(({ node, fact, order }) =>
    fact.type === "executed" && !order ? { ...fact, node } : [],
  );
  for (const { node, slot, state } of executions) {
    const first = executions.find((each) => each.slot === slot);
    if (first === undefined || sameValue(first.state, state)) continue;
    const message = `after slot ${slot}, ${node} has ${formatValue(state)}, but ${first.node} had ${formatValue(first.state)}`;
    return { message, earlier: [{ type: "executed", slot }], node, slot };
  }
  return undefined;
}

/** Returns whether a reply waits for its decision although no replica holds an execution that is ahead of the log. */
function hasEarlyReply(history: MachineHistory, settings: MachineSettings): boolean {
  const isWaiting = history.waiting.some(({ fact }) => fact.type === "answered");
  return isWaiting && !hasUndecidedExecution(history) && !lacksCommand(history, settings);
}

// ---- The property

const SHOWN_FACTS: readonly AnyFact["type"][] = ["decided", "executed", "answered", "restored"];

export const ANSWER_WITNESS = "a-request-is-answered";

const EARLY_REPLY_WARNING =
  "a reply is accepted before its request is decided, and no replica holds it, " +
  "so an endless run could lose it unseen [early-reply]";

export function defineExactlyOnce(context: GuaranteeContext): GuaranteeCheck {
  const { settings, warnings, mayBeEmpty } = context;
  const findBreach = (history: MachineHistory) =>
    history.broken["exactly-once"] ??
    findOverdueReply(history, context) ??
    (settings.lateDecisions ? findDivergence(history) : undefined);
  const check = (state: ObservedMachine) => {
    const history = getHistory(state);
    const breach = findBreach(history);
    if (breach === undefined && hasEarlyReply(history, settings)) warnings.add(EARLY_REPLY_WARNING);
    return toViolation(breach);
  };
  const about = "Every state and reply must result from executing each decided request once.";
  return {
    invariant: always("exactly-once", check, { about, mayBeEmpty }),
    findBreach,
    shows: settings.reads ? [...SHOWN_FACTS, "submitted"] : SHOWN_FACTS,
    witness: { name: ANSWER_WITNESS, needs: "answered", isReached: ({ hasAnswered }) => hasAnswered },
  };
}

/** Returns the property that no reply still waits for its decision when a run ends. */
export function defineExactlyOnceAtTheEnd(context: GuaranteeContext): Property<ObservedMachine> {
  const findBreach = (state: ObservedMachine) => findUnexplainedReply(getHistory(state), context);
  const ending = endsOnlyWhen("exactly-once-at-the-end", (state: ObservedMachine) => findBreach(state) === undefined, {
    about: "When a run ends, every answered request has been decided.",
    missing: (state) => toViolation(findBreach(state)),
    mayBeEmpty: context.mayBeEmpty,
  });
  return { ...ending, role: "guarantee", shows: SHOWN_FACTS };
}

function findUnexplainedReply(history: MachineHistory, context: GuaranteeContext): Breach | undefined {
  const reply = history.waiting.find(({ fact }) => fact.type === "answered");
  if (reply?.fact.type !== "answered" || lacksCommand(history, context.settings)) return undefined;
  return explainReply(history, reply.fact, reply.node, reply.read, context);
}
