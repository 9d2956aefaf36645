/**
 * A separate bound on the retries of a client. All timers share one budget, so a timeout for a retry could also be
 * spent on one more election, which multiplies the states.
 */
import { extendNode, type NodeExtension } from "synod";
import type { Message } from "../../paxos/messages.ts";
import type { Answered, Client, client } from "../client.ts";

export interface Retrying {
  retries: number;
}

type ClientNode = ReturnType<typeof client>;

/** Lets the `resend` timer of a client also fire `times` times outside the timeout budget. */
export function withRetries(plain: ClientNode, times: number): ClientNode {
  const resend = plain.timers?.resend;
  if (times === 0 || resend === undefined) return plain;
  const retrying: NodeExtension<Client, Retrying, Message, Answered> = {
    initial: () => ({ retries: 0 }),
    // A client without this list never crashes. With a list of one field, it would lose all the others.
    ...(plain.durable && { durable: ["retries"] }),
    actions: {
      retry: {
        enabled: (self, index) => self.retries < times && resend.enabled?.(self, index) !== false,
        run(self, context) {
          self.retries += 1;
          resend.run(self, context);
        },
      },
    },
  };
  // The other layers do not depend on the added field.
  return extendNode(plain, retrying) as unknown as ClientNode;
}
