/**
 * Computes the faults of calls (calls.ts): a late request that never arrives, a broken connection, and a callee that
 * crashes during a call. A request is late if its caller has crashed or abandoned the call.
 *
 * In each case the caller is notified in the same step. If the notification changes nothing, there is no such step.
 * Like an answer, the notification of a crash may also be delayed. Throughout, `self` is the state of the caller.
 */

import type { Event } from "synod";
import {
  attachChoices,
  type EventFilter,
  type EventResult,
  isIdentical,
  type NodeResponse,
  type NodeSteps,
  type Value,
} from "../../internal.ts";
import { type CallChannel, createJointResult, type ReducerTurn, toDelayedEvent } from "./calls.ts";
import type { PendingCall } from "./pending.ts";

/** The name under which dropped calls are counted. It is not among the actions that must be enabled. */
const DROPPED = "dropped call";

/** Returns the responses of a node when it crashes in a state and restarts. */
const crashAndRestart = (steps: NodeSteps, before: Value): NodeResponse[] =>
  steps.computeRestarts(before).map((response) => steps.addCrashObservations(before, response));

const isIgnored = ({ reaction }: NodeResponse) => reaction.isNoop && reaction.reached.length === 0;

/**
 * Returns the result of losing a request. A late request never arrives, and for any other request the connection
 * breaks.
 */
export function computeCallLosses(
  calls: CallChannel,
  self: Value,
  request: PendingCall,
  filter?: EventFilter,
): EventResult[] {
  const { caller } = calls;
  const { key, to: node, message, connection, isLate } = request;
  const from = caller.node.identity.address;
  const lost = { kind: "lose", node, from, message, connection } as const;
  const event: Event = Object.freeze(isLate ? lost : { ...lost, isDisconnected: true });
  if (filter?.(event) === false) return [];
  const notified = calls.notify(self, key, isLate ? "dropped" : "disconnected");
  return isIgnored(notified) ? [] : [createJointResult(event, isLate ? DROPPED : "loss", [[caller, notified]])];
}

/** Returns the results of the callee crashing before it handles a request, and after it has handled it. */
export function computeCallCrashes(
  calls: CallChannel,
  self: Value,
  calleeState: Value,
  request: PendingCall,
  filter?: EventFilter,
): EventResult[] {
  const { caller, callee } = calls;
  const { key, to: node, message, connection } = request;
  const from = caller.node.identity.address;
  // A request whose answer is already in flight has been handled. Any other may or may not be, before the crash.
  const handledCases = request.isHandled ? [true] : [false, true];
  return handledCases.flatMap((isHandled) => {
    const during = Object.freeze({ from, connection, message, isHandled });
    const event: Event = Object.freeze({ kind: "restart", node, during });
    if (filter?.(event) === false) return [];
    const notified = calls.notify(self, key, "crashed");
    if (isIgnored(notified)) return [];
    const handlesNow = isHandled && !request.isHandled;
    const sequences = handlesNow
      ? listHandledThenCrashed(calls, calleeState, request)
      : crashAndRestart(callee, calleeState).map((each) => [each]);
    return sequences.flatMap((responses) => {
      const turns = responses.map((response): ReducerTurn => [callee, response]);
      const choices = responses.flatMap(({ reaction }) => reaction.requests?.choices ?? []);
      const crash = attachChoices(event, choices);
      const immediate = createJointResult(crash, callee.restartAction, [...turns, [caller, notified]]);
      if (!calls.mayBeOvertaken(request)) return immediate;
      // Other code of the caller may run before it learns of the crash, which gives a second outcome.
      const unaware: ReducerTurn = [caller, calls.delay(self, key, "crashed")];
      return [immediate, createJointResult(toDelayedEvent(crash), callee.restartAction, [...turns, unaware])];
    });
  });
}

/**
 * Returns the callee's responses for each way in which it can handle a request and then crash. A way is omitted if it
 * has the same state, messages and events as an earlier one, or as a crash before the request.
 */
function listHandledThenCrashed(
  calls: CallChannel,
  calleeState: Value,
  request: PendingCall,
): (readonly NodeResponse[])[] {
  const { callee } = calls;
  const seen = crashAndRestart(callee, calleeState).map((each) => summariseResponses([each]));
  return calls.serve(calleeState, request).flatMap((handled) => {
    const { local, answer = {}, reached } = handled.reaction;
    // The handler has put off its answer, so the request does not count as handled.
    if ("waits" in answer || "follows" in answer) return [];
    // The state that a handler leaves at a bound is not part of the model.
    const sequences =
      reached.length > 0 ? [[handled]] : crashAndRestart(callee, local).map((restarted) => [handled, restarted]);
    return sequences.filter((responses) => {
      const summary = summariseResponses(responses);
      if (seen.some((each) => isIdentical(each, summary))) return false;
      seen.push(summary);
      return true;
    });
  });
}

/** Returns the final state and all the output of a node's consecutive responses, for comparison. */
function summariseResponses(responses: readonly NodeResponse[]): Value {
  const reactions = responses.map(({ reaction }) => reaction);
  return {
    local: reactions.at(-1)?.local,
    sent: reactions.flatMap(({ sent }) => sent),
    recorded: reactions.flatMap(({ recorded }) => recorded),
    reached: reactions.flatMap(({ reached }) => reached),
  };
}
