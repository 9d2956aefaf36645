// Stopping attempts early must not change the reported time to a bug.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Attempts, MISSED } from "../../bench/bugs/attempts.ts";
import { median } from "../../bench/lib/statistics.ts";

const LIMIT = 10;
const within = (limit: number, time: number) => (time <= limit ? time : MISSED);

test("the median is the same as if every attempt had the whole time limit", async () => {
  const property = fc.property(fc.array(fc.integer({ min: 1, max: 15 }), { minLength: 1 }), async (times) => {
    const attempts = new Attempts(times.length, LIMIT);
    for (const time of times) await attempts.add((limit) => within(limit, time));
    expect(attempts.median).toBe(median(times.map((time) => within(LIMIT, time))));
  });
  await fc.assert(property, { seed: 1 });
});
