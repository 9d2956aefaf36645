/** Mistakes from public code that were ported without seeing or running the jobs. They are model-labelled. */
import type { Mistake } from "./public-mistakes.ts";

export const blindRaftMistakes: readonly Mistake[] = [
  {
    name: "duplicate-vote-counted",
    about: "A candidate counts a duplicated vote twice, so two servers can lead in one term.",
    source: "https://github.com/butaneprotocol/oracles/pull/18",
    // Five servers. B's vote reaches A twice, while C wins the same term with D and E. Each appends another request at
    // index 2. The terms are equal, so followers acknowledge both, and both are committed.
    changes: [
      { file: "state.ts", right: "votes: Set<Address> | null;", wrong: "votes: Address[] | null;" },
      { file: "server.ts", right: "self.votes = new Set();", wrong: "self.votes = [];" },
      { file: "server.ts", right: "self.votes.add(voter);", wrong: "self.votes.push(voter);" },
      { file: "server.ts", right: "self.votes.size", wrong: "self.votes.length" },
    ],
  },
  {
    name: "conflict-overwritten-in-place",
    about: "A follower overwrites a conflicting entry but keeps the stale entries after it.",
    source: "https://github.com/mofa-org/mofa/pull/1151",
    // Five servers. Only A and D have entries 2 and 3 of term 1. B commits entry 2 of term 2 with A and C. A's log
    // still ends in term 1, so A and E elect D, which commits its own entry 2.
    changes: [
      {
        file: "server.ts",
        right: "self.log.splice(index - self.snapshot.index - 1);\n    self.log.push(entry);",
        wrong: "self.log[index - self.snapshot.index - 1] = entry;",
      },
    ],
  },
  {
    name: "earlier-term-acknowledgement",
    about: "A leader counts an acknowledgement from an earlier term towards a commit.",
    source: "https://github.com/nats-io/nats-server/pull/7955",
    // Five servers. B's reply for A's entry 3 is delayed. C's term 2 cuts A's log to two entries. A wins term 3, and
    // commits its entry 3 with D and the old reply. B and E then elect C, which commits another entry 3.
    changes: [
      {
        file: "server.ts",
        right: "if (term < self.term || self.leadership === null || follower === undefined) return;\n  // A delayed",
        wrong: "if (self.leadership === null || follower === undefined) return;\n  // A delayed",
      },
    ],
  },
  {
    name: "match-index-survives-term",
    about: "A server that leads again starts with the match indexes from its previous leadership.",
    source: "https://github.com/atomix/copycat/issues/29",
    // Five servers. Only B acknowledges A's entry 3. C's term 2 cuts A's log to two entries. A wins term 3, and commits
    // its entry 3 with D and B's old match index. B and E then elect C, which commits another entry 3.
    changes: [
      { file: "state.ts", right: "  commitIndex: number;", wrong: "  commitIndex: number;\n  matched: number[];" },
      { file: "state.ts", right: "  commitIndex: 0,", wrong: "  commitIndex: 0,\n  matched: []," },
      {
        file: "server.ts",
        right: "self.leadership = null;",
        wrong:
          "if (self.leadership !== null) self.matched = self.leadership.followers.map((each) => each.matchIndex);\n" +
          "  self.leadership = null;",
      },
      {
        file: "server.ts",
        right: "(address) => ({ address, nextIndex, matchIndex: 0, round: 0 })",
        wrong: "(address, at) => ({ address, nextIndex, matchIndex: self.matched[at] ?? 0, round: 0 })",
      },
    ],
  },
  {
    name: "conflict-rolls-back-to-commit",
    about: "On a conflict, a follower deletes every entry that it does not know to be committed.",
    source: "https://github.com/vesoft-inc/nebula/pull/2483",
    // A commits entry 3 with B, appends entry 4 alone, and restarts with commit index 2. B wins term 2, and its entry 4
    // makes A delete 3 as well. A then votes for C, which lacks entry 3 and commits another.
    changes: [
      {
        file: "server.ts",
        right: "self.log.splice(index - self.snapshot.index - 1);",
        wrong:
          "if (index <= lastIndex(self)) {\n" +
          "      self.log.splice(self.commitIndex - self.snapshot.index);\n" +
          '      context.send(context.from, { type: "rejected", term, retryFrom: self.commitIndex + 1 });\n' +
          "      return;\n" +
          "    }",
      },
    ],
  },
  {
    name: "old-snapshot-reverts-machine",
    about: "A delayed snapshot reverts the state machine, while the applied index stays where it was.",
    source: "https://github.com/databendlabs/openraft/pull/543",
    // C installs a snapshot up to entry 2, and applies the request in entry 3. A second copy of the snapshot arrives.
    // C never applies entry 3 again, so its state diverges.
    changes: [
      {
        file: "server.ts",
        right: "    restoreSnapshot(self, context);\n  }",
        wrong:
          "    restoreSnapshot(self, context);\n" +
          "  } else {\n" +
          "    self.machine = structuredClone(snapshot.machine);\n" +
          '    context.record({ type: "restored", next: self.commitIndex + 1, state: self.machine.state });\n' +
          "  }",
      },
    ],
  },
];

