// Twins (Bano et al.): two honest copies of a voter share one address, so together they equivocate. On a `set` network,
// each copy receives each message at any time or never.
import { type Address, actorSystem, always, defineModel, defineNode, integer, set, sometimes, violation } from "synod";

type Message = { readonly type: "ask" | "vote" };

const voter = (copies: number) =>
  defineNode<{ hasVoted: boolean[] }, Message>({
    name: "voter",
    initial: () => ({ hasVoted: Array<boolean>(copies).fill(false) }),
    on: {
      ask({ hasVoted }, _, { choose, from, send }) {
        const copy = choose(hasVoted.keys());
        if (hasVoted[copy]) return;
        hasVoted[copy] = true;
        send(from, { type: "vote" });
      },
    },
  });

const candidate = defineNode<{ votes: Set<Address> }, Message>({
  name: "candidate",
  initial: () => ({ votes: new Set() }),
  start: (_, { broadcast }) => broadcast("voter", { type: "ask" }),
  on: { vote: (self, _, { from }) => void self.votes.add(from) },
});

type State = { readonly nodes: { readonly candidate: readonly { readonly votes: ReadonlySet<Address> }[] } };

export const twins = defineModel({
  name: "twins",
  about: "an election that needs the votes of all voters but one, of whom one is Byzantine",
  parameters: { voters: integer({ default: 4, min: 3, max: 7, about: "voters" }) },
  build({ voters }) {
    const winners = ({ nodes }: State) => nodes.candidate.filter(({ votes }) => votes.size >= voters - 1).length;
    const honest = Array.from({ length: voters - 1 }, () => voter(1));
    return {
      system: actorSystem({
        nodes: { voter: [voter(2), ...honest], candidate: [candidate, candidate] },
        network: set(),
      }),
      properties: [
        always<State>("one-winner", (state) => (winners(state) > 1 ? violation("both candidates win") : undefined)),
        sometimes<State>("someone-wins", (state) => winners(state) > 0),
      ],
    };
  },
});
