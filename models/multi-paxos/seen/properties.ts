/**
 * The properties of Multi-Paxos, and the witnesses that guard against a vacuous pass. Most invariants are lemmas for
 * agreement. They fail where a bug first takes effect, many steps before two learners disagree.
 */
import type { Property, Sometimes } from "synod";
import {
  agreement,
  aValueIsChosen,
  leadsAnEpochOnce,
  learnsOnlyChosen,
  linearizable,
  neverLearnsOtherwise,
  onceChosenAlwaysChosen,
  oneLeaderPerEpoch,
  oneValuePerEpoch,
  promisesNeverGoBack,
  votesOnlyForRequests,
} from "synod/properties";
import { cachesAreBounded } from "../../replicated-log/properties/bounded-caches.ts";
import { everyRequestCanBeAnswered, everyRequestIsAnswered } from "../../replicated-log/properties/can-be-answered.ts";
import { chosenIsRecoverable } from "../../replicated-log/properties/chosen-is-recoverable.ts";
import { equalLogsEqualStates } from "../../replicated-log/properties/equal-logs-equal-states.ts";
import { exactlyOnce } from "../../replicated-log/properties/exactly-once.ts";
import { executesInOrder } from "../../replicated-log/properties/executes-in-order.ts";
import { executesOnlyChosen } from "../../replicated-log/properties/executes-only-chosen.ts";
import { keepsPromises } from "../../replicated-log/properties/keeps-promises.ts";
import { keepsReplies } from "../../replicated-log/properties/keeps-replies.ts";
import { laterProposalsCarryTheChosen } from "../../replicated-log/properties/later-proposals.ts";
import {
  aLeaderGivesUpItsProposals,
  theThirdEpochIsLed,
  twoLeadersAtOnce,
} from "../../replicated-log/properties/leader-witnesses.ts";
import {
  clientsGetTheirReplies,
  repliesFollowFromLog,
  repliesFollowFromLogWhenSent,
} from "../../replicated-log/properties/replies.ts";
import {
  aReplyIsSentAgain,
  aRequestIsAnswered,
  aRequestIsChosenTwice,
  aRequestIsExecuted,
} from "../../replicated-log/properties/request-witnesses.ts";
import { proposalsAreSafe } from "../../replicated-log/properties/safe-proposals.ts";
import {
  aLaterSlotIsChosenFirst,
  aNoopIsChosen,
  anEarlierVoteIsAdopted,
  requestsAreChosenOutOfOrder,
} from "../../replicated-log/properties/slot-witnesses.ts";
import { stateFollowsFromLog } from "../../replicated-log/properties/state-follows-from-log.ts";
import {
  deletesWhatOthersCover,
  truncatesBehindSnapshot,
} from "../../replicated-log/properties/truncates-behind-snapshot.ts";
import { applications, inSequence } from "../application.ts";
import type { Options } from "../parameters.ts";
import {
  acknowledgedRequestsOutliveServers,
  type MortalityView,
} from "../properties/acknowledged-requests-outlive-servers.ts";
import { acknowledgedRequestsSurvive } from "../properties/acknowledged-requests-survive.ts";
import { aRequestIsKept, backlogsAreBounded } from "../properties/backlogs.ts";
import { clientsKeepCount } from "../properties/clients-keep-count.ts";
import { keepsNoOldVotes } from "../properties/keeps-no-old-votes.ts";
import { leadsWithAQuorum } from "../properties/leads-with-a-quorum.ts";
import { logsAreBounded } from "../properties/logs-are-bounded.ts";
import { logsOnlyGrow } from "../properties/logs-only-grow.ts";
import { aNewcomerCatchesUpFirst, aNewMemberIsCounted } from "../properties/membership-witnesses.ts";
import { aMinorityDecidesNothing } from "../properties/minority.ts";
import { newMembersKnowThePast } from "../properties/new-members-know-the-past.ts";
import { leavesNoGap } from "../properties/no-gaps.ts";
import { promisesReportTheirBase } from "../properties/promises-report-their-base.ts";
import { promisesTellAll, promisesTellAllWhenSent } from "../properties/promises-tell-all.ts";
import {
  aRecoveredServerIsCounted,
  aReplacedLearnerCatchesUp,
  aServerRecovers,
  recoversInSilence,
} from "../properties/recovers-in-silence.ts";
import { logsArePrefixes } from "../properties/same-order.ts";
import {
  aFollowerCatchesUp,
  aLeaderIsBehind,
  anInstalledCacheAnswers,
  aSlotIsTooOld,
  aSnapshotIsInstalled,
} from "../properties/snapshot-witnesses.ts";
import { snapshotsFollowFromLog } from "../properties/snapshots-follow-from-log.ts";
import { proposesWherePrepared, staysInWindow } from "../properties/stays-in-window.ts";
import { votesFollowTheChosen } from "../properties/votes-follow-the-chosen.ts";
import { votesWereProposed } from "../properties/votes-were-proposed.ts";
import { destroyedServersRecover, logsAreBoundedWhenQuiet, type QuietView } from "../properties/when-quiet.ts";
import { canAnswerAll } from "./resources.ts";
import type { MultiPaxosView } from "./view.ts";

