/**
 * The lemma (helper property) behind the option `stableLeader` of `logModel`: once the faults stop, some leader stays
 * in office. Needless elections slow a cluster down, but violate none of the main guarantees.
 */
import { type AboutRecovery, type Property, recovers, violation } from "synod";
import type { LogLemmaOptions } from "./options.ts";
import { createReplicas, type LemmaReplica } from "./replica.ts";

/**
 * How long a leader must last, in multiples of the longest timeout. An election timer that is not reset fires sooner.
 */
const STABLE_TIMEOUTS = 2;

const ASSUMPTION =
  "This is a lemma, which assumes that a leader's messages reset the election timers, and that all timers have " +
  "durations. It reads the accessors epoch, leads.";

/** Returns a `recovers` property, which makes a fault-free run from a state. `within` is that run's deadline. */
export function createStableLeaderLemma<State, Server>(
  getServers: (state: State) => readonly Server[],
  accessors: LogLemmaOptions<Server>,
  options: Pick<AboutRecovery<State>, "down" | "system"> & { readonly within: number },
): Property<State> {
  function hasLeaderWithQuorum(state: State): boolean {
    const all = createReplicas(getServers(state), accessors);
    const listSameEpoch = (leader: LemmaReplica) => all.filter(({ epoch }) => epoch === leader.epoch);
    return all.some((server) => server.leads && server.isElectedBy(listSameEpoch(server), all));
  }
  const property = recovers("leaders-stay-in-office", hasLeaderWithQuorum, {
    ...options,
    lasting: STABLE_TIMEOUTS,
    // The number of ticks in an election timeout is unknown, but the deadline must leave room for two timeouts.
    lastingTicks: Math.ceil(options.within / 2),
    noop: "consume",
    about: `Once the faults stop, some leader stays in office. ${ASSUMPTION}`,
    missing: () => violation(`no leader stays in office in this run. ${ASSUMPTION.slice(0, -1)}`),
  });
  return { ...property, role: "auxiliary" };
}
