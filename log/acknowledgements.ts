/**
 * Acknowledgements (S19): a request says up to which number its client has all replies. Servers then forget these at
 * once, not only `outstanding` requests later. The number goes through the log, so all forget the same replies.
 */
import type { NodeDefinition } from "synod";
import type { Message, Request } from "../models/replicated-log/messages.ts";
import {
  onRequest,
  type Rules,
  type Server,
  type ServerOptions,
  soundRules,
  type Voted,
} from "../models/replicated-log/server.ts";

interface Acknowledging {
  readonly acknowledged?: number | undefined;
}

type ServerNode = NodeDefinition<Server, Message, Voted>;

/** Returns a server that proposes each request with its acknowledgement. It replaces the handler, so it comes first. */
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