export const blindPaxosMistakes: readonly Mistake[] = [
  {
    name: "stale-promise-counted",
    about: "A candidate counts a delayed promise that was made for one of its earlier epochs.",
    source: "https://github.com/luohaha/MyPaxos/issues/18",
    // B's promise for A's epoch 0 is delayed. C gets a request chosen in slot 0 with B in epoch 2. A times out into
    // epoch 3, counts the old promise, and gets another request chosen in slot 0.
    changes: [
      { file: "leader.ts", right: "(self, { epoch, votes }, context,", wrong: "(self, { votes }, context," },
      {
        file: "leader.ts",
        right: 'if (self.leadership?.phase !== "preparing" || epoch !== self.promised) return;',
        wrong: 'if (self.leadership?.phase !== "preparing") return;\n  const epoch = self.promised;',
      },
    ],
  },
  {
    name: "snapshot-index-goes-back",
    about: "An older snapshot replaces a newer one, although the slots between them have been discarded.",
    source: "https://github.com/hashicorp/raft/issues/248",
    // A and B choose slot 1, and B discards it. A's delayed snapshot of slot 0 then replaces B's own. C prepares from
    // slot 1, B promises without a vote there, and C gets another request chosen in slot 1.
    changes: [
      {
        file: "snapshots.ts",
        right: "else if (snapshot.executed > self.snapshot.executed) forget(self, snapshot, context);",
        wrong: "else forget(self, snapshot, context);",
      },
    ],
  },
  {
    name: "durable-state-replayed",
    about: "The application state survives a crash but its position in the log does not, so requests run again.",
    source: "https://github.com/shaj13/raft/issues/27",
    // Without snapshots.ts, whose restart overwrites the state: A executes a1 in slot 0, crashes, takes over, and
    // learns slot 0 again. Its state now has a1 twice, and so does its next reply.
    changes: [{ file: "replica.ts", right: '["promised", "votes"]', wrong: '["promised", "votes", "state"]' }],
  },
  {
    name: "received-snapshot-not-loaded",
    about: "A server skips the slots of a snapshot that it receives, but does not load its contents.",
    source: "https://github.com/huton-io/huton/issues/4",
    // A and B execute a1 in slot 0 and discard it. C, which missed it, takes over and receives a snapshot. It executes
    // slot 1 on the empty state, and its reply lacks a1.
    changes: [
      {
        file: "snapshots.ts",
        right: "if (snapshot.executed > self.executed) install(self, snapshot, context);",
        wrong:
          "if (snapshot.executed > self.executed) {\n" +
          "          self.executed = snapshot.executed;\n" +
          '          context.record({ type: "restored", next: self.executed, state: self.state });\n' +
          "          forget(self, snapshot, context);\n" +
          "        }",
      },
    ],
  },
];
