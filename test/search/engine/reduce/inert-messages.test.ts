// A reduced search removes messages that it assumes have no effect, and restarts if the assumption turns out to be
// false.

import {
  type ActorState,
  actorSystem,
  always,
  bag,
  type Checkable,
  type CheckResult,
  check,
  defineNode,
  fifo,
  type Group,
  type Network,
  type Property,
  possible,
  type System,
  sentBetween,
  set,
  step,
  violation,
} from "synod";
import { expect, test } from "vitest";
import type { Inbox } from "../../../../src/modelling/define/network.ts";

type Message = { readonly type: "hello" | "stale" };

interface Door {
  /** The number of key turns. A hello opens the door only after three. */
  turns: number;
  open: boolean;
}

const door = defineNode<Door, Message>({
  name: "door",
  initial: () => ({ turns: 0, open: false }),
  on: {
    hello(self) {
      if (self.turns === 3) self.open = true;
    },
    stale() {},
  },
  timers: {
    key: {
      enabled: ({ turns }) => turns < 3,
      run(self) {
        self.turns += 1;
      },
    },
  },
});

const guest = defineNode<{ readonly here: true }, Message>({
  name: "guest",
  initial: () => ({ here: true }),
  start(_, { broadcast }) {
    broadcast("door", { type: "hello" });
    broadcast("door", { type: "stale" });
  },
  on: {},
});

type House = ActorState<{ door: (typeof door)[]; guest: (typeof guest)[] }, Record<never, never>>;

const closed = always<House>("closed", ({ nodes }) =>
  nodes.door[0]?.open ? violation("the door is open") : undefined,
);
const politeness = always<House>("politeness", ({ network }) =>
  network.ofType("stale").length > 9 ? violation("too much") : undefined,
);

function house(properties: readonly Property<House>[], network: Network = bag({ noop: "leave" })): Checkable<House> {
  const system = actorSystem({ nodes: { door: [door], guest: [guest] }, network });
  return { name: "house", parameters: {}, system, properties, idle: ["door: stale"] } as Checkable<House>;
}

const stepsOf = ({ properties }: CheckResult) => properties.map(({ counterexample }) => counterexample?.steps.length);

test("restores a message that only has an effect later", async () => {
  const full = await check(house([closed]));
  const reduced = await check(house([closed]), { reduce: true });
  expect(stepsOf(full)).toEqual([4]);
  expect(stepsOf(reduced)).toEqual([4]);
  expect(reduced.reduction).toMatchObject({ messages: ["stale"] });
});

test("keeps in-flight messages that a property reads", async () => {
  const { verdict, reduction } = await check(house([politeness], bag()), { reduce: true });
  expect({ verdict, messages: reduction?.messages }).toEqual({ verdict: "held", messages: [] });
});

test("removes no messages from an ordered network", async () => {
  const { verdict, reduction } = await check(house([politeness], fifo()), { reduce: true });
  expect({ verdict, reduction }).toEqual({ verdict: "held", reduction: { messages: [], alike: [], notAlike: [] } });
});

type Report = { readonly type: "report"; readonly count: number };

interface Clerk {
  count: number;
}

/** A node that reports its count and gets one number wrong. */
const clerk = (wrong: number) =>
  defineNode<Clerk, Report>({
    name: "clerk",
    initial: () => ({ count: 0 }),
    on: {},
    actions: {
      count: {
        enabled: ({ count }) => count < 3,
        run(self, { broadcast }) {
          self.count += 1;
          broadcast("office", { type: "report", count: self.count === wrong ? 0 : self.count });
        },
      },
    },
  });

/** A node that only handles messages that it has not received before. */
const office = defineNode<{ known: number }, Report>({
  name: "office",
  initial: () => ({ known: 0 }),
  on: {
    report(self, { count }) {
      if (count > self.known) self.known = count;
    },
  },
});

type Bureau = ActorState<{ clerk: ReturnType<typeof clerk>[]; office: (typeof office)[] }, Record<never, never>>;

