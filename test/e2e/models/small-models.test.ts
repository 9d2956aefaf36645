// On the small configurations of every model, the fast search must agree with the naive explorer on counts, verdicts,
// counterexample lengths and evidence. A reduced search must cover every state of the full search and find no others.

import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { models } from "../../../models/index.ts";
import { multiPaxos } from "../../../models/multi-paxos/index.ts";
import { isEnding, isLiveness } from "../../../src/define/property.ts";
import { standsForAll } from "../../differential/reduced.ts";
import { fast } from "../../engine/fast.ts";
import { isFull } from "../../full.ts";
import { naive } from "../../oracle/naive.ts";

/**
 * The state limit for the comparison, the state limit for the naive explorer, and the number of configurations per
 * model. The default run only takes the first configuration, and reduces it only if it has at most 1,000 states.
 */
const [MOST, FEW, EACH] = isFull ? [300_000, 5_000, Number.POSITIVE_INFINITY] : [4_000, 300, 1];

/** Returns the small configurations with their state counts. */
async function smallOnes({ configurations, configured }: Model): Promise<[string, number][]> {
  const small: [string, number][] = [];
  for (const { name } of configurations.filter(({ simulateOnly }) => !simulateOnly)) {
    if (small.length === EACH) break;
    const limits = { maxStates: MOST };
    // The comparisons search the whole system, which can be far larger than its stages.
    const { stages: _, ...whole } = configured(name);
    const { inconclusive, distinct } = await check({ ...whole, properties: [] }, limits);
    if (inconclusive === undefined) small.push([name, distinct]);
  }
  return small;
}

test("a reduced search is closed when a timeout makes a duplicated message inert", async () => {
  const { system } = multiPaxos.configured("duplication");
  const subject = { system: () => system.fresh(), properties: () => [] };
  expect(await standsForAll(subject, { maxStates: 20_000 })).toMatchObject({ full: 11_574 });
});

for (const model of models) {
  // Each test rebuilds its configuration, because the caches of all of them would not fit in one process.
  const small = await smallOnes(model);

  test(`${model.modelName} has a small configuration`, () => expect(small).not.toEqual([]));

  test.each(small.filter(([, distinct]) => distinct <= FEW))(
    `${model.modelName}/%s: the fast search matches the naive explorer`,
    (name) => {
      const { system, properties } = model.configured(name);
      // Liveness properties have their own reference explorer (test/oracle/liveness.ts).
      const claims = properties.filter((each) => !isLiveness(each) && !isEnding(each));
      const expected = naive(system.fresh(), claims);
      expect(fast(system.fresh(), claims, { keepsAllZones: true })).toEqual(expected);
      if (expected.zones === undefined) return;
      // Skipping the zones that a larger one covers saves steps, but loses no state and changes no verdict.
      const { distinct, verdicts } = fast(system.fresh(), claims);
      expect({ distinct, verdicts }).toEqual({ distinct: expected.distinct, verdicts: expected.verdicts });
    },
  );

  test.each(small.filter(([, distinct]) => isFull || distinct <= 1_000))(
    `${model.modelName}/%s: the reduced search matches the full search`,
    async (name) => {
      const { system, properties } = model.configured(name);
      if (system.components.some(({ internal }) => internal !== undefined)) {
        const { notReduced, reduction } = await check(model.configured(name), { reduce: true, maxStates: 1 });
        return expect([typeof notReduced, reduction]).toEqual(["string", undefined]);
      }
      // Liveness and terminal-state properties need the full search.
      const claims = properties.filter((each) => !isLiveness(each) && !isEnding(each));
      const subject = { system: () => system.fresh(), properties: () => claims };
      const { full, reduced } = await standsForAll(subject, { maxStates: MOST });
      expect(reduced).toBeLessThanOrEqual(full);
    },
  );
}
