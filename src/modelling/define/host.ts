/**
 * The interface between the engines and *object nodes* (modelling/objects/). Ordinary nodes do not use it.
 *
 * An object node wraps something that is not plain data, such as a `Y.Doc`. The engines store only the *object view*, a
 * plain value that stands for the object, and the node keeps the real objects outside its state. This is sound only if
 * the view is *complete*: objects with equal views must behave alike. So before a run is reported, it is *confirmed*:
 * each such node verifies that its real object agrees with what the engines computed.
 *
 * The symbols are registered, because a model may import its own copy of Synod.
 */

import { SynodError } from "../../errors.ts";
import type { DeferredWork } from "../values/deferred/deferred-work.ts";
import type { UnorderedFields } from "../values/entry-order.ts";

import type { SentViewRestorer } from "../values/purity/sent-views.ts";

import type { Value } from "../values/value.ts";
import type { Address, Event, Message } from "./event.ts";

/** The data that a system shares with all of its copies, which exchange their states. */
export interface SystemScope {
  /** The scope of another system, whose states this system is given. */
  source?: SystemScope;
  /** An error after which no result can be trusted. It is kept here because an engine may catch it and continue. */
  failure?: SynodError;
  /** Set during the steps of a system with real objects (src/modelling/trace/real-objects.ts). */
  hasRealObjects?: boolean;
  readonly deferred?: DeferredWork;
}

/** The key of the `EngineHost` in a handler's context. */
export const HOST = Symbol.for("synod.host");

/** What a handler can learn about the engine that runs it. */
export interface EngineHost {
  readonly scope?: SystemScope | undefined;
  /** Returns whether nothing in the system can observe a message's position among those that its step sends. */
  readonly ignoresSendOrder?: ((sent: { readonly to: Address; readonly message: Message }) => boolean) | undefined;
  readonly unordered?: UnorderedFields | undefined;
  /** Returns an object that identifies the current run. Set only if the engine never backtracks within a run. */
  readonly currentRun?: (() => object) | undefined;
  /** Set if the engine skips all audits, because a replay will confirm whatever it finds. */
  readonly isTrusting?: boolean | undefined;
  /**
   * Restores a message's bytes to the memory layout in which they were sent. Set only if the step is being repeated to
   * audit that (values/purity/sent-views.ts). All messages that the node has received must then pass through it.
   */
  readonly asSent?: SentViewRestorer | undefined;
}

/** The key of the `NodeConfirmation` in a node's definition. */
export const CONFIRM = Symbol.for("synod.confirm");

/** The key, in a node's definition, of the list of sources (clock, random numbers) that are faked for each object. */
export const FAKES = Symbol.for("synod.fakes");

/**
 * The key of a mark on the definition of an object node whose view is complete by construction, since it identifies all
 * inputs so far. Objects with equal views then need not be compared, which would take a third of the time. Only Synod's
 * own ready-made models use it.
 */
export const COMPLETE_VIEW = Symbol.for("synod.complete-view");

/** The roles whose objects have their own clock, and those whose objects have their own random numbers. */
export interface FakedRoles {
  readonly clock: readonly string[];
  readonly random: readonly string[];
}

/**
 * Says which events a confirmation covers:
 *
 * - `run`: the events from an initial state;
 * - `continuation`: the events from the end of the last run that was confirmed;
 * - `dead end`: a run whose verdict rests on all the states that can follow it.
 */
export type ConfirmationExtent = "run" | "continuation" | "dead end";

/** The run that one node is asked to confirm. */
export interface NodeRun {
  readonly scope: SystemScope;
  readonly address: Address;
  readonly state: Value;
  readonly events: readonly Event[];
  readonly extent: ConfirmationExtent;
}

/** Throws unless what the node really does in a run agrees with what the engines have computed from its states. */
export type NodeConfirmation = (run: NodeRun) => void;

/** Confirms runs for all object nodes of a system. */
export interface RunConfirmation {
  readonly scope: SystemScope;
  /** The roles of the nodes that need confirmation. */
  readonly roles: readonly string[];
  /** The roles whose views are only assumed to be complete. */
  readonly assumedViews: readonly string[];
  readonly faked: FakedRoles;
  /** Confirms the run that takes `events` from `start`, which has the value of each component of the state. */
  confirm(start: readonly Value[], events: readonly Event[], extent?: ConfirmationExtent): void;
}

interface ConfirmableSystem {
  readonly confirmation?: RunConfirmation;
}

/** Returns whether some nodes of a system stand for objects. */
export const hasObjects = ({ confirmation }: ConfirmableSystem): boolean => confirmation !== undefined;

/** Returns whether some views are only assumed to be complete, so that objects with equal views must be compared. */
export const assumesViews = ({ confirmation }: ConfirmableSystem): boolean =>
  (confirmation?.assumedViews.length ?? 0) > 0;

/**
 * Call this when `system` continues from states that `source` has reached, as the stage of a search does. Those states
 * hold only views, so it links the scopes, through which `system` finds the objects behind them.
 */
export function takeStatesFrom(system: ConfirmableSystem, source: ConfirmableSystem): void {
  const [own, other] = [system.confirmation?.scope, source.confirmation?.scope];
  if (own !== undefined && other !== undefined && own !== other) own.source = other;
}

/** What a verdict assumes about the objects and collections of a system. */
export interface StateAssumptions {
  /** The fields that are declared `unordered`. The verdict assumes that nothing depends on their order. */
  readonly unordered?: readonly string[];
  /** The roles with object nodes. The verdict assumes that their views are complete. */
  readonly assumedViews?: readonly string[];
  /** The roles whose objects have a `fake`. The verdict covers no other times, and no other random numbers. */
  readonly faked?: FakedRoles;
}

/** Returns what a result assumes about objects and collections. Throws if a view is known to be incomplete. */
export function getStateAssumptions({
  confirmation,
  unordered,
}: ConfirmableSystem & Pick<EngineHost, "unordered">): StateAssumptions {
  if (confirmation?.scope.failure !== undefined) throw confirmation.scope.failure;
  const ofOrder = unordered?.size ? { unordered: [...unordered] } : {};
  if (confirmation === undefined) return ofOrder;
  const { assumedViews, faked } = confirmation;
  return { ...ofOrder, assumedViews, ...(faked.clock.length + faked.random.length > 0 && { faked }) };
}

/** In a system with real objects, the field of a node's state that identifies all of its inputs. */
export const HISTORY = "(history)";

/** The error for a `view` that changes its object. */
export interface ViewMutationError extends SynodError {
  readonly node: Address;
  /** The values of `HISTORY` after each of the inputs that revealed the mutation. */
  readonly histories: readonly string[];
}

export const isViewMutationError = (thrown: unknown): thrown is ViewMutationError =>
  thrown instanceof SynodError && "histories" in thrown;
