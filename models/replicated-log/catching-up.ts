/**
 * A learner that has missed what was chosen in a slot, because the message was lost or it was down (S12), asks the
 * others: what is chosen can be learned from any of them.
 */
import type { NodeExtension } from "synod";
import type { Message, Slot, Value } from "./messages.ts";
import { type Server, slotOf, type Voted } from "./server.ts";

/** What is chosen from this slot on? */
export type Missing = { readonly type: "missing"; readonly slot: Slot };

export const catchingUp: NodeExtension<Server, object, Message | Missing, Voted> = {
  timers: {
    ask: {
      // It knows what is chosen in a later slot. Otherwise servers would also ask when there is nothing to know.
      enabled: ({ chosen, executed }) => [...chosen.keys()].some((slot) => slot > executed),
      run: ({ executed }, { broadcast }) => broadcast("server", { type: "missing", slot: executed }),
    },
  },
  on: {
    /** A request that comes again while it has a slot: what the leader has proposed may be lost. */
    request(self, { number }, { from, broadcast }, plain) {
      const { leadership } = self;
      if (leadership?.phase !== "leading") return plain();
      const slot = slotOf(self, leadership, from, number);
      const proposal = leadership.open.get(slot ?? -1);
      if (slot === undefined || proposal === undefined) plain();
      // Otherwise the slot would stay open as long as other messages keep servers from taking over.
      else broadcast("server", { type: "accept", epoch: self.promised, slot, value: proposal.value });
    },
    missing({ chosen, executed }, { slot }, { from, send }) {
      for (let each = slot; each < executed; each++)
        send(from, { type: "learn", slot: each, value: chosen.get(each) as Value });
    },
  },
};
