// A property in the file of a model or in its invariants.ts gets a warning if nothing in the project uses it.
import { always, check, simulate } from "synod";
import { expect, test } from "vitest";
import { counter, ofTests } from "./project/model.ts";

const OF_MODEL = "model.ts defines property overlooked, but it is never checked; add it to the properties of the model";
const OF_LIST = "invariants.ts defines property forgotten, but it is never checked; add it to its list of invariants";

test.each([
  ["a search", () => check(counter())],
  ["a search with an added property", () => check(counter.withProperties(ofTests)())],
  ["random runs", () => simulate(counter(), { seed: 1, runs: 1 })],
  ["drawn runs", () => simulate(counter.configured("drawn"), { seed: 1, runs: 1 })],
])("%s: only the properties that nothing uses are named", async (_, run) => {
  expect((await run()).namedWarnings).toEqual([
    { name: "unchecked-property", subject: "overlooked", message: OF_MODEL },
    { name: "unchecked-property", subject: "forgotten", message: OF_LIST },
  ]);
});

test("a property that is added without being imported, as by --with, is not named", async () => {
  const added = counter.withProperties(always("overlooked", () => undefined));
  expect((await check(added())).warnings).toEqual([OF_LIST]);
});
