// What `synod mutants` says about a mutant is true, and comes with a way to see it.
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { fixture, projectIn, TALLY, timeout } from "./project.ts";
import { mutantsOn, type Reported } from "./reported.ts";

const parent = temporaryFolder("mutant-claims");

describe("only the chosen model's code is mutated", { timeout }, () => {
  const both = fixture("two-models");
  const originals = (files: Record<string, string>, selector: string) =>
    projectIn(parent, files)
      .mutate(selector)
      .mutants.map(({ original }: Reported) => original);

  test("if a file has two models", () => {
    expect(originals({ "models.ts": both }, "models.ts/lamp")).toEqual(["self.isOn = true;"]);
  });
});

test("a failed assertion in an invariant is a violation, as it is for `synod check`", { timeout }, () => {
  const asserting = TALLY.replace(/nodes\.server\[0\].*/, "assert.equal(nodes.server[0]?.highest, observed.seen),");
  const model = `import assert from "node:assert/strict";\n${asserting}`;
  expect(mutantsOn(parent, model, ["record(value)"])).toMatchObject([
    { status: "caught", failure: { kind: "violated", by: "keeps-the-highest" } },
  ]);
});

describe("no coverage", { timeout }, () => {
  test("is not said of a durable field whose loss changes a restart that runs no code", () => {
    expect(mutantsOn(parent, fixture("commit"), ['durable: ["committed"]'])).toMatchObject([
      { status: "caught", failure: { by: "commit-is-final" } },
    ]);
  });
});
