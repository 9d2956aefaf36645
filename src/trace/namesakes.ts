/** Keeps a trace to its own property, where an added property and one of the model's have the same name. */
import { withText } from "../base/shell.ts";
import type { Checkable } from "../define/model.ts";
import { bundledName } from "../define/name-clashes.ts";
import { SynodError } from "../errors.ts";
import type { FailingRun } from "./exception.ts";
import { reproduces } from "./reproduces.ts";

/** Throws SYN002 if a trace violates an added property, and the model now has only its own of that name. */
export function requireNamesake<State>({ name, properties }: Checkable<State>, trace: FailingRun): void {
  const property = properties.find((each) => each.name === trace.property);
  if (!trace.isOfAddedProperty || property === undefined || property.isAdded) return;
  throw new SynodError("unknownProperty", `${name} has no added property ${trace.property}, but only its own`, {
    hint: trace.with === undefined ? "Add the property again." : `Add${withText(trace.with)}`,
  });
}

/** A trace that was saved before a property was added violates the model's own, which now has another name. */
export function withPresentName<State, Run extends FailingRun>(model: Checkable<State>, trace: Run): Run {
  const own = model.properties.find(({ name }) => name === bundledName(trace.property));
  if (own === undefined || trace.isOfAddedProperty || trace.verdict !== "violated") return trace;
  return reproduces(model.system.fresh(), [own], trace) ? { ...trace, property: own.name } : trace;
}
