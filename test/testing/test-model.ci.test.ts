// `testModel` in a user project. test-model.full.test.ts compares its results with those of the command.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ONLY_VERDICTS, Scratch } from "./scratch.ts";

const project = new Scratch({
  "job.test.js": `${ONLY_VERDICTS}
import { always, defineModel, emitWarnings, transitionSystem } from "synod";
import { testModel } from "synod/vitest";
const toggle = (name) => ({ name, reads: [name], next: (state) => ({ [name]: !state[name] }) });
const add = { name: "add", reads: ["n"], next: ({ n }) => (n < 6 ? { n: n + 1 } : undefined) };
const define = (name, configuration, check) => defineModel({
  name, about: name, configurations: [{ name: "", about: name, ...configuration }],
  build: () => ({
    system: transitionSystem({ initial: { n: 0, a: false, b: false }, actions: [add, toggle("a"), toggle("b")] }),
    properties: [always("fine", check)],
  }),
});
const warn = ({ n }) => void (n === 3 && emitWarnings(["three is doubtful [ignored-option]"]));
testModel(define("lenient", {}, warn));
testModel(define("strict", {}, warn), { strict: true });
testModel(define("throwing", { runs: 8 }, ({ n }) => { if (n === 6) throw new RangeError("six"); }));
`,
});
afterAll(() => project.remove());

let results: { title: string; status: string; failureMessages: string[] }[];
const resultOf = (name: string) => results.find(({ title }) => title === name);

beforeAll(async () => {
  await project.run("--reporter=json", "--outputFile=results.json");
  results = JSON.parse(readFileSync(join(project.folder, "results.json"), "utf8")).testResults[0].assertionResults;
});

test("advice that is emitted during the check fails only a strict test", () => {
  expect(resultOf("lenient")).toMatchObject({ status: "passed" });
  expect(resultOf("strict")?.failureMessages.join()).toContain("three is doubtful");
});

test("an exception in a random run is shrunk", () => {
  expect(resultOf("throwing")?.failureMessages.join()).toMatch(/after 6 steps/);
});
