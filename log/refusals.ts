/**
 * Refusals of a leader: its window is full, or it is older than the client and does not have the command. A request
 * that was sent only once and is refused has no slot, so it is never executed.
 */
import type { NodeExtension } from "synod";
import type { Message } from "../models/replicated-log/messages.ts";
import type { Server, Voted } from "../models/replicated-log/server.ts";

export interface Refused {
  readonly type: "refused";
  readonly number: number;
  readonly reason: "busy" | "unknown";
}

export const refusals = (
  window: number,
  isKnown: (command: string) => boolean,
): NodeExtension<Server, object, Message | Refused, Voted> => ({
  on: {
    request({ leadership, executed, sessions }, { number, command }, { from, send }, plain) {
      const isFull = leadership?.phase === "leading" && leadership.next >= executed + window;
      // A request that was executed gets its reply again.
      const isNew = !sessions.get(from)?.replies.has(number);
      if (leadership?.phase !== "leading") plain();
      else if (!isKnown(command)) send(from, { type: "refused", number, reason: "unknown" });
      else if (isFull && isNew) send(from, { type: "refused", number, reason: "busy" });
      else plain();
    },
  },
});
