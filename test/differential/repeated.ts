/**
 * Reduced searches of a client that makes calls in rounds, on a network that redelivers every message. Replies to
 * earlier rounds are inert, so the search skips building some successors and never sees their inboxes, although
 * `possible` needs them later.
 */
import * as fc from "fast-check";
import { actorSystem, defineNode, possible, set } from "synod";
import { fingerprint } from "../search/engine/fingerprint.ts";
import { standsForAll } from "./reduced.ts";

interface RepeatedPlan {
  readonly rounds: number;
  /** For each server, the number at which it stops counting calls. */
  readonly caps: readonly number[];
  readonly seed: number;
}

export const repeatedPlans: fc.Arbitrary<RepeatedPlan> = fc.noBias(
  fc.record({
    rounds: fc.constantFrom(1, 2, 2),
    caps: fc.array(fc.constantFrom(1, 2, 3), { minLength: 1, maxLength: 2 }),
    seed: fc.nat(),
  }),
);

type Call = { readonly type: "call" | "reply"; readonly round: number; readonly count?: number };
type Server = { count: number; last: number };

const client = (rounds: number) =>
  defineNode<{ round: number; isWaiting: boolean }, Call>({
    name: "client",
    initial: () => ({ round: 0, isWaiting: false }),
    actions: {
      call: {
        enabled: ({ round, isWaiting }) => !isWaiting && round < rounds,
        run(self, { broadcast }) {
          self.round += 1;
          self.isWaiting = true;
          broadcast("server", { type: "call", round: self.round });
        },
      },
    },
    on: {
      reply(self, { round }) {
        if (round === self.round) self.isWaiting = false;
      },
    },
  });

const server = (cap: number) =>
  defineNode<Server, Call>({
    name: "server",
    initial: () => ({ count: 0, last: 0 }),
    on: {
      call(self, { round }, { from, send }) {
        if (round !== self.last) self.count = Math.min(cap, self.count + 1);
        self.last = round;
        send(from, { type: "reply", round, count: self.count });
      },
    },
  });

export async function repeatedAlike({ rounds, caps, seed }: RepeatedPlan): Promise<void> {
  const system = () => actorSystem({ nodes: { client: [client(rounds)], server: caps.map(server) }, network: set() });
  const goal = possible<{ readonly nodes: { readonly server: readonly Server[] } }>(
    "goal",
    ({ nodes }) => fingerprint(seed, nodes.server.map(({ count }) => count).join()) % 3 > 0,
  );
  await standsForAll({ system, properties: () => [goal] }, { maxStates: 1_000 });
}
