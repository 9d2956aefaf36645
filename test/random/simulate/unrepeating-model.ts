/** A model whose values never repeat, so that nearly every step runs a reducer. */
import { actorSystem, always, bag, defineNode, type Property, simulate, violation } from "synod";

export interface Peer {
  digest: number;
  heard: number;
  name: string;
  extra?: unknown;
}
type Gossip = { type: "gossip"; digest: number };

const PEERS = 6;

/** Every peer passes on a digest of what it has heard, so about thirty messages are in flight at all times. */
export function gossip(also: (self: Peer) => void = () => {}) {
  const peer = defineNode<Peer, Gossip>({
    name: "peer",
    initial: (index) => ({ digest: index, heard: 0, name: `peer ${index}` }),
    start: ({ digest }, { broadcast }) => broadcast("peer", { type: "gossip", digest }),
    on: {
      gossip(self, { digest }, { from, send }) {
        self.digest = (31 * self.digest + digest + 1) % 1_000_003;
        self.heard++;
        also(self);
        send(from, { type: "gossip", digest: self.digest });
      },
    },
  });
  return actorSystem({ nodes: { peer: Array.from({ length: PEERS }, () => peer) }, network: bag({ noop: "leave" }) });
}
export type State = ReturnType<ReturnType<typeof gossip>["state"]>;

export const named = always<State>("named", ({ nodes }) => (nodes.peer[0]?.name ? undefined : violation("no name")));

export function simulated(
  system: ReturnType<typeof gossip>,
  properties: readonly Property<State>[] = [named],
  runs = 100,
) {
  return simulate(
    { name: "gossip", parameters: {}, system, properties, acceptWarnings: { "constant-field: named": "names stay" } },
    { seed: 1, runs, depth: 100, strategy: "uniform" },
  );
}
