/**
 * Account top-ups by card. A worker takes orders from a queue and charges the card, and the payment provider sends
 * webhooks that credit the balance. Every configuration except the first two has a bug seen in real payment services.
 */
import {
  actorSystem,
  always,
  bag,
  choice,
  defineModel,
  eventually,
  flag,
  integer,
  possible,
  sometimes,
  step,
  violation,
} from "synod";
import { defineProcess, defineQueue, defineStore, load } from "synod/services";
import type * as Flows from "./payments/flows.ts";
import { provider } from "./payments/provider.ts";
import { type Options, PRICE, type Tables } from "./payments/shop.ts";

const flows = load<typeof Flows>(new URL("./payments/flows.ts", import.meta.url));

const numbers = ({ orders }: Options) => Array.from({ length: orders }, (_, order) => order);

const jobs = (options: Options) => defineQueue(numbers(options));
const store = (options: Options) =>
  defineStore<Tables>({
    // Statements that pause would triple the number of states. Both correct configurations hold with them too.
    commitsAtOnce: true,
    rows: {
      orders: numbers(options).map((id) => ({ id, status: "new", intent: null })),
      balances: [{ id: 0, amount: 0 }],
    },
  });

const worker = (options: Options) =>
  defineProcess({ name: "worker", durable: [], loops: { work: () => flows.work(options) } });

const api = (options: Options) =>
  defineProcess({ name: "api", flows: { webhook: (_, event: Flows.Webhook) => flows.webhook(options, event) } });

const systemOf = (options: Options, { crashes, doubled, timeouts }: Faults) =>
  actorSystem({
    nodes: {
      db: [store(options)],
      queue: [jobs(options)],
      worker: [worker(options), worker(options)],
      provider: [provider],
      api: [api(options)],
    },
    network: bag(),
    faults: {
      restart: crashes,
      duplication: { times: doubled, messages: ["webhook"] },
      ...(timeouts < ANY && { timeout: timeouts }),
    },
  });

interface Faults {
  readonly crashes: number;
  readonly doubled: number;
  readonly timeouts: number;
}
const ANY = 9;

type Shop = ReturnType<ReturnType<typeof systemOf>["state"]>;
const ordersIn = ({ nodes }: Shop) => Object.values(nodes.db[0]?.tables.orders ?? {});
const balanceIn = ({ nodes }: Shop) => nodes.db[0]?.tables.balances[0]?.amount ?? 0;
const chargesIn = ({ nodes }: Shop) => nodes.provider[0]?.intents.filter(({ isCharged }) => isCharged) ?? [];
const isRight = (shop: Shop) =>
  balanceIn(shop) === PRICE * ordersIn(shop).length && ordersIn(shop).every(({ status }) => status === "paid");

const noDoubleCharge = always<Shop>("no-double-charge", (shop) => {
  const orders = chargesIn(shop).map(({ order }) => order);
  const twice = orders.find((order, place) => orders.indexOf(order) !== place);
  return twice === undefined ? undefined : violation(`order ${twice} is charged twice`);
});

const balanceIsWhatWasPaid = always<Shop>("balance-is-what-was-paid", (shop) => {
  const paid = PRICE * ordersIn(shop).filter(({ status }) => status === "paid").length;
  return balanceIn(shop) === paid ? undefined : violation(`paid ${paid}, but the balance is ${balanceIn(shop)}`);
});

const staysPaid = step<Shop>("paid-stays-paid", (before, after) => {
  const paid = ordersIn(before).filter(({ status }) => status === "paid");
  const changed = paid.find(({ id }) => after.nodes.db[0]?.tables.orders[id]?.status !== "paid");
  return changed && violation(`order ${changed.id} is no longer marked as paid`);
});

const queueCanDrain = possible<Shop>("queue-can-drain", ({ nodes }) =>
  nodes.queue.every(({ visible, taken }) => visible.length + taken.length === 0),
);

export const payments = defineModel({
  name: "payments",
  about: "top-ups by card, with a queue, workers and webhooks",
  parameters: {
    orders: integer({ default: 1, min: 1, max: 4, about: "the number of top-ups" }),
    charging: choice({
      default: "an intent",
      of: ["without a key", "a key for each order", "an intent"],
      about: "how a worker avoids charging a card twice",
    }),
    isolation: choice({
      default: "repeatable read",
      of: ["read committed", "repeatable read"],
      about: "the isolation level of the transaction that credits the balance",
    }),
    creditsOnce: flag({ default: true, about: "whether a webhook credits only unpaid orders" }),
    goesForward: flag({ default: true, about: "whether an order's status can only move forward" }),
    crashes: integer({ default: 1, min: 0, max: 3, about: "the number of worker crashes" }),
    doubled: integer({ default: 1, min: 0, max: 3, about: "the number of duplicated webhooks" }),
    timeouts: integer({ default: ANY, min: 0, max: ANY, about: `visibility timeouts; ${ANY} for any number` }),
  },
  configurations: [
    { name: "", about: "one order, a crash and a duplicated webhook" },
    { name: "two", about: "two orders", set: { orders: 2, crashes: 0, doubled: 0, timeouts: 1 } },
    {
      name: "no-key",
      about: "each attempt charges the card",
      set: { charging: "without a key", crashes: 0 },
      expect: { violates: "no-double-charge" },
    },
    {
      name: "forgotten-key",
      about: "the provider forgets an order's key before the retry arrives",
      set: { charging: "a key for each order", orders: 2, crashes: 0, timeouts: 1 },
      expect: { violates: "no-double-charge" },
    },
    {
      name: "lost-update",
      about: "two transactions read the same balance",
      set: {
        isolation: "read committed",
        charging: "a key for each order",
        orders: 2,
        crashes: 0,
        doubled: 0,
        timeouts: 0,
      },
      expect: { violates: "balance-is-what-was-paid" },
    },
    {
      name: "credited-twice",
      about: "a duplicated webhook credits the balance twice",
      set: { creditsOnce: false, crashes: 0, timeouts: 0 },
      expect: { violates: "balance-is-what-was-paid" },
    },
    {
      name: "out-of-order",
      about: "a late webhook reverts an order's status",
      set: { goesForward: false, crashes: 0, doubled: 0, timeouts: 0 },
      expect: { violates: "paid-stays-paid" },
    },
    {
      name: "lost-job",
      about: "a worker crashes, and the queue has no visibility timeout",
      set: { doubled: 0, timeouts: 0 },
      expect: { violates: "all-is-paid-at-last" },
    },
  ],
  build: ({ crashes, doubled, timeouts, ...options }) => ({
    system: systemOf(options, { crashes, doubled, timeouts }),
    properties: [
      noDoubleCharge,
      balanceIsWhatWasPaid,
      staysPaid,
      eventually("all-is-paid-at-last", isRight, { upTo: ["timeout budget"] }),
      // Once a limited number of timeouts is used up, a job that a worker has abandoned is never redelivered.
      ...(timeouts === ANY ? [queueCanDrain] : []),
      sometimes("all-is-paid", isRight),
    ],
  }),
});
