/**
 * Once a client has its reply, any surviving quorum can continue without losing the request. The property reconstructs
 * the log as a new leader would, from the most advanced snapshot it receives and the latest vote in each later slot.
 * The request must appear in that log exactly once.
 */
import { alwaysEach, violation } from "synod";
import { namesOf, quorumsOf } from "../../../properties/shared/quorums.ts";
import type { LogMeaning } from "../../../properties/shared/replay.ts";
import { isExecuted, type ReplyCache } from "../../replicated-log/properties/state-follows-from-log.ts";

/** The state that a replica would report to a new leader. */
export interface SurvivingReplica {
  readonly name: string;
  /** Whether the replica has lost its disk, in which case it does not respond and cannot be part of a quorum. */
  readonly isRecovering: boolean;
  /** The votes currently stored, at most one per slot. */
  readonly votes: readonly { readonly slot?: number; readonly epoch: number; readonly value: string }[];
  /** The first slot whose vote is still stored. A replica that has deleted votes also sends its snapshot. */
  readonly base: number;
  readonly snapshot: {
    readonly position: number;
    readonly log: readonly { readonly request: string }[];
    readonly caches: readonly ReplyCache[];
  };
}

/** The view read by `acknowledgedRequestsSurvive`. */
export interface SurvivalView extends Pick<LogMeaning, "requestIn"> {
  /** All replicas, in a stable order. */
  readonly replicas: readonly SurvivingReplica[];
  readonly quorum: number;
  /** `id` identifies the request, as it does in the log. */
  readonly clients: readonly { readonly name: string; readonly returned: readonly { readonly id: string }[] }[];
}

/** Invariant: an acknowledged request is executed exactly once, whichever quorum survives. */
export const acknowledgedRequestsSurvive = alwaysEach<SurvivalView, readonly SurvivingReplica[]>(
  "acknowledged-requests-survive",
  ({ replicas, quorum }) => quorumsOf(replicas, quorum),
  (quorum, view) => {
    const acknowledged = view.clients.flatMap(({ name, returned }) => returned.map(({ id }) => ({ name, id })));
    if (acknowledged.length === 0 || quorum.some(({ isRecovering }) => isRecovering)) return undefined;
    const executed = executedBy(quorum, view);
    for (const { name, id } of acknowledged) {
      const times = executed.filter((each) => each === id).length;
      if (times === 1) continue;
      const outcome = times === 0 ? "would lose it" : "would execute it again";
      const what = `${name} has the reply to ${id}, but ${namesOf(quorum)} alone ${outcome}`;
      return violation(what, { request: id, executed, quorum: quorum.map((replica) => replica.name) });
    }
    return undefined;
  },
  {
    about: "An acknowledged request is executed exactly once, whichever quorum survives.",
    source: "lecture: failure recovery, garbage collection, retransmission",
  },
);

/** Returns the requests that a leader with no state of its own would execute, given this quorum's promises. */
function executedBy(quorum: readonly SurvivingReplica[], { requestIn }: SurvivalView): string[] {
  const sent = quorum.filter(({ base }) => base > 0).map(({ snapshot }) => snapshot);
  const { position, log, caches } = sent.toSorted((a, b) => b.position - a.position)[0] ?? NOTHING;
  const latest = new Map<number, SurvivingReplica["votes"][number]>();
  for (const vote of quorum.flatMap((replica) => replica.votes)) {
    const { slot = 0, epoch } = vote;
    const other = latest.get(slot);
    if (slot >= position && (other === undefined || epoch > other.epoch)) latest.set(slot, vote);
  }
  const inOrder = [...latest].sort(([a], [b]) => a - b);
  const since = inOrder.flatMap(([, { value }]) => {
    const request = requestIn(value);
    return request && !isExecuted(caches, request) ? [request.id] : [];
  });
  return [...log.map(({ request }) => request), ...new Set(since)];
}

const NOTHING = { position: 0, log: [], caches: [] } satisfies SurvivingReplica["snapshot"];
