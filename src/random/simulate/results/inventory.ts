/**
 * An *inventory* lists the properties, witnesses and actions on which a simulation reports, and the properties that it
 * skips. If parameters are drawn at random, each draw has its own inventory, and these are merged. An *idle action* is
 * one that the configuration expects never to be enabled.
 */

import { dedupe, dedupeBy, dedupeWith, findByName, includesName, listNames } from "../../../base/lists.ts";
import { omitUndefined } from "../../../base/records.ts";
import type { LazyCallStack } from "../../../base/site.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import { getRecoveryFields, isEvaluable, isWitness, type Property } from "../../../modelling/define/property.ts";
import type { TimingAssumptions } from "../../../modelling/define/system.ts";
import { listSkips, type PropertySkip } from "../../../modelling/define/unchecked.ts";
import type { PropertyResult } from "../../../verdict/result.ts";
import { isIdle } from "../../../verdict/steps.ts";
import { isRunProperty } from "../checking/liveness.ts";

export type InventoryItem = { readonly name: string; readonly definedAt?: LazyCallStack | undefined };

export interface SimulationInventory {
  readonly properties: readonly (InventoryItem &
    Pick<PropertyResult, "about" | "source" | "role" | "isOutOfReach" | "emptyReason" | "isRecovery" | "down"> & {
      readonly kind: string;
    })[];
  readonly witnesses: readonly (InventoryItem & Pick<PropertyResult, "about">)[];
  readonly actions: readonly { readonly name: string; readonly isIdle: boolean }[];
  readonly skips: readonly PropertySkip[];
  /** What the configuration says that it does not cover, such as "crashes". It is undefined before the first draw. */
  readonly leavesOut: readonly string[] | undefined;
  /** It is undefined without `time`, and before the first draw. */
  readonly assumptions: TimingAssumptions | undefined;
}

/** Returns whether no single run can decide a property, as with `possible`. */
export const needsSearch = <State>(property: Property<State>): boolean =>
  !isEvaluable(property) && !isRunProperty(property);

/** Returns the inventory of a model. It has no source locations, so that it can be sent to another thread. */
export function buildInventory<State>(model: Checkable<State>): SimulationInventory {
  const { properties, system, idle = [], exempted = [] } = model;
  const all = [...properties.filter(isEvaluable), ...properties.filter(isRunProperty)].map((property) => {
    const { name, kind, about, source, role, isOutOfReach, emptyReason } = property;
    const traits = omitUndefined({ role, isOutOfReach, emptyReason });
    return { name, kind, about, source, ...traits, ...getRecoveryFields(property) };
  });
  return {
    properties: all.filter(({ kind }) => kind !== "sometimes"),
    witnesses: all.filter(isWitness),
    actions: system.actions
      .filter((name) => !isIdle(name, exempted))
      .map((name) => ({ name, isIdle: isIdle(name, idle) })),
    skips: [...listSkips(model), ...properties.filter(needsSearch).map(toNeedsSearchSkip)],
    leavesOut: model.leavesOut?.map(String) ?? [],
    assumptions: system.assumptions,
  };
}

function toNeedsSearchSkip({ name, origin }: Property<never>): PropertySkip {
  return { name, reason: "needs-search", ...(origin === "--with" && { origin }) };
}

/**
 * Returns the inventory before any run. With drawn parameters, it has only the properties and actions that the
 * configuration requires of its draws. Each draw then adds its own.
 */
export function buildInitialInventory<State>(model: Checkable<State>): SimulationInventory {
  if (model.draws === undefined) return buildInventory(model);
  const actions = (model.exercises ?? []).map((name) => ({ name, isIdle: false }));
  const properties = (model.draws.required ?? []) as readonly Property<State>[];
  const required = buildInventory({ ...model, properties });
  return mergeInventories([{ ...required, actions, leavesOut: undefined, assumptions: undefined }]);
}

/** Adds the source locations of those properties that a model has. */
export function addSourceLocations<State>(
  model: Checkable<State>,
  { properties, witnesses, ...rest }: SimulationInventory,
): SimulationInventory {
  const addLocation = <Each extends InventoryItem>(each: Each) => ({
    ...each,
    definedAt: findByName(model.properties, each.name)?.definedAt,
  });
  return { properties: properties.map(addLocation), witnesses: witnesses.map(addLocation), ...rest };
}

/**
 * Returns everything that any of the inventories has. An action is idle only if none of them requires it, and
 * something is skipped or left out only if none of them covers it.
 */
export function mergeInventories(all: readonly SimulationInventory[]): SimulationInventory {
  const actions = all.flatMap((each) => each.actions);
  const required = new Set(listNames(actions.filter((action) => !action.isIdle)));
  const properties = all.flatMap((each) => each.properties);
  // `down` describes the nodes that a `recovers` property lets stay down. The distinct descriptions are joined by "or".
  const mergeDownField = (name: string) => {
    const texts = properties.flatMap((each) => (each.name === name ? (each.down?.split(" or ") ?? "no nodes") : []));
    return texts.every((text) => text === "no nodes") ? {} : { down: dedupe(texts).join(" or ") };
  };
  const isInReach = (name: string) => properties.some((each) => each.name === name && !each.isOutOfReach);
  const witnesses = dedupeByName(all.flatMap((each) => each.witnesses));
  // What each inventory leaves out. The result has what all of them do.
  const omissions = all.map(({ leavesOut }) => leavesOut).filter((list) => list !== undefined);
  return {
    properties: dedupeByName(properties).map(({ isOutOfReach: _, ...each }) => ({
      ...each,
      ...mergeDownField(each.name),
      ...(!isInReach(each.name) && { isOutOfReach: true }),
    })),
    witnesses,
    actions: dedupeByName(actions).map(({ name }) => ({ name, isIdle: !required.has(name) })),
    skips: listCommonSkips(all),
    leavesOut: omissions[0]?.filter((each) => omissions.every((list) => list.includes(each))),
    assumptions: mergeAssumptions(all.flatMap(({ assumptions }) => assumptions ?? [])),
  };
}

/** Returns the highest limits of any draw, and all the bounds at which one lets time stop. */
function mergeAssumptions(all: readonly TimingAssumptions[]): TimingAssumptions | undefined {
  if (all.length === 0) return undefined;
  const findHighest = (limit: "drift" | "delay" | "pause") => Math.max(...all.map((each) => each[limit] ?? Infinity));
  const [delay, pause] = [findHighest("delay"), findHighest("pause")];
  const upTo = dedupe(all.flatMap((each) => each.upTo ?? [])).sort();
  return {
    drift: findHighest("drift"),
    ...(Number.isFinite(delay) && { delay }),
    ...(Number.isFinite(pause) && { pause }),
    ...(upTo.length > 0 && { upTo }),
  };
}

/** Returns the distinct skips of the properties that no inventory checks. */
function listCommonSkips(all: readonly SimulationInventory[]): PropertySkip[] {
  const isSame = (a: PropertySkip, b: PropertySkip) => a.name === b.name && a.nth === b.nth;
  const checks = ({ properties, witnesses, skips }: SimulationInventory, wanted: PropertySkip) =>
    includesName([...properties, ...witnesses], wanted.name) && !skips.some((each) => isSame(each, wanted));
  const skips = all.flatMap((each) => each.skips);
  const distinct = dedupeWith(skips, isSame);
  return distinct.filter((skip) => !all.some((inventory) => checks(inventory, skip)));
}

function dedupeByName<Item extends InventoryItem>(items: readonly Item[]): Item[] {
  return dedupeBy(items, ({ name }) => name);
}
