// `synod mutants` on source mutants, through the command line.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";
import { Ajv2020 } from "ajv/dist/2020.js";
import { schema as strykerSchema } from "mutation-testing-report-schema";
import { beforeAll, describe, expect, test } from "vitest";
import type { MutantResult } from "../../../src/tools/mutants/result.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { root } from "../../support/started.ts";
import { lineOf, projectIn, TALLY, timeout } from "./project.ts";

const parent = temporaryFolder("source-mutants");

const summary = ({ original, replacement, status }: MutantResult) => `${status}: ${original} → ${replacement}`;

describe("a model with holes", { timeout }, () => {
  const project = projectIn(parent, { "tally.ts": TALLY });
  let text = "";
  let report: { source: { mutants: (MutantResult & { command?: string })[] } };

  beforeAll(() => {
    // The two undecided mutants use up any budget.
    const ran = project.synod("mutants tally.ts --reporter text,json,github --workers 1 --budget 0.5");
    expect(ran.code).toBe(0);
    text = ran.stdout;
    report = JSON.parse(project.read("reports/mutants.json"));
  }, timeout);

  test("mutates handlers, their helpers and durable fields, but not properties or observers", () => {
    expect(report.source.mutants.map(summary)).toMatchInlineSnapshot(`
      [
        "caught: hasSent → true",
        "undecided: hasSent → false",
        "undecided: self.hasSent = true; → ",
        "caught: send("server 0", { type: "submit", value: 10 * index + 10 }); → ",
        "caught: 10 * index + 10 → 10 * index - 10",
        "unexercised: self.isFull = true; → ",
        "caught: "highest" → ",
        "unnoticed: "received" → ",
        "caught: self.highest = Math.max(self.highest, value); → ",
        "caught: Math.max(self.highest, value) → Math.min(self.highest, value)",
        "caught: Math.max(self.highest, value) → self.highest",
        "proven: Math.max(self.highest, value) → value",
        "unnoticed: self.received++; → ",
        "unnoticed: value === 1000 → true",
        "unexercised: value === 1000 → false",
        "unexercised: overflow(self); → ",
        "caught: record(value); → ",
      ]
    `);
  });

  test("prints the findings, the proven ones first", () => {
    expect(text.replace(/in [\d.]+ s\.$/m, "in … s.").replaceAll(/^::.*\n/gm, "")).toMatchInlineSnapshot(`
      "Proven holes: each command passes now, and fails with any change below it
      synod check tally.ts --set clients=2
        tally.ts:37#4  Math.max(self.highest, value) → value
          violates keeps-the-highest

      Survived: these changes alter behaviour, but violate no property
        tally.ts:34#2  "received" → (not durable)
          on restart, server 0 now takes a step that sets received to 0 instead of 1
          proposed: server: received never decreases
          (reports/proposed/server-received-never-decreases.ts)
        tally.ts:38#1  self.received++ → (removed)
          on submit, server 0 sets received to 0 instead of 1
        tally.ts:39#1  value === 1000 → true
          on submit, server 0 sets isFull to true instead of false

      No coverage in tally
        tally.ts:28  never runs: self.isFull = true
        tally.ts:39  never runs: overflow(self)
        tally.ts:39#2  value === 1000 → false
          the condition is never true

      These changes were not decided within the limits
        tally.ts:17#2  hasSent → false
          the search of tally did not finish
        tally.ts:19#1  self.hasSent = true → (removed)
          the search of tally did not finish

      17 mutants: 8 caught, 1 proven hole, 3 survived, 3 with no coverage, 2 undecided
      Mutated tally.ts (17), checked in 1 configuration in … s.
      Caught by a violated property: 5; in another way, such as an error: 3.
      --mutant NAME runs one again, with its trace.
      To ignore one, write "// synod-dismiss [before → after]: reason" above it.
      report: reports/mutation.json
      "
    `);
  });

  test("the reports conform to Synod's and Stryker's schemas", () => {
    const schema = JSON.parse(readFileSync(join(root, "schemas/report.schema.json"), "utf8"));
    const own = new Ajv2020({ strict: true, allowUnionTypes: true }).compile(schema);
    expect(own(report) || own.errors).toBe(true);
    const stryker = JSON.parse(project.read("reports/mutation.json"));
    const validate = new Ajv({ strict: false, validateFormats: false }).compile(strykerSchema);
    expect(validate(stryker) || validate.errors).toBe(true);
    const { source, mutants } = stryker.files["tally.ts"];
    expect(source).toBe(TALLY);
    const statuses = new Set(mutants.map(({ status }: { status: string }) => status));
    expect(statuses).toEqual(new Set(["Killed", "Survived", "NoCoverage", "Pending"]));
  });

  test("GitHub annotations point at the changed code", () => {
    const line = lineOf(TALLY, "Math.max(self.highest");
    expect(text).toContain(`::warning file=tally.ts,line=${line},col=22,title=Caught only in a larger configuration::`);
  });
});
