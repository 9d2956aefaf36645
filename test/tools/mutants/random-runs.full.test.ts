// Random runs that are slow, abridged or not declared, and what they show about a mutant.
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import schema from "../../../schemas/report.schema.json" with { type: "json" };
import { fixture, projectIn, timeout } from "./project.ts";
import { DRAW, FENCING, GUARD, LONG, parent, projectWith, unwrapped } from "./random-run-projects.ts";

describe("random runs", { timeout }, () => {
  test("that are not declared are named, and can prove a hole", () => {
    const { mutate, unguarded } = projectWith(FENCING.replace("runs: 8,", ""));
    expect(mutate(`fencing.ts ${unguarded} --budget 600`)).toMatchObject({
      notRun: ["fencing/drawn"],
      mutants: [{ status: "proven", proof: { by: "no-stale-write", selector: "fencing.ts/drawn" } }],
    });
  });

  test("of a seeded bug and a control get their rows", () => {
    const others = `configurations: [
      { name: "bug", about: "", set: { lemmas: true }, ${DRAW} runs: 8, expect: { violates: "no-stale-write" } },
      { name: "control", about: "", ${DRAW} runs: 8, control: true },`;
    const { synod } = projectWith(FENCING.replace(GUARD, "token < 0").replace("configurations: [", others));
    const { code, stdout, stderr } = synod("mutants fencing.ts");
    expect(stdout).toContain("1 caught, 1 harmless");
    expect(stderr).toContain("fencing/drawn fails without any change");
    expect(code).toBe(0);
  });

  test("that are slow are skipped by an abridged check, which says so", () => {
    const { synod, read } = projectIn(parent, { "busy.ts": fixture("busy") });
    const { stdout } = synod("mutants busy.ts --reporter text,json");
    expect(unwrapped(stdout)).toContain("The runs of busy/slow were skipped as too slow.");
    const report = JSON.parse(read("reports/mutants.json"));
    expect(report.source.abridged).toEqual({ searches: [], runs: ["busy/quick"], tooSlow: ["busy/slow"] });
    expect(new Ajv2020({ strict: false }).validate(schema, report)).toBe(true);
  });

  test("that are abridged say so in every report of merged shards, and give no verdict on survivors", () => {
    const { synod, read, line } = projectWith(LONG);
    for (const part of [1, 2]) synod(`mutants fencing.ts --mutate ${line} --shard ${part}/2`);
    const shards = "reports/mutants-shard-1-of-2.json reports/mutants-shard-2-of-2.json";
    const { code, stdout } = synod(`merge ${shards} --fail-on-survivors --reporter text,json,github`);
    for (const text of [stdout, read("reports/mutants.summary.md")])
      expect(unwrapped(text)).toMatch(/Survivors got only a few runs of fencing.+drawn.*-full/);
    const report = JSON.parse(read("reports/mutants.json"));
    expect(report.source.abridged).toEqual({ searches: [], runs: ["fencing/drawn"] });
    expect(new Ajv2020({ strict: false }).validate(schema, report)).toBe(true);
    expect(code).toBe(3);
  });
});
