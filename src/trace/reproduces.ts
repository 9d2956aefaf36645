/** Tries the steps of a counterexample on another version of its model. */
import type { Property } from "../define/property.ts";
import type { System } from "../define/system.ts";
import { evidenceAtEnd, replay } from "./replay.ts";
import type { Trace } from "./trace-file.ts";

/** How many states beyond the end of a run are explored to evaluate a goal. */
const FOLLOWING = 10_000;

/** Returns whether a system can take the steps of a trace, and violates the property at their end. */
export function reproduces<State>(
  system: System<State>,
  property: Property<State>,
  { initial, steps, loop }: Pick<Trace, "initial" | "steps" | "loop">,
): boolean {
  try {
    return evidenceAtEnd(system, property, replay(system, initial, steps, loop), FOLLOWING) !== undefined;
  } catch {
    // Either the run is impossible in this system, or the property cannot be decided on it.
    return false;
  }
}
