/** Mistakes that public sources describe, made in the Raft example and the Paxos project. They are model-labelled. */
import type { Bug } from "./paxos-bugs.ts";

export type Mistake = Bug & { readonly source: string };

export const raftMistakes: readonly Mistake[] = [
  {
    name: "stale-vote-counted",
    about: "A candidate counts a vote that was granted in an earlier term.",
    source: "https://github.com/ktoso/akka-raft/issues/46",
    changes: [
      {
        file: "server.ts",
        right: "if (term === self.term && granted) countVote(self, context.from, context);",
        wrong: "if (granted) countVote(self, context.from, context);",
      },
    ],
  },
  {
    name: "vote-not-durable",
    about: "A server forgets its vote in a crash.",
    source: "https://github.com/ktoso/akka-raft/issues/62",
    changes: [
      {
        file: "server.ts",
        right: 'durable: ["term", "votedFor", "snapshot", "log"],',
        wrong: 'durable: ["term", "snapshot", "log"],',
      },
    ],
  },
  {
    name: "vote-needs-term-and-length",
    about: "A vote needs both a last term and a log that are at least the voter's, so nobody may be electable.",
    source: "https://github.com/databendlabs/openraft/commit/a48a3282",
    changes: [
      {
        file: "server.ts",
        right:
          "const isUpToDate = lastLogTerm === lastTerm(self) ? lastLogIndex >= lastIndex(self) : lastLogTerm > lastTerm(self);",
        wrong: "const isUpToDate = lastLogTerm >= lastTerm(self) && lastLogIndex >= lastIndex(self);",
      },
    ],
  },
  {
    name: "match-from-own-log",
    about: "The match index comes from the length of a log, and not from the entries that were sent.",
    source: "https://thesquareplanet.com/blog/students-guide-to-raft/",
    changes: [
      {
        file: "server.ts",
        right: `function onAccepted(self: Server, { term, round, matchIndex }: Accepted, context: Incoming) {
  observeTerm(self, term);
  const follower = progressOf(self, context.from);
  if (term < self.term || self.leadership === null || follower === undefined) return;`,
        wrong: `function onAccepted(self: Server, { term, round }: Accepted, context: Incoming) {
  observeTerm(self, term);
  const follower = progressOf(self, context.from);
  if (term < self.term || self.leadership === null || follower === undefined) return;
  const matchIndex = lastIndex(self);`,
      },
    ],
  },
  {
    name: "commit-scan-stops-early",
    about: "The search for the next commit stops at the first entry that it cannot commit.",
    source: "https://github.com/zhebrak/raftos/pull/30",
    changes: [
      {
        file: "server.ts",
        right: `for (let index = lastIndex(self); index > self.commitIndex; index--) {
    const copies = 1 + followers.filter(({ matchIndex }) => matchIndex >= index).length;
    // An entry of an earlier term can still be overwritten, even if a majority has it (§3.6.2).
    if (termAt(self, index) === self.term && isMajority(copies, context)) {
      commitUpTo(self, index, context);
      return;
    }`,
        wrong: `for (let index = self.commitIndex + 1; index <= lastIndex(self); index++) {
    const copies = 1 + followers.filter(({ matchIndex }) => matchIndex >= index).length;
    if (termAt(self, index) !== self.term || !isMajority(copies, context)) break;
    commitUpTo(self, index, context);`,
      },
    ],
  },
  {
    name: "snapshot-clears-log",
    about: "A snapshot discards the entries that follow it.",
    source: "https://github.com/etcd-io/etcd/pull/1837",
    changes: [
      {
        file: "server.ts",
        right: "if (snapshot.index > self.commitIndex) {",
        wrong: `if (snapshot.index > self.commitIndex) {
    self.log = [];`,
      },
    ],
  },
  {
    name: "read-quorum-too-small",
    about: "A read is confirmed by fewer servers than a majority.",
    source: "https://github.com/databendlabs/openraft/commit/d60f1e85",
    changes: [
      {
        file: "server.ts",
        right: "if (self.commitIndex < readIndex || !isMajority(confirmations, context)) continue;",
        wrong:
          "if (self.commitIndex < readIndex || confirmations < Math.floor(leadership.followers.length / 2)) continue;",
      },
    ],
  },
  {
    name: "reply-by-index",
    about: "A server replies to the client that waits for an index, even if another request has replaced its entry.",
    source: "https://thesquareplanet.com/blog/students-guide-to-raft/",
    changes: [
      {
        file: "state.ts",
        right: `commitIndex: number;
  machine: Machine;`,
        wrong: `commitIndex: number;
  machine: Machine;
  /** The requests that this server has proposed and not yet answered, by index. */
  waiting: Map<number, Command>;`,
      },
      {
        file: "state.ts",
        right: "machine: initialMachine(),",
        wrong: `machine: initialMachine(),
  waiting: new Map(),`,
      },
      {
        file: "server.ts",
        right: "self.log.push({ term: self.term, command });",
        wrong: `self.log.push({ term: self.term, command });
  if (command !== null) self.waiting.set(lastIndex(self), command);`,
      },
      {
        file: "server.ts",
        right: "if (isLeader(self)) replyFromSession(self, command, context);",
        wrong: `const waiter = self.waiting.get(self.commitIndex);
  self.waiting.delete(self.commitIndex);
  if (waiter !== undefined) context.send(waiter.client, { type: "reply", id: waiter.id, result: reply });`,
      },
    ],
  },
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

export const paxosMistakes: readonly Mistake[] = [
  {
    name: "report-starts-at-epoch",
    about: "A promise reports the votes from the number of the epoch on, instead of the slot.",
    source: "https://github.com/mwhittaker/frankenpaxos/commit/ed9eed2f",
    changes: [
      {
        file: "replica.ts",
        right: 'context.send(context.from, { type: "promise", epoch, votes: rules.report(self, slot) });',
        wrong: 'context.send(context.from, { type: "promise", epoch, votes: rules.report(self, epoch) });',
      },
    ],
  },
  {
    name: "gaps-left-empty",
    about: "A new leader does not fill the gaps in its log.",
    source: "https://github.com/ailidani/paxi/commit/f632683",
    changes: [
      {
        file: "leader.ts",
        right: "rules.propose(leading, epoch, rules.adopt(reported.get(slot)), context);",
        wrong: `if (reported.has(slot)) rules.propose(leading, epoch, rules.adopt(reported.get(slot)), context);
    else leading.next++;`,
      },
    ],
  },
  {
    name: "one-epoch-for-promise-and-vote",
    about: "A promise gives its votes the promised epoch, so an old vote can beat a chosen one.",
    source: "https://github.com/efficient/epaxos/issues/20",
    changes: [
      {
        file: "replica.ts",
        right: 'context.send(context.from, { type: "promise", epoch, votes: rules.report(self, slot) });',
        wrong: `context.send(context.from, { type: "promise", epoch, votes: rules.report(self, slot) });
  for (const [each, { value }] of rules.report(self, slot)) self.votes.set(each, { epoch, value });`,
      },
    ],
  },
  {
    name: "snapshot-has-newer-replies",
    about: "A snapshot is sent with later sessions, so its receiver skips a request as a duplicate.",
    source: "https://github.com/JPaxos/JPaxos/commit/cbb6083",
    changes: [
      {
        file: "snapshots.ts",
        right: `sendSnapshot({ snapshot }: Snapshotting, { from, send }: Incoming<AnyMessage>): void {
    send(from, { type: "snapshot", snapshot });`,
        wrong: `sendSnapshot({ snapshot, sessions }: Server & Snapshotting, { from, send }: Incoming<AnyMessage>): void {
    send(from, { type: "snapshot", snapshot: { ...snapshot, sessions: new Map(sessions) } });`,
      },
    ],
  },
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
