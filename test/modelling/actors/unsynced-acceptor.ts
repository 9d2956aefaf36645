// Single-decree Paxos whose acceptors must sync before they reply. Proposer `i` proposes `i` in epoch `i + 1`.
import { type Address, actorSystem, always, bag, choice, defineModel, defineNode, sometimes, violation } from "synod";

type Message =
  | { readonly type: "prepare" | "accepted"; readonly epoch: number }
  | { readonly type: "promise"; readonly epoch: number; readonly votedIn: number; readonly value: number | null }
  | { readonly type: "accept"; readonly epoch: number; readonly value: number };

interface Acceptor {
  promised: number;
  votedIn: number;
  value: number | null;
}

function acceptor(syncs: "before-replying" | "after-replying") {
  const reply = (send: () => void, sync: () => void) => {
    if (syncs === "before-replying") sync();
    send();
    if (syncs === "after-replying") sync();
  };
  return defineNode<Acceptor, Message>({
    name: "acceptor",
    initial: () => ({ promised: 0, votedIn: 0, value: null }),
    durable: ["promised", "votedIn", "value"],
    unsynced: "prefix",
    on: {
      prepare(self, { epoch }, { from, send, sync }) {
        if (epoch <= self.promised) return;
        self.promised = epoch;
        reply(() => send(from, { type: "promise", epoch, votedIn: self.votedIn, value: self.value }), sync);
      },
      accept(self, { epoch, value }, { from, send, sync }) {
        if (epoch < self.promised) return;
        Object.assign(self, { promised: epoch, votedIn: epoch, value });
        reply(() => send(from, { type: "accepted", epoch }), sync);
      },
    },
  });
}

interface Proposer {
  phase: "preparing" | "accepting" | "decided";
  answers: Set<Address>;
  votedIn: number;
  value: number;
}

const proposer = defineNode<Proposer, Message>({
  name: "proposer",
  initial: (index) => ({ phase: "preparing", answers: new Set(), votedIn: 0, value: index }),
  start: (_, { broadcast, index }) => broadcast("acceptor", { type: "prepare", epoch: index + 1 }),
  on: {
    promise(self, { epoch, votedIn, value }, { from, broadcast }) {
      if (self.phase !== "preparing") return;
      if (votedIn > self.votedIn && value !== null) Object.assign(self, { votedIn, value });
      if (self.answers.add(from).size < 2) return;
      Object.assign(self, { phase: "accepting", answers: new Set(), votedIn: 0 });
      broadcast("acceptor", { type: "accept", epoch, value: self.value });
    },
    accepted(self, _, { from }) {
      if (self.phase === "accepting" && self.answers.add(from).size === 2)
        Object.assign(self, { phase: "decided", answers: new Set() });
    },
  },
});

type State = { readonly nodes: { readonly proposer: readonly Pick<Proposer, "phase" | "value">[] } };

const decided = ({ nodes }: State) =>
  nodes.proposer.filter(({ phase }) => phase === "decided").map(({ value }) => value);

export const unsyncedAcceptor = defineModel({
  name: "unsynced-acceptor",
  about: "Paxos on disks that must be synced",
  parameters: {
    syncs: choice({ default: "before-replying", of: ["before-replying", "after-replying"], about: "when to sync" }),
  },
  build({ syncs }) {
    const one = acceptor(syncs);
    return {
      system: actorSystem({
        nodes: { acceptor: [one, one, one], proposer: [proposer, proposer] },
        network: bag({ noop: "leave" }),
        faults: { restart: 1 },
      }),
      properties: [
        always<State>("agreement", (state) =>
          new Set(decided(state)).size > 1 ? violation(`both ${decided(state).join(" and ")} are decided`) : undefined,
        ),
        sometimes<State>("two-proposers-decide", (state) => decided(state).length > 1),
      ],
    };
  },
});
