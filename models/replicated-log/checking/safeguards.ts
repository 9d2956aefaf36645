/**
 * Invariants that the guarantees rest on. Each one fails in the step that breaks a rule, whereas two conflicting
 * decisions would take more clients, more leaders and a much larger search.
 */
import { alwaysEach, stepEach, violation } from "synod";
import { oneValuePerEpoch, promisesNeverGoBack } from "synod/properties";
import { ownerOf } from "../../basic-paxos/epoch.ts";
import { majority } from "../../basic-paxos/quorum.ts";
import { NOOP } from "../../paxos/messages.ts";
import type { Properties } from "../guarantees.ts";
import { keepsPromises } from "../properties/keeps-promises.ts";
import { laterProposalsCarryTheChosen } from "../properties/later-proposals.ts";
import { proposalsAreSafe } from "../properties/safe-proposals.ts";
import { has, losesVotes, type Options } from "./parameters.ts";
import { nameOf, requestIn } from "./values.ts";
import type { LogView, ServerView } from "./view.ts";

export function safeguardsIn(options: Options): Properties {
  const { clients, requests, outstanding, window } = options;
  const hasMembers = has(options, "members");
  const all = [
    ...(losesVotes(options) ? [recoversBeforeVoting, promisesOutliveDisks, votesNeverGoBack] : []),
    ...(losesVotes(options) || hasMembers ? [] : [...ofPaxos, leadersCoverTheChosen]),
    ...(options.syncs && !losesVotes(options) ? [promisesOutliveDisks] : []),
    leadsOnlyWhenEntitled,
    ...(has(options, "leadership") && options.timeouts > 0 && options.servers > 2 ? [preVotesChangeNoPromise] : []),
    // These two concern progress, not safety.
    ...(options.liveness ? [closesDecidedProposals] : []),
    ...(options.progress === "off" ? [] : [executesWhatIsReady]),
    // Otherwise a leader closes a proposal in the step in which it counts the deciding vote.
    ...(has(options, "votes apart") || options.servers > 3 ? [countsOnlyCurrentVotes] : []),
    ...(hasMembers ? [votesOnlyAfterTheChange] : []),
    ...(hasMembers || clients * Math.min(requests, outstanding) > window ? [proposesWithinTheWindow] : []),
    ...(repeatsRequests(options) ? [proposesOnce(options)] : []),
  ];
  return options.syncs ? all.filter((each) => !forbiddingRollback.includes(each)) : all;
}

/** The classic invariants assume fixed members, and that no vote is ever destroyed. */
const ofPaxos: Properties = [
  keepsPromises,
  promisesNeverGoBack,
  oneValuePerEpoch,
  proposalsAreSafe,
  laterProposalsCarryTheChosen,
];

const servers = ({ acceptors }: LogView) => acceptors;

const leadersCoverTheChosen = alwaysEach<LogView, ServerView>(
  "leaders-cover-the-chosen",
  servers,
  (leader, view) => {
    const { name, leadership } = leader;
    if (leadership?.phase !== "leading") return undefined;
    const missed = view.chosen.find(({ slot = 0, epoch = 0 }) => slot >= leadership.next && epoch < leader.epoch);
    return missed && violation(`slot ${missed.slot}: ${missed.value} is chosen, but ${name} considers the slot free`);
  },
  { about: "A leader's first free slot comes after every slot that was chosen in an earlier epoch." },
);

const leadsOnlyWhenEntitled = alwaysEach<LogView, ServerView>(
  "leads-only-when-entitled",
  servers,
  (server, view) => {
    if (server.phase === "following") return undefined;
    const { name, phase, epoch, members } = server;
    if (server.isRecovering) return violation(`${name} is ${phase}, although it has not recovered`);
    const owner = `server ${ownerOf(epoch, view.servers)}`;
    if (owner !== name) return violation(`${name} is ${phase} in epoch ${epoch}, which belongs to ${owner}`);
    return members.includes(name) ? undefined : violation(`${name} is ${phase}, although it is not a member`);
  },
  { about: "A server prepares and leads only in an epoch that it owns, and only as a member that has recovered." },
);

