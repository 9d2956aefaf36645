// Two peers that pass a growing log back and forth. A lemma fails early, and a guarantee later.
import { actorSystem, always, defineModel, defineNode, fifo, flag, integer, violation } from "synod";

type Peer = { noise: string; log: readonly number[]; round: number };
type State = { nodes: { peer: readonly Peer[] } };

const peerOf = (rounds: number) =>
  defineNode<Peer, { type: "append"; entries: readonly number[]; commit: number }>({
    name: "peer",
    initial: () => ({ noise: "", log: [], round: 0 }),
    start(_, { index, broadcast }) {
      if (index === 0) broadcast("peer", { type: "append", entries: [], commit: 1_000_000 });
    },
    on: {
      append(self, { entries, commit }, { from, send }) {
        const log = [...entries, 7_777_777];
        Object.assign(self, { noise: `a long remark about ${commit}`, log, round: log.length });
        if (log.length < rounds) send(from, { type: "append", entries: log, commit: commit + 1 });
      },
    },
  });

export const rally = defineModel({
  name: "rally",
  about: "A log that goes back and forth.",
  parameters: {
    rounds: integer({ default: 8, about: "the number of messages" }),
    slack: integer({ default: 0, about: "raises the limits" }),
    lemmas: flag({ default: false, about: "check the lemma too" }),
    throws: flag({ default: false, about: "the properties throw" }),
  },
  configurations: [
    { name: "lemmas", about: "With the lemma. It fails first.", set: { lemmas: true } },
    { name: "", about: "Eight rounds." },
    { name: "nine", about: "Nine rounds.", set: { rounds: 9 } },
    { name: "drawn", about: "Many rounds.", draw: { rounds: [10] }, runs: 1 },
    { name: "large", about: "Only for simulate.", set: { rounds: 50 }, simulateOnly: true },
  ],
  build({ rounds, slack, lemmas, throws }) {
    const below = (name: string, limit: number) =>
      always<State>(name, ({ nodes }) => {
        if (nodes.peer.every(({ round }) => round < limit + slack)) return undefined;
        if (throws) throw new Error("out of room");
        return violation(`round ${limit} is too late`);
      });
    return {
      system: actorSystem({ nodes: { peer: [peerOf(rounds), peerOf(rounds)] }, network: fifo() }),
      properties: [
        { ...below("ends-in-time", 8), role: "guarantee" as const },
        ...(lemmas ? [{ ...below("ends-early", 2), role: "auxiliary" as const }] : []),
        ...(rounds > 9 ? [below("mine", 99)] : []),
      ],
      leavesOut: ["crashes", ...(rounds > 9 ? [] : ["long logs"])],
    };
  },
});
