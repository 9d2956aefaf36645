/**
 * Models of published bugs, which README.md lists. They are not in the list of models that `synod check` runs by
 * default, because their checks are meant to fail and some of them take long.
 */
import type { Model } from "synod";
import { ccfMatchOnNack } from "./ccf-match-on-nack.ts";
import { cephCommitOnMajority } from "./ceph-commit-on-majority.ts";
import { chordSmallRing } from "./chord-small-ring.ts";
import { craqDeletedVersion } from "./craq-deleted-version.ts";
import { epaxosSingleBallot } from "./epaxos-single-ballot.ts";
import { epaxosUnsyncedPreAccept } from "./epaxos-unsynced-pre-accept.ts";
import { etcdReorderedAppends } from "./etcd-reordered-appends.ts";
import { jraftLeaseRead } from "./jraft-lease-read.ts";
import { kafkaEpochTruncation } from "./kafka-epoch-truncation.ts";
import { lwtSerialRead } from "./lwt-serial-read.ts";
import { mongodbCommitPoint } from "./mongodb-commit-point.ts";
import { natsTruncatedLog } from "./nats-truncated-log.ts";
import { openraftRemovedLeader } from "./openraft-removed-leader.ts";
import { paxosAcceptWithoutPromise } from "./paxos-accept-without-promise.ts";
import { raftPartialPartition } from "./raft-partial-partition.ts";
import { raftSingleServerChange } from "./raft-single-server-change.ts";
import { raftVoteInTwoWrites } from "./raft-vote-in-two-writes.ts";
import { scyllaStrayRefusal } from "./scylla-stray-refusal.ts";
import { tigerbeetleAbdication } from "./tigerbeetle-abdication.ts";
import { vrDisklessRecovery } from "./vr-diskless-recovery.ts";
import { zabEpochBeforeHistory } from "./zab-epoch-before-history.ts";

export {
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
  openraftRemovedLeader,
  paxosAcceptWithoutPromise,
  raftPartialPartition,
  raftSingleServerChange,
  raftVoteInTwoWrites,
  scyllaStrayRefusal,
  tigerbeetleAbdication,
  vrDisklessRecovery,
  zabEpochBeforeHistory,
};

/** The view of each of these models is its whole state. */
type ViewOf<Given> = Given extends Model<infer _Parameters, infer _State, infer View> ? View : never;

export type CcfMatchOnNackView = ViewOf<typeof ccfMatchOnNack>;
export type ChordSmallRingView = ViewOf<typeof chordSmallRing>;
export type CraqDeletedVersionView = ViewOf<typeof craqDeletedVersion>;
export type EpaxosSingleBallotView = ViewOf<typeof epaxosSingleBallot>;
export type EtcdReorderedAppendsView = ViewOf<typeof etcdReorderedAppends>;
export type KafkaEpochTruncationView = ViewOf<typeof kafkaEpochTruncation>;
export type LwtSerialReadView = ViewOf<typeof lwtSerialRead>;
export type MongodbCommitPointView = ViewOf<typeof mongodbCommitPoint>;
export type NatsTruncatedLogView = ViewOf<typeof natsTruncatedLog>;
export type RaftPartialPartitionView = ViewOf<typeof raftPartialPartition>;
export type RaftSingleServerChangeView = ViewOf<typeof raftSingleServerChange>;
export type VrDisklessRecoveryView = ViewOf<typeof vrDisklessRecovery>;
export type ZabEpochBeforeHistoryView = ViewOf<typeof zabEpochBeforeHistory>;
