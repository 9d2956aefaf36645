// `synod mutants` ends within its limits, and says what they left out.
import { describe, expect, test } from "vitest";
import { MutationReporter } from "../../../src/commands/mutants/progress.ts";
import type { MutantResult } from "../../../src/tools/mutants/result.ts";
import { ProbeRuntime } from "../../../src/tools/mutants/source/probes.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { fixture, projectIn, timeout } from "./project.ts";

const parent = temporaryFolder("mutant-limits");

describe("an unbounded model", { timeout }, () => {
  const { synod } = projectIn(parent, { "counter.ts": fixture("unbounded") });

  test("is inconclusive with --max-states 2k", () => {
    const ran = synod("mutants counter.ts --only source --max-states 2k");
    expect(ran).toMatchObject({ code: 3, stderr: expect.stringContaining("counter is too large") });
  });
});

describe("a mutant that doubles an array", { timeout }, () => {
  test("is cut off at its first call after the budget is spent", () => {
    expect(() => new ProbeRuntime(0, () => true).ran(0)).toThrow("the budget is spent");
  });
});

describe("progress", () => {
  const position = { line: 7, column: 1 };
  const survivor: MutantResult = {
    ...{ name: "lock.ts:7#1", file: "lock.ts", start: position, end: position },
    ...{ mutator: "condition", original: "a < b", replacement: "true", status: "unnoticed", difference: "" },
  };
  const linesOf = (secondsOfCheck: number) => {
    const lines: string[] = [];
    const status = { printLine: (line: string) => void lines.push(line), show: () => undefined };
    const progress = new MutationReporter(status, { total: 100, secondsOfCheck, width: 80, getElapsed: () => 1 });
    progress.show("lock.ts");
    progress.addSurvivor(survivor);
    progress.show("lock.ts");
    progress.add(survivor);
    progress.show("lock.ts");
    return lines;
  };

  test("a long run begins with an estimate, and prints each finding at once", () => {
    expect(linesOf(6)).toEqual([
      "checking 100 source mutants, about 4 min left",
      "survives  lock.ts:7#1  a < b → true",
    ]);
  });

  test("a short run prints only its report", () => {
    expect(linesOf(0.01)).toEqual([]);
  });
});
