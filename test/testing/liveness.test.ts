// In matchers, as elsewhere, a partial search cannot decide a liveness property.
import { expect, test } from "vitest";
import "synod/vitest";
import { key } from "../fixtures/key.ts";

const promise = "the-first-gets-in";

test("distinguishes a violated liveness property from one that holds", async () => {
  await expect(key({ serves: "last" })).toViolate(promise);
  await expect(key({ serves: "first" })).not.toViolate(promise);
});

test("a depth-limited search cannot decide a liveness property", async () => {
  const asked = expect(key({ serves: "last" })).not.toViolate(promise, { within: 3 });
  await expect(asked).rejects.toThrow("the-first-gets-in is not violated in the states checked so far");
});
