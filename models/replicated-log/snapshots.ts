/**
 * Garbage collection (S13): from time to time a server writes down what it has executed, with the replies that clients
 * may ask for again (S20), and forgets the votes and the log up to there. A message about a slot that it has
 * forgotten gets the snapshot instead of an answer.
 */
import type { Delivery, Draft, NodeExtension } from "synod";
import type { Epoch } from "../basic-paxos/epoch.ts";
import type { Missing } from "./catching-up.ts";
import type { Message, Slot } from "./messages.ts";
import type { Recover } from "./recovery.ts";
import type { Server, Voted } from "./server.ts";

type Snapshot = Pick<Server, "executed" | "state" | "sessions">;
type Said = Message | Missing | Recover | { readonly type: "snapshot"; readonly snapshot: Snapshot };
type Self = Draft<Server & Snapshotting>;

export interface Snapshotting {
  snapshot: Snapshot;
}

export const snapshotRules = {
  /** Otherwise a server that has forgotten its votes would say that it has none, and so that nothing was chosen. */
  mayAnswer: ({ snapshot }: Snapshotting, slot: Slot): boolean => slot >= snapshot.executed,
};

/** Servers that take a snapshot after so many slots. */
export const snapshots = (
  every: number,
  rules: typeof snapshotRules,
): NodeExtension<Server, Snapshotting, Said, Voted> => {
  /** Goes around the answer to what is asked of a slot. */
  function unlessForgotten(
    self: Self,
    { slot, epoch = self.promised }: { readonly slot: Slot; readonly epoch?: Epoch },
    { self: me, from, send }: Delivery<Said, Voted>,
    plain: () => void,
  ): void {
    // See `mayAnswer`. Without the epoch, each late message of a former leader would be answered
    // by a whole snapshot.
    if (rules.mayAnswer(self, slot) || epoch < self.promised) plain();
    // Otherwise a leader whose own vote comes too late would send itself a whole snapshot.
    else if (from !== me) send(from, { type: "snapshot", snapshot: self.snapshot });
  }

  return {
    initial: (_, plain) => ({ snapshot: snapshotOf(plain()) }),
    // Otherwise the votes that it stands for would be lost in a crash.
    durable: ["snapshot"],
    restart(self, _, plain) {
      // Otherwise a learner would begin at slot 0, which others may have forgotten.
      install(self, self.snapshot);
      // The extended server may do something too when it restarts.
      plain();
    },
    actions: {
      "take a snapshot": {
        // Otherwise a server would take snapshots more often than it has to.
        enabled: ({ executed, snapshot }) => executed >= snapshot.executed + every,
        run: takeSnapshot,
      },
    },
    on: {
      prepare: unlessForgotten,
      accept: unlessForgotten,
      missing: unlessForgotten,
      recover: unlessForgotten,
      learn(self, { slot }, _, plain) {
        plain();
        // Otherwise a late message would bring back a slot that is forgotten.
        if (slot < self.snapshot.executed) self.chosen.delete(slot);
      },
      /** A new leader goes on from there, and asks again for the promise that it did not get. */
      snapshot(self, { snapshot }, { from, send }) {
        // Otherwise a learner might go back to an older snapshot, or stay behind.
        if (snapshot.executed > self.executed) install(self, snapshot);
        // Otherwise a server that recovers would go on asking for what the others have forgotten.
        else if (snapshot.executed > self.snapshot.executed) forget(self, snapshot);
        // Otherwise servers would ask that do not lead, and get no answer.
        if (self.leadership?.phase !== "preparing") return;
        // Otherwise the leader might wait for this promise for ever.
        send(from, { type: "prepare", epoch: self.promised, slot: self.executed });
      },
    },
  };
};

function install(self: Self, snapshot: Snapshot): void {
  // Otherwise a server would forget its log, and have nothing in its place.
  Object.assign(self, snapshotOf(snapshot));
  // Otherwise a server would keep its older snapshot, which is as good.
  forget(self, snapshot);
}

export const takeSnapshot = (self: Self): void => forget(self, snapshotOf(self));

function forget(self: Self, snapshot: Snapshot): void {
  self.snapshot = snapshot;
  // Otherwise a server would keep what it has no use for.
  const open = self.leadership?.phase === "leading" ? [self.leadership.open] : [];
  for (const log of [self.votes, self.chosen, ...open]) {
    // Otherwise nothing would be forgotten.
    for (const slot of [...log.keys()]) if (slot < snapshot.executed) log.delete(slot);
  }
}

/** With sessions of its own, for those that go on. */
function snapshotOf({ executed, state, sessions }: Snapshot): Snapshot {
  return { executed, state, sessions: new Map(sessions) };
}
