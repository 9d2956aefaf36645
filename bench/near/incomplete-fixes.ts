/**
 * Incomplete fixes for ten published bugs. Each is a mistake that a developer could make after reading the trace in
 * traces/. It edits the faulty model, so the parameter `bug` stays true, and it comes with a run that still fails.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "../lib/failure.ts";
import { ROOT } from "../lib/root.ts";

export interface IncompleteFix {
  /** The name of a model in models/published/. */
  readonly model: string;
  readonly about: string;
  readonly edits: readonly { readonly from: string; readonly to: string }[];
  readonly violates: string;
  /** A scenario of the configuration `natural` that violates the property after the edits. */
  readonly script: string;
}

/** Writes an edited copy of the model, and returns its path. The import `synod` must resolve in the folder. */
export function writeEditedModel({ model, edits }: IncompleteFix, folder: string): string {
  let text = readFileSync(join(ROOT, "models/published", `${model}.ts`), "utf8");
  for (const { from, to } of edits) {
    const parts = text.split(from);
    if (parts.length !== 2) throw new BenchFailure(`${model} must contain this text exactly once: ${from}`);
    text = parts.join(to);
  }
  const path = join(folder, `${model}.ts`);
  writeFileSync(path, text);
  return path;
}

export const incompleteFixes: readonly IncompleteFix[] = [
  {
    model: "craq-deleted-version",
    about: "a replica that has deleted the version returns its newest one",
    edits: [{ from: "isMissing ? null : wanted", to: "isMissing ? (dirty.at(-1) ?? clean) : wanted" }],
    violates: "reads-return-a-current-version",
    script: `
      # The tail names version 0 for a read, and the head deletes that version.
      client 0                write
      client 0 -> replica 0   write
      client 1                read at 0
      client 1 -> replica 0   read
      replica 0 -> replica 2  query
      replica 0 -> replica 1  propagate
      replica 1 -> replica 2  propagate
      replica 2 -> replica 1  ack
      replica 1 -> replica 0  ack
      # A second write reaches the head, and the read returns it before it is committed.
      replica 2 -> client 0   reply
      client 0                write
      client 0 -> replica 0   write
      replica 2 -> replica 0  queried
      replica 0 -> client 1   reply
    `,
  },
  {
    model: "epaxos-single-ballot",
    about: "a replica keeps the ballot of a pre-accept, but not that of an accept",
    edits: [{ from: "bug && state.vote !== null ?", to: 'state.vote?.status === "accepted" ?' }],
    violates: "committed-instances-agree",
    script: `
      # Replica 2 recovers its own instance in ballot 3, and is the only one to accept the dependencies [1].
      replica 1               propose
      replica 2               propose
      replica 2               recover 2
      replica 2 -> replica 1  prepare ballot 3
      replica 1 -> replica 2  prepareOk
      replica 2 -> replica 1  preAccept ballot 3
      replica 1 -> replica 2  preAcceptOk ballot 3
      # The others commit the dependencies [0, 1] in ballot 5.
      replica 0               propose
      replica 1               recover 2
      replica 1 -> replica 0  prepare ballot 5
      replica 0 -> replica 1  prepareOk
      replica 1 -> replica 0  preAccept ballot 5
      replica 0 -> replica 1  preAcceptOk ballot 5
      replica 1 -> replica 0  accept
      replica 0 -> replica 1  acceptOk
      # Replica 2 tries twice more. Its vote now appears to be from ballot 6, so it commits [1].
      replica 2               recover 2
      replica 2               recover 2
      replica 2 -> replica 0  prepare ballot 9
      replica 0 -> replica 2  prepareOk
      replica 2 -> replica 0  accept ballot 9
      replica 0 -> replica 2  acceptOk
    `,
  },
  {
    model: "epaxos-unsynced-pre-accept",
    about: "a replica syncs a PreAccept, but after it has answered",
    edits: [
      {
        from: 'send(from, { type: "preAcceptOk", instance, deps });',
        to: 'send(from, { type: "preAcceptOk", instance, deps }); sync();',
      },
    ],
    violates: "conflicting-commands-are-ordered",
    script: `
      # Replica 1 crashes in the sync, when its answer has already left.
      replica 0               propose
      replica 1               crashes in sync()  while handling preAccept from replica 0 (instance 0, deps []); loses writes to instances
      replica 1 -> replica 0  preAcceptOk
      # It reports no conflict for instance 2.
      replica 2               propose
      replica 2 -> replica 1  preAccept
      replica 1 -> replica 2  preAcceptOk
    `,
  },
  {
    model: "etcd-reordered-appends",
    about: "a member that finds a hole discards its log, and fetches it from the leader",
    edits: [{ from: 'self.status = "failed";\n        return;', to: 'self.status = "recovered"; self.wal = [];' }],
    violates: "acknowledged-entries-survive",
    script: `
      # Member 0 acknowledges the first entry.
      leader 0              propose
      leader 0 -> member 0  append
      member 0 -> leader 0  ack
      # A hole in the second record makes it discard both.
      leader 0              propose
      member 0              crashes in sync()  while handling append from leader 0 (entry 1); loses writes to wal  wal: [head, tail] → []; status: running → recovered
    `,
  },
  {
    model: "jraft-lease-read",
    about: "a leader checks twice as often whether it should step down",
    edits: [{ from: "after: TIMEOUT / 2,", to: "after: TIMEOUT / 4," }],
    violates: "reads-are-fresh",
    script: `
      # Server 1 leads term 1 and commits its write. Then it is cut off.
      server 1              campaign
      server 1 -> server 2  requestVote
      server 2 -> server 1  vote
      server 1 -> server 0  heartbeat
      server 0 -> server 1  acknowledged
      network               partition server 0, server 2 ↮ server 1
      # Three checks pass, because the contact with server 0 is still recent.
      ${"server 1 heartbeat\n".repeat(2)}
      server 1              stepDown
      ${"server 1 heartbeat\n".repeat(2)}
      server 1              stepDown
      ${"server 1 heartbeat\n".repeat(3)}
      server 1              stepDown
      ${"server 1 heartbeat\n".repeat(2)}
      server 1              forgets server 0
      # Server 0 leads term 2 and commits its write just before the fourth check.
      server 0              campaign
      server 0 -> server 2  requestVote
      server 2 -> server 0  vote
      server 0 -> server 2  heartbeat
      server 2 -> server 0  acknowledged
      server 1              read
    `,
  },
  {
    model: "kafka-epoch-truncation",
    about: "a follower also truncates to its own end of the reported epoch, but does not ask again",
    edits: [{ from: "self.log.slice(0, offset);", to: "self.log.slice(0, Math.min(offset, endOf(self.log, of)));" }],
    violates: "replicas-hold-what-is-committed",
    script: `
      # Two brokers lead in turn and replicate nothing. Their logs are [1, 3] and [2].
      controller 0              elect 0
      controller 0 -> broker 0  leader epoch 1
      broker 0                  produce
      controller 0              elect 1
      controller 0 -> broker 1  leader epoch 2
      broker 1                  produce
      controller 0              elect 0
      controller 0 -> broker 0  leader epoch 3
      broker 0                  produce
      # Broker 1 reports the end of epoch 2, so broker 0 keeps its record from epoch 1.
      controller 0              elect 1
      controller 0 -> broker 0  leader epoch 4
      controller 0 -> broker 1  leader epoch 4
      broker 0 -> broker 1      askEnd
      broker 1 -> broker 0      end
      # Both followers fetch from offset 1, which commits offset 0.
      broker 0 -> broker 1      fetch offset 1
      controller 0 -> broker 2  leader epoch 4
      broker 2 -> broker 1      fetch offset 0
      broker 1 -> broker 2      records
      broker 2 -> broker 1      fetch offset 1
    `,
  },
  {
    model: "nats-truncated-log",
    about: "a server with a damaged log does not campaign, but still votes",
    edits: [
      { from: "self.isDamaged = !bug;", to: "self.isDamaged = true;" },
      { from: "self.hasVoted || self.isDamaged ||", to: "self.hasVoted ||" },
    ],
    violates: "leaders-hold-committed-entries",
    script: `
      # Server 0 leads term 1, and commits an entry together with server 1.
      server 0              campaign
      server 0 -> server 1  requestVote
      server 1 -> server 0  vote
      server 0              request
      server 0 -> server 1  append
      server 1 -> server 0  ack
      # Server 1 drops that record, and votes for server 2, which never had it.
      server 1              crashes and restarts chooses 0
      server 0 -> server 2  requestVote
      server 2              campaign
      server 2 -> server 1  requestVote
      server 1 -> server 2  vote
    `,
  },
  {
    model: "paxos-accept-without-promise",
    about: "accepting a proposal promises its ballot only if the acceptor has promised nothing",
    edits: [{ from: "if (!bug) self.promised = ballot;", to: "if (self.promised === 0) self.promised = ballot;" }],
    violates: "decided-values-agree",
    script: `
      # Acceptors 0 and 2 promise ballot 1, whose proposal is delayed.
      proposer 0                propose
      proposer 0 -> acceptor 0  prepare
      proposer 0 -> acceptor 2  prepare
      acceptor 0 -> proposer 0  promise
      acceptor 2 -> proposer 0  promise
      # Acceptors 0 and 1 promise ballot 2. Acceptors 1 and 2 accept its proposal, which decides value 1.
      proposer 1                propose
      proposer 1 -> acceptor 0  prepare
      proposer 1 -> acceptor 1  prepare
      acceptor 0 -> proposer 1  promise
      acceptor 1 -> proposer 1  promise
      proposer 1 -> acceptor 1  accept
      proposer 1 -> acceptor 2  accept
      acceptor 1 -> proposer 1  accepted
      acceptor 2 -> proposer 1  accepted
      # The promise of acceptor 2 is still ballot 1, so the delayed proposal replaces the chosen one.
      proposer 0 -> acceptor 2  accept
      # Ballot 3 finds only that proposal, and decides value 0.
      proposer 0                propose
      proposer 0 -> acceptor 0  prepare ballot 3
      proposer 0 -> acceptor 2  prepare ballot 3
      acceptor 0 -> proposer 0  promise
      acceptor 2 -> proposer 0  promise
      proposer 0 -> acceptor 0  accept ballot 3
      proposer 0 -> acceptor 2  accept ballot 3
      acceptor 0 -> proposer 0  accepted ballot 3
      acceptor 2 -> proposer 0  accepted ballot 3
    `,
  },
  {
    model: "raft-single-server-change",
    about: "a leader waits for any committed entry, instead of one of its own term",
    edits: [{ from: "return bug || termAt(log, commit) === term;", to: "return commit > 0;" }],
    violates: "committed-entries-agree",
    script: `
      # Server 0 leads term 1 and commits its no-op, which server 2 learns. It removes server 2, but replicates nothing.
      server 0              campaign
      server 0 -> server 1  requestVote
      server 0 -> server 2  requestVote
      server 1 -> server 0  vote
      server 2 -> server 0  vote
      server 0 -> server 1  append
      server 0 -> server 3  append
      server 1 -> server 0  appended
      server 3 -> server 0  appended
      server 0              heartbeat
      server 0 -> server 2  append commit 1
      server 0              toggle 2
      # Server 2 leads term 2 and removes server 0. It commits with server 3, as a majority of 1, 2 and 3.
      server 2              campaign
      server 2 -> server 1  requestVote
      server 2 -> server 3  requestVote
      server 1 -> server 2  vote
      server 3 -> server 2  vote
      server 2              toggle 0
      server 2 -> server 3  append entries [(term 2, members –), (term 2, members [1, 2, 3])]
      server 3 -> server 2  appended
      # Server 0 leads term 3. It commits with server 1, as a majority of 0, 1 and 3.
      server 2 -> server 0  requestVote
      server 0              campaign
      server 0 -> server 1  requestVote term 3
      server 1 -> server 0  vote term 3
      server 0 -> server 1  append term 3, prevIndex 2
      server 1 -> server 0  appended index 2
      server 0 -> server 1  append term 3, prevIndex 1
      server 1 -> server 0  appended index 3
    `,
  },
  {
    model: "zab-epoch-before-history",
    about: "a follower writes the history and acknowledges it, and only then writes the epoch",
    edits: [
      { from: "if (bug) self.currentEpoch = epoch;", to: "self.history = [...history];" },
      { from: "else self.history = [...history];", to: 'send(from, { type: "ack", epoch, length: history.length });' },
      { from: "{ epoch, history }, { from })", to: "{ epoch, history }, { from, send })" },
      { from: "if (bug) self.history = [...history];\n          else self.currentEpoch", to: "self.currentEpoch" },
      { from: 'send(leader, { type: "ack", epoch: self.acceptedEpoch, length: self.history.length });', to: "" },
    ],
    violates: "committed-transactions-agree",
    script: `
      # Server 0 leads epoch 1, and appends a transaction that it does not replicate.
      server 0              lead
      server 0 -> server 2  newEpoch
      server 2 -> server 0  ackEpoch
      server 0 -> server 2  newLeader
      server 2 -> server 0  ack
      server 2              finish sync
      server 0              request
      # Server 2 does the same in epoch 2. Server 1 crashes before it writes that epoch.
      server 2              lead
      server 2 -> server 1  newEpoch
      server 1 -> server 2  ackEpoch
      server 2 -> server 1  newLeader
      server 1 -> server 2  ack
      server 1              crashes and restarts
      server 2              request
      # Server 0 commits its transaction in epoch 3, and server 1 crashes at the same point.
      server 0              lead
      server 0              lead
      server 0 -> server 1  newEpoch epoch 3
      server 1 -> server 0  ackEpoch
      server 0 -> server 1  newLeader
      server 1 -> server 0  ack
      server 1              crashes and restarts
      # Server 2 appears to be ahead of server 1, so it commits its own transaction in epoch 4.
      server 2              lead
      server 2              lead
      server 2 -> server 1  newEpoch epoch 4
      server 1 -> server 2  ackEpoch
      server 2 -> server 1  newLeader
      server 1 -> server 2  ack
    `,
  },
];
