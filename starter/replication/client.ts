/** A client makes one request after another. If it waits too long for leader 0, it retries with leader 1. */
import { type Address, defineNode, type HandlerContext } from "synod";
import type { Fact } from "synod/properties";
import type { Message } from "./messages.js";

export interface Client {
  leader: Address;
  answered: number;
}

const currentId = ({ answered }: Client, client: Address) => `${client}/${answered + 1}`;

function submit(client: Client, { self, send, record }: HandlerContext<Message, Fact>): void {
  const id = currentId(client, self);
  record({ type: "submitted", id });
  send(client.leader, { type: "request", id });
}

export const client = (requests: number) =>
  defineNode<Client, Message, Fact>({
    name: "client",
    initial: () => ({ leader: "leader 0", answered: 0 }),
    start: submit,
    timers: {
      // A timer may fire at any moment, even if the reply is in flight. It does fire if nothing else can happen.
      retry: {
        enabled: ({ leader, answered }) => leader === "leader 0" && answered < requests,
        run(self, context) {
          self.leader = "leader 1";
          submit(self, context);
        },
      },
    },
    on: {
      reply(self, { id, reply }, context) {
        if (id !== currentId(self, context.self)) return;
        context.record({ type: "answered", id, reply });
        self.answered += 1;
        if (self.answered < requests) submit(self, context);
      },
    },
  });
