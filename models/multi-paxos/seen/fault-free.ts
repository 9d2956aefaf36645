/**
 * Fault-free runs of Multi-Paxos, which let properties ask what follows from a state if no more faults occur. These
 * runs get more epochs than the search can use up, so that a leader can always be elected.
 */
import { type Address, faultFreeRuns, type System, sharedBy } from "synod";
import type { Options } from "../parameters.ts";
import type { Elected } from "../properties/acknowledged-requests-outlive-servers.ts";
import type { QuietReplica } from "../properties/when-quiet.ts";
import { neededFor, reachedBy } from "../snapshots/truncation.ts";
import { type MultiPaxosState, type MultiPaxosView, viewOf } from "./view.ts";

export function faultFreeViewOf(options: Options, systemOf: (options: Options) => System<MultiPaxosState>) {
  const { servers, epochs } = options;
  const reserve = { ...options, epochs: epochs + 2 * servers };
  const seen = viewOf(options);
  const afterwards = viewOf(reserve);
  const elected = lazily(() =>
    faultFreeRuns(systemOf(reserve), {
      /** Enough timeouts for every server to be rejected once and then lead. */
      timeouts: 3 * servers,
      until: (state) => electedIn(afterwards(state), epochs),
    }),
  );
  const quiet = lazily(() =>
    faultFreeRuns(systemOf(options), { timeouts: 0, until: (state) => quietIn(options, seen(state)) }),
  );
  return sharedBy((state: MultiPaxosState) => {
    const { quorum, replicas, clients } = seen(state);
    return {
      quorum,
      replicas,
      clients,
      quiet: () => quiet()(state),
      electedWithout: (stopped: readonly string[]) => elected()(state, stopped as readonly Address[]),
      stepsWithout: (stopped: readonly string[]) => elected().steps(state, stopped as readonly Address[]),
    };
  });
}

/** Returns the leader of an epoch that the search has not used. */
function electedIn({ leaders, learners }: MultiPaxosView, epochs: number): Elected | undefined {
  const leader = leaders.find(({ phase, epoch }) => phase === "leading" && epoch >= epochs)?.name;
  const log = learners.find(({ name }) => name === leader)?.log;
  return leader === undefined || log === undefined
    ? undefined
    : { leader, executed: log.map(({ request }) => request) };
}

function quietIn({ snapshots, servers }: Options, { replicas }: MultiPaxosView): readonly QuietReplica[] {
  const needed = snapshots === "never" ? undefined : neededFor(snapshots, servers);
  const covered =
    needed === undefined
      ? 0
      : reachedBy(
          replicas.map(({ position }) => position),
          needed,
        );
  return replicas.map(({ name, isRecovering, slots, position }) => {
    return { name, isRecovering, slots, firstNeeded: Math.min(position, snapshots === "own" ? position : covered) };
  });
}

function lazily<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}
