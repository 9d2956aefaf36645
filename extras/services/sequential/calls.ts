/**
 * Computes the steps for calls between nodes. Calls are made by sequential code, such as a node written with `async`
 * and `await`, which waits for the answer. A flow is one running piece of that code. Throughout, `self` is the state of
 * the caller.
 *
 * The callee handles the request and the caller receives the answer in a single step. If other code of the caller can
 * run in between, the step has a second outcome, in which the answer is delayed.
 *
 * Merging request and answer loses nothing if the flow waits for nothing else, because only its own code can change its
 * variables. It gives fewer states and shorter traces than real messages. Under `Promise.all`, other code does run in
 * between: a read can fill a cache after a later write has cleared it. Anything else that could happen in between, such
 * as a crash or a broken connection, is a step of its own (call-faults.ts).
 * `test/extras/services/calls.full.test.ts` compares this with real messages on random services.
 *
 * The special cases:
 * - The immediate and the delayed outcome are one event for fairness, and receiving a delayed answer is weakly fair.
 * - If the caller crashes or abandons the call, the request is late: it remains pending, and may or may not arrive.
 * - A handler that returns `later` gives the answer `waits`. The request remains pending, and is handled again when the
 *   callee's state changes, so waiting callers are served in every order.
 * - A flow that survives crashes resumes in a separate step, and a crash before that step loses the answer.
 * - A flow that has ended drops the delayed answers that lead to no further operation. Otherwise a loop that does not
 *   await a call could have infinitely many states.
 */

import { type Answer, type Event, SynodError } from "synod";
import {
  attachChoices,
  collectResponses,
  createDeliveryStimulus,
  type EventFilter,
  type EventResult,
  isIdentical,
  type NodeResponse,
  type NodeSteps,
  type Stimulus,
  suggestName,
  TRUSTED,
  toExactText,
  toPrivateBytes,
  type Value,
} from "../../internal.ts";
import type { SequentialNode } from "./node.ts";
import type { Incident, PendingCall } from "./pending.ts";

/** One of the reducers that run in a step, given by its node and its response. */
export type ReducerTurn = readonly [steps: NodeSteps, response: NodeResponse];

/** The calls from one node to another, which may be the same node. */
export class CallChannel {
  readonly caller: NodeSteps;
  readonly callee: NodeSteps;
  /** Caches the callee's responses by its state and the request. There is one response per sequence of choices. */
  private readonly served = new WeakMap<object, Map<string, readonly NodeResponse[]>>();
  /** Caches the caller's responses by its state, the request, and the answer or incident. */
  private readonly resumed = new WeakMap<object, Map<string, NodeResponse>>();
  private readonly sequential: SequentialNode;

  constructor(caller: SequentialNode, callee: NodeSteps) {
    this.caller = caller.steps;
    this.callee = callee;
    this.sequential = caller;
  }

  /** Returns whether delaying the outcome of a request can make a difference. */
  mayBeOvertaken({ overtakenBy }: PendingCall): boolean {
    return overtakenBy === "any" || (overtakenBy === "timeout" && this.sequential.hasTimeouts);
  }

  /** Returns the requests to the callee that are pending in a state of the caller. */
  listPending(self: Value): PendingCall[] {
    return this.sequential.listCalls(self).filter(({ to }) => to === this.callee.node.identity.address);
  }

  /** Returns the results of delivering a request, for each sequence of the handler's choices. */
  computeDeliveries(self: Value, calleeState: Value, request: PendingCall, filter?: EventFilter): EventResult[] {
    const { caller, callee } = this;
    const { key, to: node, message, connection, isLate = false } = request;
    const from = caller.node.identity.address;
    const call = { kind: "deliver", node, from, message, connection, ...(isLate && { isLate }) } as const;
    // A handled request only waits for its delayed answer, which an internal step of the caller receives.
    if (request.isHandled || filter?.(call) === false) return [];
    return this.serve(calleeState, request).flatMap((response) => {
      const { local, answer = {}, reached: bounds, isNoop, requests } = response.reaction;
      const event = attachChoices(Object.freeze({ ...call, answer }), requests?.choices);
      if (bounds.length > 0 || ("waits" in answer && isNoop)) return { event, bounds };
      const action = `${callee.node.role}: ${message.type}`;
      const served: ReducerTurn = [callee, response];
      // If the node has called itself, it continues from the state that its handler has left.
      const before = caller === callee ? local : self;
      if ("waits" in answer) {
        // If the handler has changed its state to make the caller wait, the caller is told that its request is queued.
        if (!this.hasFaults || isIdentical(local, calleeState)) return createJointResult(event, action, [served]);
        return createJointResult(event, action, [served, [caller, this.notify(before, key, "queued")]]);
      }
      const immediate = createJointResult(event, action, [served, [caller, this.resume(before, key, answer)]]);
      // With `follows`, the real answer comes later as a message, so there is nothing to delay.
      if (!this.mayBeOvertaken(request) || "follows" in answer) return immediate;
      return [
        immediate,
        createJointResult(toDelayedEvent(event), action, [served, [caller, this.delay(before, key, answer)]]),
      ];
    });
  }

