/** Edits that break a shipped protocol, each with a default configuration and a property that catch it. */

export interface SourceChange {
  readonly what: string;
  readonly file: string;
  /** Text that occurs exactly once in the file. */
  readonly right: string;
  readonly wrong: string;
  /** A default configuration that holds without the change. */
  readonly configuration: string;
  /** The property that is violated, or the witness that is no longer reached. */
  readonly fails: string;
}

export interface ChangedModel {
  /** The file that exports the model. */
  readonly entry: string;
  readonly exported: string;
  readonly changes: readonly SourceChange[];
}

const raft: ChangedModel = {
  entry: "models/raft/index.ts",
  exported: "raft",
  changes: [
    {
      what: "the rule of Figure 8 allows everything",
      file: "models/raft/server.ts",
      right: "=> entryTerm === currentTerm",
      wrong: "=> true",
      configuration: "figure-8",
      fails: "leader-completeness",
    },
    {
      what: "a leader ignores the rule of Figure 8",
      file: "models/raft/server.ts",
      right: "rules.mayCount(entry.term, self.currentTerm)",
      wrong: "true",
      configuration: "figure-8",
      fails: "leader-completeness",
    },
    {
      what: "a long log beats one with a later term",
      file: "models/raft/log.ts",
      right: "theirs.lastLogTerm === ownTerm",
      wrong: "true",
      configuration: "figure-8",
      fails: "leader-completeness",
    },
    {
      what: "the length of a log does not matter",
      file: "models/raft/log.ts",
      right: "theirs.lastLogIndex >= mine.length",
      wrong: "true",
      configuration: "members-change",
      fails: "leader-completeness",
    },
    {
      what: "the shorter log is more up to date",
      file: "models/raft/log.ts",
      right: "lastLogIndex >= mine.length",
      wrong: "lastLogIndex <= mine.length",
      configuration: "members-change",
      fails: "leader-completeness",
    },
    {
      what: "an equal last term is enough",
      file: "models/raft/log.ts",
      right: "lastLogTerm > ownTerm",
      wrong: "lastLogTerm >= ownTerm",
      configuration: "members-change",
      fails: "leader-completeness",
    },
    {
      what: "a leader changes the membership at any time",
      file: "models/raft/membership.ts",
      right: "termAt(log, commitIndex) === currentTerm",
      wrong: "true",
      configuration: "members-change",
      fails: "changes-one-by-one",
    },
    {
      what: "removed servers still count",
      file: "models/raft/membership.ts",
      right: "members = membersIn(log, all);",
      wrong: "members = all;",
      configuration: "members-removed",
      fails: "commits-with-its-members",
    },
    {
      what: "a command restores the original membership",
      file: "models/raft/membership.ts",
      right: "({ members }) => members !== undefined",
      wrong: "() => true",
      configuration: "command-after-removal",
      fails: "commits-with-its-members",
    },
    {
      what: "a deposed leader answers a rejection",
      file: "models/raft/server.ts",
      right: 'self.role !== "leader"',
      wrong: "false",
      configuration: "figure-8",
      fails: "never-goes-back",
    },
    {
      what: "a follower compares the wrong entries",
      file: "models/raft/server.ts",
      right: "prevLogIndex + at",
      wrong: "prevLogIndex - at",
      configuration: "three-commands",
      fails: "match-index-is-true",
    },
    {
      what: "a command replaces the leader's log",
      file: "models/raft/server.ts",
      right: "[...self.log, { term, command }]",
      wrong: "[{ term, command }]",
      configuration: "three-commands",
      fails: "leader-append-only",
    },
    {
      what: "a follower skips the consistency check",
      file: "models/raft/server.ts",
      right: "termAt(self.log, prevLogIndex) !== prevLogTerm",
      wrong: "false",
      configuration: "three-commands",
      fails: "log-matching",
    },
    {
      what: "a candidate does not record its own vote",
      file: "models/raft/server.ts",
      right: "self.votedFor = me;",
      wrong: "",
      configuration: "",
      fails: "votes-are-given",
    },
    {
      what: "a follower accepts entries without entering their term",
      file: "models/raft/server.ts",
      right: "join(self, term);\n        if (term <",
      wrong: "if (term <",
      configuration: "",
      fails: "logs-are-behind-terms",
    },
    {
      what: "a candidate leads after any vote",
      file: "models/raft/server.ts",
      right: "!isMajority(self.votes, self.log)",
      wrong: "false",
      configuration: "four-servers",
      fails: "leads-with-a-majority",
    },
    {
      what: "a leader commits after any reply",
      file: "models/raft/server.ts",
      right: "isMajority(holdersOf(self, me, at + 1), self.log)",
      wrong: "true",
      configuration: "four-servers",
      fails: "committed-is-held",
    },
  ],
};

