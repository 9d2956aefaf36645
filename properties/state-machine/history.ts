/**
 * The rules of the five guarantees, as a fold over the recorded facts. The history keeps nothing about the order of the
 * facts or about who recorded a decision first, because that would split one state of the protocol into many. Rules
 * that relate different kinds of facts are evaluated at the end of a step, so their order within it does not matter.
 */
import { SynodError, sameValue } from "synod";
import {
  type Answered,
  type Breach,
  contentText,
  type Executed,
  type Fact,
  idsIn,
  type SlotContent,
  type Snapshot,
  type Submitted,
  textOf,
} from "./facts.ts";
import type { Guarantee, Settings } from "./options.ts";
import { type AnsweredRead, closed, knowing, NO_READS, opened, Reading, type Reads, readIn, seen } from "./reads.ts";
import { isKnown, type Log, requestList, SequentialMachine, slotsBetween } from "./sequential.ts";
import { differenceIn } from "./states.ts";
import { lostIn, NO_STORAGE, type Storage, storageAfter } from "./storage.ts";

/** A fact whose state or reply must be that of the sequential machine. */
interface Claim {
  readonly node: string;
  readonly fact: Executed | Answered | Snapshot;
  /** For the reply to a read. */
  readonly read?: AnsweredRead;
  /** For a replica that has left the order of the log: the slots that it has executed. */
  readonly order?: readonly number[];
}

/** The optional fields exist only where they are needed, so that they add no states to other models. */
export interface MachineHistory extends Log {
  /** By node: the next slot to execute, the first slot after its snapshot, and the first that it has not discarded. */
  readonly next: ReadonlyMap<string, number>;
  readonly covered: ReadonlyMap<string, number>;
  readonly kept: ReadonlyMap<string, number>;
  /** The first slot that the snapshots of a majority have never covered. A replaced disk does not lower it. */
  readonly released: number;
  /** The claims that depend on a slot whose decision has not been recorded yet. */
  readonly waiting: readonly Claim[];
  /** For the witnesses: whether a claim about a second slot, and one about a reply, have been confirmed. */
  readonly hasExecutedTwo: boolean;
  readonly hasAnswered: boolean;
  /** The first violation of each guarantee that a fact has shown at once. */
  readonly broken: Readonly<Partial<Record<Guarantee, Breach>>>;
  /** For each replica that has left the order of the log: the slots that it has executed, each listed once. */
  readonly orders?: ReadonlyMap<string, readonly number[]>;
  readonly reads?: Reads;
  readonly storage?: Storage;
}

const NO_FACTS: MachineHistory = {
  submitted: new Map(),
  decided: new Map(),
  next: new Map(),
  covered: new Map(),
  kept: new Map(),
  released: 0,
  waiting: [],
  hasExecutedTwo: false,
  hasAnswered: false,
  broken: {},
};

const ON_MISSING_SNAPSHOTS =
  'record `restored` for one that it has installed, or `replaced` if it has lost its disk, or pass snapshots: "any" if it relies on others';

const ON_OLDER_SNAPSHOTS =
  "if it has restored an older one and still has the newer, record that as `snapshotted` again";

function inventedIn({ decided, submitted }: Log): Breach | undefined {
  for (const [slot, ids] of [...decided].sort(([a], [b]) => a - b)) {
    const id = ids.find((each) => !submitted.has(each));
    const hint = submitted.size === 0 ? "; no node has recorded `submitted` so far" : "";
    if (id !== undefined)
      return { message: `request ${id} was decided in slot ${slot}, but no client has submitted it${hint}`, slot };
  }
  return undefined;
}

/** Returns a breach of agreement if a node takes a slot to hold something other than `held`. */
function disputeOf(
  node: string,
  verb: string,
  slot: number,
  content: SlotContent,
  held: readonly string[] | undefined,
): Breach | undefined {
  const ids = idsIn(content);
  if (held === undefined || sameValue(held, ids)) return undefined;
  return {
    message: `${node} ${verb} ${contentText(ids)} in slot ${slot}, which already holds ${contentText(held)}`,
    earlier: [{ type: "decided", slot }],
    node,
    slot,
  };
}

/** An execution that waits for other slots can already contradict a decision, or another execution. */
function waitingDisputeIn({ waiting, decided }: MachineHistory): Breach | undefined {
  const contents = new Map(decided);
  for (const { node, fact } of waiting) {
    if (fact.type !== "executed" || fact.id === undefined) continue;
    const dispute = disputeOf(node, "executed", fact.slot, fact.id, contents.get(fact.slot));
    if (dispute !== undefined) return dispute;
    contents.set(fact.slot, idsIn(fact.id));
  }
  return undefined;
}

