// A candidate collects the votes of its term. The tests implement it, with and without mistakes.
import {
  actorSystem,
  bag,
  type ConformanceOptions,
  conforms,
  type Departure,
  defineNode,
  type Faults,
  type Implementation,
  type Network,
  type Platform,
  type SynodError,
} from "synod";

export type Message = { readonly type: "ask" | "vote"; readonly term: number };

const candidate = defineNode<{ term: number; voters: Set<string> }, Message>({
  name: "candidate",
  initial: () => ({ term: 0, voters: new Set() }),
  durable: ["term"],
  timers: {
    campaign: {
      run(self, { broadcast }) {
        self.term++;
        self.voters.clear();
        broadcast("voter", { type: "ask", term: self.term });
      },
    },
  },
  on: {
    vote(self, { term }, { from }) {
      if (term === self.term) self.voters.add(from);
    },
  },
});

const voter = defineNode<object, Message>({
  name: "voter",
  initial: () => ({}),
  on: { ask: (_, { term }, { from, send }) => send(from, { type: "vote", term }) },
});

export function ballot(network: Network = bag({ noop: "leave" }), faults: Faults = { timeout: 2, restart: 1 }) {
  const system = actorSystem({ nodes: { candidate: [candidate], voter: [voter, voter] }, network, faults });
  return { name: "ballot", parameters: {}, system, properties: [] };
}

export class Candidate {
  term: number;
  voters = new Set<string>();
  protected readonly platform: Platform<Message>;

  constructor(platform: Platform<Message>) {
    this.platform = platform;
    this.term = platform.saved ?? 0;
  }

  timeout(): unknown {
    this.term++;
    this.voters.clear();
    this.persist();
    return this.ask();
  }

  receive(from: string, { term }: Message): unknown {
    return term === this.term && this.voters.add(from);
  }

  state(): unknown {
    return { term: this.term, voters: this.voters };
  }

  protected persist(): void {
    this.platform.save(this.term);
  }

  protected ask(): unknown {
    return this.platform.peers("voter").map((to) => this.platform.send(to, { type: "ask", term: this.term }));
  }
}

export const implementedBy = (Class: typeof Candidate): Implementation => ({
  role: "candidate",
  create: (platform) => new Class(platform),
});

export const FEW = { runs: 40 };

/** Returns the error of a test that must fail. */
export function errorOf(
  implementation: Implementation,
  model: Parameters<typeof conforms>[0] = ballot(),
  options: ConformanceOptions = FEW,
): Promise<SynodError & { readonly departure: Departure }> {
  const passed = () => Promise.reject(new Error("the test has passed"));
  return conforms(model, implementation, options).then(passed, (thrown) => thrown);
}
