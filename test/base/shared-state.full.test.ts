// Vitest transforms a Synod that is linked into a project, whereas Node loads it for a package or a CommonJS file. So
// the matchers of one copy can check a model that another copy has defined.
import { expect, onTestFinished, test } from "vitest";
import { ONLY_VERDICTS, Scratch } from "../testing/scratch.ts";

const MODELS = `const synod = require("synod");
const { always, defineModel, transitionSystem, violation } = synod;
const next = ({ n }) => (n < 2 ? { n: n + 1 } : undefined);
const define = (check, initial = { n: 0 }) => defineModel({ name: "counter", about: "counts", build: () => ({
  system: transitionSystem({ initial, actions: [{ name: "add", reads: ["n"], next }] }),
  properties: [always("small", check)],
}) });
exports.synod = synod;
exports.correct = define(({ n }) => (n > 2 ? violation("too large") : undefined));
// Nothing in this source shows the mistake. Only the count of violations does, which both copies must share.
exports.forgetful = define(({ n }) => [n].flatMap((each) => each > 1 && Reflect.apply(violation, null, ["large"])).at(1));
exports.dated = define(() => undefined, { n: new Date(0) });
`;

const TESTS = `${ONLY_VERDICTS}
import "synod/vitest";
import { always, check, SynodError } from "synod";
import { expect, test } from "vitest";
import { correct, dated, forgetful, synod } from "./models.cjs";
test("there are two copies", () => expect(synod.always).not.toBe(always));
test("a correct model holds", () => expect(correct()).toHold());
test("a lost violation is noticed", async () => expect((await check(forgetful())).verdict).not.toBe("held"));
test("an error is recognised", () => expect((async () => check(dated()))()).rejects.toBeInstanceOf(SynodError));
`;

test("under Vitest, a linked Synod checks a model that Node has loaded with a second copy", async () => {
  const project = new Scratch({ "vitest.config.js": "export default {};", "models.cjs": MODELS, "a.test.js": TESTS });
  onTestFinished(() => project.remove());
  const { code, text } = await project.run("--testTimeout=600000");
  expect(text).toContain("4 passed");
  expect(code).toBe(0);
});
