/** Calls, and the dedicated connections that transactions use for them. */

import { canonicalText } from "synod";
import { CONNECTION_LOST, copied, Failure } from "../outcome.ts";
import { Awaitable, type Sending } from "./awaitable.ts";
import { ReplayedPromise } from "./promise.ts";
import type { Connection, Run } from "./run.ts";
import type { Stack } from "./stack.ts";

/** The context key of the connection that calls use by default. */
export const DEFAULT_CONNECTION = {};

/** Creates a call, on a dedicated connection if one is given. `origin` is the stack trace of a call made by Synod. */
export function callOf<T>(call: Sending, dedicated?: Connection, origin?: Stack): Awaitable<T> {
  const start = (run: Run, created: Stack | undefined) => {
    const stack = origin ?? created;
    const { to } = call;
    const message = plainCopy(run, call);
    const inherited = run.context.get(DEFAULT_CONNECTION) as Connection | undefined;
    const connection = dedicated ?? (inherited?.to === to ? inherited : undefined);
    if (connection === undefined) return run.promiseOf<T>({ kind: "call", to, message }, stack);
    if (run.connections.get(connection.id) !== connection)
      return { promise: ReplayedPromise.reject<T>(new Failure(CONNECTION_LOST)) };
    return run.promiseOf<T>({ kind: "call", to, message, connection: connection.id }, stack);
  };
  return new Awaitable({ start, call });
}

/** Copies the request, since the code may change it later. Throws SYN012 if it is not plain data. */
function plainCopy(run: Run, { message }: Sending): Sending["message"] {
  try {
    canonicalText(message, { up: null, key: `${run.what}: request ${message.type}`, depth: 0 });
  } catch (thrown) {
    run.abort(thrown);
  }
  return copied(message);
}

/** Runs code with a new connection, which is closed when the code ends. */
export function withConnection<T>(
  run: Run,
  { to, message: hangUp }: Sending,
  body: (connection: Connection) => ReplayedPromise<T>,
): ReplayedPromise<T> {
  const region = run.newRegion();
  const connection = { id: region.id, branch: region.branch, to, hangUp };
  run.connections.set(connection.id, connection);
  return run.inRegion(region, () => body(connection)).finally(() => run.connections.delete(connection.id));
}
