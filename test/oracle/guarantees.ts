/**
 * A naive judge of the five guarantees. It shares no code with `replicatedStateMachine` and keeps no history: it reads
 * all the facts again for every question, and tries every position for every read.
 */
import { isDeepStrictEqual as same } from "node:util";
import type { Guarantee, Fact as LogFact, SlotContent, StateMachineOptions, StorageFact } from "synod/properties";

type Fact = LogFact | StorageFact;

export type Recorded = Fact & { readonly node: string };
type Decision = Extract<Fact, { type: "decided" }>;
export type Options = StateMachineOptions<unknown, string> &
  Required<Pick<StateMachineOptions<unknown, string>, "program">>;

export const listOf = (content: SlotContent) => (content === null ? [] : [content].flat());
export const range = (first: number, end: number) => Array.from({ length: end - first }, (_, at) => first + at);

/** Returns the guarantees that these facts violate at the end of a step, or with `isEnd` at the end of a run. */
export function violatedBy(facts: readonly Recorded[], options: Options, isEnd = false): Guarantee[] {
  const { program, firstSlot = 0, without = [], lateDecisions = false, quorum = 0 } = options;
  const violated = new Set<Guarantee>();
  const blame = (...candidates: Guarantee[]) => {
    const guarantee = candidates.find((each) => !without.includes(each));
    if (guarantee !== undefined) violated.add(guarantee);
  };
  const all = <Type extends Fact["type"]>(type: Type) =>
    facts.filter((fact): fact is Recorded & { type: Type } => fact.type === type);
  const submission = (id: string) => all("submitted").find((fact) => fact.id === id);
  const decision = (slot: number) => all("decided").find((fact) => fact.slot === slot);
  const content = (slot: number) => listOf(decision(slot)?.id ?? null);
  const slotsOf = ({ slot, first = slot }: { slot: number; first?: number }) => range(first, slot + 1);
  const outcome = (slot: number) => all("executed").find((fact) => slotsOf(fact).includes(slot));
  const isKnown = (slot: number) =>
    decision(slot) !== undefined && (!options.refusals || content(slot).length === 0 || outcome(slot) !== undefined);

  function execute(slots: readonly number[], withDuplicates = false) {
    const done: { id: string; slot: number; reply: unknown; state: unknown }[] = [];
    for (const slot of slots)
      for (const id of content(slot)) {
        if (outcome(slot)?.refused?.includes(id)) continue;
        if (withDuplicates || done.every((each) => each.id !== id))
          done.push({ id, slot, ...program.apply(done.at(-1)?.state ?? program.initial, id) });
      }
    return done;
  }
  const gives = (slots: readonly number[], state: unknown, withDuplicates = false) =>
    same(execute(slots, withDuplicates).at(-1)?.state ?? program.initial, state);
  let end: number = firstSlot;
  while (isKnown(end)) end++;
  const log = execute(range(firstSlot, end));

  for (const fact of all("decided")) {
    if (!same(listOf(fact.id), content(fact.slot))) blame("agreement");
    if (content(fact.slot).some((id) => submission(id) === undefined)) blame("integrity");
  }

  const named = all("executed").filter(({ id }) => id !== undefined);
  for (const { slot, id } of named) {
    const held = decision(slot) ?? named.find((other) => other.slot === slot);
    if (!same(listOf(id ?? null), listOf(held?.id ?? null))) blame("agreement");
  }

  const progress = new Map<string, { next: number; done: number[]; hasStrayed?: boolean }>();
  const unconfirmed: { slot: number; state: unknown }[] = [];
  for (const fact of facts) {
    const { next, done, hasStrayed = false } = progress.get(fact.node) ?? { next: firstSlot, done: [] };
    if (fact.type === "replaced") progress.delete(fact.node);
    if (fact.type === "restored") progress.set(fact.node, { next: fact.next, done: range(firstSlot, fact.next) });
    if (fact.type !== "executed") continue;
    const own = [...new Set([...done, ...slotsOf(fact)])];
    const isInOrder = !hasStrayed && slotsOf(fact)[0] === next;
    progress.set(fact.node, { next: fact.slot + 1, done: own, hasStrayed: !isInOrder });
    if (slotsOf(fact)[0] !== next) blame("in-order-execution");
    const orders = [range(firstSlot, fact.slot + 1), own];
    const known = orders.filter((slots) => slots.every(isKnown));
    if (!known.some((slots) => gives(slots, fact.state))) {
      const mustWait = !known.includes(own) || (lateDecisions && known.length < orders.length);
      if (mustWait && !lateDecisions) blame("in-order-execution");
      if (mustWait && lateDecisions && isInOrder) unconfirmed.push(fact);
      if (mustWait) continue;
      if (known.some((slots) => gives(slots, fact.state, true))) blame("exactly-once");
      else blame("exactly-once", "in-order-execution");
    }
    const { refused = [] } = fact;
    if (refused.some((id) => !slotsOf(fact).flatMap(content).includes(id))) blame("agreement");
    for (const slot of slotsOf(fact))
      for (const id of content(slot).filter((each) => !log.some((done) => done.id === each && done.slot < slot)))
        if (refused.includes(id) !== (outcome(slot)?.refused ?? []).includes(id)) blame("agreement");
  }

  for (const { slot, state } of unconfirmed)
    if (unconfirmed.some((other) => other.slot === slot && !same(other.state, state))) blame("exactly-once");

  for (const { next, state } of [...all("snapshotted"), ...all("restored")]) {
    if (next > end && !lateDecisions) blame("gc-safety", "in-order-execution");
    if (next > end || gives(range(firstSlot, next), state)) continue;
    if (gives(range(firstSlot, next), state, true)) blame("exactly-once");
    else blame("gc-safety", "in-order-execution", "exactly-once");
  }

  const mustBeDecided = isEnd || !lateDecisions;
  const reads = all("answered").filter(({ id }) => submission(id)?.readOnly);
  const writes = all("answered").filter((fact) => !reads.includes(fact));
  for (const { id, reply } of writes) {
    const execution = log.find((each) => each.id === id);
    if (execution === undefined ? mustBeDecided : !same(execution.reply, reply)) blame("exactly-once");
    if (execution === undefined && submission(id) === undefined && !without.includes("integrity"))
      blame("exactly-once");
  }

  /** Tries every position for the next read, given those of the earlier ones. */
  function canPlace(positions: readonly number[]): boolean {
    const read = reads[positions.length];
    if (read === undefined) return true;
    const isBefore = (one?: Recorded, other?: Recorded) => one && other && facts.indexOf(one) < facts.indexOf(other);
    const precedes = (answer?: Recorded) => isBefore(answer, submission(read.id));
    return range(0, log.length + 1).some((position) => {
      const seen = log.slice(0, position);
      return (
        same(seen.at(-1)?.state ?? program.initial, read.reply) &&
        writes.filter(precedes).every(({ id }) => seen.some((each) => each.id === id)) &&
        positions.every((earlier, at) => !precedes(reads[at]) || earlier <= position) &&
        seen.every(({ id }) => !isBefore(read, submission(id))) &&
        canPlace([...positions, position])
      );
    });
  }
  if (mustBeDecided && !canPlace([])) blame("exactly-once");

  if (hasDiscardedTooMuch(facts, options)) blame("gc-safety");

  for (const fact of all("decided").filter((each) => each === decision(each.slot))) {
    const counts = range(facts.indexOf(fact), facts.length).map((at) =>
      copiesOf(fact, facts.slice(0, at + 1), options),
    );
    if ((counts.at(-1) ?? 0) >= quorum) continue;
    if (counts.some((count, at) => count < (counts[at - 1] ?? 0))) blame("gc-safety", "agreement");
    else blame("agreement", "gc-safety");
  }
  return [...violated].sort();
}

