/** The reply that a client accepts must be the result of executing its request in its first slot in the log. */
import { alwaysEach, violation } from "synod";
import { type LogMeaning, replay } from "../../../properties/shared/replay.ts";
import type { Decision } from "../../../properties/single-value/decision.ts";

/** A client with the replies it has received. */
export interface AnsweredClient {
  readonly name: string;
  /** The replies received, each with its request number. */
  readonly returned: readonly { readonly seq: number; readonly reply: string }[];
}

/** The view read by `clientsGetTheirReplies`. */
export interface ReturnedView extends LogMeaning {
  /** The decisions implied by all votes ever cast. */
  readonly chosen: readonly Decision[];
  /** All clients, in a stable order. */
  readonly clients: readonly AnsweredClient[];
}

/** Invariant: a client accepts only the correct reply for each of its requests. */
export const clientsGetTheirReplies = alwaysEach<ReturnedView, AnsweredClient>(
  "clients-get-their-replies",
  ({ clients }) => clients,
  ({ name: client, returned }, view) => {
    if (returned.length === 0) return undefined;
    const { replies, executed } = replay(view.chosen, view);
    for (const { seq, reply } of returned) {
      const right = replies.find(({ request }) => request.client === client && request.seq === seq);
      if (right?.reply === reply) continue;
      const what = `${client} accepted ${JSON.stringify(reply)} as the reply to request ${seq}`;
      const why =
        right === undefined
          ? `which cannot have been executed: it is in no slot before ${executed}`
          : `but executing the log gives ${JSON.stringify(right.reply)}`;
      return violation(`${what}, ${why}`, { client, seq, got: reply, expected: right?.reply ?? null });
    }
    return undefined;
  },
  { about: "A client accepts only the correct reply for each of its requests.", source: "lecture: request ids" },
);
