/** The view of in-flight messages that properties read. */
import type { Address, InFlight } from "synod";
import type { ReplyInFlight } from "../../replicated-log/properties/replies.ts";
import type { AnyMessage } from "../every-layer.ts";
import type { Options } from "../parameters.ts";
import type { PromiseInFlight } from "../properties/promises-tell-all.ts";
import { clientAt, idOf, nameOf } from "../value.ts";
import { readable } from "./decisions.ts";

type Sent<Type extends AnyMessage["type"]> = InFlight<Extract<AnyMessage, { readonly type: Type }>>;

/** A promise. Votes in slots before `base` have been deleted. */
export interface SentPromise extends PromiseInFlight {
  readonly leader: Address;
  readonly base?: number;
}

export interface SentReply extends ReplyInFlight {
  readonly client: Address;
  readonly id: string;
}

export function promiseIn({ prepareWindow }: Options) {
  return ({ from: acceptor, to: leader, message }: Sent<"promise">): SentPromise => {
    const { epoch, from, votes, truncated } = message;
    return {
      acceptor,
      leader,
      epoch,
      from,
      ...(prepareWindow > 0 && { to: from + prepareWindow }),
      ...(truncated && { base: truncated.base }),
      votes: votes.map(readable),
    };
  };
}

export function replyOf({ from: by, to: client, message: { seq, reply } }: Sent<"reply">): SentReply {
  return { by, client, seq, reply, id: idOf({ client: clientAt(client), seq }) };
}

/** The vote in an `accepted` message. */
export function voteOf({ from: acceptor, message: { slot, epoch, value } }: Sent<"accepted">) {
  return { acceptor, slot, epoch, value: nameOf(value) };
}
