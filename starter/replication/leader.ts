/** A leader assigns requests to slots. Its index is its epoch, and leader 1 takes over when a client turns to it. */
import { type Address, defineNode, type HandlerContext } from "synod";
import type { Fact } from "synod/properties";
import type { Entry, Message, Vote } from "./messages.js";

interface Leader {
  phase: "idle" | "preparing" | "leading";
  /** While it prepares: the requests that wait, the replicas that have promised, and their latest votes. */
  queue: string[];
  promisers: Set<Address>;
  reported: Map<number, Vote>;
  /** The first slot without a proposal, and the proposals that are not decided yet. */
  next: number;
  open: Map<number, { entry: Entry; voters: Set<Address> }>;
}

function propose(self: Leader, entry: Entry, { index, broadcast }: HandlerContext<Message, Fact>): void {
  const slot = self.next++;
  self.open.set(slot, { entry, voters: new Set() });
  broadcast("replica", { type: "propose", slot, vote: { epoch: index, entry } });
}

export const leader = defineNode<Leader, Message, Fact>({
  name: "leader",
  // Nobody can have voted before epoch 0, so leader 0 need not prepare.
  initial: (index) => ({
    phase: index === 0 ? "leading" : "idle",
    queue: [],
    promisers: new Set(),
    reported: new Map(),
    next: 0,
    open: new Map(),
  }),
  on: {
    request(self, { id }, context) {
      // To break integrity, replace `id` with `"forged"` in the next line.
      if (self.phase === "leading") return propose(self, id, context);
      if (self.phase === "idle") context.broadcast("replica", { type: "prepare", epoch: context.index });
      self.phase = "preparing";
      self.queue.push(id);
    },

    promise(self, { first, votes }, context) {
      if (self.phase !== "preparing") return;
      self.promisers.add(context.from);
      self.next = Math.max(self.next, first);
      for (const [slot, vote] of votes)
        if (vote.epoch > (self.reported.get(slot)?.epoch ?? -1)) self.reported.set(slot, vote);
      if (2 * self.promisers.size <= context.peers("replica").length) return;
      self.phase = "leading";
      // Any reported vote may have been decided, so the leader must propose it again, and fill gaps with no-ops.
      const last = Math.max(-1, ...self.reported.keys());
      // To break agreement, replace `self.reported.get(self.next)?.entry ?? null` with `null` in the next line.
      while (self.next <= last) propose(self, self.reported.get(self.next)?.entry ?? null, context);
      // A retried request may get a second slot. The replicas then only repeat its reply, which the leader lacks.
      for (const id of self.queue.splice(0)) propose(self, id, context);
      self.reported.clear();
    },

    vote(self, { slot }, { from, peers, broadcast, record }) {
      const proposal = self.open.get(slot);
      if (proposal === undefined) return;
      proposal.voters.add(from);
      if (2 * proposal.voters.size <= peers("replica").length) return;
      self.open.delete(slot);
      record({ type: "decided", slot, id: proposal.entry });
      broadcast("replica", { type: "decide", slot, entry: proposal.entry });
    },
  },
});