const nodesIn = (facts: readonly Recorded[]) => [...new Set(facts.map(({ node }) => node))];

function hasDiscardedTooMuch(facts: readonly Recorded[], options: Options): boolean {
  const { firstSlot = 0, snapshots = "own", replicas = 1 } = options;
  const disksAfter = (some: readonly Recorded[]) =>
    nodesIn(some).map((node) => {
      let [covered, discarded]: number[] & [number, number] = [firstSlot, firstSlot];
      for (const fact of some.filter((each) => each.node === node)) {
        if (fact.type === "snapshotted") covered = Math.max(covered, fact.next);
        if (fact.type === "restored") covered = fact.next;
        if (fact.type === "discarded") discarded = Math.max(discarded, fact.before);
        if (fact.type === "replaced") covered = discarded = firstSlot;
      }
      return { covered, discarded };
    });
  const coversOf = (slot: number, some: readonly Recorded[]) =>
    disksAfter(some).filter(({ covered }) => covered >= slot);
  return disksAfter(facts).some(({ covered, discarded }) => {
    if (discarded === firstSlot) return false;
    if (snapshots === "own") return discarded > covered;
    const hadMajority = () => facts.some((_, at) => 2 * coversOf(discarded, facts.slice(0, at + 1)).length > replicas);
    return coversOf(discarded, facts).length === 0 || (snapshots === "majority" && !hadMajority());
  });
}

function copiesOf({ slot, id }: Decision, facts: readonly Recorded[], { snapshots = "own" }: Options): number {
  const listDisks = (node: string) => {
    const disks: Recorded[][] = [[]];
    for (const fact of facts.filter((each) => each.node === node))
      if (fact.type === "replaced") disks.push([]);
      else disks.at(-1)?.push(fact);
    return disks;
  };
  const isInSnapshot = (written: readonly Recorded[]) => {
    const snapshot = written.findLast((fact) => fact.type === "restored" || ("next" in fact && fact.next > slot));
    return snapshot !== undefined && "next" in snapshot && snapshot.next > slot;
  };
  const isOnDisk = (written: readonly Recorded[]) => {
    const isDiscarded = (fact: Recorded) => fact.type === "discarded" && fact.before > slot;
    const entry = written.findLast(
      (fact) =>
        (fact.type === "stored" && fact.slot === slot) ||
        (fact.type === "truncated" && fact.from <= slot) ||
        isDiscarded(fact),
    );
    return (
      isInSnapshot(written) ||
      (snapshots !== "own" && written.some(isDiscarded) && nodesIn(facts).flatMap(listDisks).some(isInSnapshot)) ||
      (entry?.type === "stored" && same(listOf(entry.id), listOf(id)))
    );
  };
  return nodesIn(facts).filter((node) => listDisks(node).some(isOnDisk)).length;
}