export class Rules {
  readonly initial: MachineHistory;
  private readonly settings: Settings;
  private readonly machine: SequentialMachine;

  constructor(settings: Settings) {
    this.settings = settings;
    this.machine = new SequentialMachine(settings.program, settings.firstSlot);
    this.initial = {
      ...NO_FACTS,
      ...(settings.refusals && { refused: new Map() }),
      ...(settings.reads && { reads: NO_READS }),
      ...(settings.quorum > 0 && { storage: NO_STORAGE }),
    };
  }

  after(history: MachineHistory, fact: Fact, node: string): MachineHistory {
    const noted = this.settled(this.noted(history, fact, node));
    if (noted.storage === undefined) return noted;
    return { ...noted, storage: storageAfter(noted.storage, fact, node, noted.decided, this.settings.quorum) };
  }

  /** Returns the violation of a guarantee at the end of a step. */
  breachOf(history: MachineHistory, guarantee: Guarantee): Breach | undefined {
    if (guarantee === "integrity") return inventedIn(history);
    const { storage, decided, waiting } = history;
    const disputed = guarantee === "agreement" ? waitingDisputeIn(history) : undefined;
    const uncovered = guarantee === "gc-safety" ? this.uncoveredIn(history) : undefined;
    const isOfStorage = storage !== undefined && guarantee === this.firstChecked("gc-safety", "agreement");
    const lost = isOfStorage ? lostIn(storage, decided, this.settings.quorum) : undefined;
    const early = waiting.find((claim) => this.guaranteeOf(claim) === guarantee && !this.mayWait(history, claim));
    return history.broken[guarantee] ?? disputed ?? uncovered ?? lost ?? (early && this.unconfirmed(history, early));
  }

  /** Returns a reply that the log does not explain so far. It is a violation if the run ends here. */
  unexplainedReplyIn(history: MachineHistory): Breach | undefined {
    const reply = history.waiting.find(({ fact }) => fact.type === "answered");
    return reply === undefined || this.lacksCommand(history) ? undefined : this.unconfirmed(history, reply);
  }

  private noted(history: MachineHistory, fact: Fact, node: string): MachineHistory {
    switch (fact.type) {
      case "submitted":
        return this.submitted(history, fact, node);
      case "decided":
        return this.decided(history, fact.slot, fact.id, node);
      case "executed":
        return this.executed(history, fact, node);
      case "answered":
        return this.answered(history, fact, node);
      case "snapshotted":
      case "restored":
        return this.claimed(this.saved(history, fact, node), { node, fact });
      case "discarded":
        if (fact.before <= this.slotOf(history.kept, node)) return history;
        return { ...history, kept: this.withSlot(history.kept, node, fact.before) };
      case "stored":
      case "truncated":
        return history;
      case "replaced": {
        const { firstSlot } = this.settings;
        const forgotten = (slots: MachineHistory["next"]) => this.withSlot(slots, node, firstSlot);
        const { covered, kept } = history;
        return { ...this.restarted(history, node, firstSlot), covered: forgotten(covered), kept: forgotten(kept) };
      }
    }
  }

  private firstChecked(...guarantees: readonly Guarantee[]): Guarantee | undefined {
    return guarantees.find((each) => !this.settings.without.includes(each));
  }

  /** Returns the guarantee that requires the slots of a claim to be decided. */
  private guaranteeOf({ fact }: Claim): Guarantee | undefined {
    if (fact.type === "answered") return "exactly-once";
    return this.firstChecked(fact.type === "executed" ? "in-order-execution" : "gc-safety", "in-order-execution");
  }

  private mayWait(history: MachineHistory, { fact, read }: Claim): boolean {
    const { lateDecisions, without } = this.settings;
    const hasClients = !without.includes("integrity");
    if (fact.type === "answered" && hasClients && !history.submitted.has(fact.id)) return false;
    if (this.lacksCommand(history)) return true;
    if (fact.type !== "answered" || read === undefined || !hasClients) return lateDecisions;
    const isRead = (id: string) => readIn(history.reads, id) !== undefined;
    return lateDecisions && !new Reading(this.machine, history, read, fact).isHopeless(isRead);
  }

