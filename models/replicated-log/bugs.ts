/** Seeded bugs: each puts another rule in the place of one in server.ts or an extension, and must be caught. */
import type { memberRules } from "./members.ts";
import { NOOP } from "./messages.ts";
import type { recoveryRules } from "./recovery.ts";
import type { Rules } from "./server.ts";
import type { sessionRules } from "./sessions.ts";
import type { snapshotRules } from "./snapshots.ts";

export interface Bug {
  /** What is done wrong. */
  readonly about: string;
  /** The slide that says otherwise. */
  readonly slide: string;
  /** The property that catches it. */
  readonly violates: string;
  /** What it takes to show, beyond one request. */
  readonly needs: object;
  /** The witness from which it is searched for, where it takes many steps. */
  readonly from?: string;
  readonly breaks: Partial<
    Rules & typeof snapshotRules & typeof recoveryRules & typeof sessionRules & typeof memberRules
  >;
}

/** Two requests, and server 1 takes over. */
const takeover = { clients: 2, timeouts: 1, impatient: "server 1", late: "learn" } as const;

/** Two requests and a change of members, after which server 1 is alone. */
const changing = { clients: 3, timeouts: 1, impatient: "server 1", window: 2, extension: "members" } as const;

export const bugs = {
  "votes-not-guarded": {
    about: "A server votes in epochs that it has promised to leave.",
    ...{ slide: "S9", violates: "agreement", needs: takeover },
    breaks: { mayVote: () => true },
  },
  "promise-not-recorded": {
    about: "A server says that it promises, but only a leader keeps to its own epoch.",
    ...{ slide: "S9", violates: "agreement", needs: takeover },
    breaks: {
      promise(self, epoch) {
        if (self.leadership !== null) self.promised = epoch;
      },
    },
  },
  "reports-only-the-chosen": {
    about: "A promise reports what is known to be chosen, and not every vote.",
    ...{ slide: "S9", violates: "agreement", needs: takeover },
    breaks: {
      report: ({ chosen, promised }, from) =>
        [...chosen]
          .filter(([slot]) => slot >= from)
          .sort(([a], [b]) => a - b)
          .map(([slot, value]) => [slot, { epoch: promised, value }]),
    },
  },
  "reports-nothing": {
    about: "A promise says nothing of earlier votes.",
    ...{ slide: "S9", violates: "agreement", needs: takeover },
    breaks: { report: () => [] },
  },
  "half-is-enough": {
    about: "A leader makes do with one server less than a majority.",
    ...{ slide: "S2", violates: "agreement", needs: takeover },
    breaks: { isQuorum: (some, servers) => some.size >= Math.floor(servers / 2) },
  },
  "adopts-any-vote": {
    about: "A new leader takes the first vote that is reported, of whatever epoch.",
    ...{ slide: "S9", violates: "agreement", needs: { ...takeover, timeouts: 2, impatient: "servers 0 and 1" } },
    from: "two-leaders-at-once",
    breaks: { isLater: (_, other) => other === undefined },
  },
  "noop-over-a-vote": {
    about: "A new leader fills all slots with noops, also where votes are reported.",
    ...{ slide: "S11", violates: "agreement", needs: takeover },
    breaks: { adopt: () => NOOP },
  },
  "executes-over-a-gap": {
    about: "A learner executes what it knows to be chosen, and does not wait for the slots before.",
    ...{ slide: "S10", violates: "executes-only-chosen", needs: { clients: 2 } },
    breaks: { canExecute: ({ chosen, executed }) => [...chosen.keys()].some((slot) => slot >= executed) },
  },
  "executes-again": {
    about: "A learner executes a request in each slot that it has.",
    ...{ slide: "S18", violates: "state-follows-from-log", needs: { requests: 2, duplications: 1 } },
    breaks: { isNew: () => true },
  },
  "forgets-replies": {
    about: "A learner remembers that it has executed a request, but not the reply.",
    ...{ slide: "S18", violates: "keeps-replies", needs: {} },
    breaks: { remember: (_, { number }) => ({ acknowledged: number, replies: new Map() }) },
  },
  "votes-not-on-disk": {
    about: "A server forgets its votes in a crash.",
    ...{ slide: "S12", violates: "agreement", needs: { ...takeover, restarts: 1 } },
    breaks: { onDisk: ["promised"] },
  },
  "promise-not-on-disk": {
    about: "A server forgets its promise in a crash.",
    ...{ slide: "S12", violates: "agreement", needs: { ...takeover, restarts: 1 } },
    breaks: { onDisk: ["votes"] },
  },
  "answers-for-the-forgotten": {
    about: "A server promises and votes in slots that it has forgotten.",
    ...{ slide: "S13", violates: "agreement", needs: { ...takeover, extension: "snapshots" } },
    breaks: { mayAnswer: () => true },
  },
  "recovers-from-one": {
    about: "A server that takes the place of a destroyed one hears only one of the others.",
    ...{ slide: "S12", violates: "agreement", needs: { ...takeover, extension: "recovery" } },
    from: "a-request-is-answered",
    breaks: { hasRecovered: ({ unheard }) => unheard.size < 2 },
  },
  "numbers-begin-again": {
    about: "The requests of every session are numbered from 1, so that late copies fit a later one.",
    ...{ slide: "S14", violates: "executes-once", needs: { servers: 1, duplications: 2, extension: "sessions" } },
    breaks: { beginsAfter: () => 0 },
  },
  "members-count-at-once": {
    about: "New members begin in the slot after the change, which may be under way with the old ones.",
    ...{ slide: "S12", violates: "one-order", needs: changing },
    breaks: { begin: (slot) => slot + 1 },
  },
  "members-without-the-past": {
    about: "New members vote before they have what the old ones have decided.",
    ...{ slide: "S12", violates: "one-order", needs: { ...changing, timeouts: 2, impatient: "servers 0 and 1" } },
    from: "new-members-go-on",
    breaks: { hasCaughtUp: () => true },
  },
} satisfies Record<string, Bug>;

export type BugName = keyof typeof bugs;
