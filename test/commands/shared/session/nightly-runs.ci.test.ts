// Nightly runs: only the merged result decides on what depends on coverage.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { run } from "../../../support/run-cli.ts";
import { MODEL, night, QUICK, temp } from "./nightly-shards.ts";

afterEach(() => vi.unstubAllEnvs());

test("a shard leaves vacuity to the merge", async () => {
  const { folder, codes, texts } = await night(["passes", "vacuous"], "--reporter", "text,junit");
  expect(codes).toEqual([0, 0, 0]);
  expect(texts[1]).toContain("this shard did not cover two; the verdict is left to synod merge");
  expect(readFileSync(join(folder, "reports/simulate.junit.xml"), "utf8")).not.toContain("<failure");
});

test("a shard without runs says how many are needed", async () => {
  const last = (runs: string) => run(temp, ["simulate", `${MODEL}/small`, ...QUICK, "--runs", runs, "--shard", "4/4"]);
  const { code, stdout } = await last("100");
  const [, needed = ""] = /need --runs (\d+)/.exec(stdout) ?? [];
  expect([code, (await last(`${Number(needed) - 1}`)).code, (await last(needed)).code]).toEqual([3, 3, 0]);
});
