/** Connects the shop's code to the other processes of the model, through small stand-ins for its dependencies. */
import { at, call, type defineQueue, type Statements, storeAt } from "synod/services";
import * as shop from "./shop.js";

export interface Tables {
  readonly concerts: { readonly id: number; readonly left: number };
  /** A ticket's id is its order number. */
  readonly tickets: { readonly id: number };
}

// Typed clients for the other processes. Each call is one step of the search.
const store = storeAt<Tables>("db 0");
const jobs = at<ReturnType<typeof defineQueue<{ order: number }>>>("queue 0");

const queue: shop.Queue = {
  send: (body) => jobs.send({ body }),
  receive: () => jobs.receive(),
  delete: (id) => jobs.delete({ id }),
};

const seatsIn = (sql: Statements<Tables>): shop.Seats => ({
  async countLeft(options) {
    const [concert] = await sql.select("concerts", options?.lock ? { lock: "for update" } : {});
    return concert?.left ?? 0;
  },
  async setLeft(left) {
    await sql.update("concerts", { set: { left } });
  },
  async addTicket(order) {
    await sql.insert("tickets", { id: order });
  },
});

const db: shop.Database = {
  ...seatsIn(store),
  transaction: (run) => store.transaction("read committed", (tx) => run(seatsIn(tx))),
};

// A flow's first argument describes its process, and its second is the request.
export const buy = (_: unknown, { order }: { order: number }) => shop.buy(queue, order);

export const work = () => shop.work(queue, db);

export async function visit({ index }: { index: number }) {
  await call("api 0", "buy", { order: index });
}
