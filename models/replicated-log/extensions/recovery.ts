/**
 * Recovery from disk loss. A destroyed server is replaced by one with the same name and no state. Other servers may
 * still be counting the old server's promises and votes, so the replacement neither promises nor votes until every
 * other server has sent it its state. Each server is the first to promise and vote in its own epochs, so their combined
 * state covers everything the old server could have sent. This argument assumes three servers, of which only one is
 * replaced at a time, and that no answer to an earlier replacement is still in flight.
 *
 * A replacement learns and executes while it recovers, because a chosen value does not depend on what it has forgotten.
 */
import type { Address, Context, NodeExtension } from "synod";
import type { Epoch } from "../../basic-paxos/epoch.ts";
import type { Message, Slot, Vote } from "../../paxos/messages.ts";
import type { Rules, Server, Voted } from "../server.ts";

/** Sent by the replacement to all servers to request their promise and their votes from this slot onwards. */
export type Recover = { readonly type: "recover"; readonly slot: Slot };

/** What a server tells a replacement. */
export interface Report {
  readonly promised: Epoch;
  readonly votes: readonly (readonly [Slot, Vote])[];
}

type Said = Message | Recover | ({ readonly type: "known" } & Report);

export interface Recovering {
  /** The servers that have not answered yet. Empty once recovery is complete. */
  unheard: Set<Address>;
}

export const recoveryRules = {
  /**
   * Every server must answer, because any one of them may be the only survivor that knows of a promise or a vote
   * (`recovers-from-one`).
   */
  hasRecovered: ({ unheard }: Recovering): boolean => unheard.size === 0,
};

/**
 * Makes a leader promise and vote in separate steps, so that its own promise and vote count only once they are on disk.
 * A proposal then depends on nothing that a crash could erase, and can be sent before the leader's own vote is
 * persisted.
 */
export const votesApart = { toSelf: ["prepare", "learn"] } as const;

/** Returns whether a leader has proposed something that it has not voted for yet (`votesApart`). */
export const owesVote = ({ leadership, votes, promised }: Server): boolean =>
  leadership?.phase === "leading" && [...leadership.open.keys()].some((slot) => votes.get(slot)?.epoch !== promised);

export function recovery(
  all: readonly Address[],
  rules: Rules & typeof recoveryRules,
): NodeExtension<Server, Recovering, Said, Voted> {
  const onceRecovered = (self: Recovering, _message: object, _context: object, plain: () => void) =>
    // See `hasRecovered`.
    rules.hasRecovered(self) && plain();
  const ask = ({ unheard, executed, chosen }: Server & Recovering, { send }: Context<Said, Voted>): void => {
    // The server may learn and execute during recovery, but it must still answer for every slot it has not discarded.
    // If it asked only from `executed`, a later leader preparing earlier slots would consider them free.
    const slot = Math.min(executed, ...chosen.keys());
    for (const each of all) if (unheard.has(each)) send(each, { type: "recover", slot });
  };

  return {
    initial: () => ({ unheard: new Set() }),
    // Otherwise a server that crashes during recovery would participate too early.
    durable: ["unheard"],
    replace(self, context) {
      // Otherwise the replacement would participate immediately, or wait for an answer from itself.
      self.unheard = new Set(all.filter((each) => each !== context.self));
      // Otherwise recovery would not start until the timer fired.
      ask(self, context);
    },
    timers: {
      // Otherwise the replacement might lead in an epoch that the old server has already used.
      timeout: { run: (self, _, plain) => rules.hasRecovered(self) && plain() },
      /** Retries, in case the request or the answer was lost. */
      recover: { enabled: (self) => !rules.hasRecovered(self), run: ask },
    },
    on: {
      prepare: onceRecovered,
      accept: onceRecovered,
      recover(self, { slot }, { from, send }) {
        // Otherwise two servers recovering at once would take each other's empty state to mean that nothing was sent.
        if (!rules.hasRecovered(self)) return;
        // Otherwise the destroyed server could hold the only vote for a proposal, and that vote would still be counted.
        if (owesVote(self)) return;
        send(from, { type: "known", promised: self.promised, votes: rules.report(self, slot) });
      },
      known(self, report, { from }) {
        // Otherwise the replacement would never finish recovering.
        if (!self.unheard.delete(from)) return;
        adoptReport(self, report, rules);
      },
    },
  };
}

export function adoptReport(self: Server, { promised, votes }: Report, rules: Rules): void {
  // Otherwise the replacement might break a promise made by the old server.
  if (promised > self.promised) self.promised = promised;
  // Otherwise a vote cast by the old server might be missing from a quorum.
  for (const [slot, vote] of votes) if (rules.isLater(vote, self.votes.get(slot))) self.votes.set(slot, vote);
}
