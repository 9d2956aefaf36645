/** The client's side of a transaction: one connection, which ends with a commit or a rollback. */

import type { Address } from "synod";
import { Awaitable, bodyOf } from "../replay/awaitable.ts";
import { callOf, withConnection } from "../replay/connection.ts";
import { refuse } from "../replay/event-loop.ts";
import type { Connection, Run } from "../replay/run.ts";
import type { Stack } from "../replay/stack.ts";
import type { Level } from "./rows.ts";

/** Sends a statement to the store. */
export type Send = <T>(type: string, request: object) => Awaitable<T>;

/** Runs code in a transaction. Every statement carries the isolation level, and the first one also has `begin`. */
export function transactionAt<R>(to: Address, level: Level, body: (send: Send) => PromiseLike<R>): Awaitable<R> {
  const begin = bodyOf(body);
  const transact = (connection: Connection, stack: Stack | undefined) => {
    let phase: "new" | "open" | "ended" = "new";
    const send: Send = (type, request) => {
      if (phase === "ended")
        refuse("uses a transaction that has ended", "Await every statement before the transaction's callback returns.");
      const message = { type, ...request, ...(phase === "new" && { begin: level }), transaction: level };
      phase = "open";
      return callOf({ to, message }, connection);
    };
    const end = (type: string) => {
      phase = "ended";
      return callOf({ to, message: { type } }, connection, stack);
    };
    return begin(send).then(
      (result) => end("commit").then(() => result),
      (failure) => {
        const rethrow = () => {
          throw failure;
        };
        return end("rollback").then(rethrow, rethrow);
      },
    );
  };
  const start = (run: Run, stack: Stack | undefined) => ({
    promise: withConnection(run, { to, message: { type: "rollback" } }, (connection) => transact(connection, stack)),
  });
  return new Awaitable({ start });
}
