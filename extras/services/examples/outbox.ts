/**
 * A service saves an order in a database and publishes a message about it to a queue. No transaction spans both, so a
 * crash in between loses the message. The outbox pattern fixes this by saving the message together with the order and
 * publishing it from the database.
 */
import { actorSystem, bag, defineModel, flag, leadsTo, sometimes } from "synod";
import { at, defineProcess, defineQueue, defineStore, Failure, storeAt } from "synod/services";

interface Tables {
  readonly orders: { readonly id: number };
  readonly outbox: { readonly id: number };
  readonly shipments: { readonly id: number };
}

const jobs = defineQueue<number>();
const db = storeAt<Tables>("db 0");
const queue = at<typeof jobs>("queue 0");
const shop = at<ReturnType<typeof api>>("api 0");

const api = (hasOutbox: boolean) =>
  defineProcess({
    name: "api",
    durable: [],
    flows: {
      *order(_, { id }: { id: number }) {
        if (!hasOutbox) {
          yield* db.insert("orders", { id });
          yield* queue.send({ body: id });
          return;
        }
        yield* db.transaction("read committed", function* (tx) {
          yield* tx.insert("orders", { id });
          yield* tx.insert("outbox", { id });
        });
      },
    },
  });

/** Publishes the messages in the outbox. If the relay crashes before the delete, it publishes a message again. */
const relay = defineProcess({
  name: "relay",
  durable: [],
  loops: {
    *send() {
      const [message] = yield* db.select("outbox", { limit: 1 });
      if (!message) return;
      yield* queue.send({ body: message.id });
      yield* db.delete("outbox", { where: { id: message.id } });
    },
  },
});

const worker = defineProcess({
  name: "worker",
  loops: {
    *ship() {
      const { id, body } = yield* queue.receive();
      try {
        yield* db.insert("shipments", { id: body });
      } catch (failure) {
        // The message was delivered twice.
        if (!(failure instanceof Failure && failure.message === "unique violation")) throw failure;
      }
      yield* queue.delete({ id });
    },
  },
});

const customer = defineProcess({
  name: "customer",
  once: {
    *order() {
      try {
        yield* shop.order({ id: 0 });
      } catch (failure) {
        // The connection was lost, so the order may or may not have been placed.
        if (!(failure instanceof Failure)) throw failure;
      }
    },
  },
});

const systemOf = (hasOutbox: boolean) =>
  actorSystem({
    nodes: {
      customer: [customer],
      api: [api(hasOutbox)],
      relay: hasOutbox ? [relay] : [],
      worker: [worker],
      queue: [jobs],
      db: [defineStore<Tables>()],
    },
    network: bag({ noop: "leave" }),
    faults: { restart: 1, timeout: 1 },
  });

type Shop = ReturnType<ReturnType<typeof systemOf>["state"]>;
const has = (table: keyof Tables) => (shop: Shop) => shop.nodes.db[0]?.tables[table]?.[0] !== undefined;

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
