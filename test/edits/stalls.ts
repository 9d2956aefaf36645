/** Model-labelled bugs that the end of the load or a takeover would fix, or that leave only a follower behind. */
import type { Bug } from "./paxos-bugs.ts";

export const raftStalls: readonly Bug[] = [
  {
    name: "commits-only-the-last-entry",
    about: "A leader commits only once a majority has its whole log, which never happens under steady load.",
    changes: [
      {
        file: "server.ts",
        right: "index > self.commitIndex; index--",
        wrong: "index > self.commitIndex && index === lastIndex(self); index--",
      },
    ],
  },
  {
    name: "heartbeat-does-not-commit",
    about: "A follower takes the commit index only from a message with entries, so it never executes the last one.",
    changes: [
      {
        file: "server.ts",
        right: "commitUpTo(self, Math.min(leaderCommit, matchIndex), context);",
        wrong: "if (entries.length > 0) commitUpTo(self, Math.min(leaderCommit, matchIndex), context);",
      },
    ],
  },
];

export const paxosStalls: readonly Bug[] = [
  {
    name: "repeated-accept-unanswered",
    about: "An acceptor does not acknowledge a proposal that is sent again, so lost votes halt a live leader.",
    changes: [
      {
        file: "replica.ts",
        right: "  self.votes.set(slot, { epoch, value });",
        wrong: "  if (self.votes.get(slot)?.epoch === epoch) return;\n  self.votes.set(slot, { epoch, value });",
      },
    ],
  },
  {
    name: "asks-once-per-gap",
    about: "A learner asks about each gap only once, so a lost answer leaves it behind.",
    changes: [
      {
        file: "catching-up.ts",
        right: "({ chosen, executed }) => [...chosen.keys()]",
        wrong: "({ chosen, executed, asked }) => asked !== executed && [...chosen.keys()]",
      },
      {
        file: "catching-up.ts",
        right: '({ executed }, { broadcast }) => broadcast("server", { type: "missing", slot: executed })',
        wrong: '(self, { broadcast }) => broadcast("server", { type: "missing", slot: (self.asked = self.executed) })',
      },
    ],
  },
  {
    name: "catch-up-checks-promise",
    about: "A learner ignores a missed decision if that comes from an epoch before its promise.",
    changes: [
      {
        file: "catching-up.ts",
        right: "missing({ chosen, executed }, { slot }, { from, send }) {",
        wrong:
          "learn: ({ promised }, { votedIn = promised }, _, plain) => void (votedIn >= promised && plain()),\n" +
          "missing({ chosen, executed, votes, promised }, { slot }, { from, send }) {",
      },
      {
        file: "catching-up.ts",
        right: "value: chosen.get(each) as Value }",
        wrong: "value: chosen.get(each) as Value, votedIn: votes.get(each)?.epoch ?? promised }",
      },
    ],
  },
];
