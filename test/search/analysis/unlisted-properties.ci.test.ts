// A property in the file of a model, or in one that it imports, gets a warning if nothing in the project uses it.
import { join } from "node:path";
import { always, check, defineModel, type Model, simulate, violation } from "synod";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { type Form, UNLISTED, USED, writeProject } from "./unlisted-forms.ts";
import { counter, ofTests } from "./unlisted-project/model.ts";

const OF_MODEL = "model.ts defines property overlooked, but it is never checked; add it to the properties of the model";
const OF_LIST = "invariants.ts defines property forgotten, but it is never checked; add it to its list of invariants";
const OF_LIBRARY = "library.ts defines property tiny, but it is never checked; add it to the properties of the model";

test.each([
  ["a search", () => check(counter())],
  ["a search with an added property", () => check(counter.withProperties(ofTests)())],
  ["random runs", () => simulate(counter(), { seed: 1, runs: 1 })],
  ["drawn runs", () => simulate(counter.configured("drawn"), { seed: 1, runs: 1 })],
])("%s: only the properties that nothing uses are named", async (_, run) => {
  expect((await run()).namedWarnings).toEqual([
    { name: "unchecked-property", subject: "overlooked", message: OF_MODEL },
    { name: "unchecked-property", subject: "forgotten", message: OF_LIST },
    { name: "unchecked-property", subject: "tiny", message: OF_LIBRARY },
  ]);
});

test("a property that is added without being imported, as by --with, is not named", async () => {
  const added = counter.withProperties(always("overlooked", () => undefined));
  expect((await check(added())).warnings).toEqual([OF_LIST, OF_LIBRARY]);
});

test("schedules names them before the first run", () => {
  expect(() => schedules(counter())).toThrow(OF_MODEL);
});

const root = temporaryFolder("unlisted", IN_REPOSITORY);

async function load(form: Form): Promise<Model> {
  return (await import(join(writeProject(root, form), "model.ts"))).counter;
}

test.each(Object.entries(UNLISTED))("a property that nothing lists is named: %s", async (_, form) => {
  const { namedWarnings } = await check((await load(form))());
  expect(namedWarnings).toMatchObject([{ name: "unchecked-property", subject: "p" }]);
});

test.each(Object.entries(USED))("a property that is used is not named: %s", async (_, form) => {
  expect((await check((await load(form))())).warnings).toEqual([]);
});

test("looking at the other configurations leaves a variable that `build` sets as it was", async () => {
  const before = 'let bound;\nalways("p", isSmall);';
  const model = await load({ before, listed: '(bound = limit, always("bounded", ({ n }) => assert(n <= bound)))' });
  expect((await check(model({ limit: 5 }))).inconclusive).toEqual({ kind: "warning" });
});

// A test file may define a model, and keep properties for its matchers.
const isSmall = ({ n }: { readonly n: number }) => (n < 9 ? undefined : violation("large"));
const ofMatcher = always("of-a-matcher", isSmall);
const { system, properties } = counter();
const local = defineModel({ name: "local", about: "of this file", build: () => ({ system, properties }) });

test.each([always("of-a-table", isSmall)])("the properties of a test file are not named", async (ofTable) => {
  const { warnings } = await check(local.withProperties(always("of-a-test", isSmall))());
  expect(warnings).toEqual([OF_LIST, OF_LIBRARY]);
  expect((await check(local.withProperties(ofTable, ofMatcher)())).warnings).toEqual(warnings);
});
