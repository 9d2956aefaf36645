// The formulas in costs.ts match what `synod costs` measures.
import { beforeAll, expect, test } from "vitest";
import type { CostSheet } from "../../src/tools/costs/costs.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { amountOf, formulas } from "./costs.ts";

const folder = temporaryFolder("costs");

let sheets: readonly CostSheet[];

beforeAll(async () => {
  sheets = JSON.parse((await run(folder, ["costs", "--reporter", "json"])).stdout).tables;
});

test("every run that is measured by number of servers has a formula", () => {
  const runs = sheets
    .filter(({ by }) => by === "servers")
    .flatMap(({ model, rows }) => rows.map(({ name }) => [model, name]));
  expect(runs.length).toBeGreaterThan(0);
  expect(formulas.map(({ model, name }) => [model, name])).toEqual(runs);
});

test.each(formulas)(
  "$model $name costs what its formula gives for 3, 5 and 7 servers",
  ({ model, name, messages, delays }) => {
    const { sizes = [], rows = [] } = sheets.find((sheet) => sheet.model === model && sheet.by === "servers") ?? {};
    const { to, costs } = rows.find((row) => row.name === name) ?? { to: [], costs: [] };
    expect(sizes).toEqual(["1", "3", "5", "7"]);
    for (const [at, cost] of costs.entries()) {
      if (cost === null || sizes[at] === "1") continue;
      const [first] = Object.values(cost);
      expect(Object.values(first?.messages ?? {}).reduce((sum, each) => sum + each, 0)).toBe(
        amountOf(messages, Number(sizes[at])),
      );
      expect(to.map((witness) => cost[witness]?.delays)).toEqual(delays);
    }
  },
);

test("a single server sends no messages and replies after two delays", () => {
  const alone = sheets
    .filter(({ by }) => by === "servers")
    .flatMap(({ rows }) => rows.flatMap(({ costs }) => (costs[0] ? [Object.values(costs[0])] : [])));
  expect(alone).toHaveLength(2);
  for (const spent of alone) expect(spent).toEqual([2, 1].map((delays) => ({ timeouts: 0, delays, messages: {} })));
});
