/**
 * The fast path of random runs: it runs a node's reducers (handlers, timers and actions) directly on a mutable object,
 * instead of on an Immer draft of a frozen state.
 *
 * It handles only the usual cases. If a reducer does anything unusual, such as choosing, warning or throwing, the fast
 * path gives up and returns undefined. The caller then computes the step with reaction.ts, which defines what a step
 * means and reports the errors. The audit in purity/plain-audit.ts reports a reducer that behaves differently on a
 * mutable object than on a draft.
 */

import { getOrCompute } from "../../base/memo.ts";
import type { Address, Event, Message } from "../define/event.ts";
import type { MutableState, ReducerOutput } from "../define/in-place-types.ts";
import type { InPlaceReducer } from "../define/system.ts";
import { callUserCode } from "../values/purity/call.ts";
import { toPrivateBytes } from "../values/purity/private-bytes.ts";
import type { Value } from "../values/value.ts";
import { createHandlerContext, type HandlerEffects, type InternalHandlerContext } from "./context.ts";
import type { SentMessage } from "./environment.ts";
import type { NodeSteps } from "./node-steps.ts";
import { handlesAtOnce, MAX_INLINE_MESSAGES } from "./reaction.ts";

/** Is thrown to abandon a reducer that has done something unusual. */
const NEEDS_DRAFT = new Error("the step must be computed on a draft");

/** The step that is being computed. */
interface InPlaceStep {
  readonly state: MutableState;
  readonly received: Message | undefined;
  readonly sent: SentMessage[];
  /** The messages that the node sends to itself and handles within this step. */
  readonly toSelf: Message[];
  readonly recorded: Value[];
  readonly resets: string[];
  /** Set if the reducer has reached a bound of the model, so that the step is not taken. */
  isCutOff: boolean;
  /** Set when `NEEDS_DRAFT` is thrown, in case the reducer catches it. */
  isUnusual: boolean;
}

/**
 * Returns the functions that compute a node's steps in place. They share one set of contexts for all steps: each step
 * begins by replacing `current`, and the contexts collect what its reducers do there.
 */
