/**
 * Implements the option `quorum` of `replicatedStateMachine`. It reconstructs each node's disk from the facts that the
 * node has recorded (`stored`, `truncated` and so on), and checks that enough nodes keep each decided log entry.
 *
 * A node may drop a decided entry if a quorum still has it: in Raft, a deposed leader can make a follower that was
 * not part of the majority overwrite a committed entry.
 *
 * If a node does not record its log again after a crash, Synod looks for each entry's id in the node's state. The entry
 * counts as kept if the id occurs as often as before the crash, and as lost if the id is gone and nothing else has
 * survived. If a quorum depends on any other case, you get the warning `unrecorded-log`, and no verdict.
 */
import { type Crash, sameValue } from "synod";
import { type AnyFact, type Breach, formatContent, parseFact, toIds } from "./facts.ts";
import type { MachineSettings } from "./options.ts";
import type { DecidedLog } from "./sequential.ts";
import { createFateClassifier } from "./survival.ts";

type DecidedSlots = DecidedLog["decided"];

interface RecordedDisk {
  readonly entries: DecidedSlots;
  /** The entries that a crash may have erased. */
  readonly doubted: DecidedSlots;
  /** A crash may have left unrecorded entries in the slots before this one. */
  readonly unrecorded: number;
  /** The first slot after its snapshot. */
  readonly covered: number;
  /** It has left the slots before this one to the snapshots of others. They count as kept while one covers them. */
  readonly discarded: number;
  /** The disk that this one has replaced. */
  readonly former?: RecordedDisk;
}

export interface RecordedStorage {
  readonly disks: ReadonlyMap<string, RecordedDisk>;
  /** The node that has dropped each decided entry which now lacks a quorum. */
  readonly droppedBy: ReadonlyMap<number, string>;
}

export const NO_STORAGE: RecordedStorage = { disks: new Map(), droppedBy: new Map() };

const EMPTY_DISK: RecordedDisk = { entries: new Map(), doubted: new Map(), unrecorded: 0, covered: 0, discarded: 0 };
const ALL_SLOTS = Number.MAX_SAFE_INTEGER;

function applyFactToDisk(disk: RecordedDisk, fact: AnyFact, { snapshots, firstSlot }: MachineSettings): RecordedDisk {
  const keepSlots = (stays: (slot: number) => boolean): RecordedDisk => ({
    ...disk,
    entries: new Map([...disk.entries].filter(([slot]) => stays(slot))),
    doubted: new Map([...disk.doubted].filter(([slot]) => stays(slot))),
  });
  switch (fact.type) {
    case "stored":
      return {
        ...keepSlots((slot) => slot !== fact.slot),
        entries: new Map(disk.entries).set(fact.slot, toIds(fact.id)),
      };
    case "truncated": {
      const unrecorded = fact.from === firstSlot ? 0 : Math.min(disk.unrecorded, fact.from);
      return { ...keepSlots((slot) => slot < fact.from), unrecorded };
    }
    case "snapshotted":
      return { ...disk, covered: Math.max(disk.covered, fact.next) };
    case "restored":
      return { ...disk, covered: fact.next };
    case "discarded": {
      const discarded = snapshots === "own" ? 0 : Math.max(disk.discarded, fact.before);
      return { ...keepSlots((slot) => slot >= fact.before), discarded };
    }
    case "replaced": {
      const { former, ...own } = disk;
      return sameValue(own, EMPTY_DISK) ? disk : { ...EMPTY_DISK, former: disk };
    }
    default:
      return disk;
  }
}

/** Returns what a crash leaves of a disk. `pending` are the facts that the interrupted step had yet to record. */
function applyCrashToDisk(disk: RecordedDisk, crash: Crash, pending: readonly AnyFact[]): RecordedDisk {
  const entries = new Map<number, readonly string[]>();
  const doubted = new Map(disk.doubted);
  const getFate = createFateClassifier(crash.before, crash);
  for (const [slot, ids] of disk.entries) {
    const fate = getFate(ids);
    if (fate !== "lost") (fate === "kept" ? entries : doubted).set(slot, ids);
  }
  if (crash.isBlank) return { ...disk, entries, doubted, unrecorded: 0 };
  if (!crash.hasUnsyncedWrites) return { ...disk, entries, doubted };
  const getPendingFate = createFateClassifier([crash.interrupted?.state], crash);
  for (const fact of pending)
    if (fact.type === "stored" && getPendingFate(toIds(fact.id)) === "kept") entries.set(fact.slot, toIds(fact.id));
  return { ...disk, entries, doubted, unrecorded: ALL_SLOTS };
}

/** A violation counts every node that possibly keeps an entry, and a pass only those that certainly do. */
type Certainty = "possibly" | "certainly";

