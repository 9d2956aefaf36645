/**
 * A destroyed server is replaced by a new one under its old name (S12), which knows nothing. Others may still count
 * what the old one said, so the new one neither promises nor votes until all the others have told it what they know.
 * Each of them was the first to promise and to vote in its own epochs, so together they know all that the old one can
 * have said. That is for three servers, of which one is replaced at a time.
 */
import type { Address, Context, NodeExtension } from "synod";
import type { Epoch } from "../basic-paxos/epoch.ts";
import type { Message, Slot, Vote } from "./messages.ts";
import type { Rules, Server, Voted } from "./server.ts";

/** New server to all: what have you promised, and voted from this slot on? */
export type Recover = { readonly type: "recover"; readonly slot: Slot };

type Said =
  | Message
  | Recover
  | { readonly type: "known"; readonly promised: Epoch; readonly votes: readonly (readonly [Slot, Vote])[] };

export interface Recovering {
  /** The servers that it has still to hear; none once it takes part. */
  unheard: Set<Address>;
}

export const recoveryRules = {
  /**
   * Of those that it has not heard, one may be the only other that knows of a promise or a vote (`recovers-from-one`).
   */
  hasRecovered: ({ unheard }: Recovering): boolean => unheard.size === 0,
};

/**
 * Servers whose leaders promise and vote in steps of their own, so that these count only when they are on disk. Then a
 * proposal rests on nothing else that a crash could take away, and leaves before the leader's own vote is there.
 */
export const votesApart = { toSelf: ["prepare", "learn"] } as const;

/** Returns whether a leader has proposed something that it has not voted for yet (`votesApart`). */
const owesVote = ({ leadership, votes, promised }: Server): boolean =>
  leadership?.phase === "leading" && [...leadership.open.keys()].some((slot) => votes.get(slot)?.epoch !== promised);

export function recovery(
  all: readonly Address[],
  rules: Rules & typeof recoveryRules,
): NodeExtension<Server, Recovering, Said, Voted> {
  const onceRecovered = (self: Recovering, _message: object, _context: object, plain: () => void) =>
    // See `hasRecovered`.
    rules.hasRecovered(self) && plain();
  const ask = ({ unheard, executed, chosen }: Server & Recovering, { send }: Context<Said, Voted>): void => {
    // It may learn and execute meanwhile, and must still answer for all slots that it has not forgotten: with
    // `executed` alone, a later leader that asks for earlier ones would take them for free.
    const slot = Math.min(executed, ...chosen.keys());
    // Otherwise those that have answered would be asked again.
    for (const each of all) if (unheard.has(each)) send(each, { type: "recover", slot });
  };

  return {
    initial: () => ({ unheard: new Set() }),
    // Otherwise a server that crashes before it has recovered would take part too early.
    durable: ["unheard"],
    replace(self, context) {
      // Otherwise the new server would take part at once, or wait for itself.
      self.unheard = new Set(all.filter((each) => each !== context.self));
      // Otherwise only the timer would ask.
      ask(self, context);
    },
    timers: {
      // Otherwise the new server might lead in an epoch that the old one has used.
      timeout: { run: (self, _, plain) => rules.hasRecovered(self) && plain() },
      /** What it asked may have been lost, or the answer. */
      recover: { enabled: (self) => !rules.hasRecovered(self), run: ask },
    },
    on: {
      prepare: onceRecovered,
      accept: onceRecovered,
      recover(self, { slot }, { from, send }) {
        // Otherwise two that are replaced at once would take what they do not know for what was never said.
        if (!rules.hasRecovered(self)) return;
        // Otherwise the destroyed server could have been the first to vote for a proposal, and be counted for it.
        if (owesVote(self)) return;
        send(from, { type: "known", promised: self.promised, votes: rules.report(self, slot) });
      },
      known(self, { promised, votes }, { from }) {
        // Otherwise the new server would never take part.
        if (!self.unheard.delete(from)) return;
        // Otherwise the new server might break a promise of the old one.
        if (promised > self.promised) self.promised = promised;
        // Otherwise a vote of the old server might be missing from a quorum.
        for (const [slot, vote] of votes) if (rules.isLater(vote, self.votes.get(slot))) self.votes.set(slot, vote);
      },
    },
  };
}
