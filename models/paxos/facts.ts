/** The guarantees are checked on the facts that the handlers `record`, in which a request goes by an id. */
import type { SlotContent } from "synod/properties";
import { NOOP, type Value } from "./messages.ts";

/** Commands are unique, so they identify the requests. For a batch, return the array of its commands. */
export const contentOf = (value: Value = NOOP): SlotContent => (value === NOOP ? null : value.command);

/** Traces omit the `first` slot of an execution if that is its only one. */
export function shownFact(value: unknown): object | undefined {
  if (typeof value !== "object" || value === null || !("first" in value && "slot" in value)) return undefined;
  const { first, ...rest } = value;
  return "type" in rest && rest.type === "executed" && first === rest.slot ? rest : undefined;
}
