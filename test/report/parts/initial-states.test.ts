// If a model has several initial states, every report of a failing run must say which one it starts from. For an
// exception, the report must also include the location that threw.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { scenario, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { describeInitialState } from "../../support/steps.ts";

const folder = temporaryFolder("beginnings");
const fixtures = join(import.meta.dirname, "../../modelling/trace/fixtures");
const counter = join(fixtures, "parcels.ts");
const BEGINS = /begins with from: five; count: 5/;

const parity = (initial: readonly object[]) => transitionSystem({ initial, actions: [] });

test("describes an initial state only by the fields that differ", () => {
  const servers = (leads: boolean) => ({ term: 1, servers: [{ leads: false }, { leads, log: [] }] });
  expect(describeInitialState(parity([servers(false), servers(true)]), 1)).toBe("servers[1].leads: true");
  expect(
    describeInitialState(
      parity([
        { x: 1, y: 1 },
        { x: 1, y: 2 },
      ]),
      0,
    ),
  ).toBe("y: 1");
  expect(describeInitialState(parity([{ x: 1 }]), 0)).toBeUndefined();
  expect(describeInitialState(parity([{ x: 1 }, { x: 1 }]), 0)).toBeUndefined();
});

test("terminal, JUnit, GitHub and JSON reports of a check include the initial state", async () => {
  const args = ["--property", "goes-down-by-2", "--reporter", "text,junit,github,json"];
  const { stdout, code } = await run(folder, ["check", counter, ...args]);
  expect(code).toBe(1);
  expect(stdout).toMatch(new RegExp(`^ {4}${BEGINS.source}$`, "m"));
  expect(stdout).toMatch(/::error .*violated after 1 step, begins with from: five; count: 5\)/);
  const report = (name: string) => readFileSync(join(folder, "reports", name), "utf8");
  expect(report("check.junit.xml")).toMatch(BEGINS);
  expect(report("check.summary.md").match(/begins with from/g)).toHaveLength(2);
  expect(JSON.parse(report("check.json")).models[0].properties[0].start).toBe("from: five; count: 5");
});

test("reports of simulations and of replayed, shrunk and explained traces include the initial state", async () => {
  const simulated = await run(folder, ["simulate", counter, "--property", "goes-down-by-2", "--seed", "1"]);
  const trace = "reports/traces/counter.goes-down-by-2.random.json";
  const outputs = ["replay", "shrink", "explain"].map(
    async (name) => (await run(folder, [name, trace, counter])).stdout,
  );
  const picture = await run(folder, ["explain", trace, counter, "--format", "mermaid"]);
  for (const text of [simulated.stdout, ...(await Promise.all(outputs))]) expect(text).toMatch(BEGINS);
  expect(picture.stdout).toMatch(/begins with from#58; five/);
});

test("a scenario can start from the same initial state", () => {
  const system = parity([{ x: 1 }, { x: 2 }]);
  expect(scenario(system, "", 1).end).toEqual({ x: 2 });
});
