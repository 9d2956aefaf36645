/** A model of the ticket shop in shop.ts, which has one bug for you to find. Start your own model from this one. */
import { actorSystem, always, bag, defineModel, eventually, integer, sometimes, violation } from "synod";
import { defineProcess, defineQueue, defineStore, load } from "synod/services";
import type { Tables } from "./flows.js";

// `load` takes the place of `import` for a module that has `async` functions.
const flows = load<typeof import("./flows.js")>("./flows.js");

const SEATS = 1;

const store = defineStore<Tables>({
  columns: { concerts: ["id", "left"], tickets: ["id"] },
  rows: { concerts: [{ id: 0, left: SEATS }] },
});
const jobs = defineQueue<{ order: number }>();

/** The API handles several requests at once. */
const api = defineProcess({ name: "api", flows: { buy: flows.buy } });

/** A worker takes one job after another. It may crash, and no field survives that. */
const worker = defineProcess({ name: "worker", durable: [], loops: { work: flows.work } });

const customer = defineProcess({ name: "customer", once: { visit: flows.visit } });

const systemOf = (crashes: number) =>
  actorSystem({
    nodes: { customer: [customer, customer], api: [api], queue: [jobs], worker: [worker, worker], db: [store] },
    network: bag(),
    // Timers need no budget: the queue's visibility timeout, and any timer in your code, may fire at any point.
    faults: { restart: crashes },
  });

type Service = ReturnType<ReturnType<typeof systemOf>["state"]>;

const ticketsIn = ({ nodes }: Service) => Object.values(nodes.db[0]?.tables.tickets ?? {});

const aSeatForEach = always<Service>("a-seat-for-each-ticket", (service) => {
  const sold = ticketsIn(service).length;
  return sold > SEATS ? violation(`${sold} tickets are sold for ${SEATS} seat`) : undefined;
});

const isSoldOut = (service: Service) => ticketsIn(service).length === SEATS;

export const tickets = defineModel({
  name: "tickets",
  about: "two customers want the last ticket",
  parameters: { crashes: integer({ default: 0, min: 0, max: 2, about: "the number of worker crashes" }) },
  build: ({ crashes }) => ({
    system: systemOf(crashes),
    properties: [aSeatForEach, eventually<Service>("sold-out-at-last", isSoldOut), sometimes("sold-out", isSoldOut)],
  }),
});