  /** Explains a claim that the log does not confirm. */
  private unconfirmed(history: MachineHistory, { node, fact, read, order }: Claim): Breach {
    const slot = order?.find((each) => !history.decided.has(each)) ?? this.machine.endOf(history);
    const isOpen = history.decided.has(slot) ? "is not executed by any replica" : "is not decided";
    if (fact.type !== "answered") {
      const deed = fact.type === "executed" ? "executed" : `${fact.type} a state that covers`;
      const hint = "if a node records `decided` in a later step, pass lateDecisions: true";
      return { message: `${node} ${deed} slot ${slot}, which ${isOpen}; ${hint}`, node, slot };
    }
    if (read !== undefined) return new Reading(this.machine, history, read, fact).breach(node);
    const reply = `${node} got a reply to request ${fact.id}, which`;
    if (!history.submitted.has(fact.id) && !this.settings.without.includes("integrity"))
      return { message: `${reply} no client has submitted` };
    const refusals = [...(history.refused ?? [])].flatMap(([each, ids]) => (ids.includes(fact.id) ? [each] : []));
    if (refusals.length > 0) {
      const last = Math.max(...refusals);
      const message = `${reply} was refused in slot ${last}; record \`answered\` only for a reply that reports success`;
      return { message, earlier: [{ type: "executed", slot: last }], slot: last };
    }
    const hint = "if it is a read that takes no slot, record `submitted` with readOnly: true";
    return { message: `${reply} cannot have been executed: slot ${slot} ${isOpen}; ${hint}`, slot };
  }

  private uncoveredIn({ next, kept, covered, released }: MachineHistory): Breach | undefined {
    const { snapshots } = this.settings;
    const lackAt = (node: string, before: number) => {
      if (snapshots === "own" && !covered.has(node)) return `but has no snapshot; ${ON_MISSING_SNAPSHOTS}`;
      const hint = this.slotOf(next, node) < before ? `; ${ON_OLDER_SNAPSHOTS}` : "";
      if (snapshots === "own")
        return before > this.slotOf(covered, node) && `which its own snapshot does not cover${hint}`;
      if ([...covered.values()].every((end) => end < before)) return "which no snapshot covers";
      return snapshots === "majority" && before > released && "which the snapshots of no majority have covered";
    };
    for (const [node, before] of [...kept].sort()) {
      const lack = lackAt(node, before);
      const earlier = [{ type: "discarded", before, by: node }];
      if (lack)
        return { message: `${node} has discarded slot ${before - 1}, ${lack}`, earlier, node, slot: before - 1 };
    }
    return undefined;
  }

  private submitted(before: MachineHistory, fact: Submitted, node: string): MachineHistory {
    const { id, command = id, readOnly = false } = fact;
    const { submitted, reads, waiting } = before;
    const isSame = sameValue(submitted.get(id), command) && readOnly === (readIn(reads, id) !== undefined);
    if (submitted.has(id) && !isSame)
      throw new SynodError("badDefinition", `${node} records submitted with the id ${id}, which another command has`, {
        hint: "Give each request an id of its own, such as the client's address and a number.",
      });
    const history = { ...before, submitted: new Map(submitted).set(id, command) };
    if (!readOnly || reads === undefined) return history;
    const answered = waiting.flatMap((claim) => (claim.fact.type === "answered" ? [claim.fact.id] : []));
    return { ...history, reads: opened(reads, fact, [...new Set(answered)].sort()) };
  }

  private decided(history: MachineHistory, slot: number, content: SlotContent, node: string): MachineHistory {
    const held = history.decided.get(slot);
    if (held === undefined) return { ...history, decided: new Map(history.decided).set(slot, idsIn(content)) };
    return this.breaking(history, "agreement", disputeOf(node, "decided", slot, content, held));
  }

  private executed(before: MachineHistory, fact: Executed, node: string): MachineHistory {
    const { slot, first = slot } = fact;
    const expected = this.slotOf(before.next, node);
    const moved = { ...before, next: this.withSlot(before.next, node, slot + 1) };
    const earlier = before.orders?.get(node);
    if (first === expected && earlier === undefined) return this.claimed(moved, { node, fact });
    // The other guarantees still apply to a replica that is out of order.
    const done = earlier ?? slotsBetween(this.settings.firstSlot, expected);
    const order = [...new Set([...done, ...slotsBetween(first, slot + 1)])];
    const history = this.claimed({ ...moved, orders: new Map(before.orders).set(node, order) }, { node, fact, order });
    if (first === expected) return history;
    return this.breaking(history, "in-order-execution", {
      message: [
        `${node} executed slot ${first}, but its next slot was ${expected}`,
        ...this.hintsOnOrder(before, first, expected),
      ].join("; "),
      earlier: [{ type: "executed", slot: first < expected ? first : expected - 1, by: node }],
      node,
      slot: first,
    });
  }

