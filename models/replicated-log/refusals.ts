/**
 * A leader rejects a request if its window is full or if it runs older code that lacks the command. A rejected request
 * that was sent only once has no slot, so it will never be executed.
 */
import type { NodeExtension } from "synod";
import type { Message } from "./messages.ts";
import type { Server, Voted } from "./server.ts";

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
      // A request that has already been executed gets its cached reply.
      // synod-dismiss: no default configuration resends an executed request to a busy leader; guards.test.ts does.
      const isBusy = isFull && !sessions.get(from)?.replies.has(number);
      // synod-dismiss: a follower ignores requests with or without `plain`. It must not refuse one, because the leader
      // may run newer code. The model has only one version, so guards.test.ts checks that.
      if (leadership?.phase !== "leading") plain();
      else if (!isKnown(command)) send(from, { type: "refused", number, reason: "unknown" });
      else if (isBusy) send(from, { type: "refused", number, reason: "busy" });
      else plain();
    },
  },
});
