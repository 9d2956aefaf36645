/**
 * A client writes its own value and then reads the register. It does not know who leads, so it sends each request to
 * any server that might. A request stays in flight until that server can serve it, which may be never.
 */
import { type Address, defineNode, type Observer } from "synod";
import { type History, invoked, type RegisterCall, type RegisterResult, returned } from "synod/properties";
import type { Message } from "./messages.ts";

export interface Client {
  phase: "writing" | "reading" | "done";
}

type Recorded =
  | { readonly kind: "invoked"; readonly call: RegisterCall }
  | { readonly kind: "returned"; readonly result: RegisterResult };

export const history: Observer<History<RegisterCall, RegisterResult>, Recorded> = {
  initial: {},
  observe: (seen, event, client) =>
    event.kind === "invoked" ? invoked(seen, client, event.call) : returned(seen, client, event.result),
};

/** Returns the value that a client writes. */
export const letterOf = (index: number): string => String.fromCharCode("A".charCodeAt(0) + index);

export function client(servers: readonly Address[]) {
  return defineNode<Client, Message, Recorded>({
    name: "client",
    initial: () => ({ phase: "writing" }),

    start(_, { index, choose, send, record }) {
      const value = letterOf(index);
      record({ kind: "invoked", call: { kind: "write", value } });
      send(choose(servers), { type: "write", value });
    },

    on: {
      written(self, _, { choose, send, record }) {
        self.phase = "reading";
        record({ kind: "returned", result: { kind: "written" } });
        record({ kind: "invoked", call: { kind: "read" } });
        send(choose(servers), { type: "read" });
      },

      value(self, { value }, { record }) {
        self.phase = "done";
        record({ kind: "returned", result: { kind: "read", value } });
      },
    },
  });
}
