/** Paxos terminates only if the elections come to an end. These are the assumptions under which that is checked. */
import type { NodeExtension } from "synod";
import { epochOf } from "../basic-paxos/epoch.ts";
import type { Snapshotting } from "../replicated-log/extensions/snapshots.ts";
import type { Message } from "../replicated-log/messages.ts";
import type { Server, Voted } from "../replicated-log/state.ts";
import type { State } from "./invariants.ts";

/**
 * A fair timer that the budget cuts off would exempt every run in which its server is stuck. For the same reason, a
 * step that progress depends on, such as sending a batch, should be an action with `fair: true` instead of a timer.
 */
export function withUnfairTimers<Node extends { readonly timers?: object }>(node: Node): Node {
  const timers = Object.entries(node.timers ?? {}).map(([name, timer]) => [name, { ...timer, fair: false }]);
  return { ...node, timers: Object.fromEntries(timers) };
}

/** Without message loss, every fair run answers all requests, unless it needs a timeout beyond the budget. */
export function needsTimeout({ nodes }: State, mayCrash: boolean): boolean {
  const latest = Math.max(...nodes.server.map(({ promised }) => promised));
  const leader = nodes.server.find(({ promised, leadership }) => promised === latest && leadership !== null);
  if (leader === undefined) return mayCrash;
  // A leader that installs a snapshot sends the replies in it only when their clients resend.
  return nodes.client.some(({ waiting }, index) =>
    [...waiting.keys()].some((number) => leader.snapshot.sessions.get(`client ${index}`)?.replies.has(number)),
  );
}

/** Later than every epoch that the budgets allow. */
const LATE_EPOCH = epochOf(1000);

/** Stands in for a failure detector once the faults are over: server 1 takes over, exactly once. */
export const oneElection: NodeExtension<Server & Snapshotting, object, Message, Voted> = {
  timers: {
    timeout: {
      enabled: ({ promised }, index) => index === 1 && promised < LATE_EPOCH,
      run(self, _, plain) {
        self.promised = LATE_EPOCH;
        plain();
      },
    },
  },
};
