/** The messages of an in-place run. An inbox holds them in the order of sending, and is sorted only for a reader. */
import type { Address, Event, Message } from "../../define/event.ts";
import { type Inbox, type Network, orderOf } from "../../define/network.ts";

/** One copy of a message. */
export class Packet {
  readonly event: Extract<Event, { kind: "deliver" }>;
  /** The indices of its receiver and its sender. */
  readonly actor: number;
  readonly sender: number;
  isInFlight = false;
  /** The version of the receiver's state in which it was last tried without an effect, or else 0. */
  ignoredIn = 0;

  constructor(addresses: readonly Address[], sender: number, actor: number, message: Message) {
    this.event = { kind: "deliver", node: addresses[actor]!, from: addresses[sender]!, message };
    this.actor = actor;
    this.sender = sender;
  }
}

/** Returns the inbox as a state has it, or only its messages of one type. */
export function inboxOf(packets: readonly Packet[], network: Network["kind"], type?: string): Inbox {
  const envelopes = packets
    .filter(({ event }) => type === undefined || event.message.type === type)
    .map(({ event: { from, message } }) => ({ from, message }));
  if (envelopes.length < 2) return envelopes;
  return envelopes
    .map((envelope) => ({ envelope, order: orderOf(network, envelope) }))
    .sort((a, b) => (a.order < b.order ? -1 : Number(a.order > b.order)))
    .map(({ envelope }) => envelope);
}
