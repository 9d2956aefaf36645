/**
 * Multi-Paxos, first of three files: the messages. Then come server.ts and client.ts. The log is agreed on slot by
 * slot, and each slot is one instance of basic Paxos; but a leader prepares all slots at once (S8, which is slide 8),
 * so that a request costs one round of votes.
 */
import type { Address } from "synod";
import type { Epoch } from "../basic-paxos/epoch.ts";

/** A place in the log, from 0. */
export type Slot = number;

/** S11: fills a slot for which a new leader gets no vote, so that later slots can be executed. */
export const NOOP = "noop";

/** S14: a request is identified by its client and that client's number for it, however often it arrives. */
export interface Request {
  readonly client: Address;
  readonly number: number;
  readonly command: string;
}

export type Value = Request | typeof NOOP;

/** An epoch is the number of an attempt to lead (S9); others say ballot, or term. */
export interface Vote {
  readonly epoch: Epoch;
  readonly value: Value;
}

export type Message =
  /** Phase 1. New leader to all: promise to ignore earlier epochs, and send me your votes from this slot on. */
  | { readonly type: "prepare"; readonly epoch: Epoch; readonly slot: Slot }
  | { readonly type: "promise"; readonly epoch: Epoch; readonly votes: readonly (readonly [Slot, Vote])[] }
  /** Phase 2. Leader to all: vote for this value. Reply: I have voted. */
  | { readonly type: "accept"; readonly epoch: Epoch; readonly slot: Slot; readonly value: Value }
  | { readonly type: "accepted"; readonly epoch: Epoch; readonly slot: Slot; readonly value: Value }
  /** Leader to all: this value is chosen. */
  | { readonly type: "learn"; readonly slot: Slot; readonly value: Value }
  /** Client to all servers: execute this. Leader to client: here is the result. */
  | { readonly type: "request"; readonly number: number; readonly command: string }
  | { readonly type: "reply"; readonly number: number; readonly reply: string };
