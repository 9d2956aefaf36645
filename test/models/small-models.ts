/**
 * On small configurations, the fast search must agree with the naive explorer on counts, verdicts, counterexample
 * lengths and evidence. A reduced search must cover every state of the full search and find no others.
 */
import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { isEnding, isLiveness } from "../../src/modelling/define/property.ts";
import { standsForAll } from "../differential/reduced.ts";
import { naive } from "../oracle/naive.ts";
import { fast } from "../search/engine/fast.ts";

interface Sizes {
  /** The most configurations to take of each model. */
  readonly configurations: number;
  /** The most states of a configuration that counts as small. */
  readonly small: number;
  /** The most states of a configuration that the naive explorer searches. */
  readonly naive: number;
  /** The most states of a configuration that is searched with reductions. */
  readonly reduced: number;
}

/** Returns the small configurations with their state counts. */
async function smallOnes({ configurations, configured }: Model, sizes: Sizes): Promise<[string, number][]> {
  const small: [string, number][] = [];
  for (const { name } of configurations.filter(({ simulateOnly }) => !simulateOnly)) {
    if (small.length === sizes.configurations) break;
    const limits = { maxStates: sizes.small };
    // The comparisons search the whole system, which can be far larger than its stages.
    const { stages: _, ...whole } = configured(name);
    const { inconclusive, distinct } = await check({ ...whole, properties: [] }, limits);
    // Without properties, a complete search ends with a warning.
    if (inconclusive?.kind === "warning") small.push([name, distinct]);
  }
  return small;
}

export async function testSmallConfigurations(model: Model, sizes: Sizes): Promise<void> {
  // Each test rebuilds its configuration, because the caches of all of them would not fit in one process.
  const small = await smallOnes(model, sizes);

  test(`${model.modelName} has a small configuration`, () => expect(small).not.toEqual([]));

  test.each(small.filter(([, distinct]) => distinct <= sizes.naive))(
    `${model.modelName}/%s: the fast search matches the naive explorer`,
    (name) => expectFastToMatchNaive(model, name),
  );

  test.each(small.filter(([, distinct]) => distinct <= sizes.reduced))(
    `${model.modelName}/%s: the reduced search matches the full search`,
    (name) => expectReducedToMatchFull(model, name, sizes.small),
  );
}

export function expectFastToMatchNaive(model: Model, name: string): void {
  const { system, properties } = model.configured(name);
  // Liveness properties have their own reference explorer (test/oracle/liveness.ts).
  const claims = properties.filter((each) => !isLiveness(each) && !isEnding(each));
  const expected = naive(system.fresh(), claims);
  expect(fast(system.fresh(), claims, { keepsAllZones: true })).toEqual(expected);
  if (expected.zones === undefined) return;
  // Skipping the zones that a larger one covers saves steps, but loses no state and changes no verdict.
  const { distinct, verdicts } = fast(system.fresh(), claims);
  expect({ distinct, verdicts }).toEqual({ distinct: expected.distinct, verdicts: expected.verdicts });
}

export async function expectReducedToMatchFull(model: Model, name: string, maxStates: number): Promise<void> {
  const { system, properties } = model.configured(name);
  if (system.components.some(({ internal }) => internal !== undefined)) {
    const { notReduced, reduction } = await check(model.configured(name), { reduce: true, maxStates: 1 });
    return expect([typeof notReduced, reduction]).toEqual(["string", undefined]);
  }
  // Liveness and terminal-state properties need the full search.
  const claims = properties.filter((each) => !isLiveness(each) && !isEnding(each));
  const subject = { system: () => system.fresh(), properties: () => claims };
  const { full, reduced } = await standsForAll(subject, { maxStates });
  expect(reduced).toBeLessThanOrEqual(full);
}
