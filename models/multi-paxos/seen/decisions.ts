/**
 * Derives the decisions from the history of votes when a simple count is not enough. With membership changes, whose
 * votes count depends on the slot. With crash vectors, some quorums of votes cannot be counted together.
 */
import { chosenBy, type Decision, quorumsOf } from "synod/properties";
import type { Epoch } from "../../basic-paxos/epoch.ts";
import { majority } from "../../basic-paxos/quorum.ts";
import { type Membership, membersAfter, membersIn } from "../membership/members.ts";
import type { SlotValue, SlotVote } from "../messages.ts";
import { type Answer, unrefuted } from "../recovery/crash-vectors.ts";
import type { Slot } from "../slot.ts";
import { NOOP, nameOf, requestNamed } from "../value.ts";
import type { Entry } from "./history.ts";

/** Computes the decisions slot by slot, because the members of a slot depend on earlier decisions. */
export function chosenByMembers(votes: readonly (Entry & Answer)[], membership: Membership): Decision[] {
  const log: SlotValue[] = [];
  const slots = [...grouped(votes, ({ slot }) => slot)].sort(([a], [b]) => a - b);
  return slots.flatMap(([slot, cast]) => {
    const members = membersIn(slot, log, membership);
    const counted = cast.filter(({ from }) => members.includes(from));
    const decisions = chosenBy(
      counted.map((vote) => ({ acceptor: vote.from, ...readable(vote) })),
      majority(members.length),
    );
    const chosen = counted.find((vote) => nameOf(vote.value) === decisions[0]?.value);
    if (chosen !== undefined) log.push({ slot, value: chosen.value });
    return decisions;
  });
}

/** Returns a function that gives the members of a slot, based on the decisions. */
export function membersByChosen(decisions: readonly Decision[], membership: Membership) {
  const log = decisions.map(
    ({ slot = 0, value }): SlotValue => ({ slot: slot as Slot, value: requestNamed(value) ?? NOOP }),
  );
  return (slot: number) => membersIn(slot as Slot, log, membership);
}

/**
 * Returns the decided changes that add a member. When such a change is proposed, its leader has executed all earlier
 * slots except those within the window.
 */
export function changesIn(decisions: readonly Decision[], membership: Membership) {
  const current = membersByChosen(decisions, membership);
  return decisions.flatMap(({ slot = 0, value }) => {
    const members = membersAfter(requestNamed(value) ?? NOOP) ?? [];
    const isNew = members.some((each) => !current(slot).includes(each));
    return isNew ? [{ members, settled: slot - membership.alpha + 1 }] : [];
  });
}

/** Computes the decisions with crash vectors, where some quorums of votes cannot be counted together. */
export function chosenTogether(votes: readonly (Entry & Answer)[], quorum: number): Decision[] {
  const groups = grouped(votes, (vote) => `${vote.slot} ${vote.epoch} ${nameOf(vote.value)}`);
  return [...groups.values()].flatMap((alike) => {
    const counted = quorumAmong(alike, quorum);
    return counted ? [{ ...readable(alike[0]), by: counted.map(({ from }) => from).join(" and ") }] : [];
  });
}

/**
 * Finds a quorum of votes that can be counted together, if there is one. An acceptor that votes twice may have a later
 * vector the second time.
 */
function quorumAmong<T extends Answer>(votes: readonly T[], quorum: number): readonly T[] | undefined {
  const areDifferent = (some: readonly T[]) => new Set(some.map(({ from }) => from)).size === quorum;
  return quorumsOf(votes, quorum).find((some) => areDifferent(some) && unrefuted(some).length === quorum);
}

/** Groups items by key, in the order of their first appearance. */
function grouped<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, [Item, ...Item[]]> {
  const groups = new Map<Key, [Item, ...Item[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

const readables = new WeakMap<SlotVote, ReadableVote>();

export interface ReadableVote {
  readonly slot: Slot;
  readonly epoch: Epoch;
  readonly value: string;
}

/** Replaces a vote's value with its name. Properties read the same votes many times, so the result is cached. */
export function readable(vote: SlotVote): ReadableVote {
  let known = readables.get(vote);
  if (known === undefined) {
    const { slot, epoch, value } = vote;
    known = { slot, epoch, value: nameOf(value) };
    readables.set(vote, known);
  }
  return known;
}
