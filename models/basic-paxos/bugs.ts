/**
 * Seeded bugs. Each one replaces a single rule of the protocol, and the checker must catch it. They test the
 * properties, and they are also the quickest way to see why a line of Paxos is needed: break it and read the
 * counterexample.
 */
import { NO_EPOCH } from "./epoch.ts";
import type { Value } from "./messages.ts";
import { proposerRules } from "./proposer.ts";
import { majority } from "./quorum.ts";
import type { Rules } from "./rules.ts";

export interface Bug {
  /** A one-sentence description of the mistake. */
  readonly about: string;
  /** The lecture topic that the bug contradicts. */
  readonly topic: string;
  /** The property that catches the bug, or null if the bug is harmless and every property must hold. */
  readonly violates: string | null;
  /** The parameters needed to expose the bug, in addition to the default of two epochs and three acceptors. */
  readonly needs: {
    readonly epochs?: number;
    readonly restarts?: number;
    readonly learners?: number;
    readonly duplications?: number;
  };
  readonly breaks: Partial<Rules>;
}

export const bugs = {
  "no-promise-guard": {
    about: "An acceptor answers every prepare with a promise, even one for an earlier epoch.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: {},
    breaks: { mayPromise: () => true },
  },
  "promise-not-recorded": {
    about: "An acceptor answers a prepare but does not record the promise.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: {},
    breaks: { promise: () => {} },
  },
  "accept-not-guarded": {
    about: "An acceptor votes for every proposal, even in an epoch earlier than the one it has promised.",
    topic: "basic Paxos",
    violates: "agreement",
    needs: {},
    breaks: { mayVote: () => true },
  },
  "accept-no-bump": {
    about: "Voting does not raise the promise, so an acceptor that missed the prepare can vote in an earlier epoch.",
    topic: "basic Paxos",
    violates: "agreement",
    needs: { epochs: 3 },
    breaks: {
      vote: (self, vote) => {
        self.vote = vote;
      },
    },
  },
  "promise-reports-nothing": {
    about: "A promise omits the acceptor's earlier vote.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: {},
    breaks: { report: () => null },
  },
  "ignore-promised-values": {
    about: "A proposer ignores the reported votes and proposes its own value.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: {},
    breaks: { adopt: () => undefined },
  },
  "proposes-anything": {
    about: "If no vote is reported, the proposer proposes a value that no client requested.",
    topic: "consensus properties",
    violates: "decides-only-wishes",
    needs: { learners: 1 },
    breaks: { adopt: (reported) => proposerRules.adopt(reported) ?? { epoch: NO_EPOCH, value: "z" as Value } },
  },
  "adopt-lowest": {
    about: "A proposer adopts the earliest reported vote instead of the latest.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: { epochs: 3 },
    breaks: { adopt: (reported) => reported.toSorted((a, b) => a.epoch - b.epoch)[0] },
  },
  "adopt-any": {
    about: "A proposer adopts the first reported vote, regardless of its epoch.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: { epochs: 3 },
    breaks: { adopt: ([first]) => first },
  },
  "single-epoch-variable": {
    about: "An acceptor stores one epoch for both promise and vote, so a promise makes its old vote look recent.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: { epochs: 3 },
    breaks: {
      promise: (self, epoch) => {
        self.promised = epoch;
        if (self.vote !== null) self.vote = { ...self.vote, epoch };
      },
    },
  },
  "quorum-minus-one": {
    about: "A proposer treats one acceptor fewer than a majority as a quorum.",
    topic: "basic Paxos",
    violates: "agreement",
    needs: {},
    breaks: { quorum: (acceptors) => majority(acceptors) - 1 },
  },
  "count-messages-not-senders": {
    about: "A proposer counts a duplicated promise twice.",
    topic: "basic Paxos",
    violates: "agreement",
    needs: { duplications: 1 },
    breaks: { withPromise: (promises, promised) => [...promises, promised].sort((a, b) => (a.from < b.from ? -1 : 1)) },
  },
  "stale-promise": {
    about: "A proposer counts promises that were made for an earlier epoch.",
    topic: "epochs and promises",
    violates: "agreement",
    needs: { epochs: 3 },
    breaks: { countsPromise: () => true },
  },
  "skip-prepare": {
    about: "A proposer skips phase 1, as if its epoch were the first.",
    topic: "preparing once",
    violates: "agreement",
    needs: {},
    breaks: { prepares: false },
  },
  "lose-promise": {
    about: "An acceptor loses its promise in a crash.",
    topic: "failure recovery",
    violates: "agreement",
    needs: { restarts: 1 },
    breaks: { acceptorKeeps: ["vote"] },
  },
  "lose-vote": {
    about: "An acceptor loses its vote in a crash.",
    topic: "failure recovery",
    violates: "agreement",
    needs: { restarts: 1 },
    breaks: { acceptorKeeps: ["promised"] },
  },
  amnesia: {
    about: "An acceptor loses all its state in a crash and participates again immediately.",
    topic: "failure recovery",
    violates: "agreement",
    needs: { restarts: 1 },
    breaks: { acceptorKeeps: [] },
  },
  "reuse-epoch": {
    about: "A proposer loses its last epoch in a crash and reuses it.",
    topic: "epochs and promises",
    violates: "one-value-per-epoch",
    needs: { restarts: 1 },
    breaks: { proposerKeeps: [] },
  },
  "learn-by-value": {
    about: "A learner adds up the votes for a value across epochs.",
    topic: "broadcast votes",
    violates: "learns-only-chosen",
    needs: { learners: 1 },
    breaks: { countTogether: (a, b) => a.value === b.value },
  },
  "promise-only-once": {
    about:
      "An acceptor ignores a repeated prepare. A lost promise is never resent, which affects liveness but not safety.",
    topic: "epochs and promises",
    violates: null,
    needs: {},
    breaks: { mayPromise: (self, epoch) => epoch > self.promised },
  },
} satisfies Record<string, Bug>;

export type BugName = keyof typeof bugs;
