/**
 * Shrinks the parameters of a failure, for a model whose parameter values are drawn at random. The failing run is
 * replayed in instances with lower values, without the steps of nodes that no longer exist. Only values that could have
 * been drawn are tried, because the model claims nothing about others.
 */
import { dedupe, exclude } from "../../base/lists.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { extractCombination } from "../../modelling/define/draws.ts";
import { type Address, parseNodeIndex, roleOf } from "../../modelling/define/event.ts";
import { instantiateDraw } from "../../modelling/define/instances.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import type { ParameterValues } from "../../modelling/define/parameters.ts";
import type { EventSequence } from "../../modelling/trace/replay-to-violation.ts";
import { listAddresses } from "../walk/interned-event.ts";
import { bisect } from "./bisection.ts";
import {
  type CandidateRun,
  CandidateRunner,
  ignoreException,
  type ShrinkableProperty,
  STEP_WORK,
} from "./candidate-runner.ts";
import { renameNodes } from "./lower-numbers.ts";

/** Of a parameter with more lower values than this, the lowest ones are tried, and then ever closer ones. */
const LINEAR_TRIES = 6;
/** The limit on the ways in which the nodes of a run are mapped to fewer nodes. */
const MAX_MAPPINGS = 60;

/** A run, and the instance in which it takes place. */
export interface InstanceRun extends CandidateRun, EventSequence {
  readonly instance: Checkable;
}

/** Returns the system and the properties with which the runs of an instance are checked. */
export type CheckTargetGetter = (instance: Checkable) => {
  readonly system: Checkable["system"];
  readonly properties: readonly ShrinkableProperty<unknown>[];
};

/** Yields the instances in which one parameter is lower, lowest first. */
export function* generateLowerInstances(model: Checkable, from: ParameterValues, name: string) {
  const { draws } = model;
  if (draws === undefined) return;
  const all = dedupe(draws.values[name]);
  const current = from[name]!;
  // Strings are ordered by their position among the drawn values. Other values are compared directly, which also works
  // for a saved run whose value is no longer drawn.
  const lower = all
    .filter((value, at) => (typeof value === "string" ? at < all.indexOf(current) : value < current))
    .filter((value) => draws.allows(extractCombination(draws, { ...from, [name]: value })));
  for (const value of bisect(lower, LINEAR_TRIES)) {
    const instance = tryCreateInstance(model, { ...from, [name]: value });
    if (instance !== undefined) yield instance;
  }
}

/**
 * Returns the instance with these values, or undefined if the model rejects them. That error must not hide the failure
 * that is being shrunk.
 */
export function tryCreateInstance(model: Checkable, values: ParameterValues): Checkable | undefined {
  return tryOrUndefined(() => instantiateDraw(model, values));
}

const computeWork = (runs: CandidateRunner) => STEP_WORK * runs.stepsTried + runs.callWork + runs.objectWork;

/**
 * Replays a run in another instance, once for each mapping of its nodes. Yields each result with the work that it took,
 * whether or not it fails.
 */
export function* replayInInstance(instance: Checkable, from: InstanceRun, getCheckTarget: CheckTargetGetter) {
  const { system, properties } = getCheckTarget(instance);
  const initial = from.initial < system.initial.length ? from.initial : 0;
  const runs = new CandidateRunner(system.fresh("trusting"), properties, initial, {
    wants: "any",
    onException: ignoreException,
  });
  for (const names of listNodeMappings(listAddresses(from.instance.system), listAddresses(instance.system))) {
    const before = computeWork(runs);
    const run = runs.tryCandidate(renameNodes(runs, from.steps, names));
    if (run !== undefined) yield { ...run, initial, instance, work: computeWork(runs) - before };
  }
}

/**
 * Lowers the parameters of a failing run until it would no longer fail with a lower value of any one of them.
 * `isOverAfter` is called with the work of each attempt, and ends the lowering by returning true.
 */
export function lowerParameters(
  model: Checkable,
  original: InstanceRun,
  getCheckTarget: CheckTargetGetter,
  isOverAfter: (work: number) => boolean,
): InstanceRun {
  let isOver = false;
  function lowerParameter(from: InstanceRun, name: string): InstanceRun {
    if (isOver) return from;
    for (const instance of generateLowerInstances(model, from.instance.parameters, name))
      for (const { work, ...moved } of replayInInstance(instance, from, getCheckTarget)) {
        isOver = isOverAfter(work);
        if (moved.violated !== undefined) return moved;
        if (isOver) return from;
      }
    return from;
  }
  const lower = Object.keys(model.draws?.values ?? {}).reduce(lowerParameter, original);
  // Lowering one parameter may allow an earlier one to go lower, so this repeats until nothing changes.
  return lower === original || isOver ? lower : lowerParameters(model, lower, getCheckTarget, isOverAfter);
}

/**
 * Returns the ways to pick the nodes that remain, and to number them. The others get addresses that do not exist, so
 * their steps are skipped. The first way keeps the lowest nodes as they are.
 */
function listNodeMappings(old: readonly Address[], remaining: readonly Address[]): ReadonlyMap<Address, Address>[] {
  let mappings = [new Map<Address, Address>()];
  for (const role of new Set(old.map(roleOf))) {
    const nodes = old.filter((node) => roleOf(node) === role);
    const size = nodes.filter((node) => remaining.includes(node)).length;
    if (size === nodes.length) continue;
    // Each order has the nodes that remain first, and then the others. The node at position `at` becomes `nodes[at]`.
    const orders = listArrangements(nodes, size).map((selection) => dedupe([...selection, ...nodes]));
    const extend = (mapping: Map<Address, Address>) =>
      orders.map((order) => new Map([...mapping, ...order.map((node, at) => [node, nodes[at]!] as const)]));
    mappings = mappings.flatMap(extend).slice(0, MAX_MAPPINGS);
  }
  return mappings;
}

/** Returns ordered selections of nodes. Those in ascending order come first, since ranks often break ties. */
function listArrangements(nodes: readonly Address[], size: number): Address[][] {
  const isAscending = (selection: readonly Address[]) =>
    selection.every((node, at) => at === 0 || parseNodeIndex(selection[at - 1]!) < parseNodeIndex(node));
  let all: Address[][] = [[]];
  for (let length = 0; length < size; length++) {
    const longer = all.flatMap((selection) => exclude(nodes, selection).map((node) => [...selection, node]));
    const ascendingFirst = [...longer.filter(isAscending), ...longer.filter((selection) => !isAscending(selection))];
    all = ascendingFirst.slice(0, MAX_MAPPINGS);
  }
  return all;
}
