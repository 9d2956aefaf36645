/** The properties that a check does not examine, so that a pass can name them. */
import type { Property } from "./property.ts";

export interface UncheckedProperty {
  readonly name: string;
  readonly reason: "turned-off" | "needs-search" | "simulate-only" | "does-not-apply" | "no-progress" | "idealised";
  /** The model's own words for the last two reasons. */
  readonly detail?: string;
}

/** A property that a model has, but not with its present parameters. */
export interface SkippedProperty extends Omit<UncheckedProperty, "name"> {
  readonly property: Property<never>;
  /** Its position among the properties of that name. */
  readonly nth?: number;
}

interface Listing {
  readonly properties: readonly Property<never>[];
  readonly skipped?: readonly SkippedProperty[];
}

/** Returns the properties that are turned off or skipped, unless the model has others under the same names. */
export function uncheckedIn({ properties, skipped = [] }: Listing): UncheckedProperty[] {
  const all = new Map<string, UncheckedProperty>();
  for (const name of properties.flatMap(({ turnedOff = [] }) => turnedOff))
    all.set(name, { name, reason: "turned-off" });
  for (const { property, nth: _, ...why } of skipped) all.set(property.name, { name: property.name, ...why });
  for (const { name } of properties) all.delete(name);
  return [...all.values()];
}

export function reasonText({ reason, detail }: Omit<UncheckedProperty, "name">): string {
  const texts = {
    "turned-off": "turned off by `without`",
    "needs-search": "`possible` needs a search",
    "simulate-only": "left to random runs by `simulateOnly`",
    "does-not-apply": "excluded by `where`",
    "no-progress": `these bounds prevent progress: ${detail}`,
    idealised: `${detail} is idealised here; a property that does not rely on it can say independentOf: "${detail}"`,
  };
  return texts[reason];
}
