// Applies each change to a copy of the sources and expects the default check to fail. This runs only in the full suite,
// because it quotes source text.
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check, type Model } from "synod";
import { describe, expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../folder.ts";
import { changedModels, type SourceChange } from "./source-changes.ts";

const root = join(import.meta.dirname, "../../..");
const copies = temporaryFolder("source-changes", IN_REPOSITORY);

/** Copies the top-level directory that contains the file, applies the change, and returns the root of the copy. */
function copyWith({ file, right, wrong }: SourceChange): string {
  const copy = mkdtempSync(join(copies, "copy-"));
  const [directory = ""] = file.split("/");
  cpSync(join(root, directory), join(copy, directory), { recursive: true });
  const parts = readFileSync(join(root, file), "utf8").split(right);
  expect(parts, `${file} must contain "${right}" exactly once`).toHaveLength(2);
  writeFileSync(join(copy, file), parts.join(wrong));
  return copy;
}

describe.runIf(process.env.SYNOD_FULL).each(changedModels)("$entry", ({ entry, exported, changes }) => {
  test.each(changes)("$fails fails if $what", async (change) => {
    const { configuration, fails } = change;
    const model: Model = (await import(join(copyWith(change), entry)))[exported];
    const soundDefaults = model.configurations.filter((each) => !each.full && !each.simulateOnly && !each.expect);
    expect(soundDefaults.map(({ name }) => name)).toContain(configuration);

    const checkable = model.configured(configuration);
    const isWitness = checkable.properties.some(({ name, kind }) => name === fails && kind === "sometimes");
    if (isWitness) {
      const { verdict, frontier, witnesses } = await check(checkable);
      expect({ verdict, frontier }).toEqual({ verdict: "inconclusive", frontier: 0 });
      expect(witnesses.filter(({ reached }) => !reached).map(({ name }) => name)).toEqual([fails]);
    } else {
      // Expecting the violation keeps the search going if another property fails first.
      const { properties } = await check({ ...checkable, expect: { violates: fails } });
      expect(properties.find(({ name }) => name === fails)?.status).toBe("violated");
    }
  });
});
