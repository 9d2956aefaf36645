/**
 * Once a client has its reply, any minority of servers may stop permanently. If no other fault occurs, one of the
 * remaining servers becomes leader and has executed the request exactly once. This property runs the protocol forward
 * from each state. For a version that only inspects the state, see acknowledged-requests-survive.ts.
 */
import { alwaysEach, violation } from "synod";
import { namesOf, quorumsOf } from "../../../properties/shared/quorums.ts";

/** A replica that may stop permanently. */
export interface MortalReplica {
  readonly name: string;
  /** Whether the replica has lost its disk, in which case it cannot help the others. */
  readonly isRecovering: boolean;
}

/** A newly elected leader, with the ids of all requests it has executed, in order. */
export interface Elected {
  readonly leader: string;
  readonly executed: readonly string[];
}

/** The view read by `acknowledgedRequestsOutliveServers`. */
export interface MortalityView {
  /** All replicas, in a stable order. */
  readonly replicas: readonly MortalReplica[];
  readonly quorum: number;
  readonly clients: readonly { readonly name: string; readonly returned: readonly { readonly id: string }[] }[];
  /**
   * Returns the leader that would be elected in a new epoch if the given servers stopped permanently and no other fault
   * occurred, or undefined if there would be none.
   */
  electedWithout(stopped: readonly string[]): Elected | undefined;
  /** Returns the steps of that run, one line each. */
  stepsWithout?(stopped: readonly string[]): readonly string[];
}

/** Invariant: after a minority of servers stops, the new leader has executed each acknowledged request exactly once. */
export const acknowledgedRequestsOutliveServers = alwaysEach<MortalityView, readonly MortalReplica[]>(
  "acknowledged-requests-outlive-servers",
  ({ replicas, quorum }) => quorumsOf(replicas, replicas.length - quorum),
  (stopped, view) => {
    const acknowledged = view.clients.flatMap(({ name, returned }) => returned.map(({ id }) => ({ name, id })));
    if (acknowledged.length === 0 || view.replicas.some((each) => each.isRecovering && !stopped.includes(each)))
      return undefined;
    const names = stopped.map(({ name }) => name);
    const elected = view.electedWithout(names);
    for (const { name, id } of acknowledged) {
      const times = elected?.executed.filter((each) => each === id).length;
      if (times === 1) continue;
      const what = `${name} has the reply to ${id}, but without ${namesOf(stopped)} ${outcome(elected, times)}`;
      return violation(what, { request: id, stopped: names, elected, afterwards: view.stepsWithout?.(names) ?? [] });
    }
    return undefined;
  },
  {
    about: "After a minority of servers stops, the new leader has executed each acknowledged request exactly once.",
    source: "lecture: consensus properties, failure recovery",
  },
);

function outcome(elected: Elected | undefined, times = 0): string {
  if (elected === undefined) return "no server becomes leader";
  return `${elected.leader} becomes leader and ${times === 0 ? "has lost it" : `executes it ${times} times`}`;
}
