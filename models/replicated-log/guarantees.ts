/**
 * The five guarantees of the log, which hold with every combination of extensions. Each is a list of properties, most
 * of which are defined in properties/. `over` applies a property to a view from checking/adapters.ts.
 */
import { alwaysEach, over, type Property, sameValue, stepEach, violation } from "synod";
import {
  agreement as atMostOneValueIsChosen,
  learnsOnlyChosen,
  onceChosenAlwaysChosen,
  votesOnlyForRequests,
} from "synod/properties";
import { announcementView, executionView, recoverabilityViews, truncationView } from "./checking/adapters.ts";
import { has, losesVotes, type Options } from "./checking/parameters.ts";
import type { LogView, ServerView } from "./checking/view.ts";
import { chosenIsRecoverable } from "./properties/chosen-is-recoverable.ts";
import { equalLogsEqualStates } from "./properties/equal-logs-equal-states.ts";
import { exactlyOnce } from "./properties/exactly-once.ts";
import { executesInOrder } from "./properties/executes-in-order.ts";
import { executesOnlyChosen } from "./properties/executes-only-chosen.ts";
import { keepsReplies } from "./properties/keeps-replies.ts";
import { clientsGetTheirReplies } from "./properties/replies.ts";
import { stateFollowsFromLog } from "./properties/state-follows-from-log.ts";
import { truncatesBehindSnapshot } from "./properties/truncates-behind-snapshot.ts";

export type Properties = readonly Property<LogView>[];

type Guarantee = (options: Options) => Properties;

/** At most one value is chosen per slot. */
const agreement: Guarantee = () => [atMostOneValueIsChosen];

/** Only client requests and noops are chosen, servers learn only what is chosen, and a decision never changes. */
const integrity: Guarantee = (options) => [
  votesOnlyForRequests,
  ...(storesDecisions(options) ? [learnsOnlyChosen] : over(announcementView, [learnsOnlyChosen])),
  ...(keepsQuorums(options) ? [onceChosenAlwaysChosen] : []),
];

/** Every server executes the chosen values in slot order, without gaps, and so passes through the same states. */
const inOrderExecution: Guarantee = (options) => [
  equalLogsEqualStates,
  ...over(executionView, [executesOnlyChosen, executesInOrder]),
  ...(has(options, "members") ? [membersFollowFromLog] : []),
];

/** A request takes effect once, even if it is chosen in several slots, and its client gets the right reply. */
const exactlyOnceReplies: Guarantee = (options) => [
  ...over(executionView, [exactlyOnce, stateFollowsFromLog]),
  // Closing or evicting a session discards its replies. `sessions-follow-from-log` covers that case.
  ...(has(options, "sessions") ? [] : over(executionView, [keepsReplies])),
  ...over(executionView, [clientsGetTheirReplies]),
  sessionsFollowFromLog,
];

/** Truncating the log never loses a chosen value. */
const gcSafety: Guarantee = (options) => [
  ...recoverabilityViews(options).flatMap((view) => over(view, [chosenIsRecoverable])),
  ...(has(options, "snapshots") ? over(truncationView(options), [truncatesBehindSnapshot]) : []),
  // A power failure may undo a snapshot, and then restores the votes that it replaced.
  ...(has(options, "snapshots") && !options.syncs ? [snapshotsNeverGoBack] : []),
];

export const guarantees = { agreement, integrity, inOrderExecution, exactlyOnceReplies, gcSafety };

export function guaranteesIn(options: Options): Properties {
  return Object.values(guarantees).flatMap((guarantee) => guarantee(options));
}

// ---- When a property applies

/** A server takes a snapshot in the step in which it learns a membership change, so it never stores that decision. */
const storesDecisions = ({ extension, clients, requests }: Options): boolean =>
  extension !== "members" || clients * requests > 1;

/** Whether a quorum of votes stays one: the members are fixed, and no lost disk or power failure undoes a vote. */
const keepsQuorums = (options: Options): boolean => !has(options, "members") && !losesVotes(options) && !options.syncs;

// ---- Properties that only this model has

const sessionsFollowFromLog = alwaysEach<LogView, ServerView>(
  "sessions-follow-from-log",
  ({ learners }) => learners,
  ({ name, executed, caches }, view) => {
    const describe = (floor: number, cached: readonly number[], used = 0) => ({ floor, cached: new Set(cached), used });
    const expected = new Map<string, object>();
    for (const [client, { floor, cached, used }] of view.executionUpTo(executed).sessions)
      expected.set(client, describe(floor, cached, used));
    const actual = new Map<string, object>();
    for (const { client, floor, replies, used } of caches) {
      const cached = replies.map(({ seq }) => seq);
      actual.set(client, describe(floor, cached, used));
    }
    if (sameValue(actual, expected)) return undefined;
    return violation(`${name} has the wrong sessions after the slots before ${executed}`, { actual, expected });
  },
  { about: "The log determines which clients a server knows, when each was last active, and its cached replies." },
);

const membersFollowFromLog = alwaysEach<LogView, ServerView>(
  "members-follow-from-log",
  ({ learners }) => learners,
  ({ name, executed, members, since }, view) => {
    const change = view.executionUpTo(executed).since;
    const expected = { members: change === null ? view.reference.first : view.reference.next, since: change ?? 0 };
    if (!sameValue({ members, since }, expected))
      return violation(`${name} has the wrong members after the slots before ${executed}`, {
        members,
        since,
        expected,
      });
    if (executed >= since) return undefined;
    return violation(`${name} is at slot ${executed}, but should have skipped to slot ${since}`);
  },
  { about: "The log determines the members and their first slot, and servers skip the slots in between." },
);

const snapshotsNeverGoBack = stepEach<LogView, ServerView>(
  "snapshots-never-go-back",
  ({ acceptors }) => acceptors,
  (was, is) => {
    if (is.base >= was.base || (is.isRecovering && !was.isRecovering)) return undefined;
    return violation(`${is.name} had a snapshot of the slots before ${was.base}, and is back at ${is.base}`);
  },
  { about: "A server never loses its snapshot or replaces it with an older one, unless it loses its disk." },
);
