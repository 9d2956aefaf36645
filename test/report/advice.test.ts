// An unfinished search gives its two best next steps, and one that held gives none.
import { type CheckResult, check } from "synod";
import { expect, test } from "vitest";
import lamportPaxos from "../../models/lamport-paxos/index.ts";
import { renderAdvice } from "../../src/report/advice.ts";
import { FILE_LAYOUT } from "../../src/report/parts/layout.ts";

const held = await check(lamportPaxos({ ballots: 2 }));
const growth = { component: "node 0", took: "values", count: 500, advice: ["store less", "lower a bound"] } as const;
const unfinished: CheckResult = {
  ...held,
  verdict: "inconclusive",
  inconclusive: { kind: "limit", limit: "time" },
  remedies: ["reduce"],
  growth,
};

const linesOf = (result: CheckResult, verbose = false) =>
  renderAdvice(result, "synod check m", { ...FILE_LAYOUT, width: 200, verbose });

test.each([
  ["an explicit search", {}, ["--reduce", "synod simulate m"]],
  ["decision diagrams", { engine: { ...held.engine, levels: 9 } }, ["synod simulate m", "store less"]],
  [
    "decision diagrams with few states per step",
    { engine: { ...held.engine, levels: 9, effects: 60_000 }, distinct: 300_000 },
    ["--engine explicit", "synod simulate m"],
  ],
  ["a growing field", { growth: { ...growth, field: "term" } }, ["store less", "--reduce"]],
])("there are two next steps for %s", (_, change, steps) => {
  const expected = ["fastest growing", ...steps].map((text) => expect.stringContaining(text));
  expect(linesOf({ ...unfinished, ...change })).toEqual(expected);
});

test("--verbose adds the other steps", () => {
  expect(linesOf(unfinished, true).join()).toMatch(/store less.*--shard 1\/4.*lower a bound/);
});

test("a slow search that held gives advice only with --verbose", () => {
  const slow = { ...held, seconds: 600, delays: { relayouts: 0, largest: growth } };
  expect(linesOf(slow)).toEqual([]);
  expect(linesOf(slow, true).join()).toContain("store less");
});
