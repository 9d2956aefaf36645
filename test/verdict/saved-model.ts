/**
 * A leader needs every vote. Its bug needs four voters, whereas the job has three, so only a saved failure shows it.
 *
 * This file is copied into a project, so it imports only `synod`.
 */
import { actorSystem, always, bag, defineNode, eventually, integer, violation } from "synod";

export interface Version {
  readonly name: string;
  /** Whether the leader decides too early, or never. */
  readonly kind: "invariant" | "liveness";
  /** How often the leader must be nudged for its bug, or null if it has none. */
  readonly nudges: number | null;
  readonly hasNewField: boolean;
}

type Message = { type: "ask"; round?: number } | { type: "yes" };
type Leader = { yes: number; nudges: number; isDone: boolean };
type State = { nodes: { leader: readonly Leader[]; voter: readonly { hasVoted: boolean }[] } };

const voter = defineNode<{ hasVoted: boolean }, Message>({
  name: "voter",
  initial: () => ({ hasVoted: false }),
  on: {
    ask(self, _, { from, send }) {
      self.hasVoted = true;
      send(from, { type: "yes" });
    },
  },
});

function defineLeader(voters: number, { kind, nudges, hasNewField }: Version) {
  const wrongQuorum = kind === "invariant" ? 1 : voters + 1;
  return defineNode<Leader, Message>({
    name: "leader",
    initial: () => ({ yes: 0, nudges: 0, isDone: false }),
    start: (_, { broadcast }) => broadcast("voter", { type: "ask", ...(hasNewField && { round: 1 }) }),
    actions: { nudge: { enabled: (self) => self.nudges < 2, run: (self) => void self.nudges++ } },
    on: {
      yes(self) {
        const isWrong = voters > 3 && nudges !== null && self.nudges === nudges;
        if (++self.yes >= (isWrong ? wrongQuorum : voters)) self.isDone = true;
      },
    },
  });
}

const isDone = ({ nodes }: State) => nodes.leader.some((leader) => leader.isDone);

export function definitionOf(version: Version) {
  const unanimous = always<State>("unanimous", (state) =>
    isDone(state) && state.nodes.voter.some(({ hasVoted }) => !hasVoted) ? violation("a vote is missing") : undefined,
  );
  return {
    name: version.name,
    about: "a unanimous vote",
    parameters: { voters: integer({ default: 3, min: 1, max: 9, about: "the number of voters" }) },
    build({ voters }: { voters: number }) {
      const nodes = { leader: [defineLeader(voters, version)], voter: Array.from({ length: voters }, () => voter) };
      const system = actorSystem({ nodes, network: bag({ noop: "consume" }) });
      return { system, properties: [unanimous, eventually<State>("decides", isDone)] };
    },
  };
}
