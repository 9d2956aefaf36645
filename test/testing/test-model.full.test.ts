// `testModel` in a user project, and the matchers on a model that declares runs.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { testModel } from "synod/vitest";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { counting } from "../fixtures/counting.ts";
import { election } from "../fixtures/election.ts";
import { Scratch } from "./scratch.ts";

const project = new Scratch({
  "election.ts": readFileSync(join(import.meta.dirname, "../fixtures/election.ts"), "utf8"),
  "counting.ts": readFileSync(join(import.meta.dirname, "../fixtures/counting.ts"), "utf8"),
  "wide.ts": `import { counting } from "./counting.ts";
export default counting({ name: "drawn", runs: 8, set: { bug: true }, draw: { limit: [5, 6] } });`,
  "twin.ts": `import { counting } from "./counting.ts";
export default counting({ name: "twin" });`,
  // The tests must bring their own timeout.
  "vitest.config.js": "export default { test: { testTimeout: 1, server: { deps: { external: [/\\/dist\\//] } } } };",
  "job.test.ts": `import { testModel } from "synod/vitest";
import { election } from "./election.ts";
import { expect, test } from "vitest";
import { counting } from "./counting.ts";
import twin from "./twin.ts";

testModel(election, { strict: true });
testModel(election, { set: { vote: "forgotten" } });
testModel(election, { set: { vote: "unreadable" } });
testModel(twin, { strict: true, set: { warns: true } });
testModel(twin, { strict: true });

const narrow = counting({ name: "drawn", runs: 8, set: { bug: true }, draw: { limit: [2, 3] } });
test("narrowed draws", { timeout: 60_000 }, () => expect(narrow.configured("drawn")).toHold());
`,
});
afterAll(() => project.remove());

let results: { title: string; status: string; failureMessages: string[] }[];
const messageOf = (name: string) => results.find(({ title }) => title === name)?.failureMessages.join() ?? "";
const statusesOf = (model: string) =>
  results.filter(({ title }) => title.startsWith(model)).map(({ title, status }) => `${status}: ${title}`);

beforeAll(async () => {
  // No configuration has these parameters.
  await project.synod(..."check election.ts --set half=true --set servers=4 --set restarts=1 --save".split(" "));
  await project.synod("check", "wide.ts", "--save");
  await project.run("--reporter=json", "--outputFile=results.json");
  results = JSON.parse(readFileSync(join(project.folder, "results.json"), "utf8")).testResults[0].assertionResults;
});

test("each configuration and each saved failure has a result", () => {
  expect(statusesOf("election")).toEqual([
    expect.stringMatching(/^failed: election\/traces\//),
    "passed: election/drawn",
    "passed: election",
    "passed: election/half",
    ...["forgotten", "unreadable"].flatMap((vote) => [
      `failed: election/drawn with vote=${vote}`,
      `passed: election with vote=${vote}`,
      `skipped: election/half with vote=${vote} (a planted bug, to which \`set\` does not apply)`,
    ]),
  ]);
});

test.each([
  ["forgotten", "two servers lead", 1],
  ["unreadable", "the vote is unreadable", 2],
])("with a vote that is %s, the failure is that of the command, and replays", async (vote, cause, code) => {
  const message = messageOf(`election/drawn with vote=${vote}`);
  const { text } = await project.synod("check", "election.ts/drawn", "--set", `vote=${vote}`);
  expect(message).toContain(/run \d+ with seed 1/.exec(text)?.[0]);
  expect(message).toContain("job.test.ts:");
  const [, words = ""] = /synod (replay .*)/.exec(message) ?? [];
  expect(await project.synod(...words.split(" "))).toEqual({ code, text: expect.stringContaining(cause) });
});

test.each([
  [election(), {}, "takes a model that has not been called"],
  [election, { stict: true }, "Did you mean strict?"],
  [election, { strict: "no" }, "testModel: strict"],
  [election, { runs: 0 }, "`runs` cannot be 0"],
  [election, { set: { servers: 5 } }, "a configuration sets or draws servers"],
  [election, { set: { voet: "kept" } }, "Did you mean vote?"],
])("testModel refuses invalid arguments (%#)", (model, options, message) => {
  expect(() => testModel(model as never, options as never)).toThrow(message);
});

describe("the last test of a pass", () => {
  testModel(counting({ name: "few" }, { name: "drawn", runs: 2, draw: { limit: [1, 2] } }));

  test("has a note on all configurations, which suggests no flag", ({ task }) => {
    const notes = task.suite?.tasks.flatMap((each) => (each.type === "test" ? each.annotations : []));
    const summary = notes?.at(-1)?.message;
    expect(summary).toMatch(/^Exhaustive search.*^Random runs/ms);
    expect(summary).not.toContain("--verbose");
  });
});

test("a matcher on a whole model makes its declared runs too", async () => {
  const model = counting({ name: "" }, { name: "drawn", runs: 8, set: { bug: true }, draw: { limit: [9] } });
  await expect(model()).toHold();
  await expect(expect(model).toHold()).rejects.toThrow("counting/drawn");
  await expect(expect(model).not.toViolate("low")).rejects.toThrow("counting/drawn");
  await expect(election).toHold();
  await expect(election).toReach("elected");
});

test("toHold makes the declared runs of a configuration that draws", async () => {
  await expect(election.configured("drawn")).toHold([], { strict: true });
  await expect(election.configured("drawn", { vote: "forgotten" })).not.toHold("one-leader");
});

test("an emitted warning fails only its own test, and the failure of a namesake is skipped", () => {
  const skipped = expect.stringMatching(/^skipped: counting\/traces.*saved from wide.ts/);
  expect(statusesOf("counting")).toEqual([
    "failed: counting/twin with warns=true",
    skipped,
    "passed: counting/twin",
    skipped,
  ]);
  expect(messageOf("counting/twin with warns=true")).toContain("the counter is doubtful");
});

test("toHold replays a failure of earlier draws, and its trace records the draws", () => {
  expect(messageOf("narrowed draws")).toContain("too high");
  const folder = join(project.folder, "reports/traces");
  const [, name = ""] = /reports\/traces\/(\S+\.json)/.exec(messageOf("narrowed draws")) ?? [];
  expect(JSON.parse(readFileSync(join(folder, name), "utf8")).drawn).toEqual({ parameters: ["limit"] });
});

test("toHold finds a property that only some draws have, and the other matchers point to it", async () => {
  const model = counting({ name: "drawn", runs: 8, draw: { limit: [1, 9] } });
  await expect(model.configured("drawn")).toHold("still-low");
  await expect(model.configured("drawn", { bug: true })).not.toHold("still-low");
  await expect(expect(model.configured("drawn")).toViolate("low")).rejects.toThrow(".not.toHold(property)");
});
