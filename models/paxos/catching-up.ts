/**
 * Catch-up. A learner can miss the decision for a slot because a message was lost or because it was down. It then asks
 * the other servers, since a chosen value can be learned from any of them.
 */
import type { NodeExtension } from "synod";
import { slotOf } from "./leader.ts";
import type { Message, Slot, Value } from "./messages.ts";
import type { Recorded, Server } from "./state.ts";

/** Requests the chosen values for this slot and all later ones. */
export type Missing = { readonly type: "missing"; readonly slot: Slot };

export const catchingUp: NodeExtension<Server, object, Message | Missing, Recorded> = {
  timers: {
    ask: {
      // Ask only when a later slot is known to be chosen.
      enabled: ({ chosen, executed }) => [...chosen.keys()].some((slot) => slot > executed),
      run: ({ executed }, { broadcast }) => broadcast("server", { type: "missing", slot: executed }),
    },
  },
  on: {
    /** If a resent request already has an open slot, the proposal may have been lost, so the leader resends it. */
    request(self, { number }, { from, broadcast }, plain) {
      const { leadership } = self;
      if (leadership?.phase !== "leading") return plain();
      const slot = slotOf(self, leadership, from, number);
      const proposal = leadership.open.get(slot ?? -1);
      if (slot === undefined || proposal === undefined) plain();
      // A takeover would resend it too, but other traffic can keep the servers from ever timing out.
      else broadcast("server", { type: "accept", epoch: self.promised, slot, value: proposal.value });
    },
    missing({ chosen, executed }, { slot }, { from, send }) {
      for (let each = slot; each < executed; each++)
        send(from, { type: "learn", slot: each, value: chosen.get(each) as Value });
    },
  },
};
