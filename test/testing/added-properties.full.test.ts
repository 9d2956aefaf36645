// A failing matcher prints a command that replays a trace of a model or an added property, wherever it was defined.
import { afterAll, beforeAll, expect, test } from "vitest";
import { Scratch } from "./scratch.ts";

const property = (name: string) =>
  `always("${name}", ({ learned }) => (learned.length > 0 ? violation("${name} fails") : undefined))`;
const IMPORTS = `import { always, violation } from "synod";
import { primaryBackup } from "synod/models/primary-backup";
`;

const counter = (name: string) => `defineModel({
  name: "${name}",
  about: "a counter",
  build: () => ({
    system: transitionSystem({ initial: { n: 0 }, actions: [{ name: "add", reads: ["n"], next: () => ({ n: 1 }) }] }),
    properties: [always("zero", ({ n }) => (n > 0 ? violation("${name} fails") : undefined))],
  }),
})`;
const DEFINING = `import { always, defineModel, transitionSystem, violation } from "synod";\n`;

const project = new Scratch({
  "package.json": JSON.stringify({ type: "module", synod: { models: "./stricter.ts" } }),
  "mine.ts": `${IMPORTS}export const mine = ${property("in-a-file")};`,
  "stricter.ts": `${IMPORTS}export const stricter = primaryBackup.withProperties(${property("in-the-model")});`,
  "two-phase-commit.ts": 'export * from "synod/models/two-phase-commit";',
  "factory.ts": `${DEFINING}export const make = () => ${counter("made")};`,
  "local.test.ts": `${DEFINING}import "synod/vitest";
import * as fc from "fast-check";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { make } from "./factory.ts";

test("stays 0 (always)", () => expect(${counter("local")}).toHold());
test("factory", () => expect(make()).toHold());
test("runs", () => fc.assert(fc.property(schedules(${counter("drawn")}()), ({ holds }) => holds)));
`,
  "kept.ts": `${DEFINING}export const kept = ${counter("kept")};\nexport const other = ${counter("other")};`,
  "altered.test.ts": `${DEFINING}import "synod/vitest";
import * as fc from "fast-check";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { kept, other } from "./kept.ts";

const properties = [always("zero", () => violation("stricter"))];
test("properties", () => fc.assert(fc.property(schedules({ ...kept(), properties }), ({ holds }) => holds)));
test("system", () => expect({ ...other(), system: kept().system }).toHold());
`,
  "added.test.ts": `${IMPORTS}import "synod/vitest";
import { twoPhaseCommit } from "synod/models/two-phase-commit";
import { expect, test } from "vitest";
import { mine } from "./mine.ts";
import { stricter } from "./stricter.ts";

test("file", () => expect(primaryBackup.withProperties(mine)).toHold("in-a-file"));
test("model", () => expect(stricter).toHold("in-the-model"));
test("test", () => expect(primaryBackup.withProperties(${property("in-the-test")})).toHold("in-the-test"));
const namesake = always("outcomes-are-final", () => violation("not final"));
test("namesake", () => expect(twoPhaseCommit.withProperties(namesake)).toHold("outcomes-are-final"));
test("state", () => expect(primaryBackup).toHold(${property("on-the-state")}));
`,
});

let printed = "";
beforeAll(async () => {
  project.install();
  printed = (await project.run()).text;
});
afterAll(() => project.remove());

test.each(["in-a-file", "in-the-model"])("the trace of the property %s replays as printed", async (name) => {
  const [, command = ""] = new RegExp(`npx synod (replay \\S*${name}.*)`).exec(printed) ?? [];
  const { code, text } = await project.synod(...command.split(" "));
  expect(text).toContain(`${name} fails`);
  expect(code).toBe(1);
});

test("a property that is defined in the test gets advice instead of a command that would fail", () => {
  expect(printed).not.toMatch(/replay \S*in-the-test/);
  expect(printed).toMatch(/in-the-test\S*\.json\. To use `synod replay`, export the property/);
});

test("the trace of such a property is not judged by a bundled one of the same name", async () => {
  const [path = "no trace"] = /reports\/traces\/two-phase-commit\.\S*\.json/.exec(printed) ?? [];
  const { code, text } = await project.synod("replay", path, "two-phase-commit.ts");
  expect([code, text]).toEqual([2, expect.stringContaining("no property outcomes-are-final (added)")]);
});

test.each(["local", "made", "drawn"])("the model %s, which a test defines, gets advice instead", (name) => {
  expect(printed).not.toMatch(new RegExp(`synod (replay|shrink) \\S*${name}`));
  const advice = new RegExp(`${name}\\.zero\\S*\\.json\\. To use .synod replay., export the model`);
  expect(printed.replace(/\s+/g, " ")).toMatch(advice);
});

test.each([
  ["kept", "property"],
  ["other", "model"],
])("an altered instance of %s gets the advice to export the %s", (name, what) => {
  expect(printed).not.toMatch(new RegExp(`synod (replay|shrink) \\S*${name}`));
  const advice = new RegExp(`${name}\\.zero\\S*\\.json\\. To use .synod replay., export the ${what}`);
  expect(printed.replace(/\s+/g, " ")).toMatch(advice);
});

test("a matcher prints the command that runs such a test again", async () => {
  const [, file = "", name = ""] = /replay: npx vitest run (\S+) -t '(stays.*)'/.exec(printed) ?? [];
  const { text } = await project.run(file, "-t", name);
  expect(text).toContain("local fails");
  expect(text).toContain("1 failed | 2 skipped");
});

test("a property that expects the view but is passed to the matcher gets a hint", () => {
  expect(printed).toContain("on-the-state was given the state. To give it the model's view, add it with");
});
