/**
 * GC safety: a snapshot holds the state after the slots that it covers, and only such slots are discarded.
 *
 * For each node, the history keeps where its snapshot ends (`covered`) and where its log begins (`kept`).
 */
import { always } from "synod";
import type { Breach, DiscardedFact, SnapshotFact } from "../state-machine/facts.ts";
import { addClaim, getSlot, type MachineHistory, setSlot } from "../state-machine/history.ts";
import { getHistory, type ObservedMachine } from "../state-machine/observed.ts";
import type { MachineSettings } from "../state-machine/options.ts";
import { listSlots } from "../state-machine/sequential.ts";
import { findStateDifference, isResultOfDuplicates } from "../state-machine/states.ts";
import {
  type GuaranteeCheck,
  type GuaranteeContext,
  listStorageFacts,
  toViolation,
  warnOfUnknownLog,
} from "./guarantee.ts";
import { findUndecidedSlot } from "./in-order-execution.ts";
import { findMissingQuorum, recordBreach } from "./reporting.ts";

// ---- A snapshot holds the right state

/** Compares a snapshot with the state after the slots that it covers. Returns undefined until those are known. */
export function checkSnapshot(
  history: MachineHistory,
  fact: SnapshotFact,
  node: string,
  { settings, machine }: GuaranteeContext,
): MachineHistory | undefined {
  if (fact.next > machine.findFirstUnknownSlot(history)) return undefined;
  const claim = { node, fact, slots: listSlots(settings.firstSlot, fact.next) };
  const difference = findStateDifference(machine, history, claim);
  if (difference === undefined) return history;
  // A faithful snapshot of a replica that executes duplicates is no fault of garbage collection.
  const kind = isResultOfDuplicates(machine, history, claim) ? "executed-duplicates" : "wrong-snapshot";
  return recordBreach(history, kind, difference, settings);
}

/** Remembers which slots the snapshot of a node covers. Its state becomes a claim. */
export function observeSnapshot(
  history: MachineHistory,
  fact: SnapshotFact,
  node: string,
  settings: MachineSettings,
): MachineHistory {
  const { type, next } = fact;
  const { snapshots, replicas } = settings;
  const newest = type === "restored" ? next : Math.max(next, getSlot(history.covered, node, settings));
  const covered = setSlot(history.covered, node, newest, settings);
  const coveredByMajority = snapshots === "majority" ? [...covered.values()].sort((a, b) => b - a)[replicas >> 1] : 0;
  const released = Math.max(history.released, coveredByMajority ?? 0);
  return addClaim({ ...history, covered, released }, { node, fact });
}

// ---- Only covered slots are discarded

const MISSING_SNAPSHOT_HINT =
  "a node must keep its votes and entries until a snapshot covers them. Only if it does, " +
  'record `restored` for one that it has installed, or `replaced` if it has lost its disk, or pass snapshots: "any" if it relies on others';

/** Finds a node that has discarded a slot without the snapshots that the option `snapshots` requires. */
function findUncoveredSlot({ kept, covered, released }: MachineHistory, settings: MachineSettings): Breach | undefined {
  const { snapshots } = settings;
  const describeGap = (node: string, before: number) => {
    if (snapshots === "own" && !covered.has(node)) return `but has no snapshot; ${MISSING_SNAPSHOT_HINT}`;
    if (snapshots === "own")
      return before > getSlot(covered, node, settings) && "which its own snapshot does not cover";
    if ([...covered.values()].every((end) => end < before)) return "which no snapshot covers";
    return snapshots === "majority" && before > released && "which the snapshots of no majority have covered";
  };
  // Of several nodes, the first by name is reported, since equal histories must give the same message.
  let node: string | undefined;
  for (const [each, before] of kept) if (describeGap(each, before) && (node === undefined || each < node)) node = each;
  if (node === undefined) return undefined;
  const before = getSlot(kept, node, settings);
  const message = `${node} has discarded slot ${before - 1}, ${describeGap(node, before)}`;
  return { message, earlier: [{ type: "discarded", before, by: node }], node, slot: before - 1 };
}

/** Remembers where the log of a node now begins. */
export function observeDiscard(
  history: MachineHistory,
  fact: DiscardedFact,
  node: string,
  settings: MachineSettings,
): MachineHistory {
  if (fact.before <= getSlot(history.kept, node, settings)) return history;
  return { ...history, kept: setSlot(history.kept, node, fact.before, settings) };
}

/** Forgets the snapshot of a node that has lost its disk, and what it had discarded. */
export function forgetDisk(history: MachineHistory, node: string, settings: MachineSettings): MachineHistory {
  const reset = (slots: MachineHistory["kept"]) => setSlot(slots, node, settings.firstSlot, settings);
  return { ...history, covered: reset(history.covered), kept: reset(history.kept) };
}

// ---- The property

export function defineGcSafety(context: GuaranteeContext): GuaranteeCheck {
  const { settings, mayBeEmpty } = context;
  const findBreach = (history: MachineHistory) =>
    history.broken["gc-safety"] ??
    findUncoveredSlot(history, settings) ??
    findMissingQuorum(history, "gc-safety", settings) ??
    findUndecidedSlot(history, "gc-safety", context);
  const check = (state: ObservedMachine) => {
    const history = getHistory(state);
    warnOfUnknownLog(history, context);
    return toViolation(findBreach(history));
  };
  const about = "A snapshot holds the state after the slots that it covers, and only such slots are discarded.";
  return {
    invariant: always("gc-safety", check, { about, mayBeEmpty }),
    findBreach,
    shows: ["executed", "snapshotted", "restored", "discarded", "replaced", ...listStorageFacts(settings)],
    witness: {
      name: "a-slot-is-discarded",
      needs: "discarded",
      isOutOfReach: settings.slots < (settings.slotsToDiscard ?? 1),
      isReached: ({ kept }) => kept.size > 0,
    },
  };
}