  /** A replica that seems to be out of order may only have left out a fact. */
  private hintsOnOrder({ next, decided }: MachineHistory, first: number, expected: number): string[] {
    const restored = `record({ type: "restored", next: ${first}, state })`;
    if (first < expected) return [`if it has restarted, it must ${restored}`];
    const before = [...decided].flatMap(([slot, ids]) => (slot < expected ? ids : []));
    if (decided.get(expected)?.every((id) => before.includes(id)))
      return ["a no-op or a duplicate must be recorded as executed too"];
    if ([...next.values()].some((slot) => slot >= first))
      return [`if it got its state from another node, it must ${restored}`];
    return first === 1 && decided.has(1) && !decided.has(0) ? ["if slots begin with 1, pass firstSlot: 1"] : [];
  }

  private answered(history: MachineHistory, fact: Answered, node: string): MachineHistory {
    const { reads } = history;
    const open = readIn(reads, fact.id);
    if (reads === undefined || open === undefined) return this.claimed(history, { node, fact });
    const read = { ...open, submitted: [...history.submitted.keys()].sort() };
    return this.claimed({ ...history, reads: closed(reads, fact.id, open) }, { node, fact, read });
  }

  private saved(history: MachineHistory, { type, next }: Snapshot, node: string): MachineHistory {
    const { snapshots, replicas } = this.settings;
    const newest = type === "restored" ? next : Math.max(next, this.slotOf(history.covered, node));
    const covered = this.withSlot(history.covered, node, newest);
    const ofMajority = snapshots === "majority" ? [...covered.values()].sort((a, b) => b - a)[replicas >> 1] : 0;
    const moved = type === "restored" ? this.restarted(history, node, next) : history;
    return { ...moved, covered, released: Math.max(history.released, ofMajority ?? 0) };
  }

  /** Lets a replica continue in the order of the log, at slot `next`. */
  private restarted({ orders = new Map(), ...history }: MachineHistory, node: string, next: number): MachineHistory {
    const others = new Map([...orders].filter(([each]) => each !== node));
    return { ...history, next: this.withSlot(history.next, node, next), ...(others.size > 0 && { orders: others }) };
  }

  private claimed(history: MachineHistory, claim: Claim): MachineHistory {
    const { waiting } = history;
    return waiting.some((each) => sameValue(each, claim)) ? history : { ...history, waiting: [...waiting, claim] };
  }

  /** Judges the waiting claims for which enough of the log is known. Judging one can make another ready. */
  private settled(history: MachineHistory): MachineHistory {
    if (history.waiting.length === 0 || this.lacksCommand(history)) return history;
    for (const claim of history.waiting) {
      const judged = this.judged({ ...history, waiting: history.waiting.filter((each) => each !== claim) }, claim);
      if (judged !== undefined) return this.settled(judged);
    }
    return history;
  }

  /** The user's program cannot run a request that nobody has submitted, which violates integrity anyway. */
  private lacksCommand(log: Log): boolean {
    const { program, without } = this.settings;
    return program !== requestList && !without.includes("integrity") && inventedIn(log) !== undefined;
  }

  /** Compares a claim with the sequential machine. Returns undefined if it must wait. */
  private judged(history: MachineHistory, { node, fact, read, order }: Claim): MachineHistory | undefined {
    if (fact.type === "executed") return this.judgedExecution(history, fact, node, order);
    if (fact.type === "answered")
      return read === undefined ? this.judgedReply(history, fact, node) : this.judgedRead(history, fact, read);
    if (fact.next > this.machine.endOf(history)) return undefined;
    const breach = this.differenceIn(history, fact, node, slotsBetween(this.settings.firstSlot, fact.next));
    return this.breaking(history, this.firstChecked("gc-safety", "in-order-execution", "exactly-once"), breach);
  }

  private judgedReply(history: MachineHistory, { id, reply }: Answered, node: string): MachineHistory | undefined {
    const { executions } = this.machine.run(history);
    const execution = executions.find((each) => each.id === id);
    if (execution === undefined) return undefined;
    const shown = this.shown(history, id, executions.indexOf(execution) + 1);
    if (sameValue(reply, execution.reply)) return { ...shown, hasAnswered: true };
    const { slot } = execution;
    return this.breaking(shown, "exactly-once", {
      message: `${node} got the reply ${textOf(reply)} to request ${id}, whose execution in slot ${slot} returns ${textOf(execution.reply)}`,
      earlier: [{ type: "executed", slot }],
      slot,
    });
  }

  private judgedRead(history: MachineHistory, fact: Answered, read: AnsweredRead): MachineHistory | undefined {
    const position = new Reading(this.machine, history, read, fact).position();
    if (position === undefined) return undefined;
    return this.shown({ ...history, reads: { ...NO_READS, ...history.reads, hasAnswered: true } }, fact.id, position);
  }

