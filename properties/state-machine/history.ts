/**
 * The rules of the five guarantees, as a fold over the recorded facts. The history keeps nothing about the order of the
 * facts or about who recorded a decision first, because that would split one state of the protocol into many.
 */
import { SynodError, sameValue } from "synod";
import {
  type Answered,
  type Discarded,
  type Executed,
  type Fact,
  type SlotContent,
  type Snapshot,
  type Submitted,
  textOf,
} from "./facts.ts";
import type { Guarantee, Settings } from "./options.ts";
import { type Log, SequentialMachine } from "./sequential.ts";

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
  /** The claims that depend on a slot whose decision has not been recorded yet. */
  readonly waiting: readonly Claim[];
  /** For the witnesses: whether a claim about a second slot, and one about a reply, have been confirmed. */
  readonly hasExecutedTwo: boolean;
  readonly hasAnswered: boolean;
  /** The first violation of each guarantee. */
  readonly broken: Readonly<Partial<Record<Guarantee, Breach>>>;
}

export const NO_FACTS: MachineHistory = {
  submitted: new Map(),
  decided: new Map(),
  next: new Map(),
  covered: new Map(),
  kept: new Map(),
  waiting: [],
  hasExecutedTwo: false,
  hasAnswered: false,
  broken: {},
};

const GUARANTEE_OF = {
  executed: "in-order-execution",
  answered: "exactly-once",
  snapshotted: "gc-safety",
  restored: "gc-safety",
} as const;

const idsIn = (content: SlotContent): readonly string[] => (content === null ? [] : [content].flat());

function contentText(ids: readonly string[]): string {
  if (ids.length === 0) return "a no-op";
  return ids.length === 1 ? `request ${ids[0]}` : `the batch ${ids.join(", ")}`;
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
        return this.discarded(history, fact, node);
      case "replaced": {
        const forgotten = (slots: MachineHistory["next"]) => this.withSlot(slots, node, this.settings.firstSlot);
        const { next, covered, kept } = history;
        return { ...history, next: forgotten(next), covered: forgotten(covered), kept: forgotten(kept) };
      }
    }
  }

  /** Returns the violation of a guarantee at the end of a step, by when every claim needs its decisions. */
  breachOf(history: MachineHistory, guarantee: Guarantee): Breach | undefined {
    const early = history.waiting.find(({ fact }) => GUARANTEE_OF[fact.type] === guarantee);
    if (early === undefined || this.settings.lateDecisions) return history.broken[guarantee];
    const { node, fact } = early;
    const open = this.machine.endOf(history);
    const problem =
      fact.type === "answered"
        ? `${node} got a reply to request ${fact.id}, which cannot have been executed: slot ${open} is not decided`
        : `${node} ${fact.type === "executed" ? "executed" : `${fact.type} a state that covers`} slot ${open}, which is not decided`;
    const hint = "if a node records the decision in a later step, pass lateDecisions: true";
    return history.broken[guarantee] ?? { message: `${problem}; ${hint}` };
  }

  private submitted(history: MachineHistory, { id, command = id }: Submitted, node: string): MachineHistory {
    if (history.submitted.has(id) && !sameValue(history.submitted.get(id), command))
      throw new SynodError("badDefinition", `${node} records submitted with the id ${id}, which another command has`, {
        hint: "Give each request an id of its own, such as the client's address and a number.",
      });
    return { ...history, submitted: new Map(history.submitted).set(id, command) };
  }

  private decided(history: MachineHistory, slot: number, content: SlotContent, node: string): MachineHistory {
    const ids = idsIn(content);
    const invented = ids.find((id) => !history.submitted.has(id));
    const checked =
      invented === undefined
        ? history
        : this.breaking(history, "integrity", {
            message: `${node} decided request ${invented} in slot ${slot}, but no client has submitted it`,
          });
    const earlier = history.decided.get(slot);
    if (earlier === undefined) {
      const extended = { ...checked, decided: new Map(history.decided).set(slot, ids), waiting: [] };
      return history.waiting.reduce((each: MachineHistory, claim) => this.claimed(each, claim), extended);
    }
    if (sameValue(earlier, ids)) return checked;
    return this.breaking(checked, "agreement", {
      message: `${node} decided ${contentText(ids)} in slot ${slot}, which already holds ${contentText(earlier)}`,
      earlier: [{ slot }],
    });
  }

  private executed(before: MachineHistory, fact: Executed, node: string): MachineHistory {
    const { slot, id, first = slot } = fact;
    const known = id === undefined ? before : this.decided(before, slot, id, node);
    const expected = this.slotOf(before.next, node);
    const history = { ...known, next: this.withSlot(before.next, node, slot + 1) };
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
  private hintsOnOrder({ covered, decided }: MachineHistory, first: number, expected: number): string[] {
    const restored = `record({ type: "restored", next: ${first}, state })`;
    if (first < expected) return [`if it has restarted, it must ${restored}`];
    if ([...covered.values()].includes(first)) return [`if it has installed a snapshot, it must ${restored}`];
    if (decided.get(expected)?.length === 0) return ["a no-op must be recorded as executed too"];
    return first === 1 && !decided.has(0) ? ["if slots begin with 1, pass firstSlot: 1"] : [];
  }

  private saved(before: MachineHistory, { type, next }: Snapshot, node: string): MachineHistory {
    const history = { ...before, covered: this.withSlot(before.covered, node, next) };
    const restored = type === "restored" ? { ...history, next: this.withSlot(before.next, node, next) } : history;
    if (this.settings.snapshots !== "own" || next >= this.slotOf(before.kept, node)) return restored;
    const hint = type === "restored" ? '; if it has lost its disk, it must first record({ type: "replaced" })' : "";
    return this.breaking(restored, "gc-safety", {
      message: `${node} ${type} the state before slot ${next}, but has already discarded that slot${hint}`,
      earlier: [{ type: "discarded", before: this.slotOf(before.kept, node), by: node }],
    });
  }

  private discarded(history: MachineHistory, { before }: Discarded, node: string): MachineHistory {
    if (before <= this.slotOf(history.kept, node)) return history;
    const { snapshots, replicas } = this.settings;
    const holders = [...history.covered].filter(([, next]) => next >= before).map(([holder]) => holder);
    const [isCovered, lack] = {
      own: [holders.includes(node), "its own snapshot does not cover"],
      any: [holders.length > 0, "no snapshot covers"],
      majority: [
        2 * holders.length > replicas,
        `the snapshots of only ${holders.length} of ${replicas} replicas cover`,
      ],
    }[snapshots];
    const discarded = { ...history, kept: this.withSlot(history.kept, node, before) };
    if (isCovered) return discarded;
    return this.breaking(discarded, "gc-safety", { message: `${node} discarded slot ${before - 1}, which ${lack}` });
  }

  /** Compares a claim with the sequential machine, or lets it wait for the decisions that this needs. */
  private claimed(history: MachineHistory, claim: Claim): MachineHistory {
    const { node, fact } = claim;
    const { waiting } = history;
    const end = this.machine.endOf(history);
    const postponed = () => (waiting.some((each) => sameValue(each, claim)) ? waiting : [...waiting, claim]);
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
    const breach = this.differenceIn(history, next, fact, node);
    if (fact.type !== "executed") return breach === undefined ? history : this.breaking(history, "gc-safety", breach);
    const confirmed = fact.slot > this.settings.firstSlot ? { ...history, hasExecutedTwo: true } : history;
    return breach === undefined ? confirmed : this.breaking(confirmed, "exactly-once", breach);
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
