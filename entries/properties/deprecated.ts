/** What only `replicated-log` and `multi-paxos` need. `synod/properties` has released it, so it stays exported. */

export {
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  acknowledgedRequestsOutliveServers,
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  type Elected,
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  type MortalityView,
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  type MortalReplica,
} from "../../models/multi-paxos/properties/acknowledged-requests-outlive-servers.ts";
export {
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  acknowledgedRequestsSurvive,
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  type SurvivalView,
  /** @deprecated Use the option `quorum` of `replicatedStateMachine`. */
  type SurvivingReplica,
} from "../../models/multi-paxos/properties/acknowledged-requests-survive.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aRequestIsKept,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  backlogsAreBounded,
} from "../../models/multi-paxos/properties/backlogs.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type CountingClient,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type CountingView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  clientsKeepCount,
} from "../../models/multi-paxos/properties/clients-keep-count.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  keepsNoOldVotes,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type TruncatedVoter,
} from "../../models/multi-paxos/properties/keeps-no-old-votes.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  leadsWithAQuorum,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type PromisedLeader,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type PromisedLeadersView,
} from "../../models/multi-paxos/properties/leads-with-a-quorum.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type BoundedReplica,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  logsAreBounded,
} from "../../models/multi-paxos/properties/logs-are-bounded.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type GrowingLearner,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type GrowingView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  logsOnlyGrow,
} from "../../models/multi-paxos/properties/logs-only-grow.ts";
export {
  /** @deprecated Write the witness with `sometimes`. */
  aNewcomerCatchesUpFirst,
  /** @deprecated Write the witness with `sometimes`. */
  aNewMemberIsCounted,
  /** @deprecated Write the witness with `sometimes`. */
  type JoiningView,
  /** @deprecated Write the witness with `sometimes`. */
  type NewcomersView,
} from "../../models/multi-paxos/properties/membership-witnesses.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aMinorityDecidesNothing,
} from "../../models/multi-paxos/properties/minority.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type KnowingReplica,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  newMembersKnowThePast,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type SuccessionView,
} from "../../models/multi-paxos/properties/new-members-know-the-past.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  leavesNoGap,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type ProposingLeader,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type ProposingLeadersView,
} from "../../models/multi-paxos/properties/no-gaps.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  promisesReportTheirBase,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type TruncatedPromise,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type TruncatedPromisesView,
} from "../../models/multi-paxos/properties/promises-report-their-base.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type PromiseInFlight,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type PromisesInFlightView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  promisesTellAll,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  promisesTellAllWhenSent,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type SentPromisesView,
} from "../../models/multi-paxos/properties/promises-tell-all.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aPromiseOutlivesItsAcceptor,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aRecoveredServerIsCounted,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aReplacedLearnerCatchesUp,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aServerRecovers,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  aVoteOutlivesItsAcceptor,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type ForgottenPromiseView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type ForgottenVoteView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type RecoveredLeaderView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type RecoveringReplica,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type RecoveryView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  recoversInSilence,
} from "../../models/multi-paxos/properties/recovers-in-silence.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `agreement`. */
  logsArePrefixes,
} from "../../models/multi-paxos/properties/same-order.ts";
export {
  /** @deprecated Write the witness with `sometimes`. */
  type AheadView,
  /** @deprecated Write the witness with `sometimes`. */
  aFollowerCatchesUp,
  /** @deprecated Write the witness with `sometimes`. */
  aLeaderIsBehind,
  /** @deprecated Write the witness with `sometimes`. */
  anInstalledCacheAnswers,
  /** @deprecated Write the witness with `sometimes`. */
  aSlotIsTooOld,
  /** @deprecated Write the witness with `sometimes`. */
  aSnapshotIsInstalled,
  /** @deprecated Write the witness with `sometimes`. */
  type CaughtUpView,
  /** @deprecated Write the witness with `sometimes`. */
  type InstalledRepliesView,
} from "../../models/multi-paxos/properties/snapshot-witnesses.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type SnapshotHolder,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type SnapshotsView,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  snapshotsFollowFromLog,
} from "../../models/multi-paxos/properties/snapshots-follow-from-log.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  proposesWherePrepared,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  staysInWindow,
} from "../../models/multi-paxos/properties/stays-in-window.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type FollowingView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type FollowingVoter,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  votesFollowTheChosen,
} from "../../models/multi-paxos/properties/votes-follow-the-chosen.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type ProposedVotesView,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  votesWereProposed,
} from "../../models/multi-paxos/properties/votes-were-proposed.ts";
export {
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  destroyedServersRecover,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  logsAreBoundedWhenQuiet,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type QuietReplica,
  /** @deprecated It fits only `multi-paxos`. Write the property with `always` or `step`. */
  type QuietView,
} from "../../models/multi-paxos/properties/when-quiet.ts";
export {
  /** @deprecated Use `reply-caches-are-bounded` of `synod init --paxos`. */
  cachesAreBounded,
} from "../../models/replicated-log/properties/bounded-caches.ts";
export {
  /** @deprecated Use the option `termination` of `replicatedStateMachine`. */
  type AnsweredView,
  /** @deprecated Use the option `termination` of `replicatedStateMachine`. */
  everyRequestCanBeAnswered,
  /** @deprecated Use the option `termination` of `replicatedStateMachine`. */
  everyRequestIsAnswered,
} from "../../models/replicated-log/properties/can-be-answered.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  chosenIsRecoverable,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type RecoverabilityView,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type RememberingReplica,
} from "../../models/replicated-log/properties/chosen-is-recoverable.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  equalLogsEqualStates,
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  type StatefulLearner,
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  type StatesView,
} from "../../models/replicated-log/properties/equal-logs-equal-states.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type ExecutionView,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type Executor,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  exactlyOnce,
} from "../../models/replicated-log/properties/exactly-once.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  executesInOrder,
} from "../../models/replicated-log/properties/executes-in-order.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  type ExecutingLearner,
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  type ExecutingView,
  /** @deprecated Use `replicatedStateMachine`, which checks `in-order-execution`. */
  executesOnlyChosen,
} from "../../models/replicated-log/properties/executes-only-chosen.ts";
export {
  /** @deprecated Use `promises-are-kept` and `proposals-are-safe` of `synod init --paxos`, or `logLemmas`. */
  keepsPromises,
  /** @deprecated Use `promises-are-kept` and `proposals-are-safe` of `synod init --paxos`, or `logLemmas`. */
  type VotersView,
} from "../../models/replicated-log/properties/keeps-promises.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type KeepersView,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  keepsReplies,
} from "../../models/replicated-log/properties/keeps-replies.ts";
export {
  /** @deprecated Use `promises-are-kept` and `proposals-are-safe` of `synod init --paxos`, or `logLemmas`. */
  type LaterProposalsView,
  /** @deprecated Use `promises-are-kept` and `proposals-are-safe` of `synod init --paxos`, or `logLemmas`. */
  laterProposalsCarryTheChosen,
} from "../../models/replicated-log/properties/later-proposals.ts";
export {
  /** @deprecated Write the witness with `sometimes`. */
  type AbandonedView,
  /** @deprecated Write the witness with `sometimes`. */
  aLeaderGivesUpItsProposals,
  /** @deprecated Write the witness with `sometimes`. */
  type LeadersView,
  /** @deprecated Write the witness with `sometimes`. */
  theThirdEpochIsLed,
  /** @deprecated Write the witness with `sometimes`. */
  twoLeadersAtOnce,
} from "../../models/replicated-log/properties/leader-witnesses.ts";
export type {
  /** @deprecated Declare the part of the view that your property reads. */
  Logger,
} from "../../models/replicated-log/properties/logger.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type AnsweredClient,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  clientsGetTheirReplies,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type RepliesInFlightView,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type ReplyInFlight,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type ReturnedView,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  repliesFollowFromLog,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  repliesFollowFromLogWhenSent,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type SentRepliesView,
} from "../../models/replicated-log/properties/replies.ts";
export {
  /** @deprecated Write the witness with `sometimes`. */
  aReplyIsSentAgain,
  /** @deprecated Write the witness with `sometimes`. */
  aRequestIsAnswered,
  /** @deprecated Write the witness with `sometimes`. */
  aRequestIsChosenTwice,
  /** @deprecated Write the witness with `sometimes`. */
  aRequestIsExecuted,
  /** @deprecated Write the witness with `sometimes`. */
  type ChosenRequestsView,
  /** @deprecated Write the witness with `sometimes`. */
  type RepliesAgainView,
  /** @deprecated Write the witness with `sometimes`. */
  type ReturnedRequestsView,
} from "../../models/replicated-log/properties/request-witnesses.ts";
export {
  /** @deprecated Use `promises-are-kept` and `proposals-are-safe` of `synod init --paxos`, or `logLemmas`. */
  proposalsAreSafe,
  /** @deprecated Use `promises-are-kept` and `proposals-are-safe` of `synod init --paxos`, or `logLemmas`. */
  type SafetyView,
} from "../../models/replicated-log/properties/safe-proposals.ts";
export {
  /** @deprecated Write the witness with `sometimes`. */
  aLaterSlotIsChosenFirst,
  /** @deprecated Write the witness with `sometimes`. */
  aNoopIsChosen,
  /** @deprecated Write the witness with `sometimes`. */
  anEarlierVoteIsAdopted,
  /** @deprecated Write the witness with `sometimes`. */
  type ChosenProposalsView,
  /** @deprecated Write the witness with `sometimes`. */
  requestsAreChosenOutOfOrder,
} from "../../models/replicated-log/properties/slot-witnesses.ts";
export {
  /** @deprecated Only Synod's own properties need it. */
  differenceFromReplay,
  /** @deprecated Only Synod's own properties need it. */
  executedBy,
  /** @deprecated Only Synod's own properties need it. */
  isExecuted,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type ReplayableLearner,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type ReplayView,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  type ReplyCache,
  /** @deprecated Use `replicatedStateMachine`, which checks `exactly-once`. */
  stateFollowsFromLog,
} from "../../models/replicated-log/properties/state-follows-from-log.ts";
export {
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type CoverageView,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  deletesWhatOthersCover,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type TruncatingReplica,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  type TruncationView,
  /** @deprecated Use `replicatedStateMachine`, which checks `gc-safety`. */
  truncatesBehindSnapshot,
} from "../../models/replicated-log/properties/truncates-behind-snapshot.ts";