  /** Notes that the reply to a request has shown a position of the log, which later reads must not go back from. */
  private shown(history: MachineHistory, id: string, position: number): MachineHistory {
    if (history.reads === undefined) return history;
    const waiting = history.waiting.map((claim) =>
      claim.read === undefined ? claim : { ...claim, read: knowing(claim.read, id, position) },
    );
    return { ...history, waiting, reads: seen(history.reads, id, position) };
  }

  /** The state of a replica that is out of order may be that of its own order, or that of the log up to this slot. */
  private judgedExecution(before: MachineHistory, fact: Executed, node: string, order: Claim["order"]) {
    const { firstSlot, lateDecisions } = this.settings;
    const { slot, id } = fact;
    const history = this.withRefusals(before, fact, node);
    const inOrder = slotsBetween(firstSlot, slot + 1);
    const areKnown = (slots: readonly number[]) => slots.every((each) => isKnown(history, each));
    const differenceAfter = (slots: readonly number[]) => this.differenceIn(history, fact, node, slots);
    const known = (order === undefined ? [inOrder] : [inOrder, order]).filter(areKnown);
    const differences = known.map(differenceAfter);
    const isConfirmed = differences.includes(undefined);
    const mayBeConfirmed = order !== undefined && (!areKnown(order) || (lateDecisions && !areKnown(inOrder)));
    if (known.length === 0 || (mayBeConfirmed && !isConfirmed)) return undefined;
    const dispute = id === undefined ? undefined : disputeOf(node, "executed", slot, id, history.decided.get(slot));
    const judged = this.breaking(history, "agreement", dispute);
    const guarantee = this.firstChecked("exactly-once", "in-order-execution");
    const witnessed = slot > firstSlot ? { ...judged, hasExecutedTwo: true } : judged;
    return isConfirmed ? witnessed : this.breaking(witnessed, guarantee, differences[0]);
  }

  /** The first replica to execute a slot tells which of its requests are refused, and the others must agree. */
  private withRefusals(before: MachineHistory, fact: Executed, node: string): MachineHistory {
    const { slot: last, first = last, refused: listed = [] } = fact;
    const slots = slotsBetween(first, last + 1);
    if (before.refused === undefined || !slots.every((slot) => before.decided.has(slot))) return before;
    const held = (slot: number) => before.decided.get(slot) ?? [];
    const ownIn = (slot: number) => held(slot).filter((id) => listed.includes(id));
    const refused = new Map([...slots.map((slot) => [slot, ownIn(slot)] as const), ...before.refused]);
    const history = { ...before, refused };
    const stranger = listed.find((id) => !slots.flatMap(held).includes(id));
    if (stranger !== undefined) {
      const message = `${node} refused request ${stranger} in slot ${last}, which holds ${contentText(held(last))}`;
      return this.breaking(history, "agreement", { message, node, slot: last });
    }
    const { executions } = this.machine.run(history);
    for (const slot of slots)
      for (const id of held(slot)) {
        const isDuplicate = executions.some((each) => each.id === id && each.slot < slot);
        if (isDuplicate || listed.includes(id) === refused.get(slot)?.includes(id)) continue;
        const [own, other] = listed.includes(id) ? ["refused", "executed"] : ["executed", "refused"];
        const message = `${node} ${own} request ${id} in slot ${slot}, where it has already been ${other}`;
        return this.breaking(history, "agreement", { message, earlier: [{ type: "executed", slot }], node, slot });
      }
    return history;
  }

  private differenceIn(log: Log, fact: Executed | Snapshot, node: string, slots: readonly number[]) {
    const allowsDuplicates = this.settings.without.includes("exactly-once");
    return differenceIn(this.machine, log, { node, fact, slots, allowsDuplicates });
  }

  private breaking(history: MachineHistory, guarantee: Guarantee | undefined, breach?: Breach): MachineHistory {
    if (breach === undefined || guarantee === undefined) return history;
    if (this.settings.without.includes(guarantee) || guarantee in history.broken) return history;
    return { ...history, broken: { ...history.broken, [guarantee]: breach } };
  }

  private slotOf(slots: ReadonlyMap<string, number>, node: string): number {
    return slots.get(node) ?? this.settings.firstSlot;
  }

  /** A node at the first slot has no entry, so that a restart leads back to the same history. */
  private withSlot(slots: ReadonlyMap<string, number>, node: string, slot: number): ReadonlyMap<string, number> {
    const changed = new Map(slots).set(node, slot);
    if (slot === this.settings.firstSlot) changed.delete(node);
    return changed;
  }
}
