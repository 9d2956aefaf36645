// The functions of the refunds example run twice: checked by Synod, and against PostgreSQL in the reported order.
import { setTimeout as delay } from "node:timers/promises";
import { check } from "synod";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { databaseOn, SCHEMA } from "../../../extras/services/examples/refunds/postgres.ts";
import { NotRefundable, refund, refundOnce } from "../../../extras/services/examples/refunds/service.ts";
import { refunds } from "../../../extras/services/examples/refunds.ts";
import { isInstalled, type Postgres, startPostgres } from "./postgres.ts";

describe.runIf(isInstalled)("the refunds example", () => {
  let server: Postgres;
  /** For each statement of the counterexample, the connection that sends it. */
  let reported: string[];

  beforeAll(async () => {
    server = await startPostgres();
    const { properties } = await check(refunds.configured("check-then-act"));
    const events = properties[0]?.counterexample?.steps.map(({ event }) => event) ?? [];
    reported = events.flatMap((event) =>
      event.kind === "deliver" && event.node === "db 0" ? [`${event.connection}`] : [],
    );
  });
  afterAll(() => server.stop());

  /** Starts a request whose statements, other than BEGIN, wait for `step` until `finish` is called. */
  async function started(handle: typeof refund) {
    const [client, observer] = [await server.connect(), await server.connect()];
    const [{ pid }] = (await client.query("SELECT pg_backend_pid() AS pid")).rows;
    let release: (() => void) | undefined;
    let isFree = false;
    let hasEnded = false;
    const query = async (text: string, values?: unknown[]) => {
      if (text !== "BEGIN" && !isFree) await new Promise<void>((resolve) => (release = resolve));
      return await client.query(text, values);
    };
    const outcome = handle(databaseOn({ query }), 0)
      .then(() => "refunded")
      .catch((error) => (error instanceof NotRefundable ? "refused" : String(error)))
      .finally(() => (hasEnded = true));
    const isBlocked = async () =>
      (await observer.query("SELECT pg_blocking_pids($1) AS pids", [pid])).rows[0].pids.length > 0;
    const atRest = async () => {
      while (release === undefined && !hasEnded && !(await isBlocked())) await delay(2);
    };
    const proceed = () => {
      release?.();
      release = undefined;
    };
    return {
      async step() {
        await atRest();
        proceed();
        await atRest();
      },
      finish() {
        isFree = true;
        proceed();
        return outcome;
      },
    };
  }

  async function resultOf(handle: typeof refund, order: readonly string[]) {
    const admin = await server.connect();
    await admin.query(`DROP TABLE IF EXISTS orders, balances; ${SCHEMA}
      INSERT INTO orders VALUES (0, 10, 'paid'); INSERT INTO balances VALUES (0, 0);`);
    const requests = new Map<string, Awaited<ReturnType<typeof started>>>();
    for (const name of new Set(order)) requests.set(name, await started(handle));
    for (const name of order) await requests.get(name)?.step();
    const outcomes = await Promise.all([...requests.values()].map(({ finish }) => finish()));
    return { outcomes, balance: (await admin.query("SELECT amount FROM balances")).rows[0].amount };
  }

  test("the reported order refunds twice on PostgreSQL, whereas one request after the other does not", async () => {
    expect(await resultOf(refund, reported)).toEqual({ outcomes: ["refunded", "refunded"], balance: 20 });
    const serial = reported.toSorted((one, other) => reported.indexOf(one) - reported.indexOf(other));
    expect(await resultOf(refund, serial)).toEqual({ outcomes: ["refunded", "refused"], balance: 10 });
  });

  test("the fix holds in the model, and refunds once on PostgreSQL in the same order", async () => {
    expect((await check(refunds.configured(""))).verdict).toBe("held");
    expect(await resultOf(refundOnce, reported)).toEqual({ outcomes: ["refunded", "refused"], balance: 10 });
  });
});
