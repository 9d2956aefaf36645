/**
 * Checks a step property with `except` on random systems with disks. The engines recognise a crash by its budget, and
 * must agree with a naive search that looks at the event.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { actorSystem, check, step, violation } from "synod";
import { canonicalText } from "../../src/modelling/values/value.ts";
import { textOf } from "../oracle/texts.ts";
import { fingerprint } from "../search/engine/fingerprint.ts";
import { createStateView, listEnabledSteps } from "../support/steps.ts";
import type { FaultyPlan } from "./faulty-plans.ts";
import { definitionOf, type Local } from "./faulty-systems.ts";

const MOST_STATES = 400;
const EXEMPTIONS = [["restart"], ["destroy"], ["restart", "destroy"]] as const;

interface Cluster {
  readonly nodes: { readonly node: readonly Local[] };
}

export async function exemptAlike(plan: FaultyPlan, seed: number): Promise<void> {
  const system = actorSystem(definitionOf(plan));
  const except = EXEMPTIONS[seed % EXEMPTIONS.length] ?? [];
  const isBad = (...ends: readonly Cluster[]) => {
    const [before, after] = ends.map(({ nodes }) => textOf(nodes.node.map((local) => ({ ...local }))));
    return before !== after && fingerprint(seed, `${before} ${after}`) % 8 === 0;
  };

  function findShortestViolation(): number | undefined {
    const seen = new Map(system.initial.map((values) => [canonicalText(values), { values, depth: 0 }]));
    for (const { values, depth } of seen.values()) {
      fc.pre(seen.size <= MOST_STATES);
      for (const { event, after } of listEnabledSteps(system, values)) {
        const isExempt = except.some((kind) => kind === event.kind);
        if (!isExempt && isBad(createStateView(system, values), createStateView(system, after))) return depth + 1;
        if (!seen.has(canonicalText(after))) seen.set(canonicalText(after), { values: after, depth: depth + 1 });
      }
    }
    return undefined;
  }

  const expected = findShortestViolation();
  const property = step<Cluster>("fine", (...ends) => (isBad(...ends) ? violation("bad") : undefined), { except });
  for (const options of [{ engine: "explicit" }, { reduce: true }, { engine: "diagrams" }] as const) {
    const model = { name: "random", parameters: {}, system: system.fresh("trusting"), properties: [property] };
    const { properties } = await check(model, options);
    assert.equal(properties[0]?.counterexample?.steps.length, expected, JSON.stringify(options));
  }
}