const basicPaxos: ChangedModel = {
  entry: "models/basic-paxos/index.ts",
  exported: "basicPaxos",
  changes: [
    {
      what: "votes for an earlier attempt count",
      file: "models/basic-paxos/proposer.ts",
      right: "attempt.epoch !== epoch",
      wrong: "false",
      configuration: "retry",
      fails: "learns-only-chosen",
    },
    {
      what: "a learner waits for more than a majority",
      file: "models/basic-paxos/learner.ts",
      right: "size < majority(acceptors)",
      wrong: "size <= majority(acceptors)",
      configuration: "broadcast",
      fails: "a-quorum-is-enough",
    },
    {
      what: "a repeated announcement erases the decision",
      file: "models/basic-paxos/learner.ts",
      right: "self.decided ??= value",
      wrong: "self.decided = self.decided === null ? value : null",
      configuration: "retry",
      fails: "decides-once",
    },
    {
      what: "a delayed nack lowers the epoch",
      file: "models/basic-paxos/proposer.ts",
      right: "promised > self.latest",
      wrong: "true",
      configuration: "nacks-three-epochs",
      fails: "proposers-never-go-back",
    },
    {
      what: "only a duplicate of the latest vote is recognised",
      file: "models/basic-paxos/ordered-set.ts",
      right: "keyOf(set[middle] as T) < key",
      wrong: "false",
      configuration: "four-acceptors-duplication",
      fails: "learns-only-chosen",
    },
    {
      what: "a proposer never proposes",
      file: "models/basic-paxos/proposer.ts",
      right: "attempt.promises.length < quorum",
      wrong: "true",
      configuration: "alone",
      fails: "a-value-can-be-chosen",
    },
  ],
};

const multiPaxos: ChangedModel = {
  entry: "models/multi-paxos/index.ts",
  exported: "multiPaxos",
  changes: [
    {
      what: "the reply cache is never pruned",
      file: "models/multi-paxos/reply-cache.ts",
      right: "Math.max(cache.floor, byAck, byWindow)",
      wrong: "cache.floor",
      configuration: "register-pruned",
      fails: "caches-are-bounded",
    },
    {
      what: "a client records a reply twice",
      file: "models/multi-paxos/client.ts",
      right: "self.replies.some((each) => each.seq === seq)) return",
      wrong: "false) return",
      configuration: "cache-acknowledged",
      fails: "clients-keep-count",
    },
    {
      what: "a leader queues every request",
      file: "models/multi-paxos/leader.ts",
      right: "self.backlog.length >= this.setting.backlog",
      wrong: "false",
      configuration: "backlog-election",
      fails: "backlogs-are-bounded",
    },
    {
      what: "a new leader finishes slots that it knows to be chosen",
      file: "models/multi-paxos/leader.ts",
      right: "return at(chosen, slot) === undefined",
      wrong: "return true",
      configuration: "snapshots-false-gap",
      fails: "agreement",
    },
    {
      what: "a leader counts a promise for other slots",
      file: "models/multi-paxos/leader.ts",
      right: "leadership.from !== firstSlot",
      wrong: "false",
      configuration: "destroyed-while-preparing",
      fails: "agreement",
    },
    {
      what: "a server truncates without waiting for the others",
      file: "models/multi-paxos/snapshots/truncation.ts",
      right: "reachedBy(all, needed)",
      wrong: "reachedBy(all, 1)",
      configuration: "snapshots-quiet",
      fails: "deletes-what-others-cover",
    },
  ],
};

