/** Tells which timeouts, actions and faults an actor system has, so that a trace of an earlier model can be checked. */
import type { Event } from "../define/event.ts";
import { type Node, ownStepOf } from "./actors.ts";
import { type Budget, mayStrike } from "./faults.ts";
import { allowsPartition } from "./partitions.ts";

export function hasExternalEvent(nodes: readonly Node[], budgets: readonly Budget[], event: Event): boolean {
  if (event.kind === "action") return false;
  const budget = budgets.find(({ fault }) => fault === event.kind);
  if (event.kind === "partition") return budget !== undefined && allowsPartition(nodes, budget, event);
  const node = nodes.find(({ identity }) => identity.address === event.node);
  if (node === undefined) return false;
  if (event.kind !== "timeout" && event.kind !== "act") return budget !== undefined && mayStrike(budget, node);
  // The steps of sequential code have no definitions.
  return ownStepOf(node.definition, event) !== undefined || node.definition.sequential !== undefined;
}
