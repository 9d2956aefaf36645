// A value that is serialized in slices must give the same text as `toJson`.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { toJson } from "../../../../extras/log/host/index.ts";
import { slicesOf } from "../../../../extras/log/host/slices.ts";

const long = "é".repeat(140_000);
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(long, "", -0, Number.NaN, 1, 2n, null, undefined),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(tie("value"), { maxLength: 3 }).map((items) => new Set(items)),
    fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 2 }).map((entries) => new Map(entries)),
    fc.dictionary(fc.constantFrom("a", '"', "#map", "7"), tie("value")),
  ),
}));

test("the slices add up to the JSON of the value", async () => {
  const property = fc.property(value, (state) => [...slicesOf({ state })].join("") === toJson({ state }));
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test("no slice of a large collection is long", () => {
  const keys = Array.from({ length: 50_000 }, (_, at) => [`key ${at}`, at] as const);
  const lengths = [...slicesOf({ map: new Map(keys), fields: Object.fromEntries(keys) })].map(({ length }) => length);
  expect(Math.max(...lengths)).toBeLessThan(140_000);
});