const preVotesChangeNoPromise = stepEach<LogView, ServerView>(
  "pre-votes-change-no-promise",
  servers,
  (was, is) => {
    if (is.supporters <= was.supporters || is.promised === was.promised) return undefined;
    return violation(`${is.name} has promised epoch ${is.promised} before its pre-vote has ended`);
  },
  { about: "A server keeps its promise while it collects supporters, so it can still vote for a leader." },
);

const countsOnlyCurrentVotes = alwaysEach<LogView, ServerView>(
  "counts-only-current-votes",
  servers,
  (leader, view) => {
    const { name, leadership } = leader;
    if (leadership?.phase !== "leading") return undefined;
    for (const [slot, { voters }] of leadership.open) {
      const other = view.acceptors.find((each) => voters.has(each.name) && !hasVoted(each, slot, leader.epoch));
      if (other !== undefined)
        return violation(`slot ${slot}: ${name} counts a vote in epoch ${leader.epoch} that ${other.name} never cast`);
    }
    return undefined;
  },
  { about: "A leader counts only votes that were cast in its current epoch." },
);

/** A voter keeps its vote until a later vote or a snapshot replaces it, or the disk is lost. */
const hasVoted = (voter: ServerView, slot: number, epoch: number): boolean =>
  voter.votes.some((vote) => vote.slot === slot && vote.epoch >= epoch) || slot < voter.base || voter.isRecovering;

const closesDecidedProposals = stepEach<LogView, ServerView>(
  "closes-decided-proposals",
  servers,
  (was, is) => {
    const { name, leadership } = is;
    if (leadership?.phase !== "leading") return undefined;
    const slot = [...leadership.open.keys()].find((each) => knowsDecision(is, each) && !knowsDecision(was, each));
    return slot === undefined ? undefined : violation(`slot ${slot}: ${name} learns the decision, but waits for votes`);
  },
  { about: "A leader stops waiting for votes in a slot when it learns the decision or gets a snapshot of the slot." },
);

/** Any later decision ends such a stall, so `progress` notices it only in the very last slot. */
const executesWhatIsReady = alwaysEach<LogView, ServerView>(
  "executes-what-is-ready",
  servers,
  ({ name, learned, executed }) => {
    if (learned.every(({ slot }) => slot !== executed)) return undefined;
    return violation(`slot ${executed}: ${name} knows the decision and has no gap before it, but does not execute it`);
  },
  { about: "A server executes a slot as soon as it knows the decision and has executed all earlier slots." },
);

const knowsDecision = ({ base, learned }: ServerView, slot: number): boolean =>
  slot < base || learned.some((each) => each.slot === slot);

const proposesWithinTheWindow = stepEach<LogView, ServerView>(
  "proposes-within-the-window",
  servers,
  ({ leadership: before }, is, { after: { window } }) => {
    const after = is.leadership;
    // A new leader must propose every reported vote again, however many there are.
    if (before?.phase !== "leading" || after?.phase !== "leading" || after.next <= before.next) return undefined;
    if (after.next <= is.executed + window) return undefined;
    return violation(`${is.name} has proposed in slot ${after.next - 1}, but has not executed slot ${is.executed}`);
  },
  { about: "A leader takes no new request while `window` slots are in flight. Membership changes rely on this." },
);

const repeatsRequests = ({ clients, retries, duplications, timeouts, impatient }: Options): boolean =>
  clients > 0 && (retries + duplications > 0 || (timeouts > 0 && impatient === "all"));

