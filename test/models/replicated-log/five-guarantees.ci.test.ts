// Checks the model against the data of the five guarantees. The exhaustive searches take minutes, so they are in
// test/models/replicated-log/five-guarantees.full.test.ts and
// test/models/replicated-log/longest-searches.full.test.ts.
import { type Checkable, check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { BOUNDS, COMMON, guarantees, mainSearch, searches } from "./five-guarantees.ts";

const withOnly = (property: string, model: Checkable): Checkable => ({
  ...model,
  properties: model.properties.filter(({ name }) => name === property),
});

test("all five guarantees are listed", () => {
  const names = ["Agreement", "Integrity", "In-order execution", "Exactly-once replies", "GC safety"];
  expect(guarantees.map(({ name }) => name)).toEqual(names);
});

test.each(searches)(
  "$configuration starts from the initial state, with the stated bounds and witnesses",
  ({ configuration, bounds, witnesses }) => {
    const model = replicatedLog.configured(configuration);
    expect(model.stages).toBeUndefined();
    expect(model.startsFrom).toBeUndefined();
    expect(model.parameters).toMatchObject({ servers: 3 });
    expect(model.changed).toEqual(Object.assign({}, COMMON, ...bounds.map((phrase) => BOUNDS[phrase])));
    expect(model.properties.map(({ name }) => name)).toEqual(expect.arrayContaining([...witnesses, "termination"]));
  },
);

test("the main search checks the properties of all five guarantees", () => {
  const checked = replicatedLog.configured(mainSearch.configuration).properties.map(({ name }) => name);
  expect(checked).toEqual(expect.arrayContaining(guarantees.flatMap(({ properties }) => properties)));
});

test.each(guarantees)(
  "$bug violates $name within the bounds of the main search",
  async ({ properties, bug, steps }) => {
    const model = withOnly(properties[0], replicatedLog.configured(mainSearch.configuration, { bug }));
    const result = await check(model, { engine: "explicit", maxDepth: steps });
    expect(result.properties[0]?.counterexample?.steps).toHaveLength(steps);
  },
);

test("a request that is chosen twice must not execute twice in two-slots-retry", async () => {
  const model = withOnly("exactly-once", replicatedLog.configured("two-slots-retry", { bug: "executes-again" }));
  expect(await check(model)).toMatchObject({ verdict: "violated" });
});

test("the witness of a crash is reached only with a crash", async () => {
  const twoServers = (restarts: number) => replicatedLog.configured("two-slots-snapshots", { servers: 2, restarts });
  const model = withOnly("two-leaders-and-a-crash", twoServers(1));
  expect(await check(model)).toMatchObject({ witnesses: [{ reached: true }] });
  expect(await check({ ...model, system: twoServers(0).system })).toMatchObject({ witnesses: [{ reached: false }] });
});
