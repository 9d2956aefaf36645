// The random runs of `synod check` are part of what judges a mutant.
import { describe, expect, test } from "vitest";
import { timeout } from "./project.ts";
import { DRAW, FENCING, LONG, projectWith, unwrapped } from "./random-run-projects.ts";

describe("random runs", { timeout }, () => {
  test.each([
    ["declared draws", FENCING, "fencing.ts"],
    ["a named configuration", FENCING, "fencing.ts/drawn"],
    ["a few of many draws", LONG, "fencing.ts"],
    ["a few of many fixed runs", LONG.replace(DRAW, ""), "fencing.ts"],
  ])("catch a mutant with a trace, in %s", (_, text, word) => {
    const { synod, unguarded } = projectWith(text);
    const { stdout } = synod(`mutants ${word} ${unguarded}`);
    expect(stdout).toContain("caught: violates no-stale-write in fencing/drawn");
    expect(unwrapped(stdout)).toMatch(/after 2 steps.*an older token has written/);
    expect(stdout.includes("clients=2")).toBe(text.includes(DRAW));
  });
});
