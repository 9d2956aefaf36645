/**
 * Mistakes that public sources describe, made in the Raft example and the Paxos project for a blind test of the
 * checker. They are model-labelled: a model ported them and traced each scenario without running the checker.
 * Edits apply in order. Where there are several, the last is the mistake and the others are sound without it.
 */
import type { Mistake } from "./public-mistakes.ts";

const lines = (...each: readonly string[]): string => each.join("\n");

export const blindRaftMistakes: readonly Mistake[] = [
  // The supporting edits tag each heartbeat with the newest pending read. An acknowledgement confirms the pending read
  // with that tag and all earlier ones. The last edit is the mistake: the tag is the client's id for the read.
  // 1. A leads term 1 and receives the read r1. B's acknowledgement confirms it, and C's is delayed.
  // 2. B wins term 2 with C's vote, commits the write w and answers it. A does not learn of this.
  // 3. A queues a new read r2, and then a duplicate of r1.
  // 4. C's old acknowledgement matches the duplicate, so it also confirms r2. A answers r2 with a state that lacks w.
  {
    name: "retried-read-reuses-tag",
    about: "Heartbeats carry the client's id for a read, so an old acknowledgement confirms a retry and earlier reads.",
    source: "https://github.com/antflydb/antfly/pull/599",
    changes: [
      {
        file: "messages.ts",
        right: 'readonly type: "appendEntries";',
        wrong: lines('readonly type: "appendEntries";', "  readonly tag: string | null;"),
      },
      {
        file: "messages.ts",
        right: 'readonly type: "installSnapshot";',
        wrong: lines('readonly type: "installSnapshot";', "  readonly tag: string | null;"),
      },
      {
        file: "messages.ts",
        right: 'readonly type: "accepted";',
        wrong: lines('readonly type: "accepted";', "  readonly tag: string | null;"),
      },
      {
        file: "state.ts",
        right: "export interface PendingRead {",
        wrong: lines("export interface PendingRead {", "  readonly tag: string;"),
      },
      { file: "server.ts", right: "{ round }: Leadership", wrong: "{ round, reads }: Leadership" },
      {
        file: "server.ts",
        right: "const { term, snapshot } = self;",
        wrong: lines("const { term, snapshot } = self;", "  const tag = reads.at(-1)?.tag ?? null;"),
      },
      { file: "server.ts", right: 'type: "installSnapshot", term,', wrong: 'type: "installSnapshot", tag, term,' },
      { file: "server.ts", right: 'type: "appendEntries",', wrong: lines('type: "appendEntries",', "    tag,") },
      {
        file: "server.ts",
        right: '{ type: "accepted", term, round, matchIndex }',
        wrong: '{ type: "accepted", tag: message.tag, term, round, matchIndex }',
      },
      {
        file: "server.ts",
        right: "{ term, round, snapshot }: InstallSnapshot",
        wrong: "{ tag, term, round, snapshot }: InstallSnapshot",
      },
      {
        file: "server.ts",
        right: "round, matchIndex: snapshot.index",
        wrong: "round, tag, matchIndex: snapshot.index",
      },
      {
        file: "server.ts",
        right: "{ term, round, matchIndex }: Accepted",
        wrong: "{ term, tag, matchIndex }: Accepted",
      },
      {
        file: "server.ts",
        right: "follower.round = Math.max(follower.round, round);",
        wrong: lines(
          "const confirmed = self.leadership.reads.find((read) => read.tag === tag);",
          "  follower.round = Math.max(follower.round, confirmed?.round ?? 0);",
        ),
      },
      {
        file: "server.ts",
        right: "round: leadership.round });",
        wrong: "round: leadership.round, tag: String(leadership.round) });",
      },
      { file: "server.ts", right: "tag: String(leadership.round)", wrong: "tag: id" },
    ],
  },
  // The supporting edits store the term of the latest known leader. The last edit is the mistake: an append is checked
  // against that term, and then overwrites the term in which the server votes.
  // 1. C leads term 1, and everyone has its no-op. One heartbeat to A is delayed. C crashes and restarts.
  // 2. B and C both become candidates in term 2. A votes for B, which wins.
  // 3. The heartbeat arrives before B's first append, and returns A to term 1.
  // 4. C's request raises A to term 2 again, which clears the vote. A votes for C, which also wins.
  // 5. B and C put different requests at index 3. The terms are equal, so A acknowledges both, and both are committed.
  {
    name: "late-append-lowers-term",
    about: "A delayed append from the last known leader lowers a voter's term, so it votes twice in a later term.",
    source: "https://github.com/vesoft-inc/nebula/issues/2405",
    changes: [
      {
        file: "state.ts",
        right: "votedFor: Address | null;",
        wrong: lines("votedFor: Address | null;", "  leaderTerm: number;"),
      },
      { file: "state.ts", right: "votedFor: null,", wrong: lines("votedFor: null,", "  leaderTerm: 0,") },
      { file: "server.ts", right: 'durable: ["term",', wrong: 'durable: ["term", "leaderTerm",' },
      {
        file: "server.ts",
        right: "const nextIndex = lastIndex(self) + 1;",
        wrong: lines("self.leaderTerm = self.term;", "  const nextIndex = lastIndex(self) + 1;"),
      },
      {
        file: "server.ts",
        right: "// A candidate in the same term has lost the election.",
        wrong: lines("self.leaderTerm = term;", "  // A candidate in the same term has lost the election."),
      },
      {
        file: "server.ts",
        right: lines(
          "if (term < self.term) {",
          '    send(from, { type: "deposed", term: self.term });',
          "    return false;",
          "  }",
          "  observeTerm(self, term);",
        ),
        wrong: lines(
          "if (term < self.leaderTerm) {",
          '    send(from, { type: "deposed", term: self.term });',
          "    return false;",
          "  }",
          "  observeTerm(self, term);",
          "  self.term = term;",
        ),
      },
    ],
  },
  // The supporting edits send only empty heartbeats to a follower while its snapshot is in flight, until it reports
  // progress or a failure. The last edit is the mistake: a failure does not end the pause.
  // 1. A commits indexes 1 and 2 with B, and compacts them. C has received neither.
  // 2. A sends C the snapshot and pauses. C crashes, so the snapshot is lost, and then restarts.
  // 3. C rejects every heartbeat, but each one resets its election timer. A never sends the snapshot again.
  // 4. B stops permanently. A and C are a connected majority, but the next request is never committed or answered.
  {
    name: "failed-snapshot-pauses-forever",
    about: "A leader pauses replication while a snapshot is in flight, and does not resume if the transfer fails.",
    source: "https://github.com/dgraph-io/dgraph/pull/2707",
    changes: [
      { file: "state.ts", right: "nextIndex: number;", wrong: lines("nextIndex: number;", "  paused: boolean;") },
      { file: "server.ts", right: "matchIndex: 0, round: 0 }", wrong: "matchIndex: 0, round: 0, paused: false }" },
      {
        file: "server.ts",
        right: "{ address, nextIndex }: Progress, { send }: Effects) {",
        wrong: lines("follower: Progress, { send }: Effects) {", "  const { address, nextIndex } = follower;"),
      },
      {
        file: "server.ts",
        right: "if (nextIndex <= snapshot.index) {",
        wrong: lines(
          "if (follower.paused) {",
          "    const previous = { prevLogIndex: snapshot.index, prevLogTerm: snapshot.term };",
          '    send(address, { type: "appendEntries", term, round, ...previous, entries: [], leaderCommit: 0 });',
          "    return;",
          "  }",
          "  if (nextIndex <= snapshot.index) {",
          "    follower.paused = true;",
        ),
      },
      {
        file: "server.ts",
        right: "// A delayed reply must not undo a later one.",
        wrong: lines(
          "if (matchIndex >= follower.nextIndex) follower.paused = false;",
          "  // A delayed reply must not undo a later one.",
        ),
      },
      {
        file: "server.ts",
        right: "const isOutdated =",
        wrong: lines("follower.paused = false;", "  const isOutdated ="),
      },
      {
        file: "server.ts",
        right: lines("follower.paused = false;", "  const isOutdated ="),
        wrong: "if (follower.paused) return;\n  const isOutdated =",
      },
    ],
  },
  // The supporting edits limit the size of a leader's uncommitted commands. Like the snapshot interval, the limit is
  // far smaller than in production. The last edit is the mistake: the leader adds the size of the incoming message,
  // but a commit subtracts the size of the appended command.
  // 1. A leads, and commits one request after another. Each leaves at least the 17 bytes of its `type` in the counter.
  // 2. After about a dozen proposals, the counter leaves no room for a request, although the whole log is committed.
  // 3. A drops the next request and all its retries. Its heartbeats prevent an election, so there is never a reply.
  {
    name: "uncommitted-size-leaks",
    about: "A leader counts more bytes for a proposal than its commit releases, so it eventually drops every request.",
    source: "https://github.com/etcd-io/etcd/pull/10199",
    changes: [
      {
        file: "state.ts",
        right: "reads: PendingRead[];",
        wrong: lines("reads: PendingRead[];", "  uncommittedSize: number;"),
      },
      { file: "server.ts", right: "reads: [] };", wrong: "reads: [], uncommittedSize: 0 };" },
      {
        file: "server.ts",
        right: "const ENTRIES_PER_SNAPSHOT = 2;",
        wrong: lines(
          "const ENTRIES_PER_SNAPSHOT = 2;",
          "const MAX_UNCOMMITTED_SIZE = 256;",
          "",
          "const sizeOf = (value: object): number => JSON.stringify(value).length;",
          "",
          "function reserve(leadership: Leadership, size: number): boolean {",
          "  const { uncommittedSize } = leadership;",
          "  if (uncommittedSize > 0 && uncommittedSize + size > MAX_UNCOMMITTED_SIZE) return false;",
          "  leadership.uncommittedSize += size;",
          "  return true;",
          "}",
        ),
      },
      {
        file: "server.ts",
        right: "function onRequest(self: Server, { id, client, number }: Command, context: Effects) {",
        wrong: lines(
          "function onRequest(self: Server, message: Command, context: Effects) {",
          "  const { id, client, number } = message;",
        ),
      },
      {
        file: "server.ts",
        right: "else propose(",
        wrong: "else if (reserve(self.leadership, sizeOf(command))) propose(",
      },
      {
        file: "server.ts",
        right: "const { command } = entryAt(self, self.commitIndex);",
        wrong: lines(
          "const { term, command } = entryAt(self, self.commitIndex);",
          "    if (self.leadership !== null && term === self.term && command !== null)",
          "      self.leadership.uncommittedSize -= sizeOf(command);",
        ),
      },
      {
        file: "server.ts",
        right: "reserve(self.leadership, sizeOf(command))",
        wrong: "reserve(self.leadership, sizeOf(message))",
      },
    ],
  },
  // The source breaks ties arbitrarily, and this port prefers the lower index. Losing data takes five servers.
  // 1. A leads, and has its no-op, x and y at indexes 1 to 3.
  // 2. D acknowledges index 1, then C index 2, then B index 3. E has received nothing.
  // 3. The most common index is 3, so A commits y and answers it, although only A and B have it.
  // 4. C wins the next term with the votes of D and E, and commits its no-op at index 3. The write y is lost.
  {
    name: "commits-most-common-index",
    about: "A leader commits the most common match index instead of the highest one that a majority has reached.",
    source: "https://github.com/ktoso/akka-raft/issues/42",
    changes: [
      {
        file: "server.ts",
        right: lines(
          "for (let index = lastIndex(self); index > self.commitIndex; index--) {",
          "    const copies = 1 + followers.filter(({ matchIndex }) => matchIndex >= index).length;",
          "    // An entry of an earlier term can still be overwritten, even if a majority has it (§3.6.2).",
          "    if (termAt(self, index) === self.term && isMajority(copies, context)) {",
          "      commitUpTo(self, index, context);",
          "      return;",
          "    }",
          "  }",
        ),
        wrong: lines(
          "const indexes = [lastIndex(self), ...followers.map(({ matchIndex }) => matchIndex)].sort((a, b) => a - b);",
          "  const copies = (index: number) => indexes.filter((each) => each === index).length;",
          "  const index = indexes.reduce((best, each) => (copies(each) > copies(best) ? each : best));",
          "  if (index > self.commitIndex && termAt(self, index) === self.term) commitUpTo(self, index, context);",
        ),
      },
    ],
  },
];

