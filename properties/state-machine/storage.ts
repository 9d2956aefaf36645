/**
 * Which nodes keep each decided entry. A node may drop one if a quorum still has it: in Raft, a deposed leader can make
 * a follower that was not part of the majority overwrite a committed entry.
 */
import { sameValue } from "synod";
import { type Breach, contentText, type Fact, idsIn } from "./facts.ts";
import type { Log } from "./sequential.ts";

type Decisions = Log["decided"];

interface Disk {
  /** The node has discarded the slots before this one, or has had a snapshot of them. Other rules judge those. */
  readonly base: number;
  readonly entries: Decisions;
}

export interface Storage {
  readonly disks: ReadonlyMap<string, Disk>;
  /** For the message: the node that has dropped each decided entry which now lacks a quorum. */
  readonly droppedBy: ReadonlyMap<number, string>;
}

export const NO_STORAGE: Storage = { disks: new Map(), droppedBy: new Map() };

const EMPTY: Disk = { base: 0, entries: new Map() };

function written(disk: Disk, fact: Fact): Disk {
  const within = (first: number, end: number) =>
    new Map([...disk.entries].filter(([slot]) => first <= slot && slot < end));
  const compacted = (base: number) => (base > disk.base ? { base, entries: within(base, Infinity) } : disk);
  switch (fact.type) {
    case "stored":
      return fact.slot < disk.base ? disk : { ...disk, entries: new Map(disk.entries).set(fact.slot, idsIn(fact.id)) };
    case "truncated":
      return { ...disk, entries: within(0, fact.from) };
    case "snapshotted":
    case "restored":
      return compacted(fact.next);
    case "discarded":
      return compacted(fact.before);
    default:
      return disk;
  }
}

function keepersOf(disks: Storage["disks"], decided: Decisions, slot: number): string[] {
  const keeps = ({ base, entries }: Disk) => slot < base || sameValue(entries.get(slot), decided.get(slot));
  return [...disks].flatMap(([node, disk]) => (keeps(disk) ? [node] : [])).sort();
}

export function storageAfter(storage: Storage, fact: Fact, node: string, decided: Decisions, quorum: number): Storage {
  const before = storage.disks.get(node) ?? EMPTY;
  const after = written(before, fact);
  if (after === before) return storage;
  const disks = new Map(storage.disks).set(node, after);
  const droppedBy = new Map<number, string>();
  for (const slot of decided.keys()) {
    const keepers = keepersOf(disks, decided, slot);
    const hasDropped = keepers.length < keepersOf(storage.disks, decided, slot).length;
    const culprit = hasDropped ? node : storage.droppedBy.get(slot);
    if (culprit !== undefined && keepers.length < quorum) droppedBy.set(slot, culprit);
  }
  return { disks, droppedBy };
}

/** Returns the first decided entry that too few nodes keep. */
export function lostIn({ disks, droppedBy }: Storage, decided: Decisions, quorum: number): Breach | undefined {
  for (const [slot, ids] of [...decided].sort(([a], [b]) => a - b)) {
    const keepers = keepersOf(disks, decided, slot);
    if (keepers.length >= quorum) continue;
    const left = `${keepers.length === 0 ? "no node keeps it" : `it is kept only by ${keepers.join(", ")}`}, and the quorum is ${quorum}`;
    const node = droppedBy.get(slot);
    if (node !== undefined)
      return {
        message: `${node} has dropped ${contentText(ids)}, which is decided in slot ${slot}, so ${left}`,
        earlier: [{ type: "decided", slot }],
        node,
        slot,
      };
    return {
      message: `${contentText(ids)} is decided in slot ${slot}, but ${left}`,
      earlier: [{ type: "truncated" }],
      slot,
    };
  }
  return undefined;
}
