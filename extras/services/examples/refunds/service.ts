/** Refunds an order to the customer's balance. This code runs unchanged under Synod and against PostgreSQL. */

export interface Order {
  readonly id: number;
  readonly price: number;
  readonly status: "paid" | "refunded";
}

export interface Repository {
  findOrder(id: number): Promise<Order | undefined>;
  markRefunded(id: number): Promise<void>;
  /** Returns the order if this call has changed it. */
  markRefundedIfPaid(id: number): Promise<Order | undefined>;
  credit(amount: number): Promise<void>;
}

export interface Database {
  transaction(run: (repository: Repository) => Promise<void>): Promise<void>;
}

export class NotRefundable extends Error {}

/** The bug: a read committed transaction does not stop another request from reading the same status. */
export async function refund(db: Database, id: number): Promise<void> {
  await db.transaction(async (repository) => {
    const order = await repository.findOrder(id);
    if (order?.status !== "paid") throw new NotRefundable("not refundable");
    await repository.markRefunded(id);
    await repository.credit(order.price);
  });
}

/** The fix: one statement checks and changes the status. */
export async function refundOnce(db: Database, id: number): Promise<void> {
  await db.transaction(async (repository) => {
    const order = await repository.markRefundedIfPaid(id);
    if (order === undefined) throw new NotRefundable("not refundable");
    await repository.credit(order.price);
  });
}