export const blindPaxosMistakes: readonly Mistake[] = [
  // The supporting edits give a leader an epoch of its own, so that it can go on proposing after it has promised a
  // later one. Its own acceptor then refuses to vote. The last edit is the mistake: that check is skipped.
  // 1. Server 0 leads epoch 0. Server 1 wins epoch 1 with server 0's promise, and server 2 misses the prepare.
  // 2. Server 0 proposes a1 in slot 0 and epoch 0, and votes for it despite its promise.
  // 3. Server 2 votes too, so server 0 decides a1.
  // 4. Server 1 proposes b1 in slot 0 and epoch 1. Server 2 votes again, so server 1 decides b1.
  {
    name: "own-vote-ignores-promise",
    about: "A leader votes for its own proposal without checking whether it has promised a later epoch.",
    source: "https://github.com/trex-paxos/trex/issues/20",
    changes: [
      { file: "state.ts", right: 'phase: "leading";', wrong: lines('phase: "leading";', "  epoch: Epoch;") },
      { file: "leader.ts", right: '{ phase: "leading", next:', wrong: '{ phase: "leading", epoch, next:' },
      {
        file: "leader.ts",
        right: '!== "leading" || epoch !== self.promised',
        wrong: '!== "leading" || epoch !== self.leadership.epoch',
      },
      { file: "leader.ts", right: "self.promised, request,", wrong: "self.leadership.epoch, request," },
      { file: "catching-up.ts", right: "epoch: self.promised,", wrong: "epoch: leadership.epoch," },
      {
        file: "replica.ts",
        right: "if (context.from !== context.self) self.leadership = null; // steps down",
        wrong: 'if (context.from !== context.self && self.leadership?.phase === "preparing") self.leadership = null;',
      },
      {
        file: "replica.ts",
        right: lines("self.promised = epoch;", "  // Stop leading"),
        wrong: lines("if (epoch > self.promised) self.promised = epoch;", "  // Stop leading"),
      },
      {
        file: "replica.ts",
        right: "if (!rules.mayVote(self, epoch, slot)) return;",
        wrong: "if (context.from !== context.self && !rules.mayVote(self, epoch, slot)) return;",
      },
    ],
  },
  // 1. Server 0 leads epoch 0, decides a1 in slot 0 with server 2's vote, and answers it. Server 1 receives nothing.
  // 2. Server 2 loses its disk and is replaced.
  // 3. Server 1 prepares epoch 1. The replacement promises at once, and reports no vote.
  // 4. Server 1 decides b1 in slot 0 with the replacement's vote.
  {
    name: "wiped-server-rejoins-at-once",
    about: "A server that has lost its disk promises and votes again without recovering anything from the others.",
    source: "https://github.com/palantir/atlasdb/issues/1508",
    changes: [
      {
        file: "recovery.ts",
        right: lines(
          "      self.unheard = new Set(all.filter((each) => each !== context.self));",
          "      ask(self, context);",
        ),
        wrong: "      self.unheard = new Set();",
      },
    ],
  },
  // The source is a Raft system, in which a restarted shard takes the retry state from before its creation instead of
  // the one that it has persisted. Here, that earlier state is the empty reply cache.
  // 1. Server 0 executes a1, but the reply is lost. It takes a snapshot that covers the slot.
  // 2. It crashes and restarts. Its application state contains a1, but it has no session for the client.
  // 3. It takes over, and proposes the client's retry of a1 in a new slot.
  // 4. It executes a1 again and replies with a list that contains a1 twice. The other servers skip the duplicate.
  {
    name: "restart-forgets-reply-cache",
    about: "A restart restores the application state but not the saved reply cache, so a retry is executed again.",
    source: "https://github.com/yugabyte/yugabyte-db/issues/32697",
    changes: [
      {
        file: "snapshots.ts",
        right: "install(self, self.snapshot, context);",
        wrong: lines("install(self, self.snapshot, context);", "      self.sessions = new Map();"),
      },
    ],
  },
  // The source is a Raft system, in which a new leader rolls its log back to its commit index. The votes in slots that
  // a server does not know to be chosen correspond to that uncommitted suffix.
  // 1. Server 0 decides a1 in slot 0 with server 1's vote, answers it and crashes. Its `learn` messages are lost.
  // 2. Server 1 takes over, and drops its vote because it does not know that the slot is chosen.
  // 3. Server 2 has not voted, so neither promise reports a1.
  // 4. Server 1 decides b1 in slot 0, and the answered request a1 is lost.
  {
    name: "takeover-rolls-back-own-votes",
    about: "A server that takes over discards its votes in the slots that it does not know to be chosen.",
    source: "https://github.com/microsoft/CCF/issues/589",
    changes: [
      {
        file: "leader.ts",
        right: "const epoch = rules.nextEpoch(context.index, servers, self.promised);",
        wrong: lines(
          "const epoch = rules.nextEpoch(context.index, servers, self.promised);",
          "  for (const slot of [...self.votes.keys()])",
          "    if (slot >= self.executed && !self.chosen.has(slot)) self.votes.delete(slot);",
        ),
      },
    ],
  },
  // The source is a Raft client, whose next keep-alive ends the stall. This client has no keep-alives. The supporting
  // edits send a new request only to the server that replied last, and a retry to all servers. The last edit is the
  // mistake: a retry also goes only to that server.
  // 1. Server 0 leads and answers a1, so the client remembers it as the leader.
  // 2. Server 0 stops permanently, before it has proposed a3.
  // 3. Server 1 takes over with server 2's promise.
  // 4. The client resends a3 to server 0 forever. No running server receives it, so it is never answered.
  {
    name: "client-keeps-dead-leader",
    about: "A client does not forget the leader when a request fails, so it keeps resending to a crashed server.",
    source: "https://github.com/atomix/atomix/pull/292",
    changes: [
      { file: "client.ts", right: "import { defineNode,", wrong: "import { type Address, defineNode," },
      {
        file: "client.ts",
        right: "export interface Client {",
        wrong: lines("export interface Client {", "  leader?: Address; // the server that replied last"),
      },
      {
        file: "client.ts",
        right: "self.waiting.delete(number);",
        wrong: lines("self.waiting.delete(number);", "        self.leader = context.from;"),
      },
      { file: "client.ts", right: "{ index, broadcast, record }", wrong: "{ index, send, broadcast, record }" },
      {
        file: "client.ts",
        right: 'record({ type: "submitted", id: command });\n      broadcast(',
        wrong: lines(
          'record({ type: "submitted", id: command });',
          '      if (self.leader !== undefined) send(self.leader, { type: "request", number, command });',
          "      else broadcast(",
        ),
      },
      {
        file: "client.ts",
        right: lines(
          "run({ waiting }, { broadcast }) {",
          "          for (const [number, command] of [...waiting].sort(([a], [b]) => a - b))",
          "            broadcast(",
        ),
        wrong: lines(
          "run({ leader, waiting }, { send, broadcast }) {",
          "          for (const [number, command] of [...waiting].sort(([a], [b]) => a - b))",
          '            if (leader !== undefined) send(leader, { type: "request", number, command });',
          "            else broadcast(",
        ),
      },
    ],
  },
];
