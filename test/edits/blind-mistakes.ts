/** Mistakes from public code that were ported without seeing or running the checks. They are model-labelled. */
import type { Mistake } from "./public-mistakes.ts";

export const blindRaftMistakes: readonly Mistake[] = [
  {
    name: "heartbeat-commits-unchecked-entry",
    about: "A follower caps the leader's commit index at the end of its own log, so a heartbeat commits a stale entry.",
    source: "https://github.com/atomix/copycat/issues/265",
    // The source sends appends without entries. The first three changes add those as heartbeats, which is sound, and
    // the last one is the mistake.
    // 1. A leads term 1. All three servers commit and compact entries 1 and 2. A appends x at 3, and sends it in vain.
    // 2. B wins term 2 with C's vote, and commits its no-op at 3 with C. The append to A is lost.
    // 3. B's heartbeat has prevLogIndex 2, no entries and leaderCommit 3. A executes x at 3, where B has the no-op.
    changes: [
      {
        file: "server.ts",
        right: "enabled: isLeader, run: replicateToAll },",
        wrong: "enabled: isLeader, run: sendHeartbeats },",
      },
      {
        file: "server.ts",
        right: "function replicateToAll(self: Server, context: Effects) {",
        wrong: `function sendHeartbeats(self: Server, context: Effects) {
  const { term, leadership, commitIndex: leaderCommit } = self;
  if (leadership === null) return;
  for (const follower of leadership.followers) {
    const prevLogIndex = follower.nextIndex - 1;
    if (prevLogIndex < self.snapshot.index) {
      replicateTo(self, leadership, follower, context);
      continue;
    }
    context.send(follower.address, {
      type: "appendEntries",
      term,
      round: leadership.round,
      prevLogIndex,
      prevLogTerm: termAt(self, prevLogIndex),
      entries: [],
      leaderCommit,
    });
  }
}

function replicateToAll(self: Server, context: Effects) {`,
      },
      {
        file: "server.ts",
        right: "  answerReads(self, self.leadership, context);",
        wrong: `  answerReads(self, self.leadership, context);
  if (follower.matchIndex < lastIndex(self)) replicateTo(self, self.leadership, follower, context);`,
      },
      {
        file: "server.ts",
        right: "Math.min(leaderCommit, matchIndex)",
        wrong: "Math.min(leaderCommit, lastIndex(self))",
      },
    ],
  },
  {
    name: "first-append-lands-after-snapshot",
    about: "A follower puts an append from index 0 at the start of its compacted log, so old entries appear again.",
    source: "https://github.com/willemt/raft/pull/118",
    // 1. A leads term 1, and sends B the no-op and a, with prevLogIndex 0. The network duplicates that message.
    // 2. B takes the first copy, learns that both entries are committed, and compacts them.
    // 3. The second copy arrives, and B stores the no-op at 3 and a at 4, both with term 1.
    // 4. A sends b at 3. The terms match, so B keeps its no-op and acknowledges 3. A commits b and answers the client.
    // 5. B learns the commit index and executes the no-op at 3, so its state lacks b.
    changes: [
      {
        file: "server.ts",
        right: "const index = prevLogIndex + 1 + offset;",
        wrong: "const index = (prevLogIndex === 0 ? self.snapshot.index : prevLogIndex) + 1 + offset;",
      },
    ],
  },
  {
    name: "longer-log-refuses-snapshot",
    about: "A follower refuses a snapshot that is shorter than its log, even if that log conflicts with it.",
    source: "https://github.com/RedisLabs/raft/issues/49",
    // 1. A leads term 1 and replicates its no-op. It then appends x at 2 and y at 3, which reach nobody.
    // 2. B wins term 2 with C's vote, commits its no-op at 2 with C, and compacts. Its appends to A are lost.
    // 3. C stops for good. B's next index for A is 2, so it can send A only the snapshot, which A refuses.
    // 4. Without A, B commits nothing and so takes no longer snapshot. Each refused one resets A's election timer.
    //    No request is ever answered again, although a majority is up and connected.
    changes: [
      {
        file: "server.ts",
        right: "  if (snapshot.index > self.commitIndex) {",
        wrong: `  if (snapshot.index > self.commitIndex) {
    if (snapshot.index < lastIndex(self)) return;`,
      },
    ],
  },
  {
    name: "snapshot-sent-in-its-own-term",
    about: "A leader sends a snapshot under the term of its last entry, so followers take the sender to be deposed.",
    source: "https://github.com/deventlab/d-engine/pull/442",
    // 1. A leads term 1. A and B commit and compact entries 1 and 2, while C receives nothing. A stops for good.
    // 2. B wins term 2 with C's vote. C rejects the no-op at 3, so B sends its snapshot, under term 1.
    // 3. C is in term 2 and refuses it. B cannot commit without C, so it never has a snapshot of a later term.
    // 4. C cannot win an election, and each one that B wins ends the same way. No request is ever answered again.
    changes: [
      {
        file: "server.ts",
        right: '{ type: "installSnapshot", term, round, snapshot }',
        wrong: '{ type: "installSnapshot", term: snapshot.term, round, snapshot }',
      },
    ],
  },
  {
    name: "earlier-term-committed-by-count",
    about: "A leader commits an entry of an earlier term as soon as a majority has it.",
    source: "https://github.com/logcabin/logcabin/issues/44",
    // The first change limits an append to one entry, which is sound. Without a limit, every append would carry the
    // leader's no-op, which hides the mistake. The second change is the mistake.
    // 1. A leads term 1, and has its no-op at 1 and x at 2. Neither reaches another server.
    // 2. C wins term 2 with B's vote. Its no-op at 1 reaches nobody.
    // 3. A wins term 3 with B's vote, and copies entries 1 and 2 to B. It commits x and answers the client.
    // 4. Before B hears of that, C wins term 4 with B's vote, since its last term is 2 and B's is 1.
    // 5. C overwrites B's log and commits its no-op at 2, where A has executed x. A read at C does not show x.
    changes: [
      {
        file: "server.ts",
        right: "entries: entriesAfter(self, prevLogIndex),",
        wrong: "entries: entriesAfter(self, prevLogIndex).slice(0, 1),",
      },
      {
        file: "server.ts",
        right: "if (termAt(self, index) === self.term && isMajority(copies, context)) {",
        wrong: "if (isMajority(copies, context)) {",
      },
    ],
  },
];

