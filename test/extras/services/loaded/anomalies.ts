/** The flows of anomalies.full.test.ts. */
import {
  at,
  type Client,
  call,
  type defineLock,
  Failure,
  retrying,
  type Statements,
  scope,
  storeAt,
} from "synod/services";

export interface Tables {
  accounts: { id: number; amount: number };
  events: { id: number };
  jobs: { id: number };
}

type Level = Parameters<Client<Tables>["transaction"]>[0];
type Body = (transaction: Statements<Tables>) => Promise<unknown>;

const db = storeAt<Tables>("db 0");
const lock = at<ReturnType<typeof defineLock>>("lock 0");
const AGAIN = ["serialization failure", "deadlock"];

const retryTransaction = (level: Level, body: Body) => retrying(AGAIN, () => db.transaction(level, body));

export const increment = (level: Level) =>
  retryTransaction(level, async (transaction) => {
    const [account] = await transaction.select("accounts", { where: { id: 0 } });
    await transaction.update("accounts", { where: { id: 0 }, set: { amount: (account?.amount ?? 0) + 1 } });
  });

export const lockAndIncrement = () =>
  db.transaction("read committed", async (transaction) => {
    const [account] = await transaction.select("accounts", { where: { id: 0 }, lock: "for update" });
    await transaction.update("accounts", { where: { id: 0 }, set: { amount: (account?.amount ?? 0) + 1 } });
  });

/** Each client may withdraw 1 from its own account as long as no other client has done so. */
export const withdraw = (level: Level, id: number) =>
  retryTransaction(level, async (transaction) => {
    const all = await transaction.select("accounts");
    if (all.every(({ amount }) => amount === 0))
      await transaction.update("accounts", { where: { id }, add: { amount: -1 } });
  });

/** A rollback does not undo a call to another service, so even a failed transaction has charged the customer. */
export const charge = (level: Level, request: object) =>
  retryTransaction(level, async (transaction) => {
    const [account] = await transaction.select("accounts", { where: { id: 0 } });
    if (account?.amount !== 0) return;
    await call("provider 0", "charge", request);
    await transaction.update("accounts", { where: { id: 0 }, set: { amount: 1 } });
  });

export const handleMessage = (level: Level, { isNoted }: { isNoted: boolean }) =>
  retrying(AGAIN, async () => {
    try {
      await db.transaction(level, async (transaction) => {
        if (isNoted) await transaction.insert("events", { id: 7 });
        await transaction.update("accounts", { where: { id: 0 }, add: { amount: 1 } });
      });
    } catch (failure) {
      if (!(failure instanceof Failure) || failure.message !== "unique violation") throw failure;
    }
  });

async function takeJob(transaction: Statements<Tables>) {
  const [job] = await transaction.select("jobs", { limit: 1, lock: "for update skip locked" });
  if (job) await transaction.delete("jobs", { where: { id: job.id } });
  return job !== undefined;
}

const WORK = { where: { id: 0 }, add: { amount: 1 } };

export async function deleteBeforeWork() {
  if (await db.transaction("read committed", takeJob)) await db.update("accounts", WORK);
}

export const deleteWithWork = () =>
  db.transaction("read committed", async (transaction) => {
    if (await takeJob(transaction)) await transaction.update("accounts", WORK);
  });

export async function writeToken(level: Level, shows: string) {
  const token = await lock.acquire();
  await retryTransaction(level, async (transaction) => {
    const [account] = await transaction.select("accounts", {
      where: { id: 0 },
      ...(shows.includes("locked") && { lock: "for update" }),
    });
    if (shows !== "nothing" && Number(account?.amount) > token) return;
    await transaction.update("accounts", { where: { id: 0 }, set: { amount: token } });
  });
  await lock.release({ token });
}

export async function insertOutsideTransaction(id: number) {
  try {
    await db.transaction("read committed", async (tx) => {
      await tx.update("accounts", { where: { id: 0 }, set: { amount: 7 } });
      await scope(() => db.insert("events", { id }));
      throw new Failure("declined");
    });
  } catch {
    // The transaction has been rolled back.
  }
}

export const updateConcurrently = () =>
  db.transaction("read committed", (tx) =>
    Promise.all([0, 1].map((id) => tx.update("accounts", { where: { id }, set: { amount: 7 } }))),
  );
