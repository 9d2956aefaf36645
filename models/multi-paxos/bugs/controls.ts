/**
 * Negative controls: changes that look like bugs but are safe. A property that fails on one of them would also reject
 * correct protocols.
 */

import type { Slot } from "../slot.ts";
import { NOOP } from "../value.ts";
import type { Bug } from "./bug.ts";

export const controls = {
  "accept-strict": {
    about: "An acceptor votes only in epochs later than its promise, so it never votes for the leader it promised.",
    topic: "epochs and promises",
    violates: null,
    configuration: "duel",
    breaks: () => ({ mayVote: (self, epoch) => epoch > self.promised }),
  },
  "chosen-proposed-again": {
    about: "A new leader re-proposes values that it knows to be chosen. This is safe only without snapshots.",
    topic: "epochs and promises",
    violates: null,
    configuration: "duel",
    breaks: () => ({ hasToFinish: () => true }),
  },
  "extra-noop": {
    about: "A new leader proposes one more noop than there are gaps.",
    topic: "noops",
    violates: null,
    configuration: "dedupe-election",
    breaks: (sound) => ({ lastToFinish: (reported) => next(sound.lastToFinish(reported)) }),
  },
  "gap-takes-request": {
    about: "A new leader fills a gap with a queued request instead of a noop.",
    topic: "noops",
    violates: null,
    configuration: "election-backlog",
    breaks: () => ({ fillGap: ({ backlog: [request] }) => request ?? NOOP }),
  },
} satisfies Record<string, Bug>;

function next(slot: Slot | undefined): Slot | undefined {
  return slot === undefined ? undefined : ((slot + 1) as Slot);
}
