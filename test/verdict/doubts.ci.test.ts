// With the default settings, no route passes a model that has a slip, and every route passes the ordinary idioms.
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  bag,
  check,
  defineLog,
  defineModel,
  defineNode,
  follow,
  integer,
  type Model,
  possible,
  simulate,
  transitionSystem,
  violation,
} from "synod";
import { schedules } from "synod/fast-check";
import "synod/vitest";
import { describe, expect, test } from "vitest";
import { modelOf } from "../support/model-of.ts";
import { detailsOf } from "../support/run-details.ts";
import { seeds } from "../support/seeds.ts";

// biome-ignore lint/suspicious/noExplicitAny: the slips are those that types would prevent
type Any = any;

const sell = (self: Any, _: unknown, { from, send }: Any) => {
  if (self.left === 0) return;
  self.left--;
  send(from, { type: "ticket" });
};

const sellOnce = always("one-ticket", ({ nodes }: Any) =>
  nodes.buyer.every(({ hasTicket }: Any) => hasTicket) ? violation("the ticket is sold twice") : undefined,
);

/** Two buyers order the last ticket. Each part can be changed. */
function defineShop({ shop = {}, buyer = {}, system = {}, properties = [sellOnce], ...definition }: Any = {}): Model {
  const order = {
    enabled: ({ hasOrdered }: Any) => !hasOrdered,
    run(self: Any, { send }: Any) {
      self.hasOrdered = true;
      send("shop 0", { type: "order" });
    },
  };
  const buying = defineNode<Any, Any>({
    name: "buyer",
    initial: () => ({ hasOrdered: false, hasTicket: false }),
    actions: { order },
    on: { ticket: (self: Any) => void Object.assign(self, { hasTicket: true }) },
    ...buyer,
  });
  const selling = defineNode<Any, Any>({ name: "shop", initial: () => ({ left: 1 }), on: { order: sell }, ...shop });
  return defineModel({
    name: "shop",
    about: "sells a ticket",
    build: ({ buyers = 2 }: Any) => ({
      system: actorSystem({
        nodes: { buyer: Array(buyers).fill(buying), shop: [selling] },
        network: bag({ noop: "consume" }),
        ...system,
      }),
      properties,
    }),
    ...definition,
  });
}

/** Returns a shop that sells as usual, and then does something more. */
const afterSelling = (more: (self: Any, context: Any) => unknown, initial: object = {}) => ({
  initial: () => ({ left: 1, ...initial }),
  on: {
    order(self: Any, message: unknown, context: Any) {
      sell(self, message, context);
      more(self, context);
    },
  },
});

function requirePass({ asExpected, warnings, inconclusive }: Any): void {
  if (!asExpected) throw new Error(JSON.stringify({ warnings, inconclusive }));
}

const ROUTES: Record<string, (model: Model) => Promise<unknown>> = {
  check: async (model) => requirePass(await check(model())),
  simulate: async (model) => requirePass(await simulate(model(), { seed: 1, runs: 10 })),
  toHold: async (model) => await expect(model).toHold(),
  "not.toViolate": async (model) => await expect(model()).not.toViolate("one-ticket"),
  schedules: async (model) =>
    fc.assert(
      fc.property(schedules(model()), ({ holds }) => holds),
      { seed: 1, numRuns: 10 },
    ),
};

const forbid = (isBad: (state: Any) => boolean) => [
  always("one-ticket", (state: Any) => (isBad(state) ? violation("it is sold twice") : undefined)),
];

const SLIPS: [slip: string, message: RegExp, parts: object][] = [
  ["leaves work to a timer", /leaves a timer/, { shop: afterSelling((self) => setTimeout(() => self.left++)) }],
  [
    "rarely acts on a random number",
    /calls Math\.random/,
    { shop: afterSelling((self) => Math.floor(Math.random() * 1e9) === 123_456_789 && self.left++) },
  ],
  [
    "never takes a step",
    /never enabled|no handler changes/,
    { buyer: { actions: { order: { enabled: () => false, run() {} } } } },
  ],
  [
    "never crashes its server",
    /shop never crashes/,
    { buyer: { durable: ["hasOrdered"] }, system: { faults: { restart: 1 } } },
  ],
  [
    "reads a field that nothing sets",
    /no handler changes sold/,
    {
      buyer: { initial: () => ({ hasOrdered: false, hasTicket: false, sold: false }) },
      properties: forbid(({ nodes }) => nodes.buyer.every(({ sold }: Any) => sold)),
    },
  ],
  [
    "sends a message that nobody handles",
    /buyer receives refund/,
    { shop: afterSelling((_, { from, send }) => send(from, { type: "refund" })) },
  ],
  [
    "has a budget for a node that no configuration has",
    /buyer 7/,
    { system: { faults: { loss: { times: 1, only: ["buyer 0", "buyer 7"] } } } },
  ],
];

