// `logModel` with protocols other than plain Raft. test/properties/other-logs-jobs.full.test.ts runs their whole jobs.
import { readFileSync } from "node:fs";
import { check, type Model, simulate } from "synod";
import { expect, test } from "vitest";
import chain from "./logs/chain.ts";
import members from "./logs/members.ts";
import mencius from "./logs/mencius.ts";
import { checkEdited } from "./logs/project.ts";
import vr from "./logs/vr.ts";
import zab from "./logs/zab.ts";

const MODELS: Record<string, Model> = { vr, zab, chain, members };

test.for(Object.entries(MODELS))(
  "%s needs 30 lines at most, keeps its lemmas, and passes a run",
  async ([name, model]) => {
    expect(readFileSync(new URL(`logs/${name}.ts`, import.meta.url), "utf8").split("\n").length).toBeLessThan(31);
    const result = await simulate(model.configured("drawn", { restarts: 2, requests: 1 }), { seed: 1, runs: 1 });
    expect(result).toMatchObject({ failures: [], unchecked: [{ name: "gc-safety" }] });
  },
);

test("the master of a chain gets the timeouts of the search", async () => {
  expect((await check(chain.configured("", { timeouts: 1 }))).enabled).toContain("master: review");
});

test("a search that takes longer than it is meant to goes on, and has the advice if a limit stops it", async () => {
  const model = mencius.configured("", { servers: 2, timeouts: 1 });
  const limited = { ...model, searchLimit: { advice: model.searchLimit?.advice ?? "", seconds: 0 } };
  expect((await check(limited)).verdict).toBe("held");
  const { inconclusive } = await check(limited, { time: 0 });
  expect(inconclusive).toMatchObject({ advice: expect.stringContaining("full: true") });
});

test.for([
  ["zab.ts", "draw: { losses: [0], duplicates: [0] }", "losses=1"],
  ["vr.ts", 'recovering: ({ status }) => status === "recovering"', "restarts=1"],
] as const)("the failure of %s gives the line that it lacks", ([file, line, fault]) => {
  const options = ["--set", fault, "--set", "thorough=true", "--set", "timeouts=1"];
  const { status, text } = checkEdited(`${file}/`, [{ file, right: `${line},`, wrong: "" }], ...options);
  expect(text).toContain(line);
  expect(status).toBe(1);
});
