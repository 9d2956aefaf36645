/** Makes sure that a property that one configuration skips is checked by another, which is called its *home*. */
import { warning } from "../base/warning.ts";
import { SynodError } from "../errors.ts";
import type { Configuration } from "./configuration.ts";
import type { Draws } from "./draws.ts";
import type { Home } from "./evidence.ts";
import { instancesOf, isRoutine } from "./exercises.ts";
import type { Property } from "./property.ts";
import { reasonText, type SkippedProperty } from "./unchecked.ts";

interface Instance {
  readonly name: string;
  readonly properties: readonly Property<never>[];
  readonly skipped?: readonly SkippedProperty[];
  readonly draws?: Draws<Instance>;
}

/** A property that applies to none of so many draws is too rare to count on. */
const MOST_DRAWS = 200;

function hasProperty(model: Instance, isWanted: (property: Property<never>) => boolean): boolean {
  for (const { properties } of instancesOf(model, MOST_DRAWS)) if (properties.some(isWanted)) return true;
  return false;
}

/** Prefers the configurations of a plain `synod check`, and among them those that leave nothing to a draw. */
export function homeAmong(
  configurations: readonly Configuration[],
  build: (configuration: string) => Instance,
  property: string,
): Home | undefined {
  const rankOf = (each: Configuration) => (isRoutine(each) ? Number(each.draw !== undefined) : 2);
  for (const configuration of configurations.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const isChecked = ({ name, kind, simulateOnly }: Property<never>) =>
      name === property && (configuration.simulateOnly ? kind !== "possible" : !simulateOnly);
    try {
      const built = build(configuration.name);
      if (hasProperty(built, isChecked)) return { name: built.name, isRoutine: isRoutine(configuration) };
    } catch (thrown) {
      // A configuration that cannot be built checks nothing. Its own check reports why.
      if (!(thrown instanceof SynodError)) throw thrown;
    }
  }
  return undefined;
}

/** Throws SYN006 if a skipped property has no home. Returns a warning for each that a plain check leaves out. */
export function validateSkipped(model: Instance): string[] {
  return (model.skipped ?? []).flatMap(({ property, ...why }) => {
    const { name } = property;
    const home = property.home?.();
    if (home?.isRoutine || hasProperty(model, (each) => each.name === name)) return [];
    if (home !== undefined)
      return warning("unchecked-property", [name], `${name} needs ${home.name}, which a plain check does not complete`);
    const remedy = property.simulateOnly ? "a configuration with `runs`" : "a configuration";
    throw new SynodError("badDefinition", `no configuration checks the property ${name}`, {
      hint: `It is skipped here (${reasonText(why)}). Add ${remedy} in which it applies, or change its options.`,
    });
  });
}

/** Returns the properties for which no other configuration is responsible, so that some draw must have each of them. */
export function atHomeIn({ name, properties, skipped = [] }: Instance): Property<never>[] {
  const all = [...properties, ...skipped.map(({ property }) => property)];
  return all.filter(({ home }) => home !== undefined && name.endsWith(home()?.name ?? name));
}
