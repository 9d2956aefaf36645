/**
 * Garbage collection. A server periodically persists a snapshot of its executed state, including the replies that
 * clients may request again, and discards its votes and its log up to that point. It answers a request for a
 * discarded slot, such as a current leader's prepare or accept, with the snapshot.
 *
 * In an extension's handler, `plain()` runs the handler that it wraps.
 */
import type { Draft, NodeDefinition, NodeExtension } from "synod";
import type { Epoch } from "../basic-paxos/epoch.ts";
import type { Missing } from "./catching-up.ts";
import type { Message, Slot } from "./messages.ts";
import type { RecoveryMessage } from "./recovery.ts";
import type { Incoming, Recorded, Server, ServerContext } from "./state.ts";

type Snapshot = Pick<Server, "executed" | "state" | "sessions">;
export type SnapshotMessage = { readonly type: "snapshot"; readonly snapshot: Snapshot };
export type AnyMessage = Message | Missing | RecoveryMessage | SnapshotMessage;
type Self = Draft<Server & Snapshotting>;
type Recorder = Pick<ServerContext, "record">;
export type Handlers = Pick<NodeDefinition<Server, Message, Recorded>["on"], "learn">;

export interface Snapshotting {
  snapshot: Snapshot;
}

export const snapshotRules = {
  /** For a discarded slot, a server would report no vote, which implies that nothing was chosen. */
  mayAnswer: ({ snapshot }: Snapshotting, slot: Slot): boolean => slot >= snapshot.executed,
  /** Keeps the votes in later slots, which may be the only evidence of a decision. */
  takeSnapshot,
  /** The snapshot is all that is left of a discarded slot. */
  sendSnapshot({ snapshot }: Snapshotting, { from, send }: Incoming<AnyMessage>): void {
    send(from, { type: "snapshot", snapshot });
  },
  /**
   * A snapshot may close the gap before a chosen slot. The server then executes it as if it had just learned it,
   * because no further decision may come.
   */
  resume(self: Self, context: Incoming<AnyMessage>, { learn }: Handlers): void {
    const value = self.chosen.get(self.executed);
    if (value !== undefined) learn?.(self, { type: "learn", slot: self.executed, value }, context);
  },
  /** A server that has answered a prepare with its snapshot has not promised yet. */
  prepareAgain(self: Server, { from, send }: Incoming<AnyMessage>): void {
    send(from, { type: "prepare", epoch: self.promised, slot: self.executed });
  },
};

/** Makes a server take a snapshot after `every` slots. `inner` has the handlers of the server that is extended. */
export const snapshots = (
  every: number,
  rules: typeof snapshotRules,
  inner: Handlers,
): NodeExtension<Server, Snapshotting, AnyMessage, Recorded> => {
  /** Wraps the handlers of messages that refer to a slot. */
  function unlessForgotten(
    self: Self,
    { slot, epoch = self.promised }: { readonly slot: Slot; readonly epoch?: Epoch },
    context: Incoming<AnyMessage>,
    plain: () => void,
  ): void {
    // A delayed message from a former leader is ignored as usual, and is not worth a snapshot.
    if (rules.mayAnswer(self, slot) || epoch < self.promised) plain();
    else if (context.from !== context.self) rules.sendSnapshot(self, context);
  }

  return {
    initial: (_, plain) => ({ snapshot: snapshotOf(plain()) }),
    // It replaces votes, which are durable.
    durable: ["snapshot"],
    restart(self, context, plain) {
      // The learner cannot begin again at slot 0, which the other servers may have discarded.
      install(self, self.snapshot, context);
      plain();
    },
    actions: {
      "take a snapshot": {
        enabled: ({ executed, snapshot }) => executed >= snapshot.executed + every,
        run: rules.takeSnapshot,
      },
    },
    on: {
      prepare: unlessForgotten,
      accept: unlessForgotten,
      missing: unlessForgotten,
      recover: unlessForgotten,
      known(self, { votes }, _context, plain) {
        plain();
        // A report must not bring back the votes that the replacement's snapshot covers.
        for (const [slot] of votes) if (!rules.mayAnswer(self, slot)) self.votes.delete(slot);
      },
      learn(self, { slot }, _, plain) {
        plain();
        // A delayed message must not bring back a discarded slot.
        if (slot < self.snapshot.executed) self.chosen.delete(slot);
      },
      snapshot(self, { snapshot }, context) {
        if (snapshot.executed > self.executed) install(self, snapshot, context);
        // A server that is already past it can still use it to discard those slots.
        else if (snapshot.executed > self.snapshot.executed) forget(self, snapshot, context);
        rules.resume(self, context, inner);
        if (self.leadership?.phase === "preparing") rules.prepareAgain(self, context);
      },
    },
  };
};

function install(self: Self, snapshot: Snapshot, context: Recorder): void {
  Object.assign(self, snapshotOf(snapshot));
  context.record({ type: "restored", next: self.executed, state: self.state });
  forget(self, snapshot, context);
}

export function takeSnapshot(self: Self, context: Recorder): void {
  forget(self, snapshotOf(self), context);
}

function forget(self: Self, snapshot: Snapshot, { record }: Recorder): void {
  const held = [...self.votes.keys(), ...self.chosen.keys()];
  self.snapshot = snapshot;
  record({ type: "snapshotted", next: snapshot.executed, state: snapshot.state });
  const open = self.leadership?.phase === "leading" ? [self.leadership.open] : [];
  for (const log of [self.votes, self.chosen, ...open]) {
    for (const slot of [...log.keys()]) if (slot < snapshot.executed) log.delete(slot);
  }
  const gone = held.filter((slot) => !self.votes.has(slot) && !self.chosen.has(slot));
  if (gone.length > 0) record({ type: "discarded", before: gone.reduce((a, b) => Math.max(a, b)) + 1 });
}

/** Copies the session map, because the server keeps modifying it. */
function snapshotOf({ executed, state, sessions }: Snapshot): Snapshot {
  return { executed, state, sessions: new Map(sessions) };
}
