// The option `termination` of `replicatedStateMachine` requires a reply to every submitted request.
import { actorSystem, bag, type Checkable, check, defineNode, simulate } from "synod";
import {
  type Fact,
  type MachineObservers,
  replicatedStateMachine,
  type StateMachineOptions,
  type Termination,
} from "synod/properties";
import { describe, expect, expectTypeOf, test } from "vitest";
import { playing, type Step } from "./fact-models.ts";

const submitted = (id: string): Fact => ({ type: "submitted", id });
const answered = (id: string): Fact => ({ type: "answered", id, reply: [id] });
const read: Fact = { type: "submitted", id: "r", readOnly: true };
const slotWithA = (slot: number, refused: string[], state: string[]): Step => [
  1,
  { type: "decided", slot, id: "a" },
  { type: "executed", slot, state, refused },
];

function onlyTermination<State>(model: Checkable<State>): Checkable<State> {
  return { ...model, properties: model.properties.filter(({ name }) => name === "termination") };
}

/** Returns the message of the violation, or else the verdict. */
async function outcomeOf<State>(model: Checkable<State>, engine: "explicit" | "diagrams" = "explicit") {
  const { verdict, properties, warnings } = await check(onlyTermination(model), { engine });
  if (verdict === "held") expect(warnings).toEqual([]);
  return properties[0]?.counterexample?.evidence.message ?? verdict;
}

describe.for([
  ["recovers", "explicit"],
  ["eventually", "explicit"],
  ["eventually", "diagrams"],
] as const)("by %s, with the engine %s", ([by, engine]) => {
  const outcomeAfter = (script: readonly Step[], options: StateMachineOptions = {}) =>
    outcomeOf(playing([], script, { termination: by, ...options }), engine);
  const ASK: Step = [0, submitted("a")];
  const SERVED: Step[] = [ASK, [0, answered("a")]];

  test("one reply is enough for a request and its retries, even late ones", async () => {
    expect(await outcomeAfter([ASK, ...SERVED, ASK])).toBe("held");
  });

  test("a protocol that stops halfway fails, and the unanswered requests are named", async () => {
    expect(await outcomeAfter([...SERVED, [2, submitted("c")], [1, submitted("b"), submitted("c")]])).toMatch(
      /node 1 has no reply to request b; node 2 has no reply to request c$/,
    );
  });

  test("a protocol that submits nothing does not pass", async () => {
    expect(await outcomeAfter([[0], [1]])).toBe("inconclusive");
  });

  test("`catchUp` names a replica that lags behind, unless it lacks only no-ops", async () => {
    const facts: Fact[] = [
      { type: "decided", slot: 0, id: "a" },
      { type: "executed", slot: 0, state: ["a"] },
    ];
    const noOp: Step = [1, { type: "decided", slot: 1, id: null }, { type: "executed", slot: 1, state: ["a"] }];
    const script: Step[] = [ASK, [1, ...facts], [0, ...facts], noOp, [0, answered("a")]];
    const options = { termination: { by, catchUp: "node" } };
    expect(await outcomeAfter(script, options)).toMatch(/: node 2 has not executed slot 0 \(required by `catchUp`\)$/);
    expect(await outcomeAfter([...script, [2, ...facts]], options)).toBe("held");
    await expect(outcomeAfter(script, { termination: { by, catchUp: "nodes" } })).rejects.toThrow("the role nodes");
  });

  test("`requests` exposes a client that stops submitting", async () => {
    expect(await outcomeAfter(SERVED, { termination: { by, requests: 1 } })).toBe("held");
    expect(await outcomeAfter(SERVED, { termination: { by, requests: 2 } })).toContain("1 of 2 requests are answered");
  });

  test("a read that is submitted again needs another reply", async () => {
    const reply: Step = [0, { type: "answered", id: "r", reply: [] }];
    expect(await outcomeAfter([[0, read], reply, [0, read], reply], { reads: true })).toBe("held");
    expect(await outcomeAfter([[0, read], reply, [0, read]], { reads: true })).toContain(
      "no reply to the repeated read r",
    );
  });

  test("a refused request needs no reply, unless another slot executes it", async () => {
    const withRefusals = (...slots: Step[]) => outcomeAfter([ASK, ...slots], { refusals: true });
    const unanswered = "no reply to request a";
    expect(await withRefusals(slotWithA(0, ["a"], []), ASK)).toBe("held");
    expect(await withRefusals(slotWithA(0, ["a"], []), slotWithA(1, [], ["a"]))).toContain(unanswered);
    expect(await withRefusals(slotWithA(0, [], ["a"]), slotWithA(1, ["a"], ["a"]))).toContain(unanswered);
    expect(await withRefusals([1])).toContain(unanswered);
  });
});

