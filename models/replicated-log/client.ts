/** A client numbers its requests (S14), sends them to all servers, and again until it has the reply (S16). */
import { type Context, defineNode } from "synod";
import type { Message } from "./messages.ts";

export interface Client {
  sent: number; // of its latest request
  waiting: Map<number, string>; // commands without a reply
}

export interface ClientOptions {
  readonly outstanding: number; // S19: the most requests under way
  readonly commandOf: (client: number, number: number) => string | undefined; // undefined after the last one
}

/** Recorded for the checker only. */
export type Answered = { readonly type: "answered"; readonly number: number; readonly reply: string };

export function client({ outstanding, commandOf }: ClientOptions) {
  function requestMore(self: Client, { index, broadcast }: Context<Message, Answered>): void {
    for (;;) {
      const number = self.sent + 1;
      const command = commandOf(index, number);
      const oldest = Math.min(...self.waiting.keys()); // Infinity if it has all replies
      if (command === undefined || oldest <= number - outstanding) return;
      self.sent = number;
      self.waiting.set(number, command);
      broadcast("server", { type: "request", number, command });
    }
  }

  return defineNode<Client, Message, Answered>({
    name: "client",
    initial: () => ({ sent: 0, waiting: new Map() }),
    // Otherwise it would reuse numbers after a crash.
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
        // Otherwise it would fire for nothing.
        enabled: ({ waiting }) => waiting.size > 0,
        run({ waiting }, { broadcast }) {
          for (const [number, command] of [...waiting].sort(([a], [b]) => a - b))
            broadcast("server", { type: "request", number, command });
        },
      },
    },
  });
}
