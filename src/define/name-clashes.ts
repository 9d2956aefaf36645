/**
 * Resolves the clash between the name of an added property and one of the model's own. A release of Synod may give a
 * model a property whose name a user has already chosen, and must not take that name away.
 */
import { isOwnDefinition } from "../base/site.ts";
import { SynodError } from "../errors.ts";
import type { Configuration } from "./configuration.ts";
import type { Named } from "./evidence.ts";
import type { Property } from "./property.ts";
import type { SkippedProperty } from "./unchecked.ts";

interface Listing<State> {
  readonly properties: readonly Property<State>[];
  readonly skipped?: readonly SkippedProperty[];
}

/**
 * Renames the properties that have the name of an added one, so that both are checked. Throws SYN006 instead if the
 * name is reserved, or if the user has written both and can rename either.
 */
export function withNamesFreed<State, Model extends Listing<State>>(
  model: string,
  built: Model & Listing<State>,
  added: readonly Named[],
  isReserved: (name: string) => boolean,
): Model {
  const isTaken = ({ name }: Named) => added.some((each) => each.name === name);
  const isMovable = ({ name, isAdded, definedAt }: Named) =>
    !isAdded && !isOwnDefinition(definedAt) && !isReserved(name);
  const clash = built.properties.find((each) => isTaken(each) && !isMovable(each));
  if (clash !== undefined)
    throw new SynodError("badDefinition", `${model} already has a property called ${clash.name}`, {
      hint: "Give the added property another name.",
    });
  const moved = <Each extends Named>(property: Each): Each =>
    isTaken(property) && isMovable(property) ? { ...property, name: `${property.name} (bundled)` } : property;
  const skipped = built.skipped?.map((each) => ({ ...each, property: moved(each.property) }));
  return { ...built, properties: built.properties.map(moved), ...(skipped && { skipped }) };
}

/** Returns whether a configuration refers to a property, as what a seeded bug violates or a stage must reach. */
export const isNamedIn = (configurations: readonly Configuration[], name: string): boolean =>
  configurations.some(
    ({ expect, stages = [] }) => expect?.violates === name || stages.some(({ reach }) => reach === name),
  );
