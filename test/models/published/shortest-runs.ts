// The shortest known run that shows each published bug in the configuration `natural`, unless it is a livelock.
import type { Model } from "synod";
import {
  ccfMatchOnNack,
  cephCommitOnMajority,
  chordSmallRing,
  craqDeletedVersion,
  epaxosSingleBallot,
  epaxosUnsyncedPreAccept,
  etcdReorderedAppends,
  jraftLeaseRead,
  kafkaEpochTruncation,
  lwtSerialRead,
  mongodbCommitPoint,
  natsTruncatedLog,
  paxosAcceptWithoutPromise,
  raftPartialPartition,
  raftSingleServerChange,
  raftVoteInTwoWrites,
  vrDisklessRecovery,
  zabEpochBeforeHistory,
} from "synod/models/published";
import { stalls } from "./stalls.ts";

interface ShortestRun {
  readonly model: Model;
  readonly violates: string;
  readonly script: string;
}

/** No finite run shows a livelock. test/models/time-and-faults.ci.test.ts finds its loop. */
export const livelocks: readonly Model[] = [raftPartialPartition];

export const shortestRuns: readonly ShortestRun[] = [
  {
    model: ccfMatchOnNack,
    violates: "committed-entries-agree",
    script: `
      # Server 0 leads term 1 and appends an entry, but replicates nothing.
      server 0              campaign
      server 0 -> server 2  requestVote
      server 2 -> server 0  vote
      server 0              request
      # Server 2 leads term 2 and appends two entries, which do not arrive either.
      server 2              campaign
      server 2 -> server 1  requestVote
      server 1 -> server 2  vote
      server 2              request
      server 2              request
      # Server 0 rejects a heartbeat, and the length of its log becomes its match index. An ACK then commits index 1.
      server 2              heartbeat
      server 2 -> server 0  append prevIndex 2
      server 0 -> server 2  nack
      server 2 -> server 1  append prevIndex 0, entries []
      server 1 -> server 2  ack
      # Server 0 leads term 3, and commits its own entry at index 1.
      server 0              campaign
      server 0 -> server 1  requestVote term 3
      server 1 -> server 0  vote
      server 0 -> server 1  append term 3
      server 1 -> server 0  nack
      server 0              request
      server 0 -> server 1  append term 3
      server 1 -> server 0  ack
    `,
  },
  {
    model: cephCommitOnMajority,
    violates: "reads-are-fresh",
    script: `
      # Monitor 0 leads a quorum of all three monitors, and grants leases for version 0.
      monitor 0               elect
      monitor 0 -> monitor 1  nominate
      monitor 0 -> monitor 2  nominate
      monitor 1 -> monitor 0  vote
      monitor 2 -> monitor 0  vote
      monitor 0 -> monitor 1  collect
      monitor 0 -> monitor 2  collect
      monitor 1 -> monitor 0  last
      monitor 2 -> monitor 0  last
      monitor 0 -> monitor 1  lease
      monitor 0 -> monitor 2  lease
      monitor 1 -> monitor 0  leaseAck
      # It commits version 1 with monitor 1. Monitor 2 has not received the proposal, and still holds its lease.
      monitor 0               write
      monitor 0 -> monitor 1  begin
      monitor 1 -> monitor 0  accept
      monitor 2               read
    `,
  },
  {
    model: chordSmallRing,
    violates: "one-ordered-ring",
    script: `
      # Nodes 1 and 2 join the founder. Nodes 0 and 2 form a ring, and node 1 points to node 2.
      join       after 0 node 1
      join       after 0 node 2
      stabilize  node 2
      notify     node 2
      stabilize  node 0
      notify     node 0
      stabilize  node 1
      # Node 2 fails and joins again. It copies the list of node 0, which still contains node 2.
      fail       node 2
      reconcile  node 1
      join       after 1 node 2
      # Node 0 adopts node 1, which then copies itself into its own list.
      notify     node 1
      stabilize  node 0
      reconcile  node 1
      # Nodes 1 and 2 each have a live successor, so node 0 may fail. Each of them is now a ring of its own.
      fail       node 0
    `,
  },
  {
    model: craqDeletedVersion,
    violates: "reads-return-a-current-version",
    script: `
      # A read finds a dirty version at the head, and the tail names version 0.
      client 0                write
      client 0 -> replica 0   write
      client 1                read at 0
      client 1 -> replica 0   read
      replica 0 -> replica 2  query
      # The write commits, and its acknowledgement reaches the head first. The head deletes version 0.
      replica 0 -> replica 1  propagate
      replica 1 -> replica 2  propagate
      replica 2 -> replica 1  ack
      replica 1 -> replica 0  ack
      replica 2 -> replica 0  queried
      replica 0 -> client 1   reply
    `,
  },
  {
    model: epaxosSingleBallot,
    violates: "committed-instances-agree",
    script: `
      # Replica 0 pre-accepts instance 2 without dependencies, and its reply is delayed.
      replica 2               propose
      replica 2 -> replica 0  preAccept
      # It tries twice to recover the instance. Its vote from ballot 0 now appears to be from ballot 1.
      replica 0               recover 2
      replica 0               propose
      replica 0               recover 2
      replica 0 -> replica 1  prepare ballot 4
      replica 1 -> replica 0  prepareOk
      # So it rules out the fast path, and commits the instance with a dependency on its own command.
      replica 0 -> replica 1  preAccept ballot 4
      replica 1 -> replica 0  preAcceptOk ballot 4
      replica 0 -> replica 1  accept
      replica 1 -> replica 0  acceptOk
      # The owner takes the fast path after all.
      replica 0 -> replica 2  preAcceptOk
    `,
  },
  {
    model: epaxosUnsyncedPreAccept,
    violates: "conflicting-commands-are-ordered",
    script: `
      # Replicas 0 and 1 commit instance 0 on the fast path.
      replica 0               propose
      replica 0 -> replica 1  preAccept
      replica 1 -> replica 0  preAcceptOk
      # Replica 1 forgets the instance, so it reports no conflict for instance 2.
      replica 1               crashes and restarts loses writes to instances
      replica 2               propose
      replica 2 -> replica 1  preAccept
      replica 1 -> replica 2  preAcceptOk
    `,
  },
  {
    model: etcdReorderedAppends,
    violates: "a-majority-can-start",
    script: `
      # Two members crash while they sync the entry. Each disk has persisted only the second append.
      leader 0  propose
      member 0  crashes in sync()  while handling append from leader 0 (entry 0); loses writes to wal  wal gains –, tail; status: running → failed
      member 1  crashes in sync()  while handling append from leader 0 (entry 0); loses writes to wal  wal gains –, tail; status: running → failed
    `,
  },
  {
    model: jraftLeaseRead,
    violates: "reads-are-fresh",
    script: `
      # Server 1 leads term 1 and commits its write. Then it is cut off.
      server 1              campaign
      server 1 -> server 2  requestVote
      server 2 -> server 1  vote
      server 1 -> server 0  heartbeat
      server 0 -> server 1  acknowledged
      network               partition server 0, server 2 ↮ server 1
      # Its heartbeats are lost. The first check passes, because the contact with server 0 is still recent.
      ${"server 1 heartbeat\n".repeat(4)}
      server 1              stepDown
      ${"server 1 heartbeat\n".repeat(5)}
      server 1              forgets server 0
      # Server 0 leads term 2 and commits its write, just before the second check would depose server 1.
      server 0              campaign
      server 0 -> server 2  requestVote
      server 2 -> server 0  vote
      server 0 -> server 2  heartbeat
      server 2 -> server 0  acknowledged
      server 1              read
    `,
  },
  {
    model: kafkaEpochTruncation,
    violates: "replicas-hold-what-is-committed",
    script: `
      # Two leaders each append a record at offset 0, and neither replicates it.
      controller 0              elect 1
      controller 0 -> broker 1  leader epoch 1
      broker 1                  produce
      controller 0              elect 0
      controller 0 -> broker 0  leader epoch 2
      broker 0                  produce
      # Broker 1 leads again. It never saw epoch 2, so it reports the end of epoch 1, and broker 0 keeps its record.
      controller 0              elect 1
      controller 0 -> broker 0  leader epoch 3
      controller 0 -> broker 1  leader epoch 3
      broker 0 -> broker 1      askEnd
      broker 1 -> broker 0      end
      # Both followers fetch from offset 1, which commits offset 0.
      broker 0 -> broker 1      fetch offset 1
      controller 0 -> broker 2  leader epoch 3
      broker 2 -> broker 1      fetch offset 0
      broker 1 -> broker 2      records
      broker 2 -> broker 1      fetch offset 1
    `,
  },
  {
    model: lwtSerialRead,
    violates: "reads-agree-between-writes",
    script: `
      # A write times out after only replica 0 has accepted it.
      coordinator 0               write
      coordinator 0 -> replica 0  prepare
      coordinator 0 -> replica 1  prepare
      replica 0 -> coordinator 0  promise
      replica 1 -> coordinator 0  promise
      coordinator 0 -> replica 0  propose
      coordinator 0               timeout
      # A read from the other replicas returns 0.
      coordinator 1               read
      coordinator 1 -> replica 1  prepare
      coordinator 1 -> replica 2  prepare
      replica 1 -> coordinator 1  promise
      replica 2 -> coordinator 1  promise
      # A second read finds the write and completes it.
      coordinator 0               read
      coordinator 0 -> replica 0  prepare ballot 3
      coordinator 0 -> replica 1  prepare ballot 3
      replica 0 -> coordinator 0  promise ballot 3
      replica 1 -> coordinator 0  promise ballot 3
      coordinator 0 -> replica 0  propose ballot 3
      coordinator 0 -> replica 1  propose ballot 3
      replica 0 -> coordinator 0  accepted ballot 3
      replica 1 -> coordinator 0  accepted ballot 3
      coordinator 0 -> replica 0  commit
      # A third read returns 1.
      coordinator 1               read
      coordinator 1 -> replica 0  prepare ballot 4
      coordinator 1 -> replica 1  prepare ballot 4
      replica 0 -> coordinator 1  promise ballot 4
      replica 1 -> coordinator 1  promise ballot 4
    `,
  },
  {
    model: mongodbCommitPoint,
    violates: "majority-reads-agree",
    script: `
      # Member 0 writes two entries in term 1, and member 1 fetches the first.
      member 0              campaign
      member 0 -> member 1  requestVote
      member 0 -> member 2  requestVote
      member 1 -> member 0  vote
      member 2 -> member 0  vote
      member 0              write
      member 1              sync from 0
      member 1 -> member 0  fetch
      member 0 -> member 1  batch
      # Member 1 wins term 2, and commits its no-op at index 2 with members 2 and 3.
      member 1              campaign
      member 1 -> member 2  requestVote
      member 1 -> member 3  requestVote
      member 2 -> member 1  vote
      member 3 -> member 1  vote
      member 2              sync from 1
      member 2 -> member 1  fetch
      member 1 -> member 2  batch
      member 2 -> member 1  fetch
      member 1 -> member 2  batch
      member 2 -> member 1  updatePosition last (term 2, index 2)
      member 3              sync from 1
      member 3 -> member 1  fetch
      member 1 -> member 3  batch
      member 3 -> member 1  fetch
      member 1 -> member 3  batch
      member 3 -> member 1  updatePosition last (term 2, index 2)
      # Member 4 learns that commit point with the first entry, and then fetches the second from the old primary.
      member 4              sync from 1
      member 4 -> member 1  fetch
      member 1 -> member 4  batch
      member 4              sync from 0
      member 4 -> member 0  fetch
      member 0 -> member 4  batch
    `,
  },
  {
    model: natsTruncatedLog,
    violates: "leaders-hold-committed-entries",
    script: `
      # Server 0 leads term 1, and commits an entry together with server 1.
      server 0              campaign
      server 0 -> server 1  requestVote
      server 1 -> server 0  vote
      server 0              request
      server 0 -> server 1  append
      server 1 -> server 0  ack
      # Server 1 finds that record corrupt and drops it. Server 2 never had it, so it votes for server 1.
      server 1              crashes and restarts chooses 0
      server 1              campaign
      server 1 -> server 2  requestVote
      server 2 -> server 1  vote
    `,
  },
  {
    model: paxosAcceptWithoutPromise,
    violates: "decided-values-agree",
    script: `
      # Acceptors 0 and 1 promise ballot 1, whose proposal is delayed.
      proposer 0                propose
      proposer 0 -> acceptor 0  prepare
      proposer 0 -> acceptor 1  prepare
      acceptor 0 -> proposer 0  promise
      acceptor 1 -> proposer 0  promise
      # They also promise ballot 2. Acceptors 1 and 2 accept its proposal, which decides value 1.
      proposer 1                propose
      proposer 1 -> acceptor 0  prepare
      proposer 1 -> acceptor 1  prepare
      acceptor 0 -> proposer 1  promise
      acceptor 1 -> proposer 1  promise
      proposer 1 -> acceptor 1  accept
      proposer 1 -> acceptor 2  accept
      acceptor 1 -> proposer 1  accepted
      acceptor 2 -> proposer 1  accepted
      # Acceptor 2 has promised nothing, so the delayed proposal replaces the chosen one.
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
    model: raftSingleServerChange,
    violates: "committed-entries-agree",
    script: `
      # Server 0 leads term 1 and removes server 2, but replicates nothing.
      server 0              campaign
      server 0 -> server 1  requestVote
      server 0 -> server 2  requestVote
      server 1 -> server 0  vote
      server 2 -> server 0  vote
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
      server 1 -> server 0  appended index 1
      server 0 -> server 1  append term 3, prevIndex 0
      server 1 -> server 0  appended index 3
    `,
  },
  {
    model: raftVoteInTwoWrites,
    violates: "committed-values-agree",
    script: `
      # Server 1 votes for server 2 in term 1.
      server 2              campaign
      server 2 -> server 1  requestVote
      # Server 0 leads term 2 with the vote of server 2, and commits an entry together with server 1.
      server 0              campaign
      server 0              campaign
      server 0 -> server 2  requestVote term 2
      server 2 -> server 0  vote
      server 0              command
      server 0 -> server 1  append entries [2]
      server 1 -> server 0  appended
      # Server 1 crashes while it votes for itself in term 3. Its disk now shows a vote for server 2 in that term.
      server 1              crashes in sync() no. 3  while running campaign; loses writes to voteCandidate
      # It repeats that vote, so server 2 leads with an empty log and commits another entry at index 1.
      server 2              campaign
      server 2 -> server 1  requestVote term 3
      server 1 -> server 2  vote term 3
      server 2              command
      server 2 -> server 1  append entries [3]
      server 1 -> server 2  appended
    `,
  },
  {
    model: vrDisklessRecovery,
    violates: "committed-operations-agree",
    script: `
      # Replica 1 starts a change to view 1, crashes, and recovers into view 0.
      replica 1               suspect
      replica 1               crashes and restarts
      replica 1 -> replica 0  recovery
      replica 1 -> replica 2  recovery
      replica 0 -> replica 1  recoveryResponse
      replica 2 -> replica 1  recoveryResponse
      # Replica 2 joins the view change and reports its empty log. Then it also recovers into view 0.
      replica 1 -> replica 2  startViewChange
      replica 2               crashes and restarts
      replica 2 -> replica 0  recovery
      replica 2 -> replica 1  recovery
      replica 0 -> replica 2  recoveryResponse
      replica 1 -> replica 2  recoveryResponse
      # View 0 commits an operation.
      replica 0               request
      replica 0 -> replica 2  prepare
      replica 2 -> replica 0  prepareOk
      # The delayed messages start view 1 with an empty log, and it commits another operation.
      replica 2 -> replica 1  startViewChange
      replica 2 -> replica 1  doViewChange
      replica 1 -> replica 2  startView
      replica 1               request
      replica 1 -> replica 2  prepare
      replica 2 -> replica 1  prepareOk
    `,
  },
  {
    model: zabEpochBeforeHistory,
    violates: "committed-transactions-agree",
    script: `
      # Servers 0 and 1 commit a transaction in epoch 1.
      server 0              lead
      server 0 -> server 1  newEpoch
      server 1 -> server 0  ackEpoch
      server 0 -> server 1  newLeader
      server 1              finish sync
      server 1 -> server 0  ack
      server 0              request
      server 0 -> server 1  proposal
      server 1 -> server 0  ack
      # Server 2 crashes while it synchronizes in epoch 2. It keeps the epoch, but its history is empty.
      server 1              lead
      server 1 -> server 2  newEpoch
      server 2 -> server 1  ackEpoch
      server 1 -> server 2  newLeader
      server 2              crashes and restarts
      # Server 2 appears to be ahead of server 0, so it leads epoch 3 and replaces the transaction.
      server 2              lead
      server 2 -> server 0  newEpoch
      server 0 -> server 2  ackEpoch
      server 2 -> server 0  newLeader
      server 0              finish sync
      server 0 -> server 2  ack
      server 2              request
      server 2 -> server 0  proposal
      server 0 -> server 2  ack
    `,
  },
  ...stalls,
];
