/** In Multi-Paxos each log slot is an instance of basic Paxos, and a leader prepares all slots at once. */

import type { Address } from "synod";
import type { Epoch } from "../basic-paxos/epoch.ts";

export type Slot = number;

/** Fills a gap in the log. */
export const NOOP = "noop";

/** A request is identified by its client and its number. */
export interface Request {
  readonly client: Address;
  readonly number: number;
  readonly command: string;
}

/**
 * A client sends request N only after it has every reply up to N − `outstanding`, so request N implicitly acknowledges
 * those replies.
 */
export const acknowledgedBy = (number: number, outstanding: number): number => number - outstanding;

export type Value = Request | typeof NOOP;

export interface Vote {
  readonly epoch: Epoch;
  readonly value: Value;
}

export type Message =
  // Phase 1 runs once per epoch. `slot` is the first slot that the leader asks about.
  | { readonly type: "prepare"; readonly epoch: Epoch; readonly slot: Slot }
  | { readonly type: "promise"; readonly epoch: Epoch; readonly votes: readonly (readonly [Slot, Vote])[] }
  // Phase 2 runs once per slot.
  | { readonly type: "accept"; readonly epoch: Epoch; readonly slot: Slot; readonly value: Value }
  | { readonly type: "accepted"; readonly epoch: Epoch; readonly slot: Slot; readonly value: Value }
  | { readonly type: "learn"; readonly slot: Slot; readonly value: Value }
  // Between clients and the leader.
  | { readonly type: "request"; readonly number: number; readonly command: string }
  | { readonly type: "reply"; readonly number: number; readonly reply: string };
