// A failing matcher prints a command that replays the trace of an added property, wherever that was defined.
import { afterAll, beforeAll, expect, test } from "vitest";
import { Scratch } from "./scratch.ts";

const property = (name: string) =>
  `always("${name}", ({ learned }) => (learned.length > 0 ? violation("${name} fails") : undefined))`;
const IMPORTS = `import { always, violation } from "synod";
import { primaryBackup } from "synod/models/primary-backup";
`;

const project = new Scratch({
  "package.json": JSON.stringify({ type: "module", synod: { models: "./stricter.ts" } }),
  "mine.ts": `${IMPORTS}export const mine = ${property("in-a-file")};`,
  "stricter.ts": `${IMPORTS}export const stricter = primaryBackup.withProperties(${property("in-the-model")});`,
  "added.test.ts": `${IMPORTS}import "synod/vitest";
import { expect, test } from "vitest";
import { mine } from "./mine.ts";
import { stricter } from "./stricter.ts";

test("file", () => expect(primaryBackup.withProperties(mine)).toHold("in-a-file"));
test("model", () => expect(stricter).toHold("in-the-model"));
test("test", () => expect(primaryBackup.withProperties(${property("in-the-test")})).toHold("in-the-test"));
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
  expect(printed).toMatch(/in-the-test\S*\.json\. To replay it, export the property/);
});

test("a property that expects the view but is passed to the matcher gets a hint", () => {
  expect(printed).toContain("on-the-state was given the state. To give it the model's view, add it with");
});
