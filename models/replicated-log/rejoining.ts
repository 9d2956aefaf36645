/**
 * Recovery under load. A replacement asks for the votes from some slot onwards, but a busy server has discarded that
 * slot by the time the question arrives, and will have discarded the next one too. Such a server therefore also reports
 * the votes that it still has. They are enough for a replacement that has executed the slots before them.
 */
import type { NodeExtension } from "synod";
import type { Message, Slot } from "./messages.ts";
import { adoptReport, owesVote, type Recover, type Recovering, type Report, type recoveryRules } from "./recovery.ts";
import type { Rules, Server, Voted } from "./server.ts";
import { type Snapshotting, takeSnapshot } from "./snapshots.ts";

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
      // synod-dismiss: a second report beside `known` would be safe. served-guards.test.ts checks that none is sent.
      if (slot >= since) return;
      // The conditions for an answer are those of recovery.ts.
      // synod-dismiss: no default configuration reaches them here, so served-guards.test.ts checks them instead.
      if (!rules.hasRecovered(self) || owesVote(self)) return;
      send(from, { type: "remaining", since, promised: self.promised, votes: rules.report(self, since) });
    },
    remaining(self, report, { from }) {
      // synod-dismiss: waiting for one more slot would be safe, but could delay a recovery (served-guards.test.ts).
      if (self.executed < report.since || !self.unheard.delete(from)) return;
      // Otherwise the replacement would report no votes for the discarded slots, as if nothing was chosen in them.
      // synod-dismiss: a needless snapshot is safe.
      if (self.snapshot.executed < report.since) takeSnapshot(self);
      adoptReport(self, report, rules);
    },
  },
});
