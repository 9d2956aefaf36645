// In GitHub Actions, no text of a model or an implementation may reach the log of Vitest as a workflow command.
import { expect, onTestFinished, test } from "vitest";
import { Scratch } from "./scratch.ts";

const MODEL = `import { actorSystem, always, bag, defineModel, defineNode, flag, violation } from "synod";
export const TEXT = "##[error]injected\\n::error::injected";
export const model = defineModel({
  name: "injecting",
  about: "has workflow commands in its texts",
  parameters: { throws: flag({ default: false, about: "throws" }) },
  build: ({ throws }) => {
    const run = (self) => {
      if (throws) throw new Error(TEXT);
      self.text = TEXT;
    };
    const node = defineNode({ name: "node", initial: () => ({ text: "" }), on: {}, actions: { write: { run } } });
    return {
      system: actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) }),
      properties: [always("empty", ({ nodes }) => (nodes.node[0].text ? violation(TEXT) : undefined))],
    };
  },
});
`;

const TESTS = `import * as fc from "fast-check";
import { conforms, schedules } from "synod";
import { testModel } from "synod/vitest";
import { expect, test } from "vitest";
import { model, TEXT } from "./model.js";

const assertHolds = (each) => fc.assert(fc.property(schedules(each), ({ holds }) => holds));
const throwing = { role: "node", create: () => ({ act() { throw new Error(TEXT); } }) };
testModel(model);
test("toHold", () => expect(model()).toHold());
test("toHold throws", () => expect(model({ throws: true })).toHold());
test("schedules", () => assertHolds(model()));
test("schedules throws", () => assertHolds(model({ throws: true })));
test("conforms", () => conforms(model(), throwing));
test("toConformTo", () => expect(throwing).toConformTo(model()));
`;

test("every kind of failure escapes workflow commands", async () => {
  const scratch = new Scratch({ "model.js": MODEL, "all.test.js": `process.env.GITHUB_ACTIONS = "true";\n${TESTS}` });
  onTestFinished(() => scratch.remove());
  const { text } = await scratch.run("--reporter", "verbose");
  const failures = text.split(/^ FAIL /m).slice(1);
  expect(failures).toHaveLength(7);
  for (const failure of failures) expect(failure).toContain("##\\u005berror]injected");
  // Vitest itself quotes the lines of source code around an error, with their numbers.
  expect(text.replaceAll(/^ *\d+\|.*/gm, "")).not.toMatch(/^\s*::|##\[/m);
});
