/**
 * Garbage collection. A server periodically persists a snapshot of its executed state, including the replies that
 * clients may request again, and discards its votes and its log up to that point. It answers a request for a
 * discarded slot, such as a current leader's prepare or accept, with the snapshot.
 *
 * In an extension's handler, `plain()` runs the handler that it wraps.
 */
import type { Delivery, Draft, NodeExtension } from "synod";
import type { Epoch } from "../../basic-paxos/epoch.ts";
import type { Message, Slot } from "../messages.ts";
import type { Server, Voted } from "../server.ts";
import type { Missing } from "./catching-up.ts";
import type { Recover } from "./recovery.ts";

type Snapshot = Pick<Server, "executed" | "state" | "sessions">;
type Said = Message | Missing | Recover | { readonly type: "snapshot"; readonly snapshot: Snapshot };
type Self = Draft<Server & Snapshotting>;

export interface Snapshotting {
  snapshot: Snapshot;
}

export const snapshotRules = {
  /** Otherwise a server that has discarded its votes would report none, which implies that nothing was chosen. */
  mayAnswer: ({ snapshot }: Snapshotting, slot: Slot): boolean => slot >= snapshot.executed,
  /** Keeps the votes in later slots, which may be the only evidence of a decision. */
  takeSnapshot,
};

/** Makes a server take a snapshot after `every` slots. */
export const snapshots = (
  every: number,
  rules: typeof snapshotRules,
): NodeExtension<Server, Snapshotting, Said, Voted> => {
  /** Wraps the handlers of messages that refer to a slot. */
  function unlessForgotten(
    self: Self,
    { slot, epoch = self.promised }: { readonly slot: Slot; readonly epoch?: Epoch },
    { self: me, from, send }: Delivery<Said, Voted>,
    plain: () => void,
  ): void {
    // See `mayAnswer`.
    // Without the epoch check, every delayed message from a former leader would be answered with a full snapshot.
    if (rules.mayAnswer(self, slot) || epoch < self.promised) plain();
    // Otherwise a leader whose own vote is delayed would send itself a snapshot that it already has.
    else if (from !== me) send(from, { type: "snapshot", snapshot: self.snapshot });
  }

  return {
    initial: (_, plain) => ({ snapshot: snapshotOf(plain()) }),
    // Otherwise a crash would lose the votes that the snapshot replaces.
    durable: ["snapshot"],
    restart(self, _, plain) {
      // Otherwise the learner would restart at slot 0, which other servers may have discarded.
      install(self, self.snapshot);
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
      learn(self, { slot }, _, plain) {
        plain();
        // Otherwise a delayed message would bring back a discarded slot.
        if (slot < self.snapshot.executed) self.chosen.delete(slot);
      },
      /** A preparing leader continues from the snapshot and requests the missing promise again. */
      snapshot(self, { snapshot }, { from, send }) {
        // Otherwise a learner might revert to an older snapshot, or never catch up.
        if (snapshot.executed > self.executed) install(self, snapshot);
        // Otherwise a recovering server would keep asking for slots that the others have discarded.
        else if (snapshot.executed > self.snapshot.executed) forget(self, snapshot);
        if (self.leadership?.phase !== "preparing") return;
        // Otherwise the leader might wait forever for this promise.
        send(from, { type: "prepare", epoch: self.promised, slot: self.executed });
      },
    },
  };
};

function install(self: Self, snapshot: Snapshot): void {
  // Otherwise the server would discard its log with nothing to replace it.
  Object.assign(self, snapshotOf(snapshot));
  forget(self, snapshot);
}

export function takeSnapshot(self: Self): void {
  forget(self, snapshotOf(self));
}

function forget(self: Self, snapshot: Snapshot): void {
  self.snapshot = snapshot;
  // Otherwise the server would keep proposals that it no longer needs.
  const open = self.leadership?.phase === "leading" ? [self.leadership.open] : [];
  for (const log of [self.votes, self.chosen, ...open]) {
    for (const slot of [...log.keys()]) if (slot < snapshot.executed) log.delete(slot);
  }
}

/** Copies the session map, because the server keeps modifying it. */
function snapshotOf({ executed, state, sessions }: Snapshot): Snapshot {
  return { executed, state, sessions: new Map(sessions) };
}
