// The matchers replay the failures in traces/, even after a rename.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { always, defineModel, transitionSystem, violation } from "synod";
import "synod/vitest";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { temporaryFolder } from "../support/folder.ts";

const folder = temporaryFolder("saved-failures");
afterAll(() => void vi.restoreAllMocks());
beforeAll(() => {
  vi.spyOn(process, "cwd").mockReturnValue(folder);
  const step = { event: { kind: "action", action: "add", args: {} }, choice: 0 };
  const origin = { formatVersion: 2, tool: "synod 0.5.0", model: "counter", parameters: {} };
  const failure = { property: "small", verdict: "violated", evidence: { message: "", details: {} } };
  const trace = { ...origin, ...failure, initial: 0, steps: [step, step, step] };
  mkdirSync(join(folder, "traces"));
  writeFileSync(join(folder, "traces/small.json"), JSON.stringify(trace));
});

const counter = ({ property = "small", action = "add", limit = 3 }) =>
  defineModel({
    name: "counter",
    about: "counts",
    parameters: {},
    build: () => ({
      system: transitionSystem({
        initial: { count: 0 },
        actions: [{ name: action, reads: ["count"], next: ({ count }) => ({ count: (count + 1) % (limit + 1) }) }],
      }),
      properties: [always(property, ({ count }: { count: number }) => (count < 3 ? undefined : violation("large")))],
    }),
  })();

/** The search itself gets nowhere. */
const PARTIAL = { maxStates: 1, strict: true };

test("a saved run violates a renamed property", async () => {
  await expect(expect(counter({ property: "low" })).toHold([], PARTIAL)).rejects.toThrow("saved in traces/small.json");
});

test("a saved run fails although its action was renamed", async () => {
  await expect(expect(counter({ action: "grow" })).toHold([], PARTIAL)).rejects.toThrow("saved in traces/small.json");
});

test("a fix passes if the trace or an exhaustive search guards it", async () => {
  for (const action of ["add", "grow"])
    await expect({ ...counter({ limit: 2, action }), startsFrom: "zero" }).toHold([], { strict: true });
  await expect(counter({ limit: 2, action: "grow" })).toHold([], { strict: true });
});

test("a finished search does not cover a property that it skips", async () => {
  const isSmall = ({ count }: { count: number }) => (count < 4 ? undefined : violation("large"));
  const properties = [always("small", isSmall, { simulateOnly: true }), always("other", () => undefined)];
  await expect(expect({ ...counter({ limit: 4 }), properties }).toHold()).rejects.toThrow(
    "found near traces/small.json",
  );
});

test("a saved run that is longer than `within` does not count", async () => {
  const isLarge = ({ count }: { count: number }) => count === 3;
  await expect(counter({})).not.toViolate("small", { within: 2 });
  await expect(counter({})).not.toReach(isLarge, { within: 2 });
  await expect(counter({})).toViolate("small", { within: 3, maxStates: 1 });
});
