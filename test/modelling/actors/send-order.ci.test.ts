// A step may send to one receiver in the order of an `unordered` Map, unless something can tell that order.
import {
  type Address,
  actorSystem,
  always,
  bag,
  type Checkable,
  check,
  defineNode,
  defineObjectNode,
  fifo,
  type Network,
  recovers,
  set,
  simulate,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import type { Loose } from "../../search/analysis/tally.ts";
import { modelOf } from "../../support/model-of.ts";

type Outbox = { pending: Map<string, boolean>; got: string[] };
type Resend = (keys: string[], context: Loose) => void;

const sendingTo =
  (to: Address): Resend =>
  (keys, { send }) => {
    for (const key of keys) send(to, { type: "item", key });
  };

function handlersWith(resend: Resend) {
  return {
    name: "outbox",
    on: {
      put: ({ pending }: Outbox, { key }: Loose) => void pending.set(key, true),
      item(self: Outbox, { key }: Loose) {
        self.got = [key];
      },
    },
    optional: ["item"],
    timers: { resend: { run: ({ pending }: Outbox, context: Loose) => resend([...pending.keys()], context) } },
  };
}

const empty = (): Outbox => ({ pending: new Map(), got: [] });
const plain = (resend = sendingTo("sink 0"), more: Loose = {}) =>
  defineNode<Outbox, Loose>({ ...handlersWith(resend), initial: empty, ...more });
const object = (resend = sendingTo("sink 0")) =>
  defineObjectNode<Outbox, Outbox, Loose>({ ...handlersWith(resend), create: empty, view: (each) => ({ ...each }) });

/** Two users, so that their keys arrive in either order even on a FIFO network. */
const user = defineNode<object, Loose>({
  name: "user",
  initial: () => ({}),
  start: (_, { send, index }) => send("outbox 0", { type: "put", key: `key ${index}` }),
  on: {},
});
const sink = defineNode<{ got: Set<string> }, Loose>({
  name: "sink",
  initial: () => ({ got: new Set() }),
  on: { item: ({ got }, { key }) => void got.add(key) },
});

const atMost = (most: number) =>
  always<Loose>("few", ({ nodes }) => (nodes.sink[0].got.size > most ? violation("too many") : undefined));

const BAG = bag({ noop: "consume" });

function modelWith(outbox: Loose, more: Loose = {}, property = atMost(2)): Checkable {
  const nodes = { user: [user, user], outbox: [outbox], sink: [sink] };
  return modelOf<Loose>(
    actorSystem({ nodes, network: BAG, faults: { timeout: 1 }, unordered: ["pending"], ...more }),
    property,
  );
}

const METHODS: [string, (model: Checkable) => Promise<{ verdict: string }>][] = [
  ["the explicit search", (model) => check(model, { engine: "explicit" })],
  ["diagrams", (model) => check(model, { engine: "diagrams" })],
  ["a reduction", (model) => check(model, { reduce: true })],
  ...["paced", "uniform", "guided", "in-place"].map((strategy): (typeof METHODS)[number] => [
    `${strategy} runs`,
    (model) => simulate(model, { seed: 1, runs: 40, depth: 30, strategy }),
  ]),
];

/** A function of its own might bound the inboxes, so that the first message wins. */
const custom: Network = { ...BAG, with: (inbox, sent) => BAG.with(inbox, sent) };

const lastSent = (of?: Address) => ({
  last: {
    initial: "",
    observe: () => undefined,
    observeMessage: (last: string, { kind, message }: Loose) => (kind === "sent" ? message.key : last),
    ...(of && { of }),
  },
});

describe.each([
  ["a plain node", plain, "SYN013"],
  ["an object node", object, "SYN042"],
])("%s", (_, outbox, code) => {
  test.each(METHODS)("may send in any order on a bag or a set, with %s", async (_, examine) => {
    for (const network of [BAG, bag({ noop: "leave" }), set()]) {
      expect((await examine(modelWith(outbox(), { network }))).verdict).toMatch(/^(held|no-failure)$/);
      expect((await examine(modelWith(outbox(), { network }, atMost(1)))).verdict).toBe("violated");
    }
  });

  test("may send in any order if only another node's messages are observed", async () => {
    const checking = check(modelWith(outbox(), { observers: lastSent("user 0") }));
    expect(await checking.then(({ verdict }) => verdict, String)).toBe("held");
  });

  test("may send in any order in a fault-free run", async () => {
    const goal = recovers<Loose>("all-arrive", ({ nodes }) => nodes.sink[0].got.size === 2);
    expect((await check(modelWith(outbox(), {}, goal as Loose))).verdict).toBe("held");
  });

  test.each([
    ["a FIFO network", { network: fifo() }],
    ["a custom network", { network: custom }],
    ["an observer of all messages", { observers: lastSent() }],
    ["an observer of its messages", { observers: lastSent("outbox 0") }],
  ])("must not depend on the order with %s", async (_, more) => {
    await expect(check(modelWith(outbox(), more))).rejects.toMatchObject({ code });
  });

  test("must send the same messages as often in every order", async () => {
    const repeatsFirst: Resend = (keys, context) => sendingTo("sink 0")([...keys, ...keys.slice(0, 1)], context);
    await expect(check(modelWith(outbox(repeatsFirst)))).rejects.toMatchObject({ code });
  });

  test("must not depend on the order of the messages that it handles at once", async () => {
    const node = outbox(sendingTo("outbox 0"));
    await expect(check(modelWith({ ...node, toSelf: "at once" }))).rejects.toMatchObject({ code });
    await expect(check(modelWith(node))).resolves.toMatchObject({ properties: [{ status: "held" }] });
  });
});

test("a crash in sync() can tell which messages were sent before it, but not in which order", async () => {
  const disk = { durable: ["pending"], unsynced: "prefix" };
  const faults = { timeout: 1, restart: 1 };
  const syncsAfterAll: Resend = (keys, context) => {
    sendingTo("sink 0")(keys, context);
    context.sync();
  };
  const syncsAfterEach: Resend = (keys, context) => {
    for (const key of keys) syncsAfterAll([key], context);
  };
  for (const [, examine] of METHODS)
    expect((await examine(modelWith(plain(syncsAfterAll, disk), { faults }))).verdict).toMatch(/^(held|no-failure)$/);
  await expect(check(modelWith(plain(syncsAfterEach, disk), { faults }))).rejects.toMatchObject({ code: "SYN013" });
});

test("messages that are sent together have the same deadline in any order", async () => {
  const resend = { ...handlersWith(sendingTo("sink 0")).timers.resend, after: 3 };
  const model = modelWith(plain(undefined, { timers: { resend } }), { faults: {}, time: { delay: 2 } });
  expect((await check(model)).verdict).toBe("held");
  expect((await simulate(model, { seed: 1, runs: 20, depth: 30 })).verdict).toBe("no-failure");
});
