/** The service's database in production. flows.ts has the stand-in that takes its place in the model. */
import type { Database, Order, Repository } from "./service.ts";

/** One connection, such as a client of the `pg` package. */
export interface Connection {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
}

export const SCHEMA = `
  CREATE TABLE orders (id integer PRIMARY KEY, price integer NOT NULL, status text NOT NULL);
  CREATE TABLE balances (id integer PRIMARY KEY, amount integer NOT NULL);`;

export function databaseOn(connection: Connection): Database {
  const first = async (text: string, value: number) => (await connection.query(text, [value])).rows[0] as Order;
  const repository: Repository = {
    findOrder: (id) => first("SELECT * FROM orders WHERE id = $1", id),
    async markRefunded(id) {
      await connection.query("UPDATE orders SET status = 'refunded' WHERE id = $1", [id]);
    },
    markRefundedIfPaid: (id) =>
      first("UPDATE orders SET status = 'refunded' WHERE id = $1 AND status = 'paid' RETURNING *", id),
    async credit(amount) {
      await connection.query("UPDATE balances SET amount = amount + $1", [amount]);
    },
  };
  return {
    async transaction(run) {
      await connection.query("BEGIN");
      try {
        await run(repository);
      } catch (error) {
        await connection.query("ROLLBACK");
        throw error;
      }
      await connection.query("COMMIT");
    },
  };
}
