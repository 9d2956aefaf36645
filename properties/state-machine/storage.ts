/**
 * Which nodes keep each decided entry. A node may drop one if a quorum still has it: in Raft, a deposed leader can make
 * a follower that was not part of the majority overwrite a committed entry.
 */
import { sameValue } from "synod";
import { type AnyFact, type Breach, contentText, idsIn } from "./facts.ts";
import type { Settings } from "./options.ts";
import type { Log } from "./sequential.ts";

type Decisions = Log["decided"];

interface Disk {
  readonly entries: Decisions;
  /** The first slot after its snapshot. */
  readonly covered: number;
  /** It has discarded the slots before this one. They count as kept, because gc-safety requires a snapshot of them. */
  readonly discarded: number;
  /** The disk that this one has replaced. */
  readonly former?: Disk;
}

export interface Storage {
  readonly disks: ReadonlyMap<string, Disk>;
  /** The node that has dropped each decided entry which now lacks a quorum. */
  readonly droppedBy: ReadonlyMap<number, string>;
}

export const NO_STORAGE: Storage = { disks: new Map(), droppedBy: new Map() };

const EMPTY: Disk = { entries: new Map(), covered: 0, discarded: 0 };

function written(disk: Disk, fact: AnyFact, { without }: Settings): Disk {
  const within = (first: number, end: number) =>
    new Map([...disk.entries].filter(([slot]) => first <= slot && slot < end));
  switch (fact.type) {
    case "stored":
      return { ...disk, entries: new Map(disk.entries).set(fact.slot, idsIn(fact.id)) };
    case "truncated":
      return { ...disk, entries: within(0, fact.from) };
    case "snapshotted":
      return { ...disk, covered: Math.max(disk.covered, fact.next) };
    case "restored":
      return { ...disk, covered: fact.next };
    case "discarded": {
      const discarded = without.includes("gc-safety") ? 0 : Math.max(disk.discarded, fact.before);
      return { ...disk, entries: within(fact.before, Infinity), discarded };
    }
    case "replaced": {
      const { former, ...own } = disk;
      return sameValue(own, EMPTY) ? disk : { ...EMPTY, former: disk };
    }
    default:
      return disk;
  }
}

function keepersOf(disks: Storage["disks"], decided: Decisions, slot: number): string[] {
  const keeps = ({ entries, covered, discarded, former }: Disk): boolean =>
    slot < Math.max(covered, discarded) ||
    sameValue(entries.get(slot), decided.get(slot)) ||
    (former !== undefined && keeps(former));
  return [...disks].flatMap(([node, disk]) => (keeps(disk) ? [node] : [])).sort();
}

export function storageAfter(
  storage: Storage,
  fact: AnyFact,
  node: string,
  decided: Decisions,
  settings: Settings,
): Storage {
  const before = storage.disks.get(node) ?? EMPTY;
  const after = written(before, fact, settings);
  if (sameValue(after, before)) return storage;
  const disks = new Map(storage.disks).set(node, after);
  const droppedBy = new Map<number, string>();
  for (const slot of decided.keys()) {
    const keepers = keepersOf(disks, decided, slot);
    const hasDropped = keepers.length < keepersOf(storage.disks, decided, slot).length;
    const culprit = hasDropped ? node : storage.droppedBy.get(slot);
    if (culprit !== undefined && keepers.length < settings.quorum) droppedBy.set(slot, culprit);
  }
  return { disks, droppedBy };
}

/** Describes who keeps each decided entry that lacks a quorum, in the order of the slots. */
function shortagesIn({ disks, droppedBy }: Storage, decided: Decisions, quorum: number) {
  return [...decided]
    .sort(([a], [b]) => a - b)
    .map(([slot, ids]) => ({ slot, entry: contentText(ids), keepers: keepersOf(disks, decided, slot) }))
    .filter(({ keepers }) => keepers.length < quorum)
    .map(({ slot, entry, keepers }) => {
      const kept = keepers.length === 0 ? "no node keeps it" : `it is kept only by ${keepers.join(", ")}`;
      return { slot, entry, node: droppedBy.get(slot), left: `${kept}, and the quorum is ${quorum}` };
    });
}

/** Returns a decided entry that has lost its quorum because a node has dropped it. */
export function lostIn(storage: Storage, decided: Decisions, quorum: number): Breach | undefined {
  const lost = shortagesIn(storage, decided, quorum).find(({ node }) => node !== undefined);
  if (lost === undefined) return undefined;
  const { node, slot, entry, left } = lost;
  const message = `${node} has dropped ${entry}, which is decided in slot ${slot}, so ${left}`;
  return { message, earlier: [{ type: "decided", slot }], node, slot };
}

/** Returns an entry that lacked a quorum when it was decided, perhaps because a node had dropped it before. */
export function unstoredIn(storage: Storage, decided: Decisions, quorum: number): Breach | undefined {
  const unstored = shortagesIn(storage, decided, quorum).find(({ node }) => node === undefined);
  if (unstored === undefined) return undefined;
  const { slot, entry, left } = unstored;
  return { message: `${entry} is decided in slot ${slot}, but ${left}`, slot };
}
