// Longer series of the comparisons with PostgreSQL and Redis. Each part must allow the behaviour of the real server.
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { cache, differenceIn as differenceFromRedis, lock, queue, stepsOf } from "./beside-redis.ts";
import { differenceIn } from "./interleavings.ts";
import { isInstalled as hasPostgres, startPostgres } from "./postgres.ts";
import { interleavings } from "./random-statements.ts";
import { RealStore } from "./real-store.ts";
import { isInstalled as hasRedis, startRedis } from "./redis.ts";

/** The short series use seed 1. */
const SERIES = { numRuns: 200, seed: 2 };

describe.runIf(hasPostgres)("the store allows every behaviour of PostgreSQL", () => {
  test.for(["read committed", "repeatable read", "serializable", "several levels"] as const)(
    "under %s",
    async (name) => {
      const postgres = await startPostgres();
      onTestFinished(() => postgres?.stop());
      const real = await RealStore.start(postgres, "t");
      const property = fc.property(interleavings(name === "several levels" ? undefined : name), async (each) => {
        expect(await differenceIn(each, real)).toBe(undefined);
      });
      await fc.assert(property, SERIES);
    },
  );
});

describe.runIf(hasRedis)("every behaviour of Redis is allowed", () => {
  test.for(Object.entries({ lock, cache, queue }))("by the %s", async ([, part]) => {
    const redis = await startRedis();
    onTestFinished(() => redis.stop());
    let cases = 0;
    const property = fc.property(stepsOf(part), async (steps) => {
      expect(await differenceFromRedis(steps, part, redis, `${cases++}`)).toBe(undefined);
    });
    await fc.assert(property, SERIES);
  });
});
