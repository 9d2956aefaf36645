/**
 * Draws the parameters for the light runs between the planned draws (sequence.ts). A bug seldom needs many nodes, and
 * each further one makes it less likely that a fault hits the right one. But it may need all the calls and faults that
 * it can get. So a numeric parameter gets the lower of two random values if it adds nodes, and otherwise the higher.
 * Other bugs need a low value, so some draws have no such preference.
 */

import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import { type DrawDomain, pickCombination } from "../../../modelling/define/draws.ts";
import { instantiateDraw } from "../../../modelling/define/instances.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import type { ParameterValue } from "../../../modelling/define/parameters.ts";
import { listAddresses } from "../../walk/interned-event.ts";
import type { Random } from "../../walk/random.ts";
import { ParameterUrn } from "./sequence.ts";

/** After this many combinations that `where` rejects, any allowed one will do. */
const MAX_TRIES = 50;
const UNBIASED_ONE_IN = 5;

const nodeParameters = new WeakMap<DrawDomain, readonly string[]>();

/** Returns an instance of a model that draws its parameters. Throws if the model rejects the values. */
export function drawFurtherInstance(model: Checkable, random: Random): Checkable {
  const domain = model.draws!;
  const addingNodes = nodeParameters.getOrInsertComputed(domain, () => listNodeParameters(model, domain));
  const pickValue = (values: readonly ParameterValue[], name: string) => {
    const [one, other] = [random.pick(values), random.pick(values)];
    if (typeof one !== "number" || typeof other !== "number") return one;
    return addingNodes.includes(name) ? Math.min(one, other) : Math.max(one, other);
  };
  for (let tries = random.oneIn(UNBIASED_ONE_IN) ? 0 : MAX_TRIES; tries > 0; tries--) {
    const combination = pickCombination(domain.values, pickValue);
    if (domain.allows(combination)) return instantiateDraw(model, combination);
  }
  return instantiateDraw(model, new ParameterUrn(domain, random).draw());
}

/** Returns the parameters whose highest value gives more nodes than their lowest, beside the first allowed values. */
function listNodeParameters(model: Checkable, { values, first, allows }: DrawDomain): string[] {
  const countNodes = (name: string, value: number) =>
    tryOrUndefined(() => listAddresses(instantiateDraw(model, { ...first, [name]: value }).system).length) ?? 0;
  return Object.keys(values).filter((name) => {
    const numbers = values[name]!.filter((value) => typeof value === "number").filter((value) =>
      allows({ ...first, [name]: value }),
    );
    return numbers.length > 1 && countNodes(name, Math.max(...numbers)) > countNodes(name, Math.min(...numbers));
  });
}
