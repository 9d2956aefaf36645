/** Makes sure that a property that one configuration skips is checked by another, which is called its *home*. */
import { warning } from "../base/warning.ts";
import { SynodError } from "../errors.ts";
import type { Configuration } from "./configuration.ts";
import type { Draws } from "./draws.ts";
import type { Home } from "./evidence.ts";
import { instancesOf, isRoutine } from "./exercises.ts";
import { nearest } from "./names.ts";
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

/** Returns whether a model, or one of its draws, has the nth property of a name. */
function hasProperty(model: Instance, name: string, nth?: number, isChecked = (_: Property<never>) => true): boolean {
  for (const { properties, skipped = [] } of instancesOf(model, MOST_DRAWS)) {
    const isSkipped = skipped.some((each) => each.property.name === name && each.nth === nth);
    if (!isSkipped && properties.some((each) => each.name === name && isChecked(each))) return true;
  }
  return false;
}

/** Prefers the configurations of a plain `synod check`, and among them those that leave nothing to a draw. */
export function homeAmong(
  configurations: readonly Configuration[],
  build: (configuration: string) => Instance,
  property: string,
  nth: number,
): Home | undefined {
  let failure: SynodError | undefined;
  const rankOf = (each: Configuration) => (isRoutine(each) ? Number(each.draw !== undefined) : 2);
  for (const configuration of configurations.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const isChecked = ({ kind, simulateOnly }: Property<never>) =>
      configuration.simulateOnly ? kind !== "possible" : !simulateOnly;
    try {
      const built = build(configuration.name);
      if (hasProperty(built, property, nth, isChecked))
        return { name: built.name, isRoutine: isRoutine(configuration) };
    } catch (thrown) {
      if (!(thrown instanceof SynodError)) throw thrown;
      failure ??= thrown;
    }
  }
  // A configuration that cannot be built matters here only if it may be the home.
  if (failure !== undefined) throw failure;
  return undefined;
}

/** Throws SYN006 if a skipped property has no home. Returns a warning for each that may be skipped by mistake. */
export function validateSkipped(model: Instance): string[] {
  return [...validateHomes(model), ...(model.skipped ?? []).flatMap(misspeltPart)];
}

function misspeltPart({ property: { name, independentOf }, reason, detail = "" }: SkippedProperty): string[] {
  if (reason !== "idealised" || independentOf === undefined) return [];
  if (!nearest(independentOf.toLowerCase(), [detail.toLowerCase()])) return [];
  return [warning("unchecked-property", [name], `${name} is independent of ${independentOf}; did you mean ${detail}?`)];
}

function validateHomes(model: Instance): string[] {
  return (model.skipped ?? []).flatMap(({ property, nth, ...why }) => {
    const { name } = property;
    const home = property.home?.();
    if (home?.isRoutine || hasProperty(model, name, nth)) return [];
    if (home !== undefined)
      return warning("unchecked-property", [name], `${name} needs ${home.name}, which a plain check does not complete`);
    const remedy = property.simulateOnly ? "a configuration with `runs`" : "a configuration";
    throw new SynodError("badDefinition", `no configuration checks the property ${name}`, {
      hint:
        `It is skipped here (${reasonText(why)}). Add ${remedy} in which it applies, or change its options.` +
        " A property in a copy such as { ...model(), properties } has no configurations, so use withProperties.",
    });
  });
}

/** Returns the properties for which no other configuration is responsible, so that some draw must have each of them. */
export function atHomeIn(model: Instance): Property<never>[] {
  const { properties, skipped = [] } = model;
  // A command may have renamed the model, but not its example.
  const { name } = model.draws?.example ?? model;
  const all = [...properties, ...skipped.map(({ property }) => property)];
  return all.filter(({ home }) => home !== undefined && (home()?.name ?? name) === name);
}
