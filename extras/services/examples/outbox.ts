/**
 * A service saves an order in a database and publishes a message about it to a queue. No transaction spans both, so a
 * crash in between loses the message. The outbox pattern fixes this by saving the message together with the order and
 * publishing it from the database.
 */
import { actorSystem, bag, defineModel, flag, leadsTo, sometimes } from "synod";
import { defineProcess, defineQueue, defineStore, load } from "synod/services";
import type * as Flows from "./outbox/flows.ts";

const flows = load<typeof Flows>(new URL("./outbox/flows.ts", import.meta.url));

const api = (hasOutbox: boolean) =>
  defineProcess({
    name: "api",
    durable: [],
    flows: { order: hasOutbox ? flows.orderWithOutbox : flows.orderAndPublish },
  });
const relay = defineProcess({ name: "relay", durable: [], loops: { send: flows.relay } });
const worker = defineProcess({ name: "worker", loops: { ship: flows.ship } });
const customer = defineProcess({ name: "customer", once: { order: flows.placeOrder } });

const systemOf = (hasOutbox: boolean) =>
  actorSystem({
    nodes: {
      customer: [customer],
      api: [api(hasOutbox)],
      relay: hasOutbox ? [relay] : [],
      worker: [worker],
      queue: [defineQueue<number>()],
      db: [defineStore<Flows.Tables>()],
    },
    network: bag(),
    faults: { restart: 1, timeout: 1 },
  });

type Shop = ReturnType<ReturnType<typeof systemOf>["state"]>;
const has = (table: keyof Flows.Tables) => (shop: Shop) => shop.nodes.db[0]?.tables[table]?.[0] !== undefined;

export const outbox = defineModel({
  name: "outbox",
  about: "saving an order and publishing a message about it",
  parameters: { hasOutbox: flag({ default: true, about: "whether the message is saved with the order" }) },
  configurations: [
    { name: "", about: "with an outbox" },
    {
      name: "two-writes",
      about: "the order and the message are written separately",
      set: { hasOutbox: false },
      expect: { violates: "orders-are-shipped" },
    },
  ],
  build: ({ hasOutbox }) => ({
    system: systemOf(hasOutbox),
    properties: [
      leadsTo("orders-are-shipped", has("orders"), has("shipments"), { upTo: ["timeout budget"] }),
      sometimes("shipped", has("shipments")),
    ],
  }),
});
