// Checks the model against the data of the five guarantees. The exhaustive searches take minutes, so they are in
// test/full/models/five-guarantees.test.ts.
import { check } from "synod";
import { describe, expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { BOUNDS, COMMON, guarantees } from "./five-guarantees.ts";

test("all five guarantees are listed", () => {
  const names = ["Agreement", "Integrity", "In-order execution", "Exactly-once replies", "GC safety"];
  expect(guarantees.map(({ name }) => name)).toEqual(names);
});

describe.each(guarantees)("$name", ({ properties, search: { configuration, bounds, witnesses }, bug }) => {
  test("is checked from the initial state, with the stated bounds, properties and witnesses", () => {
    const model = replicatedLog.configured(configuration);
    expect(model.stages).toBeUndefined();
    expect(model.startsFrom).toBeUndefined();
    expect(model.parameters).toMatchObject({ servers: 3 });
    expect(model.changed).toEqual(Object.assign({}, COMMON, ...bounds.map((phrase) => BOUNDS[phrase])));
    expect(model.properties.map(({ name }) => name)).toEqual(expect.arrayContaining([...properties, ...witnesses]));
  });

  test(`catches ${bug} with the same bounds`, async () => {
    const model = replicatedLog.configured(configuration, { bug });
    const { verdict } = await check({
      ...model,
      properties: model.properties.filter(({ name }) => name === properties[0]),
    });
    expect(verdict).toBe("violated");
  });
});
