/** Keeps a trace to its own property, where an added property and one of the model's have the same name. */
import { isOwnDefinition } from "../base/site.ts";
import { addedTo, type Checkable } from "../define/model.ts";
import { bundledName } from "../define/name-clashes.ts";
import type { Property } from "../define/property.ts";
import type { FailingRun } from "./exception.ts";
import { reproduces } from "./reproduces.ts";
import type { Trace } from "./trace-file.ts";

export const addedNamesIn = (model: Checkable): string[] => addedTo(model).map(({ name }) => name);

/**
 * Marks the trace of a property that needs `--with`, which is easily forgotten. It does so even if no name clashes yet,
 * because a later release may give the model a property of that name.
 */
export function withAddedMarked(trace: Trace, addedNames: readonly string[] = []): Trace {
  const isMarked = trace.with !== undefined && addedNames.includes(trace.property);
  return isMarked ? { ...trace, isOfAddedProperty: true } : trace;
}

/**
 * Gives a trace the name that its property has in a model. If the property was added and is missing, that is a name
 * which the model lacks, so the trace is treated like any other whose property is gone.
 */
export function withPresentName<State, Run extends FailingRun>(whole: Checkable<State>, trace: Run): Run {
  const named = (name: string) => whole.properties.find((each) => each.name === name);
  const namesake = named(trace.property);
  if (namesake === undefined) return trace;
  if (trace.isOfAddedProperty) {
    const isUsers = namesake.isAdded || isOwnDefinition(namesake.definedAt);
    return isUsers ? trace : { ...trace, property: `${trace.property} (added)` };
  }
  // The trace may have been saved before the other property was added.
  const bundled = named(bundledName(trace.property));
  if (bundled === undefined || trace.verdict !== "violated") return trace;
  const violates = (property: Property<State>) => reproduces(whole.system.fresh(), [property], trace);
  return violates(bundled) && !violates(namesake) ? { ...trace, property: bundled.name } : trace;
}
