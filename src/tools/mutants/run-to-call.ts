/**
 * Finds a shortest run of the unchanged model to a state in which a mutant takes a different step, so that
 * `synod mutants` can show a trace for a survivor. That state is known only by the values that a recorded call has read
 * (recording.ts). So this searches for a violation of the invariant that those values never occur.
 */

import { checkWithin } from "../../check/check.ts";
import { pickParameterFields } from "../../modelling/define/instances.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import { always, violation } from "../../modelling/define/property.ts";
import { isSameComponentValue, type System } from "../../modelling/define/system.ts";
import type { Counterexample } from "../../verdict/result.ts";
import type { CpuBudget } from "./budget.ts";
import { findFirstCounterexample } from "./mutant.ts";
import { type GroupCall, listSystems } from "./recording.ts";

/** Returns undefined if no such run is found within the budget. */
export async function findRunToCall(
  call: GroupCall,
  model: Checkable,
  budget: CpuBudget,
): Promise<Counterexample | undefined> {
  const { name, system } = model;
  const { reads = [] } = listSystems(model)[call.system]?.groups[call.group] ?? {};
  /**
   * Returns a system whose properties see, in place of the state, a function that tests whether the values have been
   * reached.
   */
  const addArrivalView = (each: System<unknown>): System<() => boolean> => ({
    ...each,
    state: (read) => () =>
      reads.every((component, at) =>
        isSameComponentValue(each.components[component], read(component), call.values[at]),
      ),
    fresh: (...options) => addArrivalView(each.fresh(...options)),
  });
  const arrives = always<() => boolean>("arrives", (isThere) => (isThere() ? violation("arrived") : undefined));
  const result = await checkWithin(
    { name, ...pickParameterFields(model), system: addArrivalView(system), properties: [arrives] },
    budget.limits,
  );
  return findFirstCounterexample(result);
}
