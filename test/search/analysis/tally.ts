/** A model with messages, Maps, Sets and optional fields, and the ways to check a property of it. */
import { actorSystem, bag, check, defineModel, defineNode, integer, type Property, simulate } from "synod";

// biome-ignore lint/suspicious/noExplicitAny: the type checker would reject most of the mistakes that are tested
export type Loose = any;

const server = defineNode<Loose, Loose>({
  name: "server",
  initial: () => ({ n: 0, heard: 0, ballot: { round: 0 }, log: [], seen: new Set(), votes: new Map(), acks: {} }),
  actions: {
    count: {
      fair: true,
      enabled: ({ n }) => n < 2,
      run(self, { broadcast }) {
        self.seen.add(++self.n);
        self.ballot.round++;
        self.log.push({ term: self.n });
        self.votes.set(self.n, { value: self.n });
        broadcast("server", { type: "count", n: self.n });
        // No run gets this far, so no state shows that these fields are optional.
        if (self.n < 9) return;
        self.votes.set(0, { value: 0, values: [] });
        broadcast("server", { type: "count", n: 0, last: true });
        broadcast("server", { type: "reset", slot: 0, since: 0 });
      },
    },
  },
  on: {
    count(self, { n }) {
      self.heard = n;
    },
  },
});

export const all = (view: Loose): Loose[] => view.nodes.server;
export const first = (view: Loose): Loose => all(view)[0];

const modelWith = (properties: readonly Property<Loose>[]) =>
  defineModel({
    name: "tally",
    about: "servers that count",
    parameters: { spare: integer({ default: 0, about: "has no effect" }) },
    configurations: [
      { name: "", about: "fixed" },
      { name: "drawn", about: "drawn", runs: 4, draw: { spare: [0, 1] } },
    ],
    build: () => ({
      system: actorSystem({ nodes: { server: [server, server] }, network: bag({ noop: "consume" }) }),
      properties,
    }),
  });

const METHODS = {
  "the explicit search": (model) => check(model(), { engine: "explicit" }),
  diagrams: (model) => check(model(), { engine: "diagrams" }),
  "random runs": (model) => simulate(model(), { seed: 1, runs: 4 }),
  "drawn runs": (model) => simulate(model.configured("drawn"), { seed: 1, runs: 4 }),
} satisfies Record<string, (model: ReturnType<typeof modelWith>) => unknown>;

/** Each method, with a function that returns its warnings about some properties. */
export const ROUTES = Object.entries(METHODS).map(([name, run]) => {
  const warningsOf = async (...properties: Property<Loose>[]) => (await run(modelWith(properties))).warnings;
  return [name, warningsOf] as const;
});
