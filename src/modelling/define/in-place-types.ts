/**
 * The inputs and outputs of an `InPlaceReducer` (system.ts). Random runs use one to run a node's reducers directly on a
 * mutable copy of its state, instead of on an Immer draft.
 */
import type { Value } from "../values/value.ts";
import type { Address, Message } from "./event.ts";
import type { InboxEnvelope } from "./network.ts";

/** What observers may see of a step. */
export type ObservedActivity = Pick<ReducerOutput, "sent" | "recorded"> & {
  readonly received: InboxEnvelope | undefined;
};

/** A mutable copy of a node's state. */
export interface MutableState {
  readonly self: object;
  /** Calls a guard before any change. Meanwhile, `self` is read-only and its fields are the stored values. */
  guard<Result>(call: () => Result): Result;
  /** Copies the fields again, so that the next handler cannot change an object that the last one has assigned. */
  detach(): void;
  /** Records that the changes so far are safely on disk. */
  sync(): void;
  /** Returns an immutable copy of a message or a recorded event. */
  keep<Kept>(value: Kept): Kept;
}

/** What a reducer did besides changing its state. */
export interface ReducerOutput {
  /** The name under which the step is counted. */
  readonly action: string;
  /** The names of the handlers that ran within the step. */
  readonly within: readonly string[];
  readonly sent: readonly { readonly to: Address; readonly message: Message }[];
  readonly recorded: readonly Value[];
  /** The timers that the reducer has passed to `resetTimer`. */
  readonly resets: readonly string[];
  /** Whether a message is removed from the inbox even if its delivery changes nothing. */
  readonly consumes: boolean;
}
