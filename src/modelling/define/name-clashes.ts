/**
 * Resolves a clash between the name of a property that the user adds to a model and one of the model's own.
 *
 * A new release of Synod may give one of its *bundled* (built-in) models a property whose name a user has already
 * chosen. The user's property then keeps its name, and the model's is renamed to `<name> (bundled)`.
 */
import { includesName } from "../../base/lists.ts";
import { isProjectDefinition } from "../../base/site.ts";
import { createDefinitionError } from "../../errors.ts";
import type { Configuration } from "./configuration.ts";
import type { PropertyMetadata } from "./evidence.ts";
import type { Property } from "./property.ts";
import { isRefinement } from "./property-list.ts";
import type { PropertyLists } from "./unchecked.ts";

export const toBundledName = (name: string): string => `${name} (bundled)`;

/**
 * Renames the model's properties that have the name of an added one, so that both are checked. Throws SYN006 instead if
 * the name is reserved (a configuration refers to it), or if the user has written both and can rename either. It also
 * throws for a refinement and its companion properties, since their names, such as `<name>-advances`, must match.
 */
export function resolveNameClashes<Model extends PropertyLists>(
  model: string,
  built: Model,
  added: readonly PropertyMetadata[],
  isReserved: (added: PropertyMetadata) => boolean,
): Model {
  const isTaken = (name: string) => includesName(added, name);
  function canRename(property: Property<never>): boolean {
    const { name, isAdded, definedAt, companionOf } = property;
    const isUsersOwn = isAdded || isProjectDefinition(definedAt);
    if (isUsersOwn || isRefinement(property) || companionOf !== undefined) return false;
    if (isTaken(toBundledName(name))) return false;
    return !added.some((each) => each.name === name && isReserved(each));
  }
  const clash = built.properties.find((each) => isTaken(each.name) && !canRename(each));
  if (clash !== undefined)
    throw createDefinitionError(
      `${model} already has a property called ${clash.name}`,
      "Give the added property another name.",
    );
  const renameIfTaken = <Each extends Property<never>>(property: Each): Each =>
    isTaken(property.name) && canRename(property) ? { ...property, name: toBundledName(property.name) } : property;
  const skipped = built.skipped?.map((each) => ({ ...each, property: renameIfTaken(each.property) }));
  return { ...built, properties: built.properties.map(renameIfTaken), ...(skipped && { skipped }) };
}

/** Returns whether a configuration refers to a property, as its expected violation or as the goal of a stage. */
export const isNamedIn = (configurations: readonly Configuration[], name: string): boolean =>
  configurations.some(
    ({ expect, stages = [] }) => expect?.violates === name || stages.some(({ reach }) => reach === name),
  );
