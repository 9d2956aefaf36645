/**
 * What a node may learn about the engine that runs it, and offer to that engine. Only nodes that keep something outside
 * their state need this (src/objects/). The symbols are registered, because a model may import its own copy of Synod.
 */
import type { Value } from "../values/value.ts";
import type { Address, Event } from "./event.ts";

/** The key of the `Host` in a handler's context. */
export const HOST = Symbol.for("synod.host");

export interface Host {
  /** It is the same object for a system and all of its copies, which exchange their states. */
  readonly scope?: object | undefined;
  /** Set if the engine goes on only from the state that the node's last step has left, or else starts again. */
  readonly isLinear?: boolean | undefined;
}

/** The key of the `Confirmation` in a node's definition. */
export const CONFIRM = Symbol.for("synod.confirm");

/** A node's part in a run. */
export interface NodeRun {
  readonly scope: object;
  readonly address: Address;
  readonly state: Value;
  readonly events: readonly Event[];
  /** Whether it goes on from the end of the last run that was confirmed, instead of an initial state. */
  readonly isContinuation: boolean;
}

/** Throws unless what the node really does in a run agrees with what the engines have computed from its states. */
export type Confirmation = (run: NodeRun) => void;

/** The same for all nodes of a system. */
export interface RunConfirmation {
  /** The roles of the nodes that need it. */
  readonly roles: readonly string[];
  /** `start` has the value of each component. */
  confirm(start: readonly Value[], events: readonly Event[], isContinuation?: boolean): void;
}