export function createInPlaceReducers(steps: NodeSteps): InPlaceReducer {
  const { node, shared, spontaneousSteps, disk } = steps;
  const { role, definition, identity } = node;
  const { address, index } = identity;
  /** Makes `callUserCode` notice work that a reducer leaves for later, such as a promise. */
  const callOptions = { deferred: shared.deferred };
  let current: InPlaceStep;
  /** Names the reducer that is running. */
  let runningReducer = "";

  function abandon(): never {
    current.isUnusual = true;
    throw NEEDS_DRAFT;
  }

  const effects: HandlerEffects = {
    // Only errors and warnings need it, and those are reported when the step is computed again.
    describeStep: abandon,
    // `keep` returns an immutable copy.
    toStored: (value) => current.state.keep(value),
    send(to, message, written) {
      // Remember how the message was written, for the audit of its undefined fields (undefined-field-audit.ts).
      shared.messages.forms.record(runningReducer, { from: address, to, message }, written);
      if (to === address && handlesAtOnce(definition, message)) current.toSelf.push(message);
      else current.sent.push({ to, message });
    },
    record: (event) => void current.recorded.push(event),
    reached() {
      // A fault-free run must stop at a bound instead of skipping the event, so it needs the full step
      // (synchronous.ts).
      if (shared.isSynchronous) abandon();
      current.isCutOff = true;
    },
    warn: abandon,
    listExchanged() {
      const { received, toSelf, sent, recorded } = current;
      return [received, ...toSelf, ...sent.map(({ message }) => message), ...recorded];
    },
    environment: {
      choose: abandon,
      sync: () => (definition.unsynced ? current.state.sync() : abandon()),
      resetTimer(name) {
        if (definition.timers?.[name]?.after === undefined) abandon();
        current.resets.push(name);
      },
      expired: abandon,
    },
  };

  /** There is one context for each sender, because building one would take longer than most reducers. */
  const contexts = new Map<Address, InternalHandlerContext>();
  const createContext = (from: Address) => createHandlerContext(identity, from, effects);

  /**
   * Caches the handler, context and names for a delivery, by sender and message type. Building the names would take
   * longer than most reducers, too.
   */
  const routes = new Map<Address, Map<string, ReturnType<typeof createRoute>>>();
  const createRoute = (from: Address, type: string) => ({
    what: `${address}: ${type} from ${from}`,
    action: shared.nameStep(role, "message", type),
    context: getOrCompute(contexts, from, createContext),
    handler: definition.on[type],
  });
  function addRoute(from: Address, type: string) {
    const senderRoutes = getOrCompute(routes, from, () => new Map());
    return getOrCompute(senderRoutes, type, () => createRoute(from, type));
  }

  function run(what: string, reducer: () => unknown): void {
    runningReducer = what;
    const returned = callUserCode(what, reducer, callOptions);
    // A returned object other than `self` may be a new state, which only reaction.ts can decide.
    if (typeof returned === "object" && returned !== null && returned !== current.state.self) throw NEEDS_DRAFT;
  }

  /** Runs the handler of a message, and returns the name under which its step is counted. */
  function deliver(from: Address, message: Message): string {
    const { type } = message;
    const { what, action, context, handler } = routes.get(from)?.get(type) ?? addRoute(from, type);
    run(what, () => handler?.call(definition.on, current.state.self, toPrivateBytes(message), context));
    return action;
  }

  const namedSteps = spontaneousSteps.map((step) => {
    const what = `${address}: ${step.event.kind === "act" ? step.event.action : step.event.timer}`;
    return { ...step, what, guardName: `${what}: enabled` };
  });

  /** Runs the first reducer of a step. Returns the name of its action, or undefined if its guard is false. */
  function begin(event: Event): string | undefined {
    if (event.kind === "deliver") return deliver(event.from, event.message);
    const { state } = current;
    const { self } = state;
    const context = getOrCompute(contexts, address, createContext);
    const step = namedSteps.find((each) => each.event === event);
    // Any other event is a fault.
    if (step === undefined) throw NEEDS_DRAFT;
    const { enabled, run: reducer } = step.definition;
    if (enabled !== undefined) {
      // `guard` makes `self` read-only during the call.
      const isEnabled = state.guard(() => callUserCode(step.guardName, () => enabled(self, index), callOptions));
      if (!isEnabled) return undefined;
    }
    run(step.what, () => reducer(self, context));
    return step.action;
  }

  function reactInPlace(state: MutableState, event: Event): ReducerOutput | "disabled" {
    const received = event.kind === "deliver" ? event.message : undefined;
    current = {
      state,
      received,
      sent: [],
      toSelf: [],
      recorded: [],
      resets: [],
      isCutOff: false,
      isUnusual: false,
    };
    const action = begin(event);
    if (action === undefined) return "disabled";
    /** The names of the handlers that run within this step. */
    const within: string[] = [];
    // This is a worklist: the handlers append to the array as it is iterated.
    for (const message of current.toSelf) {
      // Copy the fields again, so that this handler cannot change an object that the previous one has assigned.
      state.detach();
      within.push(deliver(address, message));
      if (within.length > MAX_INLINE_MESSAGES) throw NEEDS_DRAFT;
    }
    const { sent, recorded, resets, isCutOff, isUnusual } = current;
    if (isUnusual) throw NEEDS_DRAFT;
    // Whether the message leaves the inbox even if its delivery changes nothing.
    const consumes = event.kind === "deliver" && shared.network.noop === "consume";
    return isCutOff ? "disabled" : { action, within, sent, recorded, resets, consumes };
  }

  function tryReactInPlace(state: MutableState, event: Event) {
    try {
      return reactInPlace(state, event);
    } catch {
      return undefined;
    }
  }

  return {
    disk: disk === undefined ? undefined : { component: disk, durable: definition.durable ?? [] },
    areMessagesObserved: steps.observations.seesMessages,
    observations: (activity) => steps.observations.observeStep(activity),
    react: tryReactInPlace,
  };
}
