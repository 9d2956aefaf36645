/** Makes each non-member record one step in its journal for every membership change. */
import type { NodeExtension } from "synod";
import type { Message, Slot } from "../../paxos/messages.ts";
import { type Membered, memberRules } from "../extensions/members.ts";
import type { Server, Voted } from "../server.ts";

export const leaving: NodeExtension<Server, { left: Slot | null }, Message, Voted> = {
  initial: () => ({ left: null }),
  timers: {
    leave: {
      enabled: (self, index) => self.left !== (self.state as Membered).since && !memberRules.mayLead(self, index),
      run(self) {
        self.left = (self.state as Membered).since;
      },
    },
  },
};
