/** A token goes round a ring and counts its hops. Without switches, the only run has `hops` steps. */
import {
  actorSystem,
  always,
  bag,
  choice,
  defineModel,
  defineNode,
  eventually,
  integer,
  recovers,
  violation,
} from "synod";

type Token = { type: "token"; hop: number; load: { id: number }[] };
type Peer = { last: number };
type State = { nodes: { peer: readonly Peer[] } };

/** It has nothing to do with the token, and doubles the number of states. */
const switchNode = defineNode<{ isOn: boolean }, never>({
  name: "switch",
  initial: () => ({ isOn: false }),
  on: {},
  actions: {
    flip: {
      run(self) {
        self.isOn = !self.isOn;
      },
    },
  },
});

export const ring = defineModel({
  name: "ring",
  about: "a token that counts its hops",
  parameters: {
    peers: integer({ default: 3, min: 2, about: "nodes in the ring" }),
    hops: integer({ default: 10, min: 1, about: "hops in a run" }),
    entries: integer({ default: 0, min: 0, about: "entries that the token carries" }),
    switches: integer({ default: 0, min: 0, about: "unrelated nodes" }),
    liveness: choice({ default: "none", of: ["none", "eventually", "recovers"], about: "a further property" }),
    bugAt: integer({ default: 0, min: 0, about: "the hop that breaks the invariant" }),
  },
  configurations: JSON.parse(process.env.RING ?? '[{ "name": "", "about": "the defaults" }]'),
  build: ({ peers, hops, entries, switches, liveness, bugAt }) => {
    const peer = defineNode<Peer, Token>({
      name: "peer",
      initial: () => ({ last: 0 }),
      start(_, { index, send }) {
        if (index === 0)
          send("peer 1", { type: "token", hop: 1, load: Array.from({ length: entries }, (_, id) => ({ id })) });
      },
      on: {
        token(self, { hop, load }, { index, send }) {
          self.last = hop === bugAt ? -1 : hop;
          if (hop < hops) send(`peer ${(index + 1) % peers}`, { type: "token", hop: hop + 1, load });
        },
      },
    });
    const hasArrived = ({ nodes }: State) => nodes.peer[hops % peers]?.last === hops;
    return {
      system: actorSystem({
        nodes: {
          peer: Array<typeof peer>(peers).fill(peer),
          ...(switches > 0 && { switch: Array<typeof switchNode>(switches).fill(switchNode) }),
        },
        network: bag({ noop: "consume" }),
      }),
      properties: [
        always<State>("never-negative", ({ nodes }) =>
          nodes.peer.some(({ last }) => last < 0) ? violation("a counter has wrapped") : undefined,
        ),
        ...(liveness === "none" ? [] : [{ eventually, recovers }[liveness]<State>("arrives", hasArrived)]),
      ],
    };
  },
});
