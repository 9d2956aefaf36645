// Runs with choices, disks and connections that are easy to leave out, and without which a property would wrongly hold.
import {
  type ActorState,
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  eventually,
  fifo,
  type HandlerContext,
  type Message,
  type NodeDefinition,
  recovers,
  scenario,
  simulate,
  step,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { evaluateAtEnd, replay } from "../../../src/modelling/trace/replay.ts";
import { modelOf } from "../../support/model-of.ts";

describe("a handler may choose an option that changes nothing forever", () => {
  type Coin = { isDone: boolean };
  const toss = (self: Coin, { choose }: HandlerContext<Message>) => {
    if (choose([false, true])) self.isDone = true;
  };
  const enabled = ({ isDone }: Coin) => !isDone;
  const coin = (more: Partial<NodeDefinition<Coin, Message>>) =>
    defineNode<Coin, Message>({ name: "coin", initial: () => ({ isDone: false }), on: {}, ...more });

  test.each([
    ["a timer", coin({ timers: { toss: { enabled, run: toss } } }), undefined],
    ["a timer with a duration", coin({ timers: { toss: { after: 10, enabled, run: toss } } }), {}],
    ["a strongly fair action", coin({ actions: { toss: { enabled, run: toss, fair: "strong" } } }), undefined],
    [
      "a delivery",
      coin({
        start: (_, { self, send }) => send(self, { type: "toss" }),
        on: { toss: (self, _, context) => toss(self, context) },
      }),
      undefined,
    ],
  ])("in %s", async (_, node, time) => {
    const system = actorSystem({ nodes: { coin: [node] }, network: bag({ noop: "leave" }), time });
    const result = await check(
      modelOf(
        system,
        eventually("ends", ({ nodes }) => nodes.coin[0]?.isDone === true),
      ),
    );
    expect(result.properties[0]?.counterexample?.evidence.message).toContain("chooses false can repeat forever");
  });
});

describe("a crash strikes in the sync of a handler that has replied too early", () => {
  type Stored = { has: boolean };
  const client = defineNode<Stored, Message>({
    name: "client",
    initial: () => ({ has: false }),
    start: (_, { send }) => send("store 0", { type: "put" }),
    timers: { waits: { after: 10, enabled: ({ has }) => !has, run() {} } },
    on: { stored: () => ({ has: true }) },
  });
  const modelWith = (rest: (context: HandlerContext<Message>) => void, time?: object) => {
    const store = defineNode<Stored, Message>({
      name: "store",
      initial: () => ({ has: false }),
      durable: ["has"],
      unsynced: "prefix",
      on: {
        put(self, _, context) {
          self.has = true;
          context.send(context.from, { type: "stored" });
          context.sync();
          rest(context);
        },
      },
    });
    const system = actorSystem({
      nodes: { client: [client], store: [store] },
      network: fifo(),
      faults: { restart: 1 },
      time,
    });
    return modelOf(
      system,
      always("durable", ({ nodes }) => (nodes.client[0]?.has && !nodes.store[0]?.has ? violation("lost") : undefined)),
    );
  };

  test("in a system with time, although the node has no timer", async () => {
    expect((await check(modelWith(() => {}, {}))).verdict).toBe("violated");
    expect(
      (
        await simulate(
          modelWith(() => {}, {}),
          { seed: 1, runs: 200 },
        )
      ).verdict,
    ).toBe("violated");
  });

  test.each([0, 1])("although the handler reaches a bound afterwards if it chooses %i", async (option) => {
    const model = modelWith(({ choose, reached }) => choose([0, 1]) === option && reached("puts"));
    expect((await check(model)).verdict).toBe("violated");
  });
});

test("each of two ended connections delivers a prefix of its messages", async () => {
  type Numbered = { type: "item"; number: number };
  const sender = defineNode<{ restarts: number }, Numbered>({
    name: "sender",
    initial: () => ({ restarts: 0 }),
    durable: ["restarts"],
    start(_, { send }) {
      for (const number of [1, 2]) send("receiver 0", { type: "item", number });
    },
    restart(self, { send }) {
      send("receiver 0", { type: "item", number: 3 + self.restarts++ });
    },
    on: {},
  });
  const receiver = defineNode<{ got: number[] }, Numbered>({
    name: "receiver",
    initial: () => ({ got: [] }),
    on: { item: ({ got }, { number }) => void got.push(number) },
  });
  const nodes = { sender: [sender], receiver: [receiver] };
  const system = actorSystem({ nodes, network: fifo(), faults: { restart: { times: 2, disconnects: true } } });
  // The second message is lost after both crashes, and the third one is not.
  const keepsOrLosesAll = step<ActorState<typeof nodes, Record<never, never>>>("all-or-nothing", (before, after) => {
    const numbers = [before, after].map(({ network }) => network.all().map(({ message }) => message.number));
    const isDelivered = before.nodes.receiver[0]?.got.length !== after.nodes.receiver[0]?.got.length;
    return !isDelivered && numbers.join(" to ") === "2,3,4 to 3,4" ? violation("only one is lost") : undefined;
  });
  expect((await check(modelOf(system, keepsOrLosesAll))).verdict).toBe("violated");
});

describe("a crash on a FIFO network", () => {
  type Job = { readonly type: "job" };
  type Jobs = { readonly nodes: { readonly worker: readonly { readonly done: boolean }[] } };
  const createSystem = (own: Partial<NodeDefinition<{ done: boolean }, Job>>, options = {}) => {
    const queue = defineNode<object, Job>({
      name: "queue",
      initial: () => ({}),
      start: (_, { send }) => send("worker 0", { type: "job" }),
      on: { job: (_, job, { send }) => send("worker 0", job) },
    });
    const worker = defineNode<{ done: boolean }, Job>({
      name: "worker",
      initial: () => ({ done: false }),
      durable: ["done"],
      on: { job: () => ({ done: true }) },
      ...own,
    });
    const faults = { restart: { times: 1, ...options } };
    return actorSystem({ nodes: { queue: [queue], worker: [worker] }, network: fifo(), faults });
  };
  const isDone = ({ nodes }: Jobs) => nodes.worker[0]?.done === true;

  test("may lose a message to the node, unless `disconnects` is false", async () => {
    const model = (options = {}) => modelOf<Jobs>(createSystem({}, options), recovers("done", isDone));
    for (const engine of ["explicit", "diagrams"] as const) {
      const [result] = (await check(model(), { engine })).properties;
      expect(result?.counterexample?.steps.map(({ event }) => event.kind)).toEqual(["restart", "reset"]);
    }
    for (const strategy of ["uniform", "in-place"] as const)
      expect((await simulate(model(), { runs: 200, seed: 1, strategy })).verdict).toBe("violated");
    expect((await check(model({ disconnects: false }))).properties[0]?.status).toBe("held");
  });

  test("may also keep it, so a loop that was stored without resets still closes", () => {
    const system = createSystem({ on: { job: (_, job, { from, send }) => send(from, job) } });
    const { steps } = scenario(system, "worker 0 crashes\nqueue 0 -> worker 0 job\nworker 0 -> queue 0 job");
    expect(evaluateAtEnd(system, eventually("done", isDone), replay(system, 0, steps, 1))).toBeDefined();
  });
});

test("a tie between fractions survives their rounding", async () => {
  const node = defineNode<{ ticks: number; isOver: boolean }, Message>({
    name: "node",
    initial: () => ({ ticks: 0, isOver: false }),
    timers: {
      tick: { after: 2 / 3, enabled: ({ isOver }) => !isOver, run: (self) => void self.ticks++ },
      end: { after: 2, enabled: ({ isOver }) => !isOver, run: ({ ticks }) => ({ ticks, isOver: true }) },
    },
    on: {},
  });
  const system = actorSystem({ nodes: { node: [node] }, network: fifo(), time: {} });
  const model = modelOf(
    system,
    always("few-ticks", ({ nodes }) => (nodes.node[0]?.ticks === 3 ? violation("3") : undefined)),
  );
  expect((await check(model)).verdict).toBe("violated");
});

test("a run still replays after a reset of its timer is added or removed", async () => {
  const systemWith = (resets: boolean) => {
    const node = defineNode<{ isFed: boolean; hasBarked: boolean }, Message>({
      name: "dog",
      initial: () => ({ isFed: false, hasBarked: false }),
      actions: {
        feed: {
          enabled: ({ isFed, hasBarked }) => !isFed && !hasBarked,
          run(self, { resetTimer }) {
            self.isFed = true;
            if (resets) resetTimer("bark");
          },
        },
      },
      timers: { bark: { after: 10, run: ({ isFed }) => ({ isFed, hasBarked: true }) } },
      on: {},
    });
    return actorSystem({ nodes: { dog: [node] }, network: fifo(), time: {} });
  };
  for (const resets of [false, true]) {
    const model = modelOf(
      systemWith(resets),
      always("quiet", ({ nodes }) => (nodes.dog[0]?.isFed && nodes.dog[0].hasBarked ? violation("barks") : undefined)),
    );
    const steps = (await check(model)).properties[0]?.counterexample?.steps ?? [];
    expect(replay(systemWith(!resets), 0, steps).states.at(-1)?.[0]).toEqual({ isFed: true, hasBarked: true });
  }
});