  /** Whether the caller can be notified of incidents, such as a broken connection or a crash of the callee. */
  get hasFaults(): boolean {
    return this.sequential.code.notify !== undefined;
  }

  /** Returns the callee's responses, one for each sequence of choices. */
  serve(calleeState: Value, { to: node, connection, message }: PendingCall): readonly NodeResponse[] {
    const { caller, callee } = this;
    const { definition } = callee.node;
    const from = caller.node.identity.address;
    if (definition.on[message.type] === undefined)
      throw new SynodError("badDefinition", `${from} calls ${message.type} of ${node}, which has no such handler`, {
        hint: suggestName(message.type, Object.keys(definition.on)),
      });
    const respond = () => {
      const stimulus = { ...createDeliveryStimulus(node, definition, { from, message }), call: { connection } };
      return collectResponses(stimulus, (path) => callee.respondWhileRunning(calleeState, stimulus, path));
    };
    const cache = this.served.getOrInsertComputed(calleeState as object, () => new Map());
    return cache.getOrInsertComputed(toExactText([connection, message]), respond);
  }

  /** Notifies the caller's sequential code of an incident. */
  notify(self: Value, key: string, incident: Incident): NodeResponse {
    const { code } = this.sequential;
    return this.runCaller(self, key, incident, (draft, context) => code.notify?.(draft, key, incident, context));
  }

  /** Makes the caller's sequential code receive the outcome of a call in a later step. */
  delay(self: Value, key: string, outcome: Answer | "crashed"): NodeResponse {
    const { code } = this.sequential;
    const run: Stimulus["run"] = (draft, context) => code.delay?.(draft, key, outcome, context);
    return this.runCaller(self, key, { delayed: outcome }, run);
  }

  /** Resumes the caller's sequential code. */
  private resume(self: Value, key: string, answer: Answer): NodeResponse {
    const { code } = this.sequential;
    return this.runCaller(self, key, answer, (draft, context) =>
      code.resume(draft, key, toPrivateBytes(answer), context),
    );
  }

  private runCaller(self: Value, key: string, input: Value, run: Stimulus["run"]): NodeResponse {
    const { caller } = this;
    const cache = this.resumed.getOrInsertComputed(self as object, () => new Map());
    const what = `${caller.node.identity.address}: ${key}`;
    const stimulus = { what, hasOtherInput: true, run, react: Reflect.get(this.sequential.code, TRUSTED) };
    return cache.getOrInsertComputed(toExactText([key, input]), () => caller.respond(self, stimulus));
  }
}

/** Returns the variant of a delivery or a crash in which the caller learns the outcome of its call later. */
export const toDelayedEvent = (event: Event): Event => Object.freeze({ ...event, isDelayed: true });

/** Returns the result of a step in which several reducers run in turn. It is cut off if any of them reaches a bound. */
export function createJointResult(event: Event, action: string, turns: readonly ReducerTurn[]): EventResult {
  const bounds = turns.flatMap(([, { reaction }]) => reaction.reached);
  if (bounds.length > 0) return { event, bounds };
  // A node that has several turns is left in the state after the last one.
  const writes = [...new Map(turns.map(([{ node }, { reaction }]) => [node.local, reaction.local]))];
  const updates = turns.flatMap(([, response]) => response.updates);
  const alsoEnabled = turns.flatMap(([steps, response]) => steps.listInlineHandlers(response));
  return { event, effect: { event, action, writes, updates }, bounds, alsoEnabled };
}