const lamportPaxos: ChangedModel = {
  entry: "models/lamport-paxos/index.ts",
  exported: "lamportPaxos",
  changes: [
    {
      what: "an acceptor votes for another value",
      file: "models/lamport-paxos/actions.ts",
      right: "{ ballot: b, value: proposed }",
      wrong: '{ ballot: b, value: "other" }',
      configuration: "",
      fails: "votes-were-proposed",
    },
    {
      what: "a vote does not raise the promise",
      file: "models/lamport-paxos/actions.ts",
      right: "maxBal: vote.ballot",
      wrong: "maxBal: 0",
      configuration: "",
      fails: "votes-are-behind-promises",
    },
  ],
};

const primaryBackup: ChangedModel = {
  entry: "models/primary-backup/index.ts",
  exported: "primaryBackup",
  changes: [
    {
      what: "a primary commits after any reply",
      file: "models/primary-backup/protocol.ts",
      right: "self.stored.length >= enough",
      wrong: "true",
      configuration: "one-primary",
      fails: "committed-is-stored",
    },
  ],
};

const twoPhaseCommit: ChangedModel = {
  entry: "models/two-phase-commit/index.ts",
  exported: "twoPhaseCommit",
  changes: [
    {
      what: "the manager commits without the votes",
      file: "models/two-phase-commit/protocol.ts",
      right: "tm.prepared.size === rms",
      wrong: "true",
      configuration: "",
      fails: "commit-needs-every-vote",
    },
    {
      what: "a prepared participant aborts on its own",
      file: "models/two-phase-commit/protocol.ts",
      right: '(self.state === "working"',
      wrong: '(self.state !== "committed"',
      configuration: "",
      fails: "atomic-commitment",
    },
    {
      what: "the manager aborts after it has committed",
      file: "models/two-phase-commit/protocol.ts",
      right: '(tm.state === "init" ?',
      wrong: "(true ?",
      configuration: "",
      fails: "outcomes-are-final",
    },
  ],
};

const consensus: ChangedModel = {
  entry: "models/consensus/index.ts",
  exported: "consensus",
  changes: [
    {
      what: "a value is chosen in addition to an earlier one",
      file: "models/consensus/index.ts",
      right: "chosen.size === 0 ? { chosen: new Set([v]) }",
      wrong: "true ? { chosen: new Set([...chosen, v]) }",
      configuration: "",
      fails: "at-most-one-value",
    },
  ],
};

const transactionCommit: ChangedModel = {
  entry: "models/transaction-commit/index.ts",
  exported: "transactionCommit",
  changes: [
    {
      what: "a participant aborts after another has committed",
      file: "models/transaction-commit/index.ts",
      right: "notCommitted(rmState)",
      wrong: "true",
      configuration: "",
      fails: "consistent",
    },
  ],
};

const payments: ChangedModel = {
  entry: "extras/services/examples/payments.ts",
  exported: "payments",
  changes: [
    {
      what: "a worker never deletes its job",
      file: "extras/services/examples/payments/flows.ts",
      right: "await queue.delete({ id });",
      wrong: "",
      configuration: "",
      fails: "queue-can-drain",
    },
  ],
};

const lock: ChangedModel = {
  entry: "starter/protocols/lock.ts",
  exported: "lock",
  changes: [
    {
      what: "the lock is always free",
      file: "starter/protocols/lock.ts",
      right: "isFree = self.holder === null",
      wrong: "isFree = true",
      configuration: "",
      fails: "mutual-exclusion",
    },
    {
      what: "a request for a busy lock is dropped",
      file: "starter/protocols/lock.ts",
      right: "self.queue.push(from);",
      wrong: "",
      configuration: "",
      fails: "everybody-can-finish",
    },
    {
      what: "a release is ignored",
      file: "starter/protocols/lock.ts",
      right: "self.holder = self.queue.shift() ?? null;",
      wrong: "",
      configuration: "",
      fails: "everybody-can-finish",
    },
    {
      what: "the next client is never chosen",
      file: "starter/protocols/lock.ts",
      right: "self.queue.shift() ?? null",
      wrong: "null",
      configuration: "",
      fails: "everybody-can-finish",
    },
    {
      what: "the next client gets no grant",
      file: "starter/protocols/lock.ts",
      right: "self.holder !== null",
      wrong: "false",
      configuration: "",
      fails: "everybody-can-finish",
    },
  ],
};

export const changedModels: readonly ChangedModel[] = [
  raft,
  basicPaxos,
  multiPaxos,
  lamportPaxos,
  primaryBackup,
  twoPhaseCommit,
  consensus,
  transactionCommit,
  payments,
  lock,
];
