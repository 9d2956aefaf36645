/** The flows of parts.full.test.ts. */
import { at, call, type defineCache, type defineLock, type defineQueue, Failure, storeAt } from "synod/services";

export interface Tables {
  prices: { id: number; amount: number };
}

const jobs = at<ReturnType<typeof defineQueue<{ order: number }>>>("queue 0");
const cache = at<ReturnType<typeof defineCache<number>>>("cache 0");
const lock = at<ReturnType<typeof defineLock>>("lock 0");
const db = storeAt<Tables>("db 0");

const charge = (request: object) => call("provider 0", "charge", request);

export async function chargeThenDelete({ isKeyed }: { isKeyed: boolean }) {
  const { id, body } = await jobs.receive();
  await charge({ ...body, ...(isKeyed && { idempotencyKey: `job ${id}` }) });
  await jobs.delete({ id });
}

export async function deleteThenCharge() {
  const { id, body } = await jobs.receive();
  await jobs.delete({ id });
  await charge(body);
}

export async function cacheToken() {
  await cache.set({ key: "a", value: await lock.acquire() });
}

/** Deletes the first job, and counts the deliveries until a second one arrives. */
export async function countDeliveries() {
  await jobs.delete({ id: (await jobs.receive()).id });
  await jobs.send({ body: { order: 8 } });
  for (let deliveries = 1; ; deliveries++) {
    const { id, body } = await jobs.receive();
    if (body.order === 8) return deliveries;
    await jobs.delete({ id });
  }
}

export async function countAfterRefusal() {
  try {
    await charge({ idempotencyKey: "order 7" });
    return "answered";
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure;
    return call("provider 0", "count");
  }
}

const key = "price 0";

export async function readPrice() {
  if ((await cache.get({ key })) !== null) return;
  const [price] = await db.select("prices");
  if (price) await cache.set({ key, value: price.amount });
}

export async function writePrice() {
  await db.update("prices", { set: { amount: 2 } });
  await cache.delete({ key });
}
