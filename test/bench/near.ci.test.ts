// The inputs of bench/near/ match the published models: each trace fails, and each incomplete fix is still faulty.
import { type Model, scenario } from "synod";
import * as published from "synod/models/published";
import { expect, test } from "vitest";
import { incompleteFixes, writeEditedModel } from "../../bench/near/incomplete-fixes.ts";
import { traceOf } from "../../bench/near/traces.ts";
import { reproduces } from "../../src/modelling/trace/reproduces.ts";
import { readTrace } from "../../src/modelling/trace/trace-file.ts";
import { livelocks } from "../models/published/shortest-runs.ts";
import { stalls } from "../models/published/stalls.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";

const folder = temporaryFolder("incomplete-fixes", IN_REPOSITORY);
const progressBugs = [...livelocks, ...stalls.map(({ model }) => model)];
const safetyBugs = Object.values<Model>(published).filter((model) => !progressBugs.includes(model));

function failsSavedTrace(model: Model): boolean {
  const trace = readTrace(traceOf(model.modelName));
  const { system, properties } = model.configured("natural");
  return properties.some((property) => property.name === trace.property && reproduces(system, [property], trace));
}

test.for(safetyBugs.map((model) => [model.modelName, model] as const))("the saved trace of %s fails", ([, model]) => {
  expect(failsSavedTrace(model)).toBe(true);
});

test.for(incompleteFixes)("the incomplete fix of $model stops the saved trace, but not its own run", async (fix) => {
  const [edited] = Object.values<Model>(await import(writeEditedModel(fix, folder)));
  if (edited === undefined) throw new Error("the edited file exports no model");
  expect(failsSavedTrace(edited)).toBe(false);
  expect(scenario(edited.configured("natural"), fix.script).violated).toEqual([fix.violates]);
});
