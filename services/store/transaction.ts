/** The client's side of a transaction: one connection, which ends with a commit or a rollback. */
import type { Address } from "synod";
import { type Awaitable, call, connected, type Waiting } from "../flows.ts";
import type { Level } from "./rows.ts";

/** Sends a statement to the store. */
export type Send = <T>(type: string, request: object) => Awaitable<T>;

/** Runs code in a transaction. Every statement carries the isolation level, and the first one also has `begin`. */
export function transactionAt<R>(to: Address, level: Level, body: (send: Send) => Waiting<R>): Awaitable<R> {
  return connected(call(to, "rollback"), function* () {
    let result: R;
    // Consumed by the first statement.
    const begin = [{ begin: level }];
    try {
      result = yield* body((type, request) => call(to, type, { ...request, ...begin.pop(), transaction: level }));
    } catch (failure) {
      yield* call(to, "rollback");
      throw failure;
    }
    yield* call(to, "commit");
    return result;
  });
}
