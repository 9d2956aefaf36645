/** Decides which systems the simulator can run. */

import { actorsOf } from "../../actors/shortcuts.ts";
import { hasNodes, type System } from "../../define/system.ts";
import { isRecord } from "../../define/views.ts";
import { sameValue } from "../../values/value.ts";

/** Returns why the simulator cannot run a system, or undefined if it can. */
export function obstacleIn(system: System<unknown>): string | undefined {
  const { components, initial } = system;
  if (!hasNodes(system)) return "it needs an actorSystem with nodes";
  if (system.assumptions !== undefined) return "it does not support `time`";
  if (system.pendingIn !== undefined) return "it does not support sequential code";
  const actors = actorsOf(system);
  if (actors === undefined) return "it needs a built-in network, and a system whose steps have not been replaced";
  const odd = actors.steps.find(({ node }) => !initial.every((values) => isRecord(values[node.local])));
  if (odd !== undefined) return `the state of ${odd.node.identity.address} is not a plain object`;
  const isIntact = ({ internal }: (typeof components)[number], at: number) =>
    internal === undefined ||
    internal === "disk" ||
    initial.every((values) => sameValue([...(values[at] as Iterable<unknown>)], []));
  return components.every(isIntact) ? undefined : "it cannot start with cut links or ended connections";
}

/** Returns whether the outcomes of a crash double with each unsynced write. */
export function losesSubsets(system: System<unknown>): boolean {
  return actorsOf(system)?.steps.some(({ node }) => node.definition.unsynced === "subset") === true;
}
