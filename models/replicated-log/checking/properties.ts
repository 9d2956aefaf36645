/** The properties of the replicated log, and the witnesses that guard against a vacuous pass. */
import { always, sometimes, violation } from "synod";
import { aValueIsChosen } from "synod/properties";
import { guaranteesIn, type Properties } from "../guarantees.ts";
import { cachesAreBounded } from "../properties/bounded-caches.ts";
import { everyRequestCanBeAnswered, everyRequestIsAnswered } from "../properties/can-be-answered.ts";
import { twoLeadersAtOnce } from "../properties/leader-witnesses.ts";
import { aRequestIsAnswered } from "../properties/request-witnesses.ts";
import { aLaterSlotIsChosenFirst, aNoopIsChosen, anEarlierVoteIsAdopted } from "../properties/slot-witnesses.ts";
import { has, type Options } from "./parameters.ts";
import { safeguardsIn } from "./safeguards.ts";
import { terminationIn } from "./termination.ts";
import type { LogView } from "./view.ts";

/** The application state lists the executed commands. */
const ofSessions: Properties = [
  always("executes-once", ({ learners }) => {
    for (const { name, application } of learners) {
      const commands = application.split(" ");
      const again = commands.find((each, at) => commands.indexOf(each) < at);
      if (again !== undefined) return violation(`${name} has executed ${again} twice`);
    }
    return undefined;
  }),
  sometimes("forgets-a-client", ({ learners }) =>
    learners.some(({ application, caches }) => application !== "" && caches.length === 0),
  ),
];

/** The application state is an append-only list, so it records the order in which commands were executed. */
const oneOrder = always<LogView>("one-order", ({ learners, clients }) => {
  const lists = [
    ...learners.map(({ name, application }) => ({ name, text: application })),
    ...clients.flatMap(({ name, returned }) => returned.map(({ reply }) => ({ name, text: reply }))),
  ].sort((a, b) => a.text.length - b.text.length);
  const last = lists.at(-1);
  const other = lists.find(({ text }) => !last?.text.startsWith(text));
  return other && violation(`${other.name} has ${other.text}, but ${last?.name} has ${last?.text}`);
});

const newMembersGoOn = sometimes<LogView>(
  "new-members-go-on",
  ({ learners }) =>
    learners.some(({ application }) => application.startsWith("a1 ")) &&
    learners.filter(({ application }) => application === "").length >= learners.length / 2,
  { about: "The new members have executed a request while most other servers are still unaware of the change." },
);

/** Without a takeover, both the old leader and the new member know of the change. */
const canLeaveMostBehind = ({ servers, clients, requests, timeouts, restarts }: Options): boolean =>
  clients * requests > 1 && (timeouts + restarts > 0 || servers > 3);

export function propertiesIn(options: Options): Properties {
  const safety = [...guaranteesIn(options), ...safeguardsIn(options)];
  if (options.extension === "members")
    return [...safety, oneOrder, ...(canLeaveMostBehind(options) ? [newMembersGoOn] : [])];
  if (options.extension === "sessions") return [...safety, ...ofSessions];
  if (options.extension === "served") return [...safety, ...witnessesOfServed(options)];
  return [
    ...safety,
    ...(options.requests > options.outstanding ? [cachesAreBounded] : []),
    ...terminationIn(options),
    aValueIsChosen,
    aRequestIsAnswered,
    ...(options.bug === "none" ? [...progressIn(options), ...witnessesIn(options)] : []),
  ];
}

/** Liveness: every request is answered in a fault-free run, and can still be answered if every node may retry. */
function progressIn({ timeouts, impatient, late, restarts, losses, partitions, extension }: Options): Properties {
  if (restarts + losses + partitions > 0 || extension !== "none") return [];
  if (timeouts === 0) return [everyRequestIsAnswered];
  return impatient === "all" && late === "nothing" ? [everyRequestCanBeAnswered] : [];
}

function witnessesOfServed(options: Options): Properties {
  const { servers, clients, requests, outstanding, window, late, unknownCommand } = options;
  if (clients === 0) return [aLeaderIsEstablished, aLeaderHandsOver];
  const canChange = servers > 1 && late === "nothing";
  const isBusy = Math.min(requests, outstanding) > window;
  return [
    aValueIsChosen,
    ...(unknownCommand && requests === 1 ? [] : [aRequestIsAnswered, ...(canChange ? [newMembersDecide] : [])]),
    ...(isBusy ? [aBusyLeaderRefuses] : []),
  ];
}

const newMembersDecide = sometimes<LogView>(
  "new-members-decide",
  (view) => {
    const { since, effective } = view.executionUpTo();
    return since !== null && effective.length > since;
  },
  { about: "A value is chosen in the first slot after a membership change." },
);

const aLeaderIsEstablished = sometimes<LogView>(
  "a-leader-is-established",
  (view) =>
    view.inFlight("alive").length === 0 &&
    view.leaders.every(({ phase, leader, promised }) => phase === "leading" || (leader !== null && promised >= 0)),
  { about: "Every other server has made a promise, follows a leader, and has answered its heartbeats." },
);