/** Returns the nodes that keep the decided entry of a slot, in their log or in a snapshot. */
function listKeepers(
  disks: RecordedStorage["disks"],
  decided: DecidedSlots,
  slot: number,
  certainty: Certainty = "possibly",
): string[] {
  const covers = ({ covered, former }: RecordedDisk): boolean =>
    slot < covered || (former !== undefined && covers(former));
  const keeps = ({ entries, doubted, unrecorded, covered, discarded, former }: RecordedDisk): boolean =>
    (certainty === "possibly" && (slot < unrecorded || sameValue(doubted.get(slot), decided.get(slot)))) ||
    slot < covered ||
    (slot < discarded && disks.values().some(covers)) ||
    sameValue(entries.get(slot), decided.get(slot)) ||
    (former !== undefined && keeps(former));
  return [...disks].flatMap(([node, disk]) => (keeps(disk) ? [node] : [])).sort();
}

export function applyFactToStorage(
  storage: RecordedStorage,
  fact: AnyFact,
  node: string,
  decided: DecidedSlots,
  settings: MachineSettings,
): RecordedStorage {
  return updateDisk(storage, node, (disk) => applyFactToDisk(disk, fact, settings), decided, settings);
}

export function applyCrashToStorage(
  storage: RecordedStorage,
  crash: Crash,
  node: string,
  decided: DecidedSlots,
  settings: MachineSettings,
): RecordedStorage {
  const pending = crash.interrupted?.events.flatMap((event) => parseFact(event, node, settings) ?? []) ?? [];
  return updateDisk(storage, node, (disk) => applyCrashToDisk(disk, crash, pending), decided, settings);
}

/** Changes the disk of a node, and blames that node for each decided entry that thereby loses its quorum. */
function updateDisk(
  storage: RecordedStorage,
  node: string,
  change: (disk: RecordedDisk) => RecordedDisk,
  decided: DecidedSlots,
  settings: MachineSettings,
): RecordedStorage {
  const before = storage.disks.get(node) ?? EMPTY_DISK;
  const after = change(before);
  if (sameValue(after, before)) return storage;
  const disks = new Map(storage.disks).set(node, after);
  if (sameValue(after, EMPTY_DISK)) disks.delete(node);
  const droppedBy = new Map<number, string>();
  for (const slot of decided.keys()) {
    const keepers = listKeepers(disks, decided, slot);
    const hasDropped = keepers.length < listKeepers(storage.disks, decided, slot).length;
    const culprit = hasDropped ? node : storage.droppedBy.get(slot);
    if (culprit !== undefined && keepers.length < settings.quorum) droppedBy.set(slot, culprit);
  }
  return { disks, droppedBy };
}

/** Describes who keeps each decided entry that lacks a quorum, in the order of the slots. */
function listQuorumShortages({ disks, droppedBy }: RecordedStorage, decided: DecidedSlots, quorum: number) {
  return [...decided]
    .sort(([a], [b]) => a - b)
    .map(([slot, ids]) => ({ slot, entry: formatContent(ids), keepers: listKeepers(disks, decided, slot) }))
    .filter(({ keepers }) => keepers.length < quorum)
    .map(({ slot, entry, keepers }) => {
      const kept = keepers.length === 0 ? "no node keeps it" : `it is kept only by ${keepers.join(", ")}`;
      return {
        slot,
        entry,
        node: droppedBy.get(slot),
        left: `${kept}, and \`quorum\` assumes ${quorum} \`stored\` copies`,
      };
    });
}

/** Returns a decided entry that has lost its quorum because a node has dropped it. */
export function findDroppedEntry(storage: RecordedStorage, decided: DecidedSlots, quorum: number): Breach | undefined {
  const lost = listQuorumShortages(storage, decided, quorum).find(({ node }) => node !== undefined);
  if (lost === undefined) return undefined;
  const { node, slot, entry, left } = lost;
  const message = `${node} has dropped ${entry}, which is decided in slot ${slot}, so ${left}`;
  return { message, earlier: [{ type: "decided", slot }], node, slot };
}

/** Returns an entry that lacked a quorum when it was decided, perhaps because a node had dropped it before. */
export function findUnstoredEntry(storage: RecordedStorage, decided: DecidedSlots, quorum: number): Breach | undefined {
  const unstored = listQuorumShortages(storage, decided, quorum).find(({ node }) => node === undefined);
  if (unstored === undefined) return undefined;
  const { slot, entry, left } = unstored;
  return { message: `${entry} is decided in slot ${slot}, but ${left}`, slot };
}

/** Returns whether the quorum of a decided entry depends on what a crash has left of some log. */
export function isQuorumUncertain({ disks }: RecordedStorage, decided: DecidedSlots, quorum: number): boolean {
  const hasQuorum = (slot: number, certainty: Certainty) =>
    listKeepers(disks, decided, slot, certainty).length >= quorum;
  return [...decided.keys()].some((slot) => !hasQuorum(slot, "certainly") && hasQuorum(slot, "possibly"));
}