export const blindPaxosMistakes: readonly Mistake[] = [
  {
    name: "vote-does-not-raise-promise",
    about: "An acceptor that missed the prepare votes without raising its promise, so it can vote in an earlier epoch.",
    source: "https://github.com/scylladb/scylladb/issues/6139",
    // 1. Of five servers, S0 leads epoch 0 and proposes a in slot 0. Its accept to S4 is delayed, the others are lost.
    // 2. S1 leads epoch 1 with promises from S2 and S3. It gets b chosen in slot 0 by S1, S2 and S4, and executes it.
    //    The other messages of this epoch are lost.
    // 3. S0's accept reaches S4, which has not promised epoch 1 and so replaces its vote for b by one for a.
    // 4. S3 takes over with promises from S0 and S4, which both report a. It gets a chosen in slot 0 and executes it.
    changes: [
      {
        file: "replica.ts",
        right: "  if (!rules.mayVote(self, epoch, slot)) return;\n  self.promised = epoch;\n",
        wrong: "  if (!rules.mayVote(self, epoch, slot)) return;\n",
      },
    ],
  },
  {
    name: "leader-promises-without-abdicating",
    about: "A leader answers a later prepare but goes on leading, so two servers propose in one epoch.",
    source: "https://github.com/go-distributed/epaxos/issues/117",
    // 1. S0 leads epoch 0. S1 prepares epoch 1, and leads once S0 has promised. S0 still leads too.
    // 2. S0 proposes a in slot 0 under its promised epoch, which is 1. S1 proposes b there, also in epoch 1.
    // 3. The accepts between S0 and S1 are lost. S2 votes for a and then for b.
    // 4. Each leader has two votes, so S0 executes a in slot 0 and S1 executes b.
    changes: [
      {
        file: "replica.ts",
        right: "  if (context.from !== context.self) self.leadership = null; // steps down\n",
        wrong: "",
      },
    ],
  },
  {
    name: "promises-merged-from-the-end",
    about: "A candidate lines up the reported logs at their newest ends, so a shorter log's votes move to later slots.",
    source: "https://github.com/Cjen1/OCons/pull/21",
    // The source describes the mistake only briefly: logs of unequal length were compared at an offset, and the fix
    // compares them from the oldest entry on.
    // 1. S0 leads epoch 0, and votes for a in slot 0 and b in slot 1. Its accepts are lost.
    // 2. S1 leads epoch 1 with S2, gets c chosen in slot 0, and executes it. S0 hears nothing of this.
    // 3. S0 prepares epoch 3. Its own promise ends at slot 1 and S2's at slot 0, so it files the vote for c under 1.
    // 4. S0 gets a chosen in slot 0 and executes it, where S1 has executed c.
    changes: [
      {
        file: "leader.ts",
        right:
          "  for (const [slot, vote] of votes) if (rules.isLater(vote, reported.get(slot))) reported.set(slot, vote);",
        wrong: `  const end = votes.at(-1)?.[0] ?? -1;
  const offset = Math.max(end, ...reported.keys()) - end;
  for (const [slot, vote] of votes)
    if (rules.isLater(vote, reported.get(slot + offset))) reported.set(slot + offset, vote);`,
      },
    ],
  },
  {
    name: "votes-accumulate-across-slots",
    about: "A leader keeps one tally of votes for all its slots, so after the first decision it always has a quorum.",
    source: "https://github.com/jjzhang/booth/pull/47",
    // 1. S0 leads epoch 0, and gets a chosen in slot 0 by itself and S1. All three servers execute it.
    // 2. S0 is cut off, and proposes b in slot 1. S1 is still in its tally, so it executes b and answers the client.
    // 3. S1 takes over with S2, and neither has a vote in slot 1. They choose c there, and their state lacks b.
    changes: [
      {
        file: "state.ts",
        right: "  next: Slot; // the first slot without a proposal",
        wrong: "  next: Slot; // the first slot without a proposal\n  tally?: Set<Address>;",
      },
      {
        file: "leader.ts",
        right: '  if (rules.isQuorum(proposal.voters, "votes", servers))',
        wrong: `  const tally = new Set([...(self.leadership.tally ?? []), ...proposal.voters]);
  self.leadership.tally = tally;
  if (rules.isQuorum(tally, "votes", servers))`,
      },
    ],
  },
  {
    name: "restart-replays-unchosen-votes",
    about: "A restarted server rebuilds its state from its whole stored log, including values that were never chosen.",
    source: "https://github.com/memgraph/memgraph/pull/2241",
    // From Raft code, which replayed its log store beyond the commit index. Here the stored log is the votes.
    // 1. S0 leads epoch 0, votes for a in slot 0, and crashes. Its accepts are lost.
    // 2. S1 takes over with S2, gets b chosen in slot 0, and executes it.
    // 3. S0 restarts, and executes a in slot 0.
    changes: [
      {
        file: "server.ts",
        right: '    toSelf: "at once",',
        wrong: `    toSelf: "at once",
    restart(self, context) {
      for (const [slot, { value }] of [...self.votes]) context.send(context.self, { type: "learn", slot, value });
    },`,
      },
    ],
  },
];
