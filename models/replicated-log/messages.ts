/** Multi-Paxos: each slot of a log is one basic Paxos, and a leader prepares all slots at once. S8 means slide 8. */
import type { Address } from "synod";
import type { Epoch } from "../basic-paxos/epoch.ts";

export type Slot = number;

/** S11: fills a gap in the log. */
export const NOOP = "noop";

/** S14: client and number identify it. */
export interface Request {
  readonly client: Address;
  readonly number: number;
  readonly command: string;
}

/** S19: a client sends request N only after all replies up to N − `outstanding`, so the request acknowledges these. */
export const acknowledgedBy = (number: number, outstanding: number): number => number - outstanding;

export type Value = Request | typeof NOOP;

export interface Vote {
  readonly epoch: Epoch;
  readonly value: Value;
}

export type Message =
  // Phase 1, once for each epoch. `slot` is the first one that the leader asks about.
  | { readonly type: "prepare"; readonly epoch: Epoch; readonly slot: Slot }
  | { readonly type: "promise"; readonly epoch: Epoch; readonly votes: readonly (readonly [Slot, Vote])[] }
  // Phase 2, once for each slot.
  | { readonly type: "accept"; readonly epoch: Epoch; readonly slot: Slot; readonly value: Value }
  | { readonly type: "accepted"; readonly epoch: Epoch; readonly slot: Slot; readonly value: Value }
  | { readonly type: "learn"; readonly slot: Slot; readonly value: Value }
  // Between clients and the leader.
  | { readonly type: "request"; readonly number: number; readonly command: string }
  | { readonly type: "reply"; readonly number: number; readonly reply: string };
