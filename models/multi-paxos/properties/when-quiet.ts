/**
 * Properties of a quiescent system, in which all messages have been delivered and no server has any work left. Most of
 * them do not hold in every state, because messages take time to arrive.
 */
import { always, violation } from "synod";

/** A replica in a quiescent system. */
export interface QuietReplica {
  readonly name: string;
  /** Whether the replica has lost its disk and has not yet recovered its state. */
  readonly isRecovering: boolean;
  /** The slots for which the replica stores a vote or a decision. */
  readonly slots: readonly number[];
  /** The first slot that must be retained. All earlier slots are covered by every required snapshot. */
  readonly firstNeeded: number;
}

/** The view read by `logsAreBoundedWhenQuiet` and `destroyedServersRecover`. */
export interface QuietView {
  readonly replicas: readonly { readonly name: string; readonly isRecovering: boolean }[];
  /** Returns the replicas once the system is quiescent, assuming no further crash or timeout, or undefined if never. */
  quiet(): readonly QuietReplica[] | undefined;
}

/** Invariant: once the system is quiescent, no replica retains slots that the snapshots cover. */
export const logsAreBoundedWhenQuiet = always<QuietView>(
  "logs-are-bounded-when-quiet",
  (view) => {
    for (const { name, slots, firstNeeded, isRecovering } of view.quiet() ?? []) {
      const old = slots.find((slot) => slot < firstNeeded);
      if (old === undefined || isRecovering) continue;
      const what = `at quiescence ${name} still keeps slot ${old}, although snapshots cover all before ${firstNeeded}`;
      return violation(what, { slots, firstNeeded });
    }
    return undefined;
  },
  {
    about: "Once the system is quiescent, no replica retains slots that the snapshots cover.",
    source: "lecture: garbage collection",
  },
);

/** Invariant: a single destroyed server recovers once the others have responded. */
export const destroyedServersRecover = always<QuietView>(
  "destroyed-servers-recover",
  (view) => {
    if (view.replicas.filter(({ isRecovering }) => isRecovering).length !== 1) return undefined;
    const stuck = view.quiet()?.find(({ isRecovering }) => isRecovering);
    return stuck && violation(`${stuck.name} has lost its disk and never recovers, although all other servers are up`);
  },
  { about: "A single destroyed server recovers once the others have responded.", source: "lecture: failure recovery" },
);
