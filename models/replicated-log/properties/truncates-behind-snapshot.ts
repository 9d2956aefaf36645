/**
 * A server deletes only slots that its own snapshot covers, and the snapshot covers only slots that it has executed.
 * Otherwise the deleted votes would be lost, and a promise would wrongly report that there were none.
 */
import { alwaysEach, violation } from "synod";

/** A replica with its truncation point, snapshot position and execution progress. */
export interface TruncatingReplica {
  readonly name: string;
  /** The first slot whose vote is still stored. */
  readonly base: number;
  /** The first slot that the snapshot does not cover. */
  readonly position: number;
  /** The first slot that has not been executed. */
  readonly executed: number;
  /** The slots for which the replica still stores anything. */
  readonly slots?: readonly number[];
}

/** The view read by `truncatesBehindSnapshot`. */
export interface TruncationView {
  /** All replicas, in a stable order. */
  readonly replicas: readonly TruncatingReplica[];
}

/** Invariant: every deleted slot is covered by the snapshot, and every slot in the snapshot has been executed. */
export const truncatesBehindSnapshot = alwaysEach<TruncationView, TruncatingReplica>(
  "truncates-behind-snapshot",
  ({ replicas }) => replicas,
  ({ name, base, position, executed, slots = [] }) => {
    const kept = slots.find((slot) => slot < base);
    if (kept !== undefined)
      return violation(`${name} has deleted the slots before ${base}, but still stores slot ${kept}`, {
        base,
        slots,
      });
    if (base > position)
      return violation(
        `${name} has deleted the slots before ${base}, but its snapshot covers those before ${position}`,
        {
          base,
          position,
        },
      );
    if (position <= executed) return undefined;
    return violation(`${name} has a snapshot of the slots before ${position}, but executed those before ${executed}`, {
      position,
      executed,
    });
  },
  {
    about: "Every deleted slot is covered by the snapshot, and every slot in the snapshot has been executed.",
    source: "lecture: garbage collection",
  },
);
