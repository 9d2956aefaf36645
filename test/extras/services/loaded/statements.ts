/** The flows of statements.full.test.ts. */
import { storeAt } from "synod/services";

export interface Tables {
  jobs: { id: number; rank: number | null; owner?: string };
  users: { id: number; email: string; version: number };
}

export type UserFilter = { id: number } | { email: string } | { version: number };

const db = storeAt<Tables>("db 0");

export const claimJob = (lock: "for update" | "for update skip locked") =>
  db.transaction("read committed", async (tx) => {
    const [job] = await tx.select("jobs", { where: { owner: null }, orderBy: ["rank", "id"], limit: 1, lock });
    if (job) await tx.update("jobs", { where: { id: job.id }, set: { owner: "me" } });
    return job?.id;
  });

export async function saveVersion(version: number) {
  const onConflict = { set: { version }, where: { version: { "<": version } } };
  const count = await db.insert("users", { id: 0, email: "a", version }, { onConflict });
  return [count, (await db.select("users"))[0]?.version];
}

export async function collectResults() {
  const count = await db.update("jobs", { where: { id: 0 }, set: { rank: 5 } });
  const some = await db.delete("jobs", { where: { id: 0 }, returning: ["rank"] });
  const whole = await db.insert("jobs", { id: 9, rank: 0 }, { returning: true });
  return [count, some, whole] as const;
}

export const registerUser = (id: number, where?: UserFilter) =>
  db.transaction("serializable", async (tx) => {
    if (where && (await tx.select("users", { where })).length > 0) return 0;
    return tx.insert("users", { id, email: "a", version: 0 });
  });

export const joinJob = () =>
  db.transaction("serializable", async (tx) => {
    const isNew = await tx.insert("jobs", { id: 0, rank: 0 }, { onConflict: "do nothing" });
    return isNew ? "no job" : tx.insert("users", { id: 0, email: "a", version: 0 });
  });

export const removeUnusedJob = () =>
  db.transaction("serializable", async (tx) =>
    (await tx.select("users")).length > 0 ? "kept" : tx.delete("jobs", { where: { id: 0 } }),
  );

export const appendJob = (id: number) =>
  db.transaction("serializable", async (tx) => {
    const [last] = await tx.select("jobs", { orderBy: "id desc", limit: 1 });
    await tx.insert("jobs", { id, rank: 0 });
    return last?.id;
  });
