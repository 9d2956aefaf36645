// The search with decision diagrams on models that take seconds.
import { check } from "synod";
import "synod/vitest";
import { describe, expect, test } from "vitest";
import { raft } from "../../../../models/raft/index.ts";
import { modelOf } from "../../../support/model-of.ts";
import { counters } from "../counters.ts";
import { below, expectExplicitFigures, wide } from "../wide-models.ts";

const diagrams = { engine: "diagrams" } as const;

const digits = (count: number) => counters(Array.from({ length: count }, () => 9));

test("a count beyond the range of numbers stays finite", async () => {
  const result = await check(modelOf(digits(310), below("counter 7", 10)), diagrams);
  expect(result).toMatchObject({ exactDistinct: String(10n ** 310n), distinct: Number.MAX_VALUE });
  expect(result.rate).toSatisfy(Number.isFinite);
});

test("the last stage of a staged search uses diagrams", async () => {
  const model = () => raft.configured("commits-by-counting");
  const result = await check(model(), diagrams);
  expect(result).toMatchObject({ asExpected: true, stages: (await check(model())).stages });
  expect(result.stages).not.toEqual([]);
  expect(result.engine.levels).toBeGreaterThan(0);
});

describe("by default", () => {
  test("diagrams take over in time, without a fixed order of turns", async () => {
    const result = await check(modelOf(wide(60, 1), below("counter 0", 2)));
    expect(result).toMatchObject({ verdict: "held", exactDistinct: String(2n ** 60n), generated: Number.NaN });
  });

  test("the explicit search reports a violation beyond four million states, with all figures", () =>
    expectExplicitFigures(5, 4_000_000));

  test("a limit of four million states keeps the search explicit", async () => {
    const result = await check(modelOf(wide(60, 1), below("counter 0", 2)), { maxStates: 4_000_000 });
    expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "states" }, distinct: 4_000_000 });
  });
});
