/**
 * Snapshots keep the log bounded. If a server may truncate based on its own snapshot alone, it retains no votes or
 * decisions for the slots that the snapshot covers. The log is then never longer than one snapshot interval plus the
 * slots in flight.
 */
import { alwaysEach, violation } from "synod";

/** A replica with its snapshot position and the slots it still stores. */
export interface BoundedReplica {
  readonly name: string;
  /** The first slot that the snapshot does not cover. */
  readonly position: number;
  /** The slots for which the replica stores a vote or a decision. */
  readonly slots: readonly number[];
}

/** Invariant: a replica retains nothing from the slots that its snapshot covers. */
export const logsAreBounded = alwaysEach<{ readonly replicas: readonly BoundedReplica[] }, BoundedReplica>(
  "logs-are-bounded",
  ({ replicas }) => replicas,
  ({ name, position, slots }) => {
    const old = slots.find((slot) => slot < position);
    if (old === undefined) return undefined;
    return violation(`${name} has a snapshot of the slots before ${position}, and still keeps slot ${old}`, {
      position,
      slots,
    });
  },
  {
    about: "A replica retains nothing from the slots that its snapshot covers.",
    source: "lecture: garbage collection",
  },
);
