// The report on several configurations of a model: a row for each, and one trace for each property.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../folder.ts";
import { run } from "../../run-cli.ts";
import { settled } from "../../settled.ts";

const folder = temporaryFolder("rows");
const FIXTURE = JSON.stringify(join(import.meta.dirname, "rows.fixture.ts"));
const [SOUND, BROKEN] = [99, 12];

function check(limit: number, args: readonly string[] = [], surroundings: Parameters<typeof run>[2] = {}) {
  const file = `below-${limit}.ts`;
  writeFileSync(join(folder, file), `import { stridesBelow } from ${FIXTURE};\nexport default stridesBelow(${limit});`);
  return run(folder, ["check", file, "--no-color", ...args], surroundings);
}

const tracesIn = (text: string) => [...text.matchAll(/^✗ small {2}(\S+)/gm)].map(([, name]) => name);

test("a pass names each property once, and says what covers it", async () => {
  const { code, stdout, text } = await check(SOUND);
  expect([code, stdout.match(/small/g)?.length]).toEqual([0, 1]);
  expect(text).toMatch(/^checking 3 configurations, 1 of them with random runs\n/);
  expect(stdout).toContain("✓ small  ✓ finite-6 (1 of 2 searches)\n");
  expect(stdout).toContain("every search omits: resets; some omit more (--verbose)\n");
  expect(stdout).toContain("only random runs cover: stride=2,3; finite-2\n");
  expect(stdout).toContain("16 states and 64 runs with seed 1 in ");
});

test("the skipped line says how to include the runs", async () => {
  expect((await check(SOUND)).stdout).toContain("declare `runs` in the configuration\n");
  expect((await check(SOUND, ["--engine", "explicit"])).stdout).toContain("and leave out --engine\n");
});

test("only the shortest trace is shown, also in a merge", async () => {
  const checked = await check(BROKEN, ["--shard", "1/1"]);
  for (const { stdout } of [checked, await run(folder, ["merge", "reports/shard-1-of-1.json"])]) {
    expect(tracesIn(stdout)).toEqual(["strides/long"]);
    expect(stdout).toMatch(/small also fails in .*strides \(12 steps\)/);
    expect(stdout).not.toContain("✓ small");
  }
});

test("the trace is still shown after --bail and Ctrl-C", async () => {
  expect(tracesIn((await check(BROKEN, ["--bail"])).stdout)).toEqual(["strides/drawn"]);
  const stop = new AbortController();
  const onText = (text: string) => text.includes("small violated") && stop.abort();
  const { code, stdout } = await check(BROKEN, [], { signal: stop.signal, onText });
  expect([code, tracesIn(stdout)]).toEqual([130, ["strides/drawn"]]);
});

test("a terminal gets the first trace of drawn runs early", async () => {
  const { stderr } = await check(BROKEN, [], { isTTY: true });
  expect(tracesIn(stderr)).toEqual(["strides/drawn"]);
});

test("a log gets the first trace once it has waited, and the report stays the same", async () => {
  const prompt = await check(BROKEN);
  const now = performance.now.bind(performance);
  let delay = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + delay);
  onTestFinished(() => clock.mockRestore());
  const onText = (text: string) => {
    if (/^✗ strides +small/m.test(text)) delay = 1000;
  };
  const { stdout, stderr } = await check(BROKEN, [], { onText });
  expect(tracesIn(stderr)).toEqual(["strides/drawn"]);
  expect(stderr).toContain("--bail");
  expect(settled(stdout, folder)).toBe(settled(prompt.stdout, folder));
});

test("only the shrunk run is drawn", async () => {
  const tallies = join(import.meta.dirname, "../../fixtures/tallies.ts/drawn");
  await run(folder, ["simulate", tallies, "--set", "fault=violates", "--set", "nodes=8", "--seed", "1"]);
  const pageOf = (name: string) => readFileSync(join(folder, `reports/traces/tallies.drawn.single.${name}.html`));
  expect(pageOf("random").equals(pageOf("random.shrunk"))).toBe(true);
});
