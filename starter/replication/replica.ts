/** A replica votes, executes the decided requests on a counter, and replaces its log with snapshots. */
import { type Address, defineNode, type HandlerContext } from "synod";
import type { Fact } from "synod/properties";
import type { Entry, Message, Vote } from "./messages.js";

/** The replicated program. Each request increments the counter, and gets its new value. */
export const counter = { initial: 0, apply: (count: number) => ({ state: count + 1, reply: count + 1 }) };

/** The state after the slots before `next`. The replies let a replica recognise and answer a retried request. */
interface Machine {
  readonly next: number;
  readonly count: number;
  readonly replies: ReadonlyMap<string, number>;
}

interface Replica {
  promised: number;
  votes: Map<number, Vote>;
  decided: Map<number, Entry>;
  machine: Machine;
  snapshot: Machine;
}

const EMPTY: Machine = { next: 0, count: counter.initial, replies: new Map() };

function afterSlot({ next, count, replies }: Machine, entry: Entry): Machine {
  // To break exactly-once, delete `|| replies.has(entry)` in the next line.
  if (entry === null || replies.has(entry)) return { next: next + 1, count, replies };
  const { state, reply } = counter.apply(count);
  return { next: next + 1, count: state, replies: new Map(replies).set(entry, reply) };
}

/** Executes a slot if it is decided, and then those that follow it. */
function executeFrom(self: Replica, slot: number, context: HandlerContext<Message, Fact>): void {
  const entry = self.decided.get(slot);
  if (entry === undefined) return;
  self.machine = afterSlot(self.machine, entry);
  context.record({ type: "executed", slot, id: entry, state: self.machine.count });
  const reply = entry === null ? undefined : self.machine.replies.get(entry);
  // One reply is enough, and keeps the state space small.
  if (entry !== null && reply !== undefined && context.index === 0)
    context.send(entry.split("/")[0] as Address, { type: "reply", id: entry, reply });
  executeFrom(self, slot + 1, context);
}

export const replica = defineNode<Replica, Message, Fact>({
  name: "replica",
  initial: () => ({ promised: 0, votes: new Map(), decided: new Map(), machine: EMPTY, snapshot: EMPTY }),
  // A crash loses only the machine, which the snapshot and the decided slots bring back.
  durable: ["promised", "votes", "decided", "snapshot"],
  restart(self: Replica, context) {
    self.machine = self.snapshot;
    context.record({ type: "restored", next: self.machine.next, state: self.machine.count });
    executeFrom(self, self.machine.next, context);
  },
  actions: {
    snapshot: {
      enabled: ({ machine, snapshot }) => machine.next > snapshot.next,
      run(self, { record }) {
        self.snapshot = self.machine;
        record({ type: "snapshotted", next: self.snapshot.next, state: self.snapshot.count });
        // To break gc-safety, add `+ 1` in the next line.
        const before = self.snapshot.next;
        for (let slot = 0; slot < before; slot++) for (const log of [self.votes, self.decided]) log.delete(slot);
        record({ type: "discarded", before });
      },
    },
  },
  on: {
    prepare(self, { epoch }, { from, send }) {
      // A delayed prepare from an earlier leader must not undo a later promise.
      if (epoch <= self.promised) return;
      self.promised = epoch;
      send(from, { type: "promise", first: self.snapshot.next, votes: self.votes });
    },

    propose(self, { slot, vote }, { from, send }) {
      if (vote.epoch < self.promised) return;
      self.promised = vote.epoch;
      if (slot >= self.snapshot.next) self.votes.set(slot, vote);
      send(from, { type: "vote", slot });
    },

    decide(self, { slot, entry }, context) {
      if (slot < self.machine.next) return;
      self.decided.set(slot, entry);
      // To break in-order-execution, replace `self.machine.next` with `slot` in the next line.
      executeFrom(self, self.machine.next, context);
    },
  },
});