export function propertiesIn(options: Options): readonly Property<MultiPaxosView>[] {
  const properties = [
    ...consensus,
    ...why.filter((property) => !losesDisks(options) || !aboutDisks.includes(property)),
    ...execution,
    ...progressIn(options),
    ...cachesIn(options),
    ...(options.backlog > 0 ? [backlogsAreBounded] : []),
    ...partitionIn(options),
    ...memoryIn(options),
    ...successionIn(options),
    ...seenIn(options),
    ...witnessesIn(options),
  ];
  return options.judged === "when-sent" ? properties.map((each) => whenSent.get(each) ?? each) : properties;
}

/** Equivalent properties that check a message only when it is sent. */
const whenSent = new Map<Property<MultiPaxosView>, Property<MultiPaxosView>>([
  [promisesTellAll, promisesTellAllWhenSent],
  [repliesFollowFromLog, repliesFollowFromLogWhenSent],
]);

/** The consensus properties, for every slot. */
const consensus: readonly Property<MultiPaxosView>[] = [
  agreement,
  votesOnlyForRequests,
  learnsOnlyChosen,
  neverLearnsOtherwise,
];

/** The invariants that imply consensus. */
const why: readonly Property<MultiPaxosView>[] = [
  keepsPromises,
  promisesNeverGoBack,
  promisesTellAll,
  oneLeaderPerEpoch,
  leadsAnEpochOnce,
  leadsWithAQuorum,
  oneValuePerEpoch,
  votesWereProposed,
  proposalsAreSafe,
  laterProposalsCarryTheChosen,
  onceChosenAlwaysChosen,
  leavesNoGap,
  proposesWherePrepared,
  staysInWindow,
];

/** The properties that hold only as long as acceptors keep their disks. */
const aboutDisks: readonly Property<MultiPaxosView>[] = [
  promisesNeverGoBack,
  promisesTellAll,
  proposalsAreSafe,
  onceChosenAlwaysChosen,
];

/** The properties of log execution. */
const execution: readonly Property<MultiPaxosView>[] = [
  executesOnlyChosen,
  executesInOrder,
  logsOnlyGrow,
  logsArePrefixes,
  exactlyOnce,
  stateFollowsFromLog,
  equalLogsEqualStates,
  keepsReplies,
  repliesFollowFromLog,
  clientsGetTheirReplies,
  clientsKeepCount,
];

/**
 * Liveness: every request is answered in a fault-free run; otherwise it must remain possible to answer it, in
 * configurations with enough resources.
 */
function progressIn(options: Options): readonly Property<MultiPaxosView>[] {
  if (options.progress === "promised") return [everyRequestIsAnswered];
  return canAnswerAll(options) ? [everyRequestCanBeAnswered] : [];
}

/** The properties of caches that evict replies. */
function cachesIn({ pruning }: Options): readonly Property<MultiPaxosView>[] {
  return pruning === "none" ? [] : [cachesAreBounded];
}

/** Properties of a partition. */
function partitionIn({ cutOff }: Options): readonly Property<MultiPaxosView>[] {
  return cutOff > 0 ? [aMinorityDecidesNothing] : [];
}

/** Whether acceptors can lose their disks. Learners on separate nodes hold no acceptor state. */
function losesDisks({ destroys, roles }: Options): boolean {
  return destroys > 0 && roles === "together";
}

/** The properties of servers that lose or delete votes. */
function memoryIn(options: Options): readonly Property<MultiPaxosView>[] {
  const { snapshots, spares } = options;
  if (snapshots === "never" && !losesDisks(options)) return [];
  return [
    chosenIsRecoverable,
    votesFollowTheChosen,
    // With membership changes, the quorums differ from slot to slot.
    ...(spares === 0 ? [acknowledgedRequestsSurvive] : []),
    ...(snapshots === "never" ? [] : [truncatesBehindSnapshot, keepsNoOldVotes, snapshotsFollowFromLog]),
    ...(snapshots === "own" ? [logsAreBounded] : []),
    ...((snapshots === "quorum" || snapshots === "all") && options.destroys === 0 ? [deletesWhatOthersCover] : []),
    ...(losesDisks(options) ? [recoversInSilence] : snapshots === "never" ? [] : [promisesReportTheirBase]),
  ];
}

/** The property that a server has the required state before it becomes a member. */
function successionIn({ joins }: Options): readonly Property<MultiPaxosView>[] {
  return joins === "caught-up" ? [newMembersKnowThePast] : [];
}

