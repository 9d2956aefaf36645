/** A budget or an observer may name a node that exists only in a larger configuration of the model. */
import { parseWarning } from "../../base/warning.ts";
import { tryUnrecorded } from "./created-properties.ts";
import type { System } from "./system.ts";

/** Removes the warnings about the addresses that some configuration has. It builds those only if there is a warning. */
export function dropKnownAddresses<State, Values>(
  system: System<State>,
  listValues: () => readonly Values[],
  build: (values: Values) => { readonly system: System<State> },
): System<State> {
  if (!system.oversights?.some((each) => parseWarning(each).name === "unknown-address")) return system;
  const components = listValues().flatMap((values) => tryUnrecorded(() => build(values).system.components) ?? []);
  const oversights = system.oversights.filter(
    (each) => !components.some(({ name }) => each.includes(`[unknown-address: ${name}: `)),
  );
  const override = (original: System<State>): System<State> => ({
    ...original,
    oversights,
    fresh: (...given) => override(original.fresh(...given)),
  });
  return override(system);
}
