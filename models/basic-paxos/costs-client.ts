/**
 * Clients, used to measure latency. Each client sends a request to its proposer, and the learner with the same index
 * replies. In every other respect, proposers and learners behave as they do without clients.
 */
import { defineNode, type Handler, type NodeDefinition } from "synod";
import type { Happening } from "./history.ts";
import type { Learner } from "./learner.ts";
import type { Message, Value } from "./messages.ts";
import type { Proposer } from "./proposer.ts";

export interface Client {
  reply: Value | null;
}

// Clients serve only `synod costs`, which measures the time to the first reply.
export const client = defineNode<Client, Message>({
  name: "client",
  initial: () => ({ reply: null }),
  start: (_, { index, send }) => send(`proposer ${index}`, { type: "request" }),
  on: {
    reply(self, { value }) {
      self.reply ??= value;
    },
  },
});

/** Makes a proposer start when it receives a request rather than spontaneously. */
export function asked(proposer: NodeDefinition<Proposer, Message, Happening>): typeof proposer {
  const begin = proposer.actions?.start;
  return { ...proposer, actions: {}, on: { ...proposer.on, request: (self, _, context) => begin?.run(self, context) } };
}

/** Makes a learner reply to its client as soon as it learns the decision. */
export function answering<L extends Learner>(learner: NodeDefinition<L, Message>): typeof learner {
  const { learn, accepted } = learner.on;
  const thenAnswer =
    <M extends Message>(handler: Handler<L, Message, M>): Handler<L, Message, M> =>
    (self, message, context) => {
      const knew = self.decided !== null;
      handler(self, message, context);
      if (!knew && self.decided !== null)
        context.send(`client ${context.index}`, { type: "reply", value: self.decided as Value });
    };
  return {
    ...learner,
    on: { ...(learn && { learn: thenAnswer(learn) }), ...(accepted && { accepted: thenAnswer(accepted) }) },
  };
}
