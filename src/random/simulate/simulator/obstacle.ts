/**
 * Decides which systems the simulator (simulator.ts) can run, and which of their crashes it leaves out. An *obstacle*
 * is a feature of a model that the simulator does not support. The other strategies then make all the runs.
 */

import type { UnsyncedCells } from "../../../modelling/actors/disk.ts";
import type { NodeSteps } from "../../../modelling/actors/node-steps.ts";
import { getCompiledActors } from "../../../modelling/actors/shortcuts.ts";
import { hasNodes, type System } from "../../../modelling/define/system.ts";
import { isRecord } from "../../../modelling/define/views.ts";
import { sameValue } from "../../../modelling/values/value.ts";
import { applyStep, type WalkStep } from "../../walk/step.ts";
import type { RandomWalk } from "../../walk/walk.ts";

/** Returns why the simulator cannot run a system, or undefined if it can. */
export function findSimulatorObstacle(system: System<unknown>): string | undefined {
  const { components, initial } = system;
  if (!hasNodes(system)) return "it needs an actorSystem with nodes";
  if (system.requests !== undefined) return "it does not support sequential code";
  const actors = getCompiledActors(system);
  if (actors === undefined)
    return "it needs a built-in network, a system whose steps have not been replaced, and this version of Synod";
  const nonRecordNode = actors.steps.find(({ node }) => !initial.every((values) => isRecord(values[node.local])));
  if (nonRecordNode !== undefined) return `the state of ${nonRecordNode.node.identity.address} is not a plain object`;
  const isIntact = ({ internal }: (typeof components)[number], at: number) =>
    (internal !== "cut links" && internal !== "connections") ||
    initial.every((values) => sameValue([...(values[at] as Iterable<unknown>)], []));
  if (system.assumptions !== undefined && system.isContinued) return "it cannot start with running clocks";
  return components.every(isIntact) ? undefined : "it cannot start with cut links or ended connections";
}

const MAX_UNSYNCED = 6;

/**
 * Returns whether the simulator must leave out a crash. With `unsynced: "subset"`, any subset of the unsynced writes
 * may survive, so the number of outcomes doubles with each write.
 */
export function hasTooManyOutcomes({ node }: NodeSteps, unsynced: UnsyncedCells): boolean {
  return node.definition.unsynced === "subset" && unsynced.length > MAX_UNSYNCED;
}

/** Returns whether a step on the walk leads to a state with such a crash. */
export function leadsToTooManyOutcomes({ system, cells }: RandomWalk<unknown>, step: WalkStep): boolean {
  const risky = getCompiledActors(system)!.steps.filter(
    ({ node, disk }) => node.definition.unsynced === "subset" && disk,
  );
  if (risky.length === 0) return false;
  const after = applyStep(step, cells);
  return risky.some((steps) => hasTooManyOutcomes(steps, after[steps.disk!]!.value as UnsyncedCells));
}
