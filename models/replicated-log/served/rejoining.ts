/**
 * Recovery under load. A replacement asks for the votes from some slot onwards, but a busy server has discarded that
 * slot by the time the question arrives, and will have discarded the next one too. Such a server therefore also reports
 * the votes that it still has. They are enough for a replacement that has executed the slots before them.
 */
import type { NodeExtension } from "synod";
import type { Message, Slot } from "../../paxos/messages.ts";
import {
  adoptReport,
  owesVote,
  type Recover,
  type Recovering,
  type Report,
  type recoveryRules,
} from "../extensions/recovery.ts";
import { type Snapshotting, takeSnapshot } from "../extensions/snapshots.ts";
import type { Rules, Server, Voted } from "../server.ts";

interface Remaining extends Report {
  readonly type: "remaining";
  /** The sender has discarded its votes before this slot. */
  readonly since: Slot;
}

export const rejoining = (
  rules: Rules & typeof recoveryRules,
): NodeExtension<Server & Snapshotting & Recovering, object, Message | Recover | Remaining, Voted> => ({
  on: {
    recover(self, { slot }, { from, send }, plain) {
      plain();
      const since = self.snapshot.executed;
      if (slot >= since) return;
      // The conditions for an answer are those of recovery.ts.
      if (!rules.hasRecovered(self) || owesVote(self)) return;
      send(from, { type: "remaining", since, promised: self.promised, votes: rules.report(self, since) });
    },
    remaining(self, report, { from }) {
      if (self.executed < report.since || !self.unheard.delete(from)) return;
      // Otherwise the replacement would report no votes for the discarded slots, as if nothing was chosen in them.
      if (self.snapshot.executed < report.since) takeSnapshot(self);
      adoptReport(self, report, rules);
    },
  },
});
