/** Paxos terminates only if the elections come to an end. These are the assumptions under which that is checked. */
import type { AboutRecovery } from "synod";
import type { Termination } from "synod/properties";
import type { State } from "./invariants.ts";

/** For random runs: once the faults are over, messages arrive before any timeout, and ignored ones are lost. */
export const afterFaults = (requests: number) => ({ by: "recovers", requests, noop: "consume" }) as const;

/** The same if some servers never come back, and the outage has taken all messages with it. */
export const afterOutage = (requests: number, down: NonNullable<AboutRecovery<State>["down"]>): Termination => ({
  ...afterFaults(requests),
  inFlight: "lost",
  down,
});

/** For searches: if no message is lost, every fair run answers all requests, whenever its timeouts stop. */
export const inFairRuns = (requests: number, mayCrash: boolean): Termination => ({
  by: "eventually",
  requests,
  upTo: ["timeout budget"],
  unless: (state: State) => needsTimeout(state, mayCrash),
});

/** The protocol relies on a timer in two cases: the latest leader has crashed, or a reply is in its snapshot. */
function needsTimeout({ nodes }: State, mayCrash: boolean): boolean {
  const latest = Math.max(...nodes.server.map(({ promised }) => promised));
  const leader = nodes.server.find(({ promised, leadership }) => promised === latest && leadership !== null);
  if (leader === undefined) return mayCrash;
  // A leader that installs a snapshot sends the replies in it only when their clients resend.
  return nodes.client.some(({ waiting }, index) =>
    [...waiting.keys()].some((number) => leader.snapshot.sessions.get(`client ${index}`)?.replies.has(number)),
  );
}
