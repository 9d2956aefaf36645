/**
 * The rules of the five guarantees, as a fold over the recorded facts. The history keeps nothing about the order of the
 * facts or about who recorded a decision first, because that would split one state of the protocol into many. Rules
 * that relate different kinds of facts are evaluated at the end of a step, so their order within it does not matter.
 */
import { SynodError, sameValue } from "synod";
import {
  type Answered,
  type Executed,
  type Fact,
  type SlotContent,
  type Snapshot,
  type Submitted,
  textOf,
} from "./facts.ts";
import type { Guarantee, Settings } from "./options.ts";
import { type Log, requestList, SequentialMachine } from "./sequential.ts";

/** A violation. `earlier` describes the facts, by some of their fields, whose steps the report refers to. */
export interface Breach {
  readonly message: string;
  readonly earlier?: readonly object[];
}

/** A fact whose state or reply must be that of the sequential machine. */
interface Claim {
  readonly node: string;
  readonly fact: Executed | Answered | Snapshot;
}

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
}

export const NO_FACTS: MachineHistory = {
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

const idsIn = (content: SlotContent): readonly string[] => (content === null ? [] : [content].flat());

function contentText(ids: readonly string[]): string {
  if (ids.length === 0) return "a no-op";
  return ids.length === 1 ? `request ${ids[0]}` : `the batch ${ids.join(", ")}`;
}

const ON_MISSING_SNAPSHOTS =
  'record `restored` for one that it has installed, or `replaced` if it has lost its disk, or pass snapshots: "any" if it relies on others';

function inventedIn({ decided, submitted }: Log): Breach | undefined {
  for (const [slot, ids] of [...decided].sort(([a], [b]) => a - b)) {
    const id = ids.find((each) => !submitted.has(each));
    const hint = submitted.size === 0 ? "; no node has recorded `submitted` so far" : "";
    if (id !== undefined)
      return { message: `request ${id} was decided in slot ${slot}, but no client has submitted it${hint}` };
  }
  return undefined;
}

export class Rules {
  private readonly settings: Settings;
  private readonly machine: SequentialMachine;

  constructor(settings: Settings) {
    this.settings = settings;
    this.machine = new SequentialMachine(settings.program, settings.firstSlot);
  }

  after(history: MachineHistory, fact: Fact, node: string): MachineHistory {
    switch (fact.type) {
      case "submitted":
        return this.submitted(history, fact, node);
      case "decided":
        return this.decided(history, fact.slot, fact.id, node);
      case "executed":
        return this.executed(history, fact, node);
      case "answered":
        return this.claimed(history, { node, fact });
      case "snapshotted":
      case "restored":
        return this.claimed(this.saved(history, fact, node), { node, fact });
      case "discarded":
        if (fact.before <= this.slotOf(history.kept, node)) return history;
        return { ...history, kept: this.withSlot(history.kept, node, fact.before) };
      case "replaced": {
        const forgotten = (slots: MachineHistory["next"]) => this.withSlot(slots, node, this.settings.firstSlot);
        const { next, covered, kept } = history;
        return { ...history, next: forgotten(next), covered: forgotten(covered), kept: forgotten(kept) };
      }
    }
  }

  /** Returns the violation of a guarantee at the end of a step. */
  breachOf(history: MachineHistory, guarantee: Guarantee): Breach | undefined {
    if (guarantee === "integrity") return inventedIn(history);
    const uncovered = guarantee === "gc-safety" ? this.uncoveredIn(history) : undefined;
    const early = history.waiting.find(({ fact }) => this.guaranteeOf(fact) === guarantee);
    return history.broken[guarantee] ?? uncovered ?? (early && this.tooEarly(history, early));
  }

  /** A state must follow from the log even in a protocol that leaves out the guarantee that would say so. */
  private guaranteeOf({ type }: Claim["fact"], isOfState = false): Guarantee {
    if (type === "answered") return "exactly-once";
    const own = type !== "executed" ? "gc-safety" : isOfState ? "exactly-once" : "in-order-execution";
    return this.settings.without.includes(own) ? "in-order-execution" : own;
  }

  private tooEarly(history: MachineHistory, { node, fact }: Claim): Breach | undefined {
    const { lateDecisions, without } = this.settings;
    if (fact.type === "answered" && !history.submitted.has(fact.id) && !without.includes("integrity"))
      return { message: `${node} got a reply to request ${fact.id}, which no client has submitted` };
    if (lateDecisions || this.lacksCommand(history)) return undefined;
    const open = `slot ${this.machine.endOf(history)}`;
    const problems = {
      answered: `got a reply to request ${"id" in fact && fact.id}, which cannot have been executed: ${open} is`,
      executed: `executed ${open}, which is`,
      snapshotted: `snapshotted a state that covers ${open}, which is`,
      restored: `restored a state that covers ${open}, which is`,
    };
    const hint = "if a node records `decided` in a later step, pass lateDecisions: true";
    return { message: `${node} ${problems[fact.type]} not decided; ${hint}` };
  }

  private uncoveredIn({ kept, covered, released }: MachineHistory): Breach | undefined {
    const { snapshots } = this.settings;
    const lackAt = (node: string, before: number) => {
      if (snapshots === "own" && !covered.has(node)) return `but has no snapshot; ${ON_MISSING_SNAPSHOTS}`;
      if (snapshots === "own") return before > this.slotOf(covered, node) && "which its own snapshot does not cover";
      if ([...covered.values()].every((next) => next < before)) return "which no snapshot covers";
      return snapshots === "majority" && before > released && "which the snapshots of no majority have covered";
    };
    for (const [node, before] of [...kept].sort()) {
      const lack = lackAt(node, before);
      const earlier = [{ type: "discarded", before, by: node }];
      if (lack) return { message: `${node} has discarded slot ${before - 1}, ${lack}`, earlier };
    }
    return undefined;
  }

  private submitted(history: MachineHistory, { id, command = id }: Submitted, node: string): MachineHistory {
    if (history.submitted.has(id) && !sameValue(history.submitted.get(id), command))
      throw new SynodError("badDefinition", `${node} records submitted with the id ${id}, which another command has`, {
        hint: "Give each request an id of its own, such as the client's address and a number.",
      });
    return this.resumed({ ...history, submitted: new Map(history.submitted).set(id, command) });
  }

  private decided(history: MachineHistory, slot: number, content: SlotContent, node: string): MachineHistory {
    const ids = idsIn(content);
    const earlier = history.decided.get(slot);
    if (earlier !== undefined)
      return sameValue(earlier, ids) ? history : this.disputed(history, slot, ids, `${node} decided`);
    return this.resumed({ ...history, decided: new Map(history.decided).set(slot, ids) });
  }

  /** Tries the waiting claims again. */
  private resumed(history: MachineHistory): MachineHistory {
    const emptied: MachineHistory = { ...history, waiting: [] };
    return history.waiting.reduce((each, claim) => this.claimed(each, claim), emptied);
  }

  /** The user's program cannot run a request that nobody has submitted, which violates integrity anyway. */
  private lacksCommand(log: Log): boolean {
    const { program, without } = this.settings;
    return program !== requestList && !without.includes("integrity") && inventedIn(log) !== undefined;
  }

  private disputed(history: MachineHistory, slot: number, ids: readonly string[], deed: string): MachineHistory {
    const held = contentText(history.decided.get(slot) ?? []);
    return this.breaking(history, "agreement", {
      message: `${deed} ${contentText(ids)} in slot ${slot}, which already holds ${held}`,
      earlier: [{ type: "decided", slot }],
    });
  }

  private executed(before: MachineHistory, fact: Executed, node: string): MachineHistory {
    const { slot, first = slot } = fact;
    const expected = this.slotOf(before.next, node);
    const history = { ...before, next: this.withSlot(before.next, node, slot + 1) };
    if (first === expected) return this.claimed(history, { node, fact });
    return this.breaking(history, "in-order-execution", {
      message: [
        `${node} executed slot ${first}, but its next slot was ${expected}`,
        ...this.hintsOnOrder(before, first, expected),
      ].join("; "),
      earlier: [{ type: "executed", slot: first < expected ? first : expected - 1, by: node }],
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

  private saved(history: MachineHistory, { type, next }: Snapshot, node: string): MachineHistory {
    const { snapshots, replicas } = this.settings;
    const covered = this.withSlot(history.covered, node, next);
    const ofMajority = snapshots === "majority" ? [...covered.values()].sort((a, b) => b - a)[replicas >> 1] : 0;
    return {
      ...history,
      covered,
      released: Math.max(history.released, ofMajority ?? 0),
      ...(type === "restored" && { next: this.withSlot(history.next, node, next) }),
    };
  }

  /** Compares a claim with the sequential machine, or lets it wait for the decisions that this needs. */
  private claimed(history: MachineHistory, claim: Claim): MachineHistory {
    const { node, fact } = claim;
    const { waiting } = history;
    const end = this.machine.endOf(history);
    const postponed = () => (waiting.some((each) => sameValue(each, claim)) ? waiting : [...waiting, claim]);
    if (this.lacksCommand(history)) return { ...history, waiting: postponed() };
    if (fact.type === "answered") {
      const execution = this.machine.run(history, end).executions.get(fact.id);
      if (execution === undefined) return { ...history, waiting: postponed() };
      if (sameValue(fact.reply, execution.reply)) return { ...history, hasAnswered: true };
      const { slot, reply } = execution;
      return this.breaking(history, "exactly-once", {
        message: `${node} got the reply ${textOf(fact.reply)} to request ${fact.id}, whose execution in slot ${slot} returns ${textOf(reply)}`,
        earlier: [{ type: "executed", slot }],
      });
    }
    const next = fact.type === "executed" ? fact.slot + 1 : fact.next;
    if (next > end) return { ...history, waiting: postponed() };
    const isExecution = fact.type === "executed";
    const confirmed =
      isExecution && fact.slot > this.settings.firstSlot ? { ...history, hasExecutedTwo: true } : history;
    if (isExecution && fact.id !== undefined && !sameValue(idsIn(fact.id), history.decided.get(fact.slot)))
      return this.disputed(confirmed, fact.slot, idsIn(fact.id), `${node} executed`);
    const breach = this.differenceIn(history, next, fact, node);
    return breach === undefined ? confirmed : this.breaking(confirmed, this.guaranteeOf(fact, true), breach);
  }

  /** Explains why a state is not the one before slot `next`, if it is not. */
  private differenceIn(log: Log, next: number, fact: Executed | Snapshot, node: string): Breach | undefined {
    const { machine } = this;
    const { state, executions } = machine.run(log, next);
    if (sameValue(fact.state, state)) return undefined;
    const isExplainedBy = (choice: Parameters<SequentialMachine["run"]>[2]) =>
      sameValue(fact.state, machine.run(log, next, choice).state);
    // A protocol that does not promise exactly-once may execute its duplicates.
    if (this.settings.without.includes("exactly-once") && isExplainedBy(() => true)) return undefined;
    const states = `${textOf(fact.state)} instead of ${textOf(state)}`;
    if (fact.type !== "executed")
      return { message: `${node} ${fact.type} a wrong state for the slots before ${next}: ${states}` };
    for (let slot = fact.first ?? fact.slot; slot < next; slot++)
      for (const id of log.decided.get(slot) ?? []) {
        const original = executions.get(id)?.slot;
        if (isExplainedBy((each, at, isFirst) => isFirst || (each === id && at === slot)))
          return {
            message: `request ${id} was executed in slots ${original} and ${slot}, so ${node} has ${states}`,
            earlier: [{ type: "executed", slot: original }],
          };
        if (isExplainedBy((each, _, isFirst) => isFirst && each !== id))
          return { message: `request ${id} was not executed in slot ${slot}, so ${node} has ${states}` };
      }
    return {
      message: `after slot ${fact.slot}, ${node} has ${states}, which executing each request once gives`,
      earlier: [{ type: "decided", slot: fact.slot }],
    };
  }

  private breaking(history: MachineHistory, guarantee: Guarantee, breach: Breach): MachineHistory {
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