/** The properties that are evaluated on a fault-free run from each state. */
export function faultFreePropertiesIn({
  stops,
  snapshots,
  destroys,
}: Options): readonly Property<MortalityView & QuietView>[] {
  if (!stops) return [];
  return [
    acknowledgedRequestsOutliveServers,
    ...(snapshots === "quorum" || snapshots === "all" ? [logsAreBoundedWhenQuiet] : []),
    ...(destroys > 0 ? [destroyedServersRecover] : []),
  ];
}

/** The properties of the clients' history, if it is recorded. */
function seenIn({ watched, application }: Options): readonly Property<MultiPaxosView>[] {
  return watched ? [linearizable(inSequence(applications[application]))] : [];
}

type Witness = Sometimes<MultiPaxosView>;

/** The witnesses for a configuration. A harmless bug may make some unreachable, so fewer are required with a bug. */
function witnessesIn(options: Options): readonly Witness[] {
  const always = [aValueIsChosen, aRequestIsExecuted, ...(options.answers === "nobody" ? [] : [aRequestIsAnswered])];
  return options.bug === "none"
    ? [
        ...always,
        ...electionsIn(options),
        ...slotsIn(options),
        ...requestsIn(options),
        ...snapshotsIn(options),
        ...replacementsIn(options),
        ...membersIn(options),
      ]
    : always;
}

function electionsIn(options: Options): readonly Witness[] {
  const { epochs, roles, leaders, stepDown, nacks } = options;
  if (epochs === 1) return [];
  const isContested = roles === "together" || leaders > 1;
  // A leader that promises a later epoch stops leading.
  const isNoticedAtOnce = stepDown && takesAll(options);
  const isNoticed = stepDown && (roles === "together" || nacks);
  return [
    anEarlierVoteIsAdopted,
    ...(isContested && !isNoticedAtOnce ? [twoLeadersAtOnce] : []),
    ...(isContested && isNoticed ? [aLeaderGivesUpItsProposals] : []),
    ...(epochs > 2 ? [theThirdEpochIsLed] : []),
  ];
}

function slotsIn(options: Options): readonly Witness[] {
  const { epochs, slots, window, prepareWindow, servers, roles } = options;
  const isAlone = servers === 1 && roles === "together";
  const leavesGaps = epochs > 1 && prepareWindow === 0 && !takesAll(options);
  if (isAlone || slots === 1 || window === 1 || atOneLeader(options) === 1) return [];
  return [aLaterSlotIsChosenFirst, requestsAreChosenOutOfOrder, ...(leavesGaps ? [aNoopIsChosen] : [])];
}

function requestsIn({ leaderDedupe, resends, backlog }: Options): readonly Witness[] {
  return [
    ...(backlog > 0 ? [aRequestIsKept] : []),
    ...(leaderDedupe === "off" ? [aRequestIsChosenTwice] : []),
    ...(resends > 0 ? [aReplyIsSentAgain] : []),
  ];
}

/** The witnesses for snapshots. If every server needs one before votes are deleted, no snapshot is ever sent. */
function snapshotsIn({ snapshots, epochs, resends, learning, catchUp }: Options): readonly Witness[] {
  if (snapshots === "never" || snapshots === "all") return [];
  if (epochs === 1) return catchUp && learning === "leader-only" ? [aFollowerCatchesUp] : [];
  return [
    aSnapshotIsInstalled,
    aLeaderIsBehind,
    ...(resends > 0 ? [anInstalledCacheAnswers] : []),
    ...(learning === "leader-only" ? [] : [aSlotIsTooOld]),
  ];
}

/** A membership change takes effect several slots later, so these witnesses need a log that is long enough. */
function membersIn({ spares, slots, window, joins }: Options): readonly Witness[] {
  return [
    ...(spares > 0 && slots > window ? [aNewMemberIsCounted] : []),
    ...(joins === "caught-up" && slots > window + 1 ? [aNewcomerCatchesUpFirst] : []),
  ];
}

function replacementsIn(options: Options): readonly Witness[] {
  const { destroys, epochs, catchUp, servers } = options;
  if (destroys === 0) return [];
  return [
    ...(losesDisks(options) ? [aServerRecovers] : []),
    ...(losesDisks(options) && epochs > 1 && servers === 3 ? [aRecoveredServerIsCounted] : []),
    ...(catchUp ? [aReplacedLearnerCatchesUp] : []),
  ];
}

/** Whether a quorum consists of all members, as it does with two. Every leader then knows of every vote. */
function takesAll({ servers, spares, roles }: Options): boolean {
  return roles === "together" && servers - spares === 2;
}

/** The number of requests that the first leader may have at once. */
function atOneLeader({ clients, requests, outstanding, targets, servers }: Options): number {
  const turning = targets === "leader" ? clients : Math.ceil(clients / servers);
  return turning * Math.min(requests, outstanding);
}
