/**
 * The leader of an epoch has promises for that epoch from a quorum, and those acceptors still honor them. This catches
 * a stale or double-counted promise before anything is proposed.
 */
import { alwaysEach, violation } from "synod";

/** A leader with the promises it has collected. */
export interface PromisedLeader {
  readonly name: string;
  /** Only the "leading" phase is relevant here. */
  readonly phase: string;
  readonly epoch: number;
  /** The acceptors whose promises the leader has counted. */
  readonly promises: readonly string[];
}

/** The view read by `leadsWithAQuorum`. */
export interface PromisedLeadersView {
  /** All potential leaders, in a stable order. */
  readonly leaders: readonly PromisedLeader[];
  /**
   * A recovering acceptor has lost its disk and does not yet know what it promised. `isRecovering` may be omitted if
   * disks are never lost.
   */
  readonly acceptors: readonly { readonly name: string; readonly promised: number; readonly isRecovering?: boolean }[];
  readonly quorum: number;
}

/** Invariant: the leader of an epoch has promises from a quorum of acceptors that still honor them. */
export const leadsWithAQuorum = alwaysEach<PromisedLeadersView, PromisedLeader>(
  "leads-with-a-quorum",
  ({ leaders }) => leaders,
  (leader, view) => {
    if (leader.phase !== "leading") return undefined;
    const { name, epoch, promises } = leader;
    const promisers = new Set(promises);
    if (promisers.size < view.quorum) {
      const by = promisers.size === 0 ? "nobody" : `only ${[...promisers].join(" and ")}`;
      return violation(`${name} leads epoch ${epoch} with promises from ${by}`, { leader: name, epoch, promises });
    }
    // The first leader needs no prepare phase, because there is no epoch before 0.
    if (epoch === 0) return undefined;
    const behind = view.acceptors.find(
      ({ name: acceptor, promised, isRecovering = false }) =>
        promisers.has(acceptor) && promised < epoch && !isRecovering,
    );
    if (behind === undefined) return undefined;
    return violation(
      `${name} leads epoch ${epoch} with a promise from ${behind.name}, whose promised epoch is ${behind.promised}`,
      {
        leader: name,
        epoch,
        acceptor: behind.name,
        promised: behind.promised,
      },
    );
  },
  {
    about: "The leader of an epoch has promises from a quorum of acceptors that still honor them.",
    source: "lecture: epochs",
  },
);