const aLeaderHandsOver = sometimes<LogView>("a-leader-hands-over", (view) => view.inFlight("handover").length > 0);

const aBusyLeaderRefuses = sometimes<LogView>("a-busy-leader-refuses", ({ refusals }) => refusals.includes("busy"), {
  about: "A leader refuses a request because its window is full.",
});

function witnessesIn(options: Options): Properties {
  const { servers, clients, outstanding, window, timeouts, impatient } = options;
  const isLedTwice = timeouts > 0 && impatient !== "learners";
  return [
    ...(isLedTwice ? [anEarlierVoteIsAdopted] : []),
    ...(isLedTwice && servers > 2 ? [twoLeadersAtOnce] : []),
    ...(servers > 1 && window > 1 && clients * outstanding > 1 ? [aLaterSlotIsChosenFirst] : []),
    ...(clients > 1 && isLedTwice ? [aNoopIsChosen] : []),
    ...(changesLeaderBetweenSlots(options) ? witnessesOfLeaderChange(options) : []),
  ];
}

/** Whether server 1 can take over after one request, and get the next one from its client. */
function changesLeaderBetweenSlots(options: Options): boolean {
  const { servers, clients, requests, timeouts, impatient, late } = options;
  const takesOver = servers > 1 && timeouts > 0 && impatient === "server 1";
  return takesOver && clients * requests > 1 && (late === "nothing" || late === "learn");
}

/** Each witness includes the first, so it shows that a single run combines its event with the leader change. */
function witnessesOfLeaderChange(options: Options): Properties {
  return [
    twoLeadersDecideTwoSlots,
    ...(has(options, "snapshots") ? [twoLeadersAndASnapshot] : []),
    ...(options.retries > 0 ? [twoLeadersAndARetry] : []),
    ...(options.restarts > 0 ? [twoLeadersAndACrash] : []),
  ];
}

/** Whether slot 0 was chosen in the epoch of server 0, and slot 1 only in the epoch of server 1. */
function hasChangedLeader({ chosen }: LogView): boolean {
  const isChosen = (slot: number, epoch: number) => chosen.some((each) => each.slot === slot && each.epoch === epoch);
  return isChosen(0, 0) && isChosen(1, 1) && !isChosen(1, 0);
}

const twoLeadersDecideTwoSlots = sometimes<LogView>("two-leaders-decide-two-slots", hasChangedLeader, {
  about: "The first leader gets a value chosen in slot 0, and the second leader in slot 1.",
});

const twoLeadersAndASnapshot = sometimes<LogView>(
  "two-leaders-and-a-snapshot",
  (view) => hasChangedLeader(view) && view.acceptors.slice(0, 2).every(({ base }) => base > 0),
  { about: "Two leaders decide two slots, and both have replaced slot 0 with a snapshot." },
);

const twoLeadersAndARetry = sometimes<LogView>(
  "two-leaders-and-a-retry",
  // A request stays in flight until it has an effect.
  (view) =>
    hasChangedLeader(view) &&
    view.clients.some(({ retries }) => retries > 0) &&
    view.inFlight("request").every(({ to }) => to !== "server 1"),
  { about: "Two leaders decide two slots, and the second handles both a request and its retry." },
);

const twoLeadersAndACrash = sometimes<LogView>(
  "two-leaders-and-a-crash",
  // The state does not record crashes. But a server executes a request before it replies, and only a crash undoes that.
  (view) =>
    hasChangedLeader(view) &&
    view.clients.some(({ returned }) => returned.length > 0) &&
    view.learners.every(({ executed }) => executed === 0),
  { about: "Two leaders decide two slots, and a client has a reply whose execution was lost in a crash." },
);

const twoRequestsAreProposed = sometimes<LogView>("two-requests-are-proposed", ({ acceptors }) =>
  acceptors.some(({ votes }) => votes.length > 1),
);

const aRequestIsProposedInTwoSlots = sometimes<LogView>("a-request-is-proposed-in-two-slots", ({ proposals }) =>
  proposals.some(({ slot, value }) => proposals.some((other) => other.value === value && other.slot !== slot)),
);

const aSlotIsDiscarded = sometimes<LogView>("a-slot-is-discarded", ({ acceptors }) =>
  acceptors.some(({ base }) => base > 0),
);

const aVoteFollowsASnapshot = sometimes<LogView>("a-vote-follows-a-snapshot", ({ acceptors }) =>
  acceptors.some(({ base, votes }) => base > 0 && votes.length > 0),
);

const server1IsReplaced = sometimes<LogView>(
  "server-1-is-replaced",
  ({ acceptors }) => acceptors[1]?.isRecovering === true,
);

/** The intermediate goals of staged searches. */
export function landmarksIn({ bug, extension }: Options): Properties {
  if (bug !== "none") return [twoLeadersAtOnce];
  const ofServed = extension === "served" ? [aSlotIsDiscarded, aVoteFollowsASnapshot, server1IsReplaced] : [];
  return [twoRequestsAreProposed, aRequestIsProposedInTwoSlots, ...ofServed];
}
