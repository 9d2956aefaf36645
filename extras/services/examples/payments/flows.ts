/** The code of the shop: a worker that charges cards, and the handler of the provider's webhooks. */
import { at, type defineQueue, retrying, storeAt } from "synod/services";
import type { provider } from "./provider.ts";
import { type Options, PRICE, type Status, type Tables } from "./shop.ts";

export interface Webhook {
  readonly order: number;
  readonly status: Status;
}

const queue = at<ReturnType<typeof defineQueue<number>>>("queue 0");
const db = storeAt<Tables>("db 0");
const psp = at<typeof provider>("provider 0");

export async function work({ charging }: Options) {
  const { id, body: order } = await queue.receive();
  if (charging === "an intent") {
    const [row] = await db.select("orders", { where: { id: order } });
    let intent = row?.intent ?? null;
    if (intent === null) {
      intent = await psp.prepare({ order, key: `${order}` });
      const isSaved = await db.update("orders", { where: { id: order, intent: null }, set: { intent } });
      if (!isSaved) return; // Another worker won the race. The job will be redelivered.
    }
    await psp.confirm({ intent });
  } else {
    const key = charging === "a key for each order" ? { key: `${order}` } : {};
    await psp.confirm({ intent: await psp.prepare({ order, ...key }) });
  }
  await queue.delete({ id });
}

export async function webhook({ isolation, creditsOnce, goesForward }: Options, { order: id, status }: Webhook) {
  if (status !== "paid") {
    await db.update("orders", { where: { id, ...(goesForward && { status: "new" }) }, set: { status } });
    return;
  }
  await retrying(["serialization failure"], () =>
    db.transaction(isolation, async (tx) => {
      const where = { id, ...(creditsOnce && { status: ["new", "processing"] as const }) };
      const isNew = await tx.update("orders", { where, set: { status } });
      if (!isNew) return;
      const [balance] = await tx.select("balances");
      await tx.update("balances", { set: { amount: (balance?.amount ?? 0) + PRICE } });
    }),
  );
}
