// A node's state may be a discriminated union, but a handler that returns only some fields must not go unnoticed.
import {
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  derived,
  extendNode,
  type HandlerContext,
  type Message,
  type NodeDefinition,
  scenario,
  simulate,
  sometimes,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";

type Server =
  | { role: "candidate"; term: number; votes: number }
  | { role: "leader"; term: number; next: number }
  | { role: "retired"; term: number };
type Definition = NodeDefinition<Server, never>;

const network = bag({ noop: "leave" });
const isCandidate = ({ role }: Server) => role === "candidate";
const mayResign = ({ role, term }: Server) => role === "leader" && term < 2;

const returning = defineNode<Server, never>({
  name: "server",
  discriminant: "role",
  initial: () => ({ role: "candidate", term: 0, votes: 0 }),
  on: {},
  actions: {
    win: { enabled: isCandidate, run: ({ term }): Server => ({ role: "leader", term, next: term + 1 }) },
    resign: { enabled: mayResign, run: ({ term }): Server => ({ role: "candidate", term: term + 1, votes: 0 }) },
  },
});

const mutating = defineNode<Server, never>({
  ...returning,
  actions: {
    win: {
      enabled: isCandidate,
      run: (self) => Reflect.deleteProperty(Object.assign(self, { role: "leader", next: self.term + 1 }), "votes"),
    },
    resign: {
      enabled: mayResign,
      run: (self) =>
        Reflect.deleteProperty(Object.assign(self, { role: "candidate", term: self.term + 1, votes: 0 }), "next"),
    },
  },
});

function systemOf<Local>(node: NodeDefinition<Local, never>) {
  return actorSystem({ nodes: { server: [node] }, network, faults: { restart: node.durable ? 1 : 0 } });
}

/** Returns the node's state after some of its steps. */
function stateAfter<Local>(node: NodeDefinition<Local, never>, ...steps: string[]) {
  const system = systemOf(node);
  const { end } = scenario(system, steps.map((step) => `server 0 ${step}`).join("\n"));
  return { ...(end.nodes.server[0] as object) };
}

async function warningsOf<Local>(node: NodeDefinition<Local, never>) {
  return (await check({ name: "union", parameters: {}, system: systemOf(node), properties: [] })).warnings;
}

interface State {
  readonly nodes: { readonly server: readonly Server[] };
}

const serverIn = ({ nodes }: State) => nodes.server[0] as Server;
const digitsOf = derived((next: number) => next.toFixed(0));
const leads = sometimes<State>("leads", (state) => "next" in serverIn(state));
const hasOneCounter = always<State>("has-one-counter", (state) => {
  const { votes, next } = serverIn(state) as { votes?: number; next?: number };
  return (votes === undefined) === (next === undefined) ? violation("it has both or neither") : undefined;
});
const staysLow = always<State>("stays-low", (state) => {
  const server = serverIn(state);
  return server.role === "leader" && digitsOf(server, "next") === "3" ? violation("next is 3") : undefined;
});

describe.each<[string, Definition]>([
  ["returns", returning],
  ["mutates", mutating],
])("a node that %s its variants", (_, node) => {
  const model = { name: "union", parameters: {}, system: systemOf(node), properties: [hasOneCounter, leads] };
  const failing = { ...model, properties: [staysLow] };

  test.each([{ engine: "explicit" }, { engine: "diagrams" }, { reduce: true }] as const)(
    "is checked with %o",
    async (options) => {
      expect(await check(model, options)).toMatchObject({ verdict: "held", distinct: 6, warnings: [] });
      const { verdict, properties } = await check(failing, options);
      expect(verdict).toBe("violated");
      expect(properties[0]?.counterexample?.steps).toHaveLength(5);
    },
  );

  test("is simulated", async () => {
    expect(await simulate(model, { runs: 8, seed: 1 })).toMatchObject({ asExpected: true, warnings: [] });
    expect(await simulate(failing, { runs: 8, seed: 1 })).toMatchObject({ verdict: "violated" });
  });

  test("keeps the fields of its extensions", () => {
    const counted = extendNode(node, {
      initial: () => ({ wins: 0 }),
      actions: {
        win: {
          run(self, _, plain) {
            plain();
            if (self.role === "leader") self.wins++;
          },
        },
      },
    });
    const extended = extendNode(counted, { initial: () => ({ life: 7 }) });
    expect(stateAfter(extended, "win")).toEqual({ role: "leader", term: 0, next: 1, wins: 1, life: 7 });
    expect(stateAfter(extended, "win", "resign")).toEqual({ role: "candidate", term: 1, votes: 0, wins: 1, life: 7 });
  });
});

/** Returns a node that runs a reducer once, in a given state. */
function once(state: object, run: (self: never, context: HandlerContext<Message>) => unknown, discriminant?: string) {
  const isInitial = (self: object) => Object.entries(state).every(([name, each]) => Reflect.get(self, name) === each);
  const actions = { step: { enabled: isInitial, run } };
  const node = { name: "server", initial: () => state, on: {}, actions, discriminant };
  return node as unknown as NodeDefinition<object, never>;
}

const candidate = { role: "candidate", term: 0, votes: 0, value: "a", hasVoted: false };

describe.each<[string, (node: NodeDefinition<object, never>) => NodeDefinition<object, never>]>([
  ["a handler", (node) => node],
  ["an extended handler", (node) => extendNode(node, {})],
])("%s that omits fields", (_, wrap) => {
  test.each<[string, object, string?]>([
    ["only a number", { term: 1 }],
    ["only a boolean", { hasVoted: true }],
    ["the same variant", { role: "candidate", term: 1, next: 1 }],
    ["a message that it has not sent", { type: "vote", value: "b" }],
    ["another string than the declared discriminant", { value: "b", next: 1 }, "role"],
  ])("is rejected if it returns %s", async (_, returned, discriminant) => {
    const message = expect.stringContaining("server 0: step returns an object without");
    const hint = expect.stringContaining("`discriminant`");
    const node = wrap(once(candidate, () => returned, discriminant));
    await expect(warningsOf(node)).rejects.toMatchObject({ code: "SYN017", message, hint });
  });

  test("causes a warning if the object could be either a variant or a partial state", async () => {
    const node = wrap(once({ role: "leader", next: 1 }, () => ({ role: "retired" })));
    expect(stateAfter(node, "step")).toEqual({ role: "retired" });
    const warning =
      /drops next; return the whole state or, if it is a union, declare discriminant: "role" in its node$/;
    expect(await warningsOf(node)).toEqual([expect.stringMatching(warning)]);
  });

  test("causes a warning even if it has a new field, which may be an optional one", async () => {
    const node = wrap(once({ phase: "idle", term: 1 }, () => ({ phase: "leading", leader: "me" })));
    expect(await warningsOf(node)).toEqual([expect.stringContaining("drops term")]);
  });

  test("may mutate its state and return a result that shares a string field with it", async () => {
    const apply = (self: { status: string; count: number }) => ({ status: "ok", index: ++self.count });
    const node = wrap(once({ status: "normal", count: 0 }, apply));
    expect(stateAfter(node, "step")).toEqual({ status: "normal", count: 1 });
  });

  test.each([
    ["leader", "retired"],
    [0, 1],
    [true, false],
  ])("may change a declared discriminant from %o to %o", async (from, to) => {
    const node = wrap(once({ role: from, next: 1 }, () => ({ role: to }), "role"));
    expect(stateAfter(node, "step")).toEqual({ role: to });
    expect(await warningsOf(node)).toEqual([]);
  });

  test("may return an event that it has recorded, which is not treated as a variant", () => {
    const event = { role: "leader", by: 1 };
    const node = wrap(once(candidate, (_, { record }) => record(event) ?? event));
    const observers = { events: { initial: 0, observe: () => 1 } };
    const { end } = scenario(actorSystem({ nodes: { server: [node] }, network, observers }), "server 0 step");
    expect({ ...end.nodes.server[0] }).toEqual(candidate);
  });
});

test("a handler must not both mutate its state and return another variant", async () => {
  const node = once(candidate, (self: typeof candidate) => ({ role: "leader", term: ++self.term, next: 1 }), "role");
  const message = "server 0: step changes its state and returns another";
  await expect(warningsOf(node)).rejects.toMatchObject({ code: "SYN017", message });
});

test("a state that is an array may become shorter without a warning", async () => {
  expect(await warningsOf(once(["a", "b"], () => ["b"]))).toEqual([]);
});

describe("after a crash", () => {
  const restarted = (more: Partial<Definition>) =>
    stateAfter({ ...returning, ...more }, "win", "resign", "win", "crashes");

  test("a volatile discriminant restores the initial variant with all of its fields", () => {
    const state = restarted({ discriminant: "role", durable: ["term", "votes"] });
    expect(state).toEqual({ role: "candidate", term: 1, votes: 0 });
  });

  test("a durable discriminant keeps the variant, without the fields of the initial one", () => {
    const state = restarted({ discriminant: "role", durable: ["role", "next"] });
    expect(state).toEqual({ role: "leader", term: 0, next: 2 });
  });

  test("`restart` supplies the volatile fields of the variant", () => {
    const restart = (self: Server): Server => (self.role === "leader" ? { ...self, next: 0 } : self);
    const state = restarted({ discriminant: "role", durable: ["role", "term"], restart });
    expect(state).toEqual({ role: "leader", term: 1, next: 0 });
  });

  test("a mixture of variants causes a warning if the discriminant is not declared", async () => {
    const { discriminant: _, ...undeclared } = mutating;
    const sentence =
      'server 0 restarts as a mixture of two variants; if its state is a union, declare discriminant: "role" in its node';
    expect(await warningsOf({ ...undeclared, durable: ["term", "votes"] })).toEqual([sentence]);
    expect(await warningsOf({ ...undeclared, durable: ["term"] })).toEqual([]);
  });
});

test("a misspelled field of a later variant causes a warning", async () => {
  // @ts-expect-error: no variant has this field
  const node: Definition = { ...returning, durable: ["nxt"] };
  const properties = [sometimes<State>("reads", (state) => Reflect.get(serverIn(state), "nest") === undefined)];
  const { warnings } = await check({ name: "union", parameters: {}, system: systemOf(node), properties });
  expect(warnings).toContain("no server ever has the durable field nxt (did you mean next?)");
  expect(warnings).toContain("a property reads nest, which no server ever has (did you mean next?)");
});

test.each([
  ["rol", "server 0: the discriminant is rol, which does not exist"],
  ["log", "server 0: the discriminant log is an array, not a string, number or boolean"],
  [1, "server 0: discriminant is a number, not a string"],
])("the discriminant %o is rejected", (discriminant, message) => {
  const node = once({ role: "leader", log: [] }, () => undefined, discriminant as string);
  expect(() => systemOf(node)).toThrow(expect.objectContaining({ code: "SYN006", message }));
});

describe("a transition system asks for a union to be nested", () => {
  const error = { code: "SYN006", hint: expect.stringContaining("put the union in one component") };
  const [first, second] = [
    { role: "candidate", votes: 0 },
    { role: "leader", next: 1 },
  ];

  test("if an action returns another variant", async () => {
    const system = transitionSystem<object>({
      initial: first,
      actions: [{ name: "win", reads: [], next: () => second }],
    });
    await expect(check({ name: "union", parameters: {}, system, properties: [] })).rejects.toMatchObject(error);
  });

  test("if the initial states are different variants", () => {
    const system = () => transitionSystem<object>({ initial: [first, second], actions: [] });
    expect(system).toThrow(expect.objectContaining(error));
  });
});
