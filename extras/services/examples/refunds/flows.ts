/** The service's flows, with a stand-in for the SQL in postgres.ts. */
import { call, type Statements, storeAt } from "synod/services";
import * as service from "./service.ts";

export interface Tables {
  readonly orders: service.Order;
  readonly balances: { readonly id: number; readonly amount: number };
}

const repositoryIn = (tx: Statements<Tables>): service.Repository => ({
  async findOrder(id) {
    const [order] = await tx.select("orders", { where: { id } });
    return order;
  },
  async markRefunded(id) {
    await tx.update("orders", { where: { id }, set: { status: "refunded" } });
  },
  async markRefundedIfPaid(id) {
    const where = { id, status: "paid" } as const;
    const [order] = await tx.update("orders", { where, set: { status: "refunded" }, returning: true });
    return order;
  },
  async credit(amount) {
    await tx.update("balances", { add: { amount } });
  },
});

const db: service.Database = {
  transaction: (run) => storeAt<Tables>("db 0").transaction("read committed", (tx) => run(repositoryIn(tx))),
};

export const refund = (_: unknown, { id }: { id: number }) => service.refund(db, id);

export const refundOnce = (_: unknown, { id }: { id: number }) => service.refundOnce(db, id);

export async function click() {
  try {
    await call("api 0", "refund", { id: 0 });
  } catch {
    // The customer sees an error message.
  }
}