const IDIOMS: [idiom: string, parts: object][] = [
  ["nothing special", {}],
  [
    "an acknowledgement that needs no handler",
    { shop: afterSelling((_, { from, send }) => send(from, { type: "ack" })) },
  ],
  ["one object for sizes and faults", { system: { faults: { buyers: 2, loss: 1 } } }],
  [
    "a flag for an error that never occurs",
    {
      shop: afterSelling(
        (self) => {
          if (self.left < 0) self.isOversold = true;
        },
        { isOversold: false },
      ),
      properties: forbid(({ nodes }) => nodes.shop[0].isOversold),
    },
  ],
  [
    "a goal that returns what it has found",
    { properties: [sellOnce, possible("sold", ({ nodes }: Any) => nodes.buyer.find((each: Any) => each.hasTicket))] },
  ],
  [
    "a budget for a node of a larger configuration",
    {
      system: { faults: { duplication: { times: 1, only: ["buyer 0", "buyer 2"] } } },
      parameters: { buyers: integer({ default: 2, about: "how many order" }) },
      configurations: [
        { name: "", about: "two" },
        { name: "three", about: "three", set: { buyers: 3 } },
      ],
    },
  ],
];

describe.each(Object.entries(ROUTES))("%s", (_, examine) => {
  test.each(SLIPS)("does not pass a model that %s", async (_, message, parts) => {
    await expect(examine(defineShop(parts))).rejects.toThrow(message);
  });

  test.each(IDIOMS)("passes a model with %s", async (_, parts) => {
    await expect(examine(defineShop(parts))).resolves.toBeUndefined();
  });
});

test("a doubt does not hide a violation", async () => {
  const shop = afterSelling((self) => self.left++ + Math.random() * 0);
  expect(await check(defineShop({ shop })())).toMatchObject({
    verdict: "violated",
    namedWarnings: [{ name: "clock-or-random" }],
  });
});

test("toHold checks every configuration of a model that was not called", async () => {
  const model = defineShop({
    shop: { initial: () => ({ left: 2 }) },
    parameters: { buyers: integer({ default: 3, about: "how many order" }) },
    configurations: [
      { name: "", about: "more buyers than tickets" },
      { name: "two", about: "every buyer gets one", set: { buyers: 2 } },
    ],
  });
  await expect(model()).toHold();
  await expect(expect(model).toHold()).rejects.toThrow("sold twice");
});

describe("a short test of schedules does not miss what its first simulation has found", () => {
  /** Only one of 40 numbers is wrong. With a depth of one step, a value seldom has it. */
  function createLottery(onWrong: () => Any) {
    const actions = [
      { name: "draw", reads: [], next: () => Array.from({ length: 40 }, (_, at) => ({ drawn: at + 1 })) },
    ];
    const property = always("right", ({ drawn }: Any) => (drawn === 17 ? onWrong() : undefined));
    return modelOf(transitionSystem({ initial: { drawn: 0 }, actions }), property);
  }

  const runTest = async (onWrong: () => Any, seed: number) =>
    detailsOf(
      fc.property(schedules(createLottery(onWrong), { depth: 1, strategy: "uniform" }), ({ holds }) => holds),
      { seed, numRuns: 10 },
    );

  test.each(seeds(3))("a violation, with seed %i", async (seed) => {
    expect((await runTest(() => violation("wrong"), seed)).counterexample?.[0].states.at(-1)).toEqual({ drawn: 17 });
  });

  test.each(seeds(3))("an exception, with seed %i", async (seed) => {
    await expect(runTest(() => JSON.parse("{"), seed)).rejects.toThrow("property right");
  });
});

test("follow gives up on a log that a model in doubt explains", () => {
  const followWith = (model: Model) =>
    follow(defineLog({ model: () => model(), tells: (kind) => ({ event: { kind } }) }), ["act", "deliver"]);
  expect(followWith(defineShop()).verdict).toBe("explained");
  expect(followWith(defineShop({ shop: afterSelling((self) => setTimeout(() => self.left++)) }))).toMatchObject({
    verdict: "gave up",
    reason: expect.stringContaining("leaves a timer"),
  });
});

test("schedules on a bare system needs no declaration of idle actions, but some step", () => {
  const act = (name: string, next: () => Any) => ({ name, reads: [], next });
  const systemOf = (...actions: Any[]) => transitionSystem({ initial: { n: 0 }, actions });
  const never = act("never", () => undefined);
  expect(() =>
    schedules(
      systemOf(
        never,
        act("set", () => ({ n: 1 })),
      ),
    ),
  ).not.toThrow();
  expect(() => schedules(systemOf(never))).toThrow("never takes a step");
});
