// The built-in parts other than the store, each with the mistake that it is meant to expose.
import {
  actorSystem,
  always,
  alwaysEventually,
  bag,
  check,
  defineModel,
  eventually,
  type Faults,
  violation,
} from "synod";
import { expect, test } from "vitest";
import {
  at,
  type CacheState,
  defineCache,
  defineHttpService,
  defineLock,
  defineProcess,
  defineQueue,
  defineStore,
  load,
  retrying,
  type StoreState,
} from "../../../extras/services/index.ts";
import type * as Flows from "./loaded/parts.ts";
import type { Tables } from "./loaded/parts.ts";
import { resultsOf } from "./results.ts";

const flows = load<typeof Flows>(new URL("./loaded/parts.ts", import.meta.url));

const queue = defineQueue([{ order: 7 }]);

const providerThat = (how: { readonly keysExpire: boolean }) =>
  defineHttpService({
    name: "provider",
    initial: () => ({ charges: 0 }),
    on: {
      charge(self, _: { order: number }) {
        self.charges += 1;
      },
    },
    ...how,
  });

/** Runs `code` forever in two workers. Returns whether an order is charged at most once, and eventually. */
async function statusesOf(code: () => PromiseLike<unknown>, faults: Faults, keysExpire = false): Promise<string[]> {
  const worker = defineProcess({
    name: "worker",
    loops: { work: code },
    durable: [],
  });
  const system = actorSystem({
    nodes: { queue: [queue], provider: [providerThat({ keysExpire })], worker: [worker, worker] },
    network: bag({ noop: "leave" }),
    faults,
  });
  interface Seen {
    readonly nodes: { readonly provider: readonly { readonly charges: number }[] };
  }
  const chargesIn = ({ nodes }: Seen) => Number(nodes.provider[0]?.charges);
  const properties = [
    always("at most once", (seen: Seen) => (chargesIn(seen) > 1 ? violation("charged twice") : undefined)),
    eventually("at last", (seen: Seen) => chargesIn(seen) > 0),
  ];
  const build = () => ({ system, properties });
  const result = await check(defineModel({ name: "workers", about: "two workers", parameters: {}, build })());
  return result.properties.map(({ status }) => status);
}

const worksFirst = (isKeyed: boolean) => () => flows.chargeThenDelete({ isKeyed });

test("a job that is deleted after the work is redelivered if its worker crashes", async () => {
  expect(await statusesOf(worksFirst(true), { restart: 1 })).toEqual(["held", "held"]);
});

test("a job that is deleted before the work is lost if its worker crashes", async () => {
  expect(await statusesOf(flows.deleteThenCharge, { restart: 1, timeout: 0 })).toEqual(["held", "violated"]);
});

test("a job that outlasts its visibility timeout is delivered twice, even without a crash", async () => {
  expect(await statusesOf(worksFirst(false), { restart: 0 })).toContain("violated");
});

test("parts whose timers never expire do not make a check inconclusive", async () => {
  const lock = defineLock();
  const cache = defineCache<number>();
  const client = defineProcess({ name: "client", once: { main: flows.cacheToken } });
  const nodes = { client: [client], lock: [lock], cache: [cache], queue: [queue] };
  const system = actorSystem({ nodes, network: bag({ noop: "leave" }), faults: { timeout: 0 } });
  expect((await check({ name: "calm", parameters: {}, system, properties: [] })).verdict).toBe("held");
});

test("a request is handled again when its idempotency key has expired", async () => {
  expect(await statusesOf(worksFirst(true), { restart: 0 }, true)).toContain("violated");
});

test.each([
  [0, ["[1]"]],
  [1, ["[1]", "[2]"]],
  [2, ["[1]", "[2]", "[3]"]],
])("a deleted job is delivered again at most as often as survivingCopies allows: %s", async (survivingCopies, all) => {
  expect(await resultsOf({ queue: [defineQueue([{ order: 7 }], { survivingCopies })] }, flows.countDeliveries)).toEqual(
    all,
  );
});

const counting = (more: { keysConflict?: boolean; durable?: string[] } = {}) =>
  defineHttpService({
    name: "provider",
    initial: () => ({ charges: 0 }),
    on: { charge: (self) => ++self.charges, count: (self) => self.charges },
    optional: ["count"],
    ...more,
  });
const counter = at<ReturnType<typeof counting>>("provider 0");
const keyed = () => counter.charge({ idempotencyKey: "order 7" });

test("a request is refused while its key is in use, unless keysConflict is off", async () => {
  const refused = ["[!idempotency key in use,1]", "[1,!idempotency key in use]", "[1,1]"];
  expect(await resultsOf({ provider: [counting()] }, keyed, keyed)).toEqual(refused);
  expect(await resultsOf({ provider: [counting({ keysConflict: false })] }, keyed, keyed)).toEqual(["[1,1]"]);
});

test("the refusal is not stored, so a retry gets the first response", async () => {
  const retries = () => retrying(["idempotency key in use"], keyed);
  expect(await resultsOf({ provider: [counting()] }, retries, retries)).toEqual(["[1,1]"]);
});

test("the refusal does not reveal whether the first request has taken effect", async () => {
  expect(await resultsOf({ provider: [counting()] }, keyed, flows.countAfterRefusal)).toEqual(
    expect.arrayContaining(["[1,0]", "[1,1]"]),
  );
});

test("a paused request does not take effect twice if the service crashes", async () => {
  const provider = counting({ durable: ["charges"] });
  expect(await resultsOf({ provider: [provider] }, keyed)).toEqual(["[!connection lost]", "[1]"]);
});

test("rejects unknown options of a queue and of an HTTP service", () => {
  expect(() => defineQueue([], { copies: 1 } as never)).toThrow('defineQueue has the unknown option "copies"');
  expect(() => defineQueue({ survivingCopies: 1 } as never)).toThrow("is not an array");
  expect(() => defineQueue([], { survivingCopies: true as never })).toThrow("is not a whole number");
  expect(() => counting({ keyExpires: true } as never)).toThrow('has the unknown option "keyExpires"');
});

test.each([
  [0, "violated"],
  [undefined, "held"],
])("a reader can cache a stale value that only expiry removes: timeouts %s, %s", async (timeout, status) => {
  const store = defineStore<Tables>({ rows: { prices: [{ id: 0, amount: 1 }] } });
  const cache = defineCache<number>();
  const reader = defineProcess({ name: "reader", once: { read: flows.readPrice } });
  const writer = defineProcess({ name: "writer", once: { write: flows.writePrice } });
  const system = actorSystem({
    nodes: { db: [store], cache: [cache], reader: [reader], writer: [writer] },
    network: bag({ noop: "leave" }),
    faults: timeout === undefined ? {} : { timeout },
  });
  interface Seen {
    readonly nodes: { readonly db: readonly StoreState<Tables>[]; readonly cache: readonly CacheState<number>[] };
  }
  const isFresh = ({
    nodes: {
      db: [state],
      cache: [held],
    },
  }: Seen) => held?.entries.every(({ value }) => value === state?.tables.prices[0]?.amount) ?? false;
  const build = () => ({ system, properties: [alwaysEventually("fresh", isFresh)] });
  const result = await check(defineModel({ name: "prices", about: "a cache before a store", parameters: {}, build })());
  expect(result.properties[0]?.status).toBe(status);
});
