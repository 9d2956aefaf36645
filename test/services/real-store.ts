/** Drives PostgreSQL as a store, with one connection per transaction and another to see which ones are blocked. */
import type pg from "pg";
import type { Level, Row, Statement } from "../../services/store/rows.ts";
import { type Answers, ROWS, type Served, TABLES, textOf } from "./interleavings.ts";
import type { Postgres } from "./postgres.ts";

/** Each case uses its own range of ids, which is faster than emptying the table. */
const APART = 100;

const FAILURES: Readonly<Record<string, string>> = {
  40001: "serialization failure",
  "40P01": "deadlock",
  23505: "unique violation",
  "25P02": "transaction has failed",
};

export class RealStore implements Served {
  readonly #clients: readonly pg.Client[];
  readonly #monitor: pg.Client;
  readonly #processes: readonly number[];
  readonly #table: string;
  #base = 0;
  #ended: Record<number, string> = {};
  readonly #pending = new Set<number>();

  private constructor(table: string, clients: readonly pg.Client[], monitor: pg.Client, processes: readonly number[]) {
    this.#table = table;
    this.#clients = clients;
    this.#monitor = monitor;
    this.#processes = processes;
  }

  /** Several stores can share one server concurrently, each with its own table. */
  static async start(postgres: Postgres, table: string): Promise<RealStore> {
    const [monitor, ...clients] = await Promise.all(Array.from({ length: 4 }, () => postgres.connect()));
    for (const name of TABLES)
      await monitor?.query(
        `create table ${table}_${name} (id int primary key, v int, u int unique) with (fillfactor = 50)`,
      );
    const processes = clients.map(async (client) => {
      const { rows } = await client.query<{ pid: number }>("select pg_backend_pid() pid");
      return rows[0]?.pid ?? 0;
    });
    return new RealStore(table, clients, monitor as pg.Client, await Promise.all(processes));
  }

  async begin(levels: readonly Level[]): Promise<void> {
    this.#base += APART;
    const rows = Array.from({ length: ROWS }, (_, row) => `(${this.#base + row}, 0, ${this.#base + row})`);
    for (const name of TABLES) await this.#monitor.query(`insert into ${this.#table}_${name} values ${rows}`);
    await Promise.all(levels.map((level, tx) => this.#clients[tx]?.query(`begin isolation level ${level}`)));
  }

  /** Runs a statement and returns the completed results once all other statements are blocked on a lock. */
  async run(tx: number, statement: Statement): Promise<Answers> {
    this.#pending.add(tx);
    const ended = this.#ask(tx, statement).then((answer) => {
      this.#ended[tx] = answer;
      this.#pending.delete(tx);
    });
    await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, 3))]);
    // The server looks at each process at a different moment, so one look can miss a lock that is changing hands.
    const areBlocked = () => this.#areBlocked([...this.#pending]);
    while (this.#pending.size > 0 && !((await areBlocked()) && (await areBlocked()))) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    const answers = this.#ended;
    this.#ended = {};
    return answers;
  }

  /** Whether all of these transactions are blocked without a deadlock, which the server would have to break. */
  async #areBlocked(all: readonly number[]): Promise<boolean> {
    const { rows } = await this.#monitor.query<{ pid: number; by: number[] }>(
      `select pid, pg_blocking_pids(pid) by from unnest(array[${all.map((tx) => this.#processes[tx])}]) pid`,
    );
    const blockers = new Map(rows.map(({ pid, by }) => [pid, by]));
    const reach = (from: number, seen: Set<number>): Set<number> => {
      for (const next of blockers.get(from) ?? []) if (!seen.has(next)) reach(next, seen.add(next));
      return seen;
    };
    return (
      this.#pending.size === all.length && rows.every(({ pid, by }) => by.length > 0 && !reach(pid, new Set()).has(pid))
    );
  }

  /** Cleans up the transactions that a case has left open. */
  async abandon(): Promise<void> {
    await this.#monitor.query(`select pg_cancel_backend(pid) from unnest(array[${this.#processes}]) pid`);
    await Promise.all(this.#clients.map((client) => client.query("rollback").catch(() => client.query("rollback"))));
    this.#pending.clear();
    this.#ended = {};
  }

  async #ask(tx: number, statement: Statement): Promise<string> {
    const client = this.#clients[tx] as pg.Client;
    try {
      const { command, rows, rowCount } = await client.query<Row>(sqlOf(statement, this.#table, this.#base));
      if (statement.does === "commit" || statement.does === "rollback") return "ended";
      if (command !== "SELECT") return `${rowCount}`;
      const own = (value: unknown) => (value === null ? null : Number(value) - this.#base);
      return textOf(rows.map((row) => ({ ...row, id: own(row.id), u: own(row.u) })));
    } catch (error) {
      const code = (error as { code?: string }).code ?? "";
      if (!(code in FAILURES)) throw error;
      // The server reports a failure before it releases the locks.
      await client.query("");
      return `!${FAILURES[code]}`;
    }
  }
}

/** Rows come back in primary key order as long as the condition mentions the key. */
function sqlOf(statement: Statement, tables: string, base: number): string {
  if (statement.does === "commit" || statement.does === "rollback") return statement.does;
  const table = `${tables}_${statement.table}`;
  const text = (column: string, value: unknown) =>
    value === null ? "null" : `${column === "v" ? value : Number(value) + base}`;
  if (statement.does === "insert") {
    const values = Object.entries(statement.row).map(([column, value]) => text(column, value));
    const { onConflict } = statement;
    return `insert into ${table} (${Object.keys(statement.row)}) values (${values}) ${onConflict ? `on conflict ${onConflict}` : ""}`;
  }
  const conditions = Object.entries(statement.where ?? {}).map(([column, wanted]) =>
    Array.isArray(wanted)
      ? `${column} in (${wanted.map((value) => text(column, value))})`
      : `${column} = ${text(column, wanted)}`,
  );
  const where = [`id between ${base} and ${base + APART - 1}`, ...conditions].join(" and ");
  if (statement.does === "delete") return `delete from ${table} where ${where}`;
  if (statement.does === "select")
    return `select * from ${table} where ${where} order by id ${statement.limit ? `limit ${statement.limit}` : ""} ${statement.lock ?? ""}`;
  const changes = [
    ...Object.entries(statement.set ?? {}).map(([column, value]) => `${column} = ${text(column, value)}`),
    ...Object.entries(statement.add ?? {}).map(([column, more]) => `${column} = ${column} + ${more}`),
  ];
  return `update ${table} set ${changes} where ${where}`;
}
