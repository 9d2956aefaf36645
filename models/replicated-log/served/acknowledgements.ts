/**
 * Piggybacked acknowledgements. Each request carries the number up to which its client has received all replies, so
 * servers can evict those replies immediately instead of `outstanding` requests later. The number is replicated through
 * the log, so every server evicts the same replies.
 */
import type { NodeDefinition } from "synod";
import type { Message, Request } from "../../paxos/messages.ts";
import { onRequest, type Rules, type Server, type ServerOptions, soundRules, type Voted } from "../server.ts";

interface Acknowledging {
  readonly acknowledged?: number | undefined;
}

type ServerNode = NodeDefinition<Server, Message, Voted>;

/** Makes a server propose each request with its acknowledgement. Apply this first, because it replaces the handler. */
export const withAcknowledgements = (node: ServerNode, options: ServerOptions): ServerNode => ({
  ...node,
  on: {
    ...node.on,
    request(self, { number, command, acknowledged }: Omit<Request, "client"> & Acknowledging, context) {
      const request = { client: context.from, number, command, acknowledged };
      onRequest(self, request, context, options);
    },
  },
});

export const acknowledgementRules: Pick<Rules, "remember"> = {
  remember(session, request: Request & Acknowledging, reply, outstanding) {
    const acknowledged = Math.max(session.acknowledged, request.acknowledged ?? 0);
    return soundRules.remember({ acknowledged, replies: session.replies }, request, reply, outstanding);
  },
};
