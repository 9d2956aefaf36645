/** The properties that a check does not examine, so that a pass can name them. */
import type { Named } from "./evidence.ts";

export interface UncheckedProperty {
  readonly name: string;
  /** Either the model has turned it off, as with `without`, or random runs cannot check its kind. */
  readonly reason: "turned-off" | "needs-search";
}

/** Returns the properties that are turned off, unless the model has its own under the same names. */
export function turnedOffIn(properties: readonly Named[]): UncheckedProperty[] {
  const names = new Set(properties.flatMap(({ turnedOff = [] }) => turnedOff));
  for (const { name } of properties) names.delete(name);
  return [...names].map((name) => ({ name, reason: "turned-off" }));
}