const honest = step<Bureau>("reports are honest", (before, after) => {
  const wrong = sentBetween(before.network, after.network, "report").find(
    ({ message }) => message.count !== after.nodes.clerk[0]?.count,
  );
  return wrong && violation(`a report says ${wrong.message.count}`);
});
const positive = always<Bureau>("reports are positive", ({ network }) =>
  network.ofType("report").some(({ message }) => message.count <= 0) ? violation("a report says 0") : undefined,
);

function bureau(wrong: number, property: Property<Bureau>): Checkable<Bureau> {
  const system = actorSystem({ nodes: { clerk: [clerk(wrong)], office: [office] }, network: bag({ noop: "leave" }) });
  const acceptWarnings = { "deferred-message": "the test is about messages that stay in flight" };
  return { name: "bureau", parameters: {}, system, properties: [property], acceptWarnings } as Checkable<Bureau>;
}

test("removes stale messages that a property only reads when they are sent", async () => {
  const { verdict, reduction, distinct } = await check(bureau(9, honest), { reduce: true });
  expect({ verdict, messages: reduction?.messages }).toEqual({ verdict: "held", messages: ["report"] });
  expect(distinct).toBeLessThan((await check(bureau(9, honest))).distinct);
  const { reduction: watched } = await check(bureau(9, positive), { reduce: true });
  expect(watched?.messages).toEqual([]);
});

test.each([honest, positive])("finds a violation in a message that has no effect: $name", async (property) => {
  const full = await check(bureau(3, property));
  expect(stepsOf(full)).toEqual([3]);
  expect(stepsOf(await check(bureau(3, property), { reduce: true }))).toEqual([3]);
});

/** A node that forgets received messages when it crashes, so that they have an effect again. */
const forgetful = defineNode<{ heard: boolean }, Message>({
  name: "forgetful",
  initial: () => ({ heard: false }),
  durable: [],
  on: {
    hello(self) {
      self.heard = true;
    },
  },
});

test("removes a message that only matters after a crash once the crash budget is spent", async () => {
  const system = actorSystem({
    nodes: { door: [forgetful], guest: [guest, guest, guest] },
    network: bag({ noop: "leave" }),
    faults: { restart: 1 },
  });
  const model = { name: "forgetful", parameters: {}, system, properties: [] } as unknown as Checkable<House>;
  const { reduction } = await check(model, { reduce: true });
  expect(reduction?.messages).toEqual(["hello", "stale"]);
});

test("terminates for a node that counts its crashes", async () => {
  const counting = defineNode<{ boots: number }, Message>({
    name: "counting",
    initial: () => ({ boots: 0 }),
    durable: ["boots"],
    restart(self) {
      self.boots += 1;
    },
    on: { stale() {} },
  });
  const system = actorSystem({
    nodes: { door: [counting, counting], guest: [guest] },
    network: bag({ noop: "leave" }),
    faults: { restart: 2 },
  });
  const model = { name: "boots", parameters: {}, system, properties: [] } as unknown as Checkable<House>;
  const { distinct } = await check(model);
  const { reduction } = await check(model, { reduce: true });
  expect(reduction).toMatchObject({ messages: ["hello", "stale"], alike: [["door 0", "door 1"]] });
  expect(distinct).toBe(6);
});

/** Adds a custom fault that turns a stale message into a hello. */
function corrupting(system: System<House>): System<House> {
  const inbox = system.components.findIndex(({ inboxOf }) => inboxOf === "door 0");
  const corrupt: Group = {
    name: "corruption at door 0",
    reads: [inbox],
    expand: ([value]) =>
      (value as Inbox).flatMap((envelope, at) => {
        if (envelope.message.type !== "stale") return [];
        const changed = { ...envelope, message: { type: "hello" } };
        const event = { kind: "lose", node: "door 0", from: envelope.from, message: envelope.message } as const;
        return [{ event, action: "corruption", writes: [[inbox, (value as Inbox).with(at, changed)]], updates: [] }];
      }),
  };
  const groups = [...system.groups, corrupt];
  return { ...system, groups, fresh: (care) => corrupting(system.fresh(care)) };
}

