/** The code of the shop: its API, the relay that empties the outbox, and the worker that ships orders. */
import { at, call, type defineQueue, Failure, storeAt } from "synod/services";

export interface Tables {
  readonly orders: { readonly id: number };
  readonly outbox: { readonly id: number };
  readonly shipments: { readonly id: number };
}

const db = storeAt<Tables>("db 0");
const queue = at<ReturnType<typeof defineQueue<number>>>("queue 0");

export async function orderAndPublish(_: unknown, { id }: { id: number }) {
  await db.insert("orders", { id });
  await queue.send({ body: id });
}

export async function orderWithOutbox(_: unknown, { id }: { id: number }) {
  await db.transaction("read committed", async (tx) => {
    await tx.insert("orders", { id });
    await tx.insert("outbox", { id });
  });
}

/** Publishes a message from the outbox. If the relay crashes before the delete, it publishes the message again. */
export async function relay() {
  const [message] = await db.select("outbox", { limit: 1 });
  if (!message) return;
  await queue.send({ body: message.id });
  await db.delete("outbox", { where: { id: message.id } });
}

export async function ship() {
  const { id, body } = await queue.receive();
  try {
    await db.insert("shipments", { id: body });
  } catch (failure) {
    // The message was delivered twice.
    if (!(failure instanceof Failure && failure.message === "unique violation")) throw failure;
  }
  await queue.delete({ id });
}

export async function placeOrder() {
  try {
    await call("api 0", "order", { id: 0 });
  } catch (failure) {
    // The connection was lost, so the order may or may not have been placed.
    if (!(failure instanceof Failure)) throw failure;
  }
}