const proposesOnce = (options: Options) =>
  stepEach<LogView, ServerView>(
    "proposes-once",
    servers,
    (was, is) => {
      const [before, after] = [was.leadership, is.leadership];
      // A new leader must propose every reported vote again, even if two of them are for the same request.
      if (before?.phase !== "leading" || after?.phase !== "leading") return undefined;
      if (after.next <= before.next || is.epoch !== was.epoch) return undefined;
      const request = requestAt(is, before.next);
      if (request === null) return undefined;
      const proposal = `slot ${before.next}: ${is.name} proposes ${request.op}`;
      for (let slot = was.executed; slot < before.next; slot++)
        if (requestAt(was, slot)?.id === request.id)
          return violation(`${proposal}, which is in flight in slot ${slot}`);
      if (!was.application.split(" ").includes(request.op)) return undefined;
      // The purpose of closing a session is to forget its requests.
      if (has(options, "sessions") && was.caches.every(({ client }) => client !== request.client)) return undefined;
      return violation(`${proposal}, which it has already executed`);
    },
    { about: "A leader gives no new slot to a request that it has in flight or has executed." },
  );

/** Returns the request that a leader is proposing in a slot, or else the one that it has learned there. */
function requestAt(leader: ServerView, slot: number) {
  const open = leader.leadership?.phase === "leading" ? leader.leadership.open.get(slot) : undefined;
  if (open !== undefined) return requestIn(nameOf(open.value));
  return requestIn(leader.learned.find((each) => each.slot === slot)?.value ?? NOOP);
}

const votesOnlyAfterTheChange = alwaysEach<LogView, ServerView>(
  "votes-only-after-the-change",
  servers,
  (server, view) => {
    // The new members start at slot `alpha` at the earliest.
    const last = server.votes.at(-1)?.slot ?? 0;
    if (last < view.reference.alpha) return undefined;
    const { since } = view.executionUpTo();
    if (since === null || last < since || server.base >= since) return undefined;
    return violation(`slot ${last}: ${server.name} has voted without a snapshot of the old members' log`);
  },
  { about: "A server votes in a slot of the new members only once it has the old members' log on disk." },
);

const recoversBeforeVoting = stepEach<LogView, ServerView>(
  "recovers-before-voting",
  servers,
  (was, is) => {
    if (!was.isRecovering) return undefined;
    // Only the answer of another server may change the promise or add a vote.
    const isNew = ({ slot, epoch }: ServerView["votes"][number]) =>
      !was.votes.some((vote) => vote.slot === slot && vote.epoch === epoch);
    if (is.unheard < was.unheard || (is.promised === was.promised && !is.votes.some(isNew))) return undefined;
    return violation(`${is.name} promises or votes while it is recovering`);
  },
  { about: "The replacement for a destroyed server neither promises nor votes until it has recovered." },
);

const promisesOutliveDisks = alwaysEach<LogView, ServerView>(
  "promises-outlive-disks",
  servers,
  (leader, view) => {
    if (leader.phase !== "leading") return undefined;
    const { name, epoch, members } = leader;
    const bound = view.acceptors.filter(
      (each) => members.includes(each.name) && (each.promised >= epoch || each.isRecovering),
    );
    if (bound.length >= majority(members.length)) return undefined;
    return violation(`${name} leads epoch ${epoch}, but a majority may still vote in an earlier one`);
  },
  { about: "A majority remains bound to a leader's epoch, even if one of its servers loses writes or its disk." },
);

const votesNeverGoBack = stepEach<LogView, ServerView>(
  "votes-never-go-back",
  servers,
  (was, is) => {
    const older = is.votes.find(({ slot, epoch }) =>
      was.votes.some((vote) => vote.slot === slot && vote.epoch > epoch),
    );
    return older && violation(`slot ${older.slot}: ${is.name} has gone back to a vote of epoch ${older.epoch}`);
  },
  { about: "A replacement keeps the latest of the votes that the other servers report for a slot." },
);

/** These compare a server with its previous state. A power failure may undo a step whose messages were still held. */
const forbiddingRollback: Properties = [keepsPromises, promisesNeverGoBack, recoversBeforeVoting, votesNeverGoBack];
