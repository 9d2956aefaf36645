/**
 * A leader rejects a request if its window is full or if it runs older code that lacks the command. A rejected request
 * that was sent only once has no slot, so it will never be executed.
 */
import type { NodeExtension } from "synod";
import { type Message, NOOP } from "../../paxos/messages.ts";
import type { Server, Voted } from "../server.ts";

export interface Refused {
  readonly type: "refused";
  readonly number: number;
  readonly reason: "busy" | "unknown";
}

/** Returns the total length of the commands that a leader has proposed but not yet executed. */
export function lengthInFlight({ leadership, executed, chosen }: Server): number {
  if (leadership?.phase !== "leading") return 0;
  let length = 0;
  for (let slot = executed; slot < leadership.next; slot++) {
    const value = leadership.open.get(slot)?.value ?? chosen.get(slot) ?? NOOP;
    if (value !== NOOP) length += value.command.length;
  }
  return length;
}

/** `maxLength` limits new proposals, because a promise carries at least all the commands in flight. */
export const refusals = (
  { window, maxLength }: { readonly window: number; readonly maxLength?: number | undefined },
  isKnown: (command: string) => boolean,
): NodeExtension<Server, object, Message | Refused, Voted> => ({
  on: {
    request(self, { number, command }, { from, send }, plain) {
      const { leadership, executed, sessions } = self;
      const isTooLong = maxLength !== undefined && lengthInFlight(self) + command.length > maxLength;
      const isFull = isTooLong || (leadership?.phase === "leading" && leadership.next >= executed + window);
      // A request that has already been executed gets its cached reply.
      const isBusy = isFull && !sessions.get(from)?.replies.has(number);
      // A follower must not refuse a request, because the leader may run newer code.
      if (leadership?.phase !== "leading") plain();
      else if (!isKnown(command)) send(from, { type: "refused", number, reason: "unknown" });
      else if (isBusy) send(from, { type: "refused", number, reason: "busy" });
      else plain();
    },
  },
});
