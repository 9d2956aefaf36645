/** The code of a ticket shop, as it would be deployed. It gets its dependencies as arguments. */

export interface Queue {
  send(body: { order: number }): Promise<void>;
  receive(): Promise<{ id: number; body: { order: number } }>;
  delete(id: number): Promise<void>;
}

export interface Seats {
  /** With `lock`, nobody else can change the number until the transaction ends. */
  countLeft(options?: { lock: boolean }): Promise<number>;
  setLeft(left: number): Promise<void>;
  addTicket(order: number): Promise<void>;
}

export interface Database extends Seats {
  transaction<T>(run: (tx: Seats) => Promise<T>): Promise<T>;
}

/** Handles the request to buy a ticket. */
export async function buy(queue: Queue, order: number): Promise<string> {
  await queue.send({ order });
  return "thank you";
}

/** Takes an order from the queue, and sells a ticket if a seat is left. */
export async function work(queue: Queue, db: Database): Promise<void> {
  const { id, body } = await queue.receive();
  const left = await db.countLeft();
  if (left > 0) {
    await db.setLeft(left - 1);
    await db.addTicket(body.order);
  }
  await queue.delete(id);
}
