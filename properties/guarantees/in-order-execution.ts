/**
 * In-order execution: a replica executes decided slots only, one after another.
 *
 * The history keeps the next slot of each replica. Only a snapshot or the loss of its disk may move it elsewhere.
 */
import { always } from "synod";
import type { Breach, ExecutedFact } from "../state-machine/facts.ts";
import { addClaim, getSlot, type MachineClaim, type MachineHistory, setSlot } from "../state-machine/history.ts";
import { getHistory, type ObservedMachine } from "../state-machine/observed.ts";
import type { Guarantee, MachineSettings } from "../state-machine/options.ts";
import { type DecidedLog, listSlots } from "../state-machine/sequential.ts";
import { type GuaranteeCheck, type GuaranteeContext, toViolation } from "./guarantee.ts";
import { lacksCommand } from "./integrity.ts";
import { findReporter, recordBreach } from "./reporting.ts";

// ---- One slot after another

/** Checks that a replica has executed its next slot. */
export function observeExecution(
  before: MachineHistory,
  fact: ExecutedFact,
  node: string,
  settings: MachineSettings,
): MachineHistory {
  const { slot, first = slot } = fact;
  const expected = getSlot(before.next, node, settings);
  const history = advanceReplica(before, fact, node, expected, settings);
  if (first === expected) return history;
  const hints = suggestMissingFact(before, first, expected);
  const message = [`${node} executed slot ${first}, but its next slot was ${expected}`, ...hints].join("; ");
  const earlier = [{ type: "executed", slot: first < expected ? first : expected - 1, by: node }];
  return recordBreach(history, "out-of-order", { message, earlier, node, slot: first }, settings);
}

/** Moves a replica past the slots that it has executed. Its new state becomes a claim. */
function advanceReplica(
  before: MachineHistory,
  fact: ExecutedFact,
  node: string,
  expected: number,
  settings: MachineSettings,
): MachineHistory {
  const { slot, first = slot } = fact;
  const moved = { ...before, next: setSlot(before.next, node, slot + 1, settings) };
  const earlier = before.orders?.get(node);
  if (first === expected && earlier === undefined) return addClaim(moved, { node, fact });
  // The other guarantees still apply to a replica that is out of order.
  const done = earlier ?? listSlots(settings.firstSlot, expected);
  const order = [...new Set([...done, ...listSlots(first, slot + 1)])];
  return addClaim({ ...moved, orders: new Map(before.orders).set(node, order) }, { node, fact, order });
}

/** Returns a hint, if any, since a replica that seems to be out of order may only have left out a fact. */
function suggestMissingFact({ next, decided }: MachineHistory, first: number, expected: number): string[] {
  const restored = `record({ type: "restored", next: ${first}, state })`;
  if (first < expected) return [`if it has restarted, it must ${restored}`];
  const before = [...decided].flatMap(([slot, ids]) => (slot < expected ? ids : []));
  if (decided.get(expected)?.every((id) => before.includes(id)))
    return ["a no-op or a duplicate must be recorded as executed too"];
  if ([...next.values()].some((slot) => slot >= first))
    return [`if it got its state from another node, it must ${restored}`];
  return first === 1 && decided.has(1) && !decided.has(0) ? ["if slots begin with 1, pass firstSlot: 1"] : [];
}

/** Lets a replica continue in the order of the log, at slot `next`. */
export function resumeAt(
  { orders = new Map(), ...history }: MachineHistory,
  node: string,
  next: number,
  settings: MachineSettings,
): MachineHistory {
  const others = new Map([...orders].filter(([each]) => each !== node));
  return { ...history, next: setSlot(history.next, node, next, settings), ...(others.size > 0 && { orders: others }) };
}

// ---- Decided slots only

const LATE_DECISION_HINT =
  "; if a node records `decided` in a later step, pass lateDecisions: true, which excuses a slot that is never decided";

/** Finds an execution or a snapshot whose slot is undecided at the end of a step, if this guarantee reports it. */
export function findUndecidedSlot(
  history: MachineHistory,
  guarantee: Guarantee,
  { settings, machine }: GuaranteeContext,
): Breach | undefined {
  const isOfGuarantee = ({ fact }: MachineClaim) =>
    fact.type !== "answered" &&
    guarantee === findReporter(fact.type === "executed" ? "undecided-execution" : "undecided-snapshot", settings);
  const claim = history.waiting.find(isOfGuarantee);
  if (claim === undefined || settings.lateDecisions || lacksCommand(history, settings)) return undefined;
  const { node, fact, order } = claim;
  const slot = order?.find((each) => !history.decided.has(each)) ?? machine.findFirstUnknownSlot(history);
  const action = fact.type === "executed" ? "executed" : `${fact.type} a state that covers`;
  const hint = history.decided.has(slot) ? "" : LATE_DECISION_HINT;
  return { message: `${node} ${action} slot ${slot}, which ${describeOpenSlot(history, slot)}${hint}`, node, slot };
}

/** Says why the outcome of a slot is unknown. With the option `refusals`, it takes an execution to determine it. */
export const describeOpenSlot = ({ decided }: DecidedLog, slot: number) =>
  decided.has(slot) ? "is not executed by any replica" : "is not decided";

// ---- The property

export function defineInOrderExecution(context: GuaranteeContext): GuaranteeCheck {
  const { settings, mayBeEmpty } = context;
  const findBreach = (history: MachineHistory) =>
    history.broken["in-order-execution"] ?? findUndecidedSlot(history, "in-order-execution", context);
  const check = (state: ObservedMachine) => toViolation(findBreach(getHistory(state)));
  const about = "A replica executes decided slots only, one after another.";
  return {
    invariant: always("in-order-execution", check, { about, mayBeEmpty }),
    findBreach,
    shows: ["decided", "executed", "restored", "replaced"],
    witness: {
      name: "two-slots-are-executed",
      needs: "executed",
      isOutOfReach: settings.slots < 2,
      isReached: ({ hasExecutedTwo }) => hasExecutedTwo,
    },
  };
}
