/** A client numbers its requests, broadcasts each one to all servers, and resends it until the reply arrives. */
import { type Context, defineNode } from "synod";
import { acknowledgedBy, type Message } from "./messages.ts";

export interface Client {
  sent: number; // the number of its latest request
  waiting: Map<number, string>; // outstanding commands, by request number
}

export interface ClientOptions {
  readonly outstanding: number;
  readonly commandOf: (client: number, number: number) => string | undefined; // undefined after the last one
}

/** Recorded for the checker only. */
export type Answered = { readonly type: "answered"; readonly number: number; readonly reply: string };

export function client({ outstanding, commandOf }: ClientOptions) {
  function requestMore(self: Client, { index, broadcast }: Context<Message, Answered>): void {
    for (;;) {
      const number = self.sent + 1;
      const command = commandOf(index, number);
      const oldest = Math.min(...self.waiting.keys()); // Infinity if nothing is outstanding
      if (command === undefined || oldest <= acknowledgedBy(number, outstanding)) return;
      self.sent = number;
      self.waiting.set(number, command);
      broadcast("server", { type: "request", number, command });
    }
  }

  return defineNode<Client, Message, Answered>({
    name: "client",
    initial: () => ({ sent: 0, waiting: new Map() }),
    // These fields survive a crash. Without `sent`, the client would reuse request numbers.
    durable: ["sent", "waiting"],
    start: requestMore,
    on: {
      reply(self, { number, reply }, context) {
        if (!self.waiting.delete(number)) return;
        context.record({ type: "answered", number, reply });
        requestMore(self, context);
      },
    },
    timers: {
      resend: {
        enabled: ({ waiting }) => waiting.size > 0,
        run({ waiting }, { broadcast }) {
          for (const [number, command] of [...waiting].sort(([a], [b]) => a - b))
            broadcast("server", { type: "request", number, command });
        },
      },
    },
  });
}
