// Infinity and -Infinity are values, which differ from each other and from null.

import { always, check, simulate } from "synod";
import { expect, test } from "vitest";
import infinity from "../../fixtures/infinity.ts";
import { drawn } from "../../report/browser/runs.ts";
import { walk } from "../trace/walk.ts";

test.each(["explicit", "diagrams"] as const)("the %s search tells infinite numbers apart", async (engine) => {
  // There is one state for each subset of the three offers.
  expect(await check({ ...infinity(), properties: [always("true", () => true)] }, { engine })).toMatchObject({
    verdict: "held",
    distinct: 8,
  });
  expect(await check(infinity(), { engine })).toMatchObject({ verdict: "violated" });
});

test("random runs carry infinite numbers", async () => {
  const { failures } = await simulate(infinity(), { runs: 2, seed: 1 });
  expect(failures[0]?.counterexample.evidence.details).toEqual({ best: Number.NEGATIVE_INFINITY });
});

test("the data of a page keeps infinite numbers as JSON", () => {
  const model = infinity();
  const { pool } = JSON.parse(JSON.stringify(drawn(model, walk(model.system, 1, 3))));
  expect(pool).toEqual(expect.arrayContaining([{ text: "Infinity" }, { text: "-Infinity" }]));
});
