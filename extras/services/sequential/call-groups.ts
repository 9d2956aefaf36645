/**
 * Arranges calls (calls.ts) and their faults (call-faults.ts) into groups, which are sets of steps that read the same
 * parts of the state.
 *
 * A request is late if its caller has crashed or abandoned the call. Throughout, `self` is the state of the caller.
 */

import type { Group } from "synod";
import { canAffectNode, createResultGroup, type FaultBudget, type NodeSteps, spendBudget } from "../../internal.ts";
import { computeCallCrashes, computeCallLosses } from "./call-faults.ts";
import { CallChannel } from "./calls.ts";
import type { SequentialNode } from "./node.ts";

/** Returns the groups for each node with sequential code and the nodes that it might call. */
export function createCallGroups(
  callers: readonly SequentialNode[],
  steps: readonly NodeSteps[],
  budgets: readonly FaultBudget[],
): Group[] {
  const channels = callers.flatMap((caller) => steps.map((callee) => new CallChannel(caller, callee)));
  const faultGroups = budgets.flatMap((budget) => {
    const affected = channels.filter(({ hasFaults, callee }) => hasFaults && canAffectNode(budget, callee.node));
    // A loss budget with `calls` breaks connections, and a restart budget crashes callees.
    if (budget.calls) return callers.flatMap((caller) => createDisconnectionGroups(caller.steps, affected, budget));
    if (budget.fault !== "restart") return [];
    return affected.filter(({ caller, callee }) => caller !== callee).map((calls) => createCrashGroup(calls, budget));
  });
  return [...channels.map(createDeliveryGroup), ...faultGroups];
}

const formatGroupName = ({ caller, callee }: CallChannel) =>
  `calls of ${caller.node.identity.address} to ${callee.node.identity.address}`;

/** Returns the group in which calls arrive, and in which late ones are dropped. */
function createDeliveryGroup(calls: CallChannel): Group {
  const { caller, callee, hasFaults } = calls;
  return createResultGroup(
    formatGroupName(calls),
    caller === callee ? [caller.node.local] : [caller.node.local, callee.node.local],
    // A node that calls itself has only one state to read.
    ([self, calleeState = self], filter) =>
      calls.listPending(self).flatMap((request) => {
        const arrivals = calls.computeDeliveries(self, calleeState, request, filter);
        return hasFaults && request.isLate
          ? [...arrivals, ...computeCallLosses(calls, self, request, filter)]
          : arrivals;
      }),
  );
}

/**
 * Returns the group in which the connections of a caller break. A broken connection does not involve the callee, so a
 * caller needs at most one group for all of its calls.
 */
function createDisconnectionGroups(
  caller: NodeSteps,
  affected: readonly CallChannel[],
  { component, messages }: FaultBudget,
): Group[] {
  const callerCalls = affected.filter((calls) => calls.caller === caller);
  if (callerCalls.length === 0) return [];
  const group = createResultGroup(
    `loss of calls of ${caller.node.identity.address}`,
    [caller.node.local, component],
    ([self, remaining], filter) =>
      (remaining === 0 ? [] : callerCalls).flatMap((calls) =>
        calls
          .listPending(self)
          .filter(({ isLate, message }) => !isLate && messages?.includes(message.type) !== false)
          .flatMap((request) => computeCallLosses(calls, self, request, filter))
          .map((result) => spendBudget(result, component, remaining)),
      ),
  );
  return [group];
}

/** Returns the group in which the callee crashes during a call. */
function createCrashGroup(calls: CallChannel, { component }: FaultBudget): Group {
  const { caller, callee } = calls;
  return createResultGroup(
    `restart during ${formatGroupName(calls)}`,
    [caller.node.local, callee.node.local, component],
    ([self, calleeState, remaining], filter) =>
      (remaining === 0 ? [] : calls.listPending(self))
        .filter(({ isLate }) => !isLate)
        .flatMap((request) => computeCallCrashes(calls, self, calleeState, request, filter))
        .map((result) => spendBudget(result, component, remaining)),
  );
}