describe("a client whose messages may be lost", () => {
  type Message = { readonly type: "request" | "reply" };
  type Client = { retries: number; isDone: boolean };

  /** The server ignores a retry unless it `repliesAgain`. */
  function retrying(termination: Termination, limit: number, repliesAgain = true) {
    const { observers, properties } = replicatedStateMachine({ termination });
    return { name: "retrying", parameters: {}, system: systemOf(observers, limit, repliesAgain), properties };
  }

  function systemOf(observers: MachineObservers, limit = 1000, repliesAgain = true) {
    const client = defineNode<Client, Message, Fact>({
      name: "client",
      initial: () => ({ retries: 0, isDone: false }),
      start(_, { send, record }) {
        record(submitted("a"));
        send("server 0", { type: "request" });
      },
      timers: {
        retry: {
          enabled: ({ isDone }) => !isDone,
          run(self, { send, reached }) {
            if (self.retries === limit) return reached("retries");
            self.retries += 1;
            send("server 0", { type: "request" });
          },
        },
      },
      on: {
        reply(self, _, { record }) {
          if (!self.isDone) record(answered("a"));
          self.isDone = true;
        },
      },
    });
    const server = defineNode<{ hasReplied: boolean }, Message, Fact>({
      name: "server",
      initial: () => ({ hasReplied: false }),
      on: {
        request(self, _, { from, send }) {
          if (repliesAgain || !self.hasReplied) send(from, { type: "reply" });
          self.hasReplied = true;
        },
      },
    });
    const nodes = { client: [client], server: [server] };
    const network = bag({ noop: "consume" });
    return actorSystem({ nodes, network, faults: { loss: 2 }, bounds: { retries: limit }, observers });
  }

  test("random runs find a server that ignores retries, by the deadline `within`", async () => {
    const failuresIf = async (repliesAgain: boolean) => {
      const model = onlyTermination(retrying({ by: "recovers", within: 5 }, 1000, repliesAgain));
      return (await simulate(model, { seed: 1, runs: 50, depth: 20 })).failures.map(
        ({ counterexample }) => counterexample.evidence.message,
      );
    };
    expect(await failuresIf(true)).toEqual([]);
    expect(await failuresIf(false)).toMatchObject([
      expect.stringMatching(/within 5 times.*client 0 has no reply to request a/),
    ]);
  });

  test("a bound leaves the recovery undecided, unless `system` raises it", async () => {
    expect(await outcomeOf(retrying("recovers", 1))).toBe("inconclusive");
    expect(await outcomeOf(retrying({ by: "recovers", system: systemOf }, 1))).toBe("held");
  });

  test("a server that stays `down` does not reply", async () => {
    const model = retrying({ by: "recovers", system: systemOf, down: ["server 0"] }, 1);
    expect(await outcomeOf(model)).toContain("no reply to request a");
  });

  test("a client that stays `down` needs no reply", async () => {
    const down = ({ nodes }: { nodes: { client: readonly Client[] } }) =>
      nodes.client[0]?.retries === 1 ? (["client 0"] as const) : [];
    expect(await outcomeOf(retrying({ by: "recovers", system: systemOf, down }, 1))).toBe("held");
  });

  test("the liveness property gets `upTo` and `unless`", () => {
    const passed = { upTo: ["retries"], unless: () => false };
    expect(onlyTermination(retrying({ by: "eventually", ...passed }, 1)).properties).toMatchObject([passed]);
  });
});

test("a model that does not ask for it gets neither the property nor its observer", () => {
  for (const { observers, properties } of [replicatedStateMachine(), replicatedStateMachine({ termination: false })]) {
    expect(Object.keys(observers)).toEqual(["stateMachine"]);
    expect(properties.map(({ name }) => name)).not.toContain("termination");
  }
});

test("refusing every request misses a witness, even without exactly-once", async () => {
  const options = { termination: "recovers", refusals: true, without: ["exactly-once"] } as const;
  const isReachedAfter = async (...script: Step[]) => {
    const { witnesses } = await check(playing([submitted("a")], script, options));
    return witnesses.find(({ name }) => name === "a-request-is-answered")?.reached;
  };
  expect(await isReachedAfter(slotWithA(0, ["a"], []))).toBe(false);
  expect(await isReachedAfter(slotWithA(0, [], ["a"]), [0, answered("a")])).toBe(true);
});

test.for<[unknown, string]>([
  [true, 'must be checked by "recovers" or "eventually"'],
  [null, "must be checked by"],
  ["possible", "must be checked by"],
  [{ within: 5 }, "must be checked by"],
  [{ by: "recovers", upTo: [] }, 'has no option upTo with "recovers"'],
  [{ by: "eventually", within: 5 }, 'has no option within with "eventually"'],
  [{ by: "eventually", upTo: "retries" }, "upTo"],
  [{ by: "recovers", within: 0 }, "within is 0"],
  [{ by: "recovers", requests: 0 }, "positive integer"],
  [{ by: "recovers", system: {} }, "needs a function as `system`"],
  [{ by: "recovers", system: () => undefined }, "returns no system"],
])("refuses %j", ([termination, message]) => {
  expect(() => replicatedStateMachine({ termination: termination as Termination })).toThrow(message);
});

// The type checker is what fails here.
expectTypeOf<ReturnType<typeof replicatedStateMachine>>().not.toBeAny();
