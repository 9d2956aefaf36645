/**
 * A client writes its own value and then reads the register. It does not know who leads, so it sends each request to
 * any server that might. A request stays in flight until that server can serve it, which may be never.
 */
import { type Address, defineNode } from "synod";
import type { CallEvent, RegisterCall, RegisterResult } from "synod/properties";
import type { Message } from "./messages.ts";

export interface Client {
  phase: "writing" | "reading" | "done";
}

/** Returns the value that a client writes. */
export const letterOf = (index: number): string => String.fromCharCode("A".charCodeAt(0) + index);

export function client(servers: readonly Address[]) {
  return defineNode<Client, Message, CallEvent<RegisterCall, RegisterResult>>({
    name: "client",
    initial: () => ({ phase: "writing" }),

    start(_, { index, choose, send, record }) {
      const value = letterOf(index);
      record({ type: "invoked", id: "write", call: { kind: "write", value } });
      send(choose(servers), { type: "write", value });
    },

    on: {
      written(self, _, { choose, send, record }) {
        self.phase = "reading";
        record({ type: "returned", id: "write", result: { kind: "written" } });
        record({ type: "invoked", id: "read", call: { kind: "read" } });
        send(choose(servers), { type: "read" });
      },

      value(self, { value }, { record }) {
        self.phase = "done";
        record({ type: "returned", id: "read", result: { kind: "read", value } });
      },
    },
  });
}
