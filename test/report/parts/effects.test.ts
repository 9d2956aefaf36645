// A trace hides no effect of a step, however little room its event leaves, and names a step that changes nothing.
import { join } from "node:path";
import { check } from "synod";
import { expect, test } from "vitest";
import { spin } from "../../fixtures/effects.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const folder = temporaryFolder("effects");
const parcels = `${join(import.meta.dirname, "../../fixtures/effects.ts")}/parcels`;

/** Returns the text of each step of the failure, including any further lines. */
async function printSteps(columns: number, ...options: string[]): Promise<string[]> {
  const { stdout } = await run(folder, ["check", parcels, ...options], { env: { COLUMNS: String(columns) } });
  const table = stdout.slice(stdout.search(/^ +1 {2}relay/m)).split("\n\n")[0] ?? "";
  return table.split(/\n(?= +\d {2}relay)/);
}

test.each([60, 70, 76, 80, 86, 92, 100, 110, 160])("every step shows an effect at %i columns", async (columns) => {
  const steps = await printSteps(columns);
  expect(steps).toEqual([
    expect.stringMatching(/contents.*(?:…|; sends)/),
    expect.stringMatching(/sends /),
    expect.stringMatching(/contents/),
    expect.stringMatching(/contents.*(?:…|; sends)/),
    expect.stringMatching(/contents.*lost$/),
  ]);
  expect(steps.flatMap((step) => step.split("\n")).filter(({ length }) => length > columns)).toEqual([]);
});

test("--verbose shows the messages of a step that also changes the state", async () => {
  expect((await printSteps(80, "--verbose"))[3]).toMatch(/repacked-and-labelled;\s+sends forwarded-parcel to relay 0/);
});

test.each([
  ["finishes", "waiter can repeat forever without a change, and the goal is not reached"],
  ["can-finish", "waiter can repeat forever without a change, and the goal is not reached"],
  ["ends-done", "no step can change anything any more (waiter can repeat forever without a change)"],
])("a violation of %s names the step that can repeat without a change", async (name, message) => {
  const model = spin();
  const { properties } = await check({ ...model, properties: model.properties.filter((each) => each.name === name) });
  expect(properties[0]?.counterexample?.evidence.message).toBe(message);
});