test("a message is not dead if a fault can turn it into another message", async () => {
  const knocker = defineNode<{ readonly here: true }, Message>({
    name: "knocker",
    initial: () => ({ here: true }),
    start: (_, { broadcast }) => broadcast("door", { type: "stale" }),
    on: {},
  });
  const system = actorSystem({ nodes: { door: [door], guest: [knocker] }, network: bag({ noop: "leave" }) });
  const model = { ...house([closed]), system: corrupting(system as unknown as System<House>) };
  expect(stepsOf(await check(model))).toEqual([5]);
  expect(stepsOf(await check(model, { reduce: true }))).toEqual([5]);
});

test("sentBetween rejects an argument that is not a network", async () => {
  const bad = step<Bureau>("bad", (_, after) => {
    sentBetween({} as Bureau["network"], after.network, "report");
    return undefined;
  });
  await expect(check(bureau(9, bad))).rejects.toThrow("sentBetween takes the `network` of two states");
});

test("a message is restored for a property even if an equal one from another sender was kept", async () => {
  const caller = defineNode<object, Message>({
    name: "caller",
    initial: () => ({}),
    start: (_, { send }) => send("porter 0", { type: "hello" }),
    on: {},
  });
  const porter = defineNode<{ open: boolean }, Message>({
    name: "porter",
    initial: () => ({ open: false }),
    on: {
      hello(self, _, { from }) {
        if (from === "caller 1") self.open = true;
      },
    },
  });
  const nodes = { caller: [caller, caller], porter: [porter] };
  const system = actorSystem({ nodes, network: bag({ noop: "leave" }) });
  // It reads the network only after the first step.
  const quiet = always<ActorState<typeof nodes, Record<never, never>>>("quiet", ({ nodes, network }) =>
    nodes.porter[0]?.open && network.ofType("hello").length > 0 ? violation("a hello is in flight") : undefined,
  );
  const result = await check({ name: "porter", parameters: {}, system, properties: [quiet] }, { reduce: true });
  expect(stepsOf(result)).toEqual([1]);
});

test("a reduced search decides `possible` even if a successor has an inbox that it never built", async () => {
  type Call = { readonly type: "call" | "answer"; readonly round: number; readonly count?: number };
  const client = defineNode<{ round: number; isWaiting: boolean }, Call>({
    name: "client",
    initial: () => ({ round: 0, isWaiting: false }),
    actions: {
      call: {
        enabled: ({ round, isWaiting }) => !isWaiting && round < 2,
        run(self, { broadcast }) {
          self.round += 1;
          self.isWaiting = true;
          broadcast("server", { type: "call", round: self.round });
        },
      },
    },
    on: {
      answer(self, { round }) {
        if (round === self.round) self.isWaiting = false;
      },
    },
  });
  const server = defineNode<{ count: number; last: number }, Call>({
    name: "server",
    initial: () => ({ count: 0, last: 0 }),
    on: {
      call(self, { round }, { from, send }) {
        if (round !== self.last) self.count = Math.min(2, self.count + 1);
        self.last = round;
        send(from, { type: "answer", round, count: self.count });
      },
    },
  });
  const nodes = { client: [client], server: [server, server] };
  const unfinished = possible<ActorState<typeof nodes, Record<never, never>>>(
    "unfinished",
    ({ nodes }) => nodes.server[0]?.count !== 2 || nodes.server.some(({ count }) => count === 1),
  );
  const system = actorSystem({ nodes, network: set() });
  const checked = check({ name: "calls", parameters: {}, system, properties: [unfinished] }, { reduce: true });
  // If the successor is not found, a pure model is rejected as impure.
  expect(await checked.then(stepsOf, ({ code }) => code)).toEqual([7]);
});
