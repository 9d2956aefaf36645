/**
 * A client numbers its requests (S14), may have several outstanding (S19), and sends again what it has no reply to
 * (S16): a request or its reply may be lost, and only the client notices. It asks all servers, so it need not know
 * which one leads.
 */
import { type Context, defineNode } from "synod";
import type { Message } from "./messages.ts";

export interface Client {
  /** The number of its latest request. */
  sent: number;
  /** The commands that it has no reply to, by the number of the request. */
  waiting: Map<number, string>;
}

export interface ClientOptions {
  /** S19: it sends request n only after it has the replies to all up to n - outstanding. */
  readonly outstanding: number;
  /** The command in a client's request with this number; undefined after the last one. */
  readonly commandOf: (client: number, number: number) => string | undefined;
}

/** Recorded for the checker; the protocol does not use it. */
export type Answered = { readonly type: "answered"; readonly number: number; readonly reply: string };

export function client({ outstanding, commandOf }: ClientOptions) {
  /** Sends new requests as far as `outstanding` allows. */
  function requestMore(self: Client, { index, broadcast }: Context<Message, Answered>): void {
    for (;;) {
      const number = self.sent + 1;
      const command = commandOf(index, number);
      const first = Math.min(...self.waiting.keys()); // Infinity if it has all replies
      if (command === undefined || first <= number - outstanding) return;
      self.sent = number;
      self.waiting.set(number, command);
      broadcast("server", { type: "request", number, command });
    }
  }

  return defineNode<Client, Message, Answered>({
    name: "client",
    initial: () => ({ sent: 0, waiting: new Map() }),
    // Otherwise a client would reuse numbers after a crash, and get old replies to new requests.
    durable: ["sent", "waiting"],
    start: requestMore,
    on: {
      /** S14: a reply is for the request with its number, in whatever order replies come. */
      reply(self, { number, reply }, context) {
        if (!self.waiting.delete(number)) return;
        context.record({ type: "answered", number, reply });
        requestMore(self, context);
      },
    },
    timers: {
      resend: {
        // Otherwise it would also fire when there is nothing to send.
        enabled: ({ waiting }) => waiting.size > 0,
        run({ waiting }, { broadcast }) {
          // Sorted, since nothing may depend on the order of a map.
          for (const [number, command] of [...waiting].sort(([a], [b]) => a - b))
            broadcast("server", { type: "request", number, command });
        },
      },
    },
  });
}
