/** The client of ../paxos/, which here records each answer under its request's number, and nothing else. */
import type { NodeDefinition } from "synod";
import type { Fact } from "synod/properties";
import { type Client, type ClientOptions, client as paxosClient } from "../paxos/client.ts";
import type { Message } from "../paxos/messages.ts";
import { withoutRecords } from "./without-records.ts";

export { type Client, type ClientOptions, clientRules } from "../paxos/client.ts";

/** Recorded for the checker only. */
export type Answered = { readonly type: "answered"; readonly number: number; readonly reply: string };

/** By default, it never runs out of commands. `outstanding` must not be larger than that of the servers. */
export function client(options: Partial<ClientOptions> = {}): NodeDefinition<Client, Message, Answered> {
  const node = paxosClient(options);
  return {
    ...(node as NodeDefinition<Client, Message>),
    // The fields that extensions add do not survive a crash.
    durable: ["sent", "waiting"],
    start: (self, context) => node.start?.(self, withoutRecords(context)),
    on: {
      reply(self, message, context) {
        const record = ({ type }: Fact) => {
          if (type === "answered") context.record({ type, number: message.number, reply: message.reply });
        };
        return node.on.reply?.(self, message, { ...context, record });
      },
    },
  };
}
