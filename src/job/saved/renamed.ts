/**
 * Finds what a saved trace needs and its model no longer has: parameters, nodes and fault budgets. Their absence stops
 * a trace from failing just as a fix does, but only after a fix would the trace fail again if the bug returned.
 */
import { findByName } from "../../base/lists.ts";
import type { AnyNodeDefinition } from "../../modelling/actors/actors.ts";
import { type Event, NETWORK, unwrapInterrupted } from "../../modelling/define/event.ts";
import { listComponentOwners, type System } from "../../modelling/define/system.ts";
import { describeEvent } from "../../modelling/trace/describe.ts";
import { hasDropped } from "../../modelling/trace/message-tracker.ts";
import type { EventSequence } from "../../modelling/trace/replay-to-violation.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";

type TraceParameters = Trace["parameters"];

/**
 * Guesses the values that a trace has for renamed parameters, and returns them under their present names. Each
 * parameter that is gone is paired with a new one, preferably of the same type.
 */
export function guessRenamedParameters(saved: TraceParameters, present: TraceParameters): TraceParameters {
  let unpaired = listExtraKeys(present, saved);
  const pairs = Object.entries(saved).flatMap(([old, value]) => {
    if (Object.hasOwn(present, old)) return [];
    const name = unpaired.find((each) => typeof present[each] === typeof value) ?? unpaired[0];
    unpaired = unpaired.filter((each) => each !== name);
    return name === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(pairs);
}

export const listExtraKeys = (these: object, those: object): string[] =>
  Object.keys(these).filter((name) => !Object.hasOwn(those, name));

/** Describes the first node or fault budget that the steps of a run need and that the system lacks. */
export function findMissingInSystem(system: System<unknown>, run: EventSequence): string | undefined {
  const node = findMissingNode(system, run);
  if (node !== undefined) return `the node ${node}`;
  const [fault] = listFaultsWithoutBudget(system, run);
  return fault && `a budget for "${describeEvent(fault)}"`;
}

/** Returns whether a system has the nodes of a run, and handlers for its messages. */
export function usesKnownNodes(system: System<unknown>, run: EventSequence): boolean {
  const isHandled = ({ event }: EventSequence["steps"][number]) => hasHandler(system, unwrapInterrupted(event));
  return findMissingNode(system, run) === undefined && run.steps.every(isHandled);
}

/** Returns the faults and timeouts of a run that the system's budgets do not allow, or not that often. */
export function listFaultsWithoutBudget(system: System<unknown>, { steps }: EventSequence): readonly Event[] {
  return system.faultsBeyondBudgets?.(steps.map((step) => ({ event: step.event, hasDropped: hasDropped(step) }))) ?? [];
}

function findMissingNode(system: System<unknown>, { steps }: EventSequence): string | undefined {
  const known = [NETWORK, ...listComponentOwners(system)];
  const listNodes = (event: Event) =>
    event.kind === "action" ? [] : [...("from" in event ? [event.from] : []), event.node];
  return steps.flatMap(({ event }) => listNodes(unwrapInterrupted(event))).find((node) => !known.includes(node));
}

function hasHandler({ components }: System<unknown>, event: Event): boolean {
  if (!("message" in event)) return true;
  const receiver = findByName(components, event.node)?.definition as AnyNodeDefinition | undefined;
  // Sequential code has no table of handlers.
  return receiver === undefined || receiver.sequential !== undefined || receiver.on?.[event.message.type] !== undefined;
}
