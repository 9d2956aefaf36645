/**
 * A client of register Paxos. It writes its own value through one server and then reads the register from the next
 * server. Its calls and results are recorded in the history. It waits for each answer before sending the next request,
 * so the history has at most one outstanding operation per client.
 */
import { defineNode } from "synod";
import type { CallEvent, RegisterCall, RegisterResult } from "synod/properties";
import type { Message } from "./messages.ts";

export interface Client {
  /** The outstanding request, or null when the client is done. */
  readonly awaiting: number | null;
}

const PUT = 1;
const GET = 2;

export function client(servers: number) {
  return defineNode<Client, Message, CallEvent<RegisterCall, RegisterResult>>({
    name: "client",

    initial: () => ({ awaiting: PUT }),

    start(_, { index, send, record }) {
      const value = String.fromCharCode("A".charCodeAt(0) + index);
      record({ type: "invoked", id: PUT, call: { kind: "write", value } });
      send(`server ${index % servers}`, { type: "put", request: PUT, value });
    },

    on: {
      putOk(me, { request }, { index, send, record }) {
        if (me.awaiting !== request) return;
        me.awaiting = GET;
        record({ type: "returned", id: PUT, result: { kind: "written" } });
        record({ type: "invoked", id: GET, call: { kind: "read" } });
        send(`server ${(index + 1) % servers}`, { type: "get", request: GET });
      },

      getOk(me, { request, value }, { record }) {
        if (me.awaiting !== request) return;
        me.awaiting = null;
        // Otherwise reads would never be checked.
        record({ type: "returned", id: GET, result: { kind: "read", value } });
      },
    },
  });
}
