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
];
