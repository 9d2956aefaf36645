// The faults that `synod torture` injects. The full suite runs it on real servers.
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Journal, textOf } from "../../../../extras/log/host/journal.ts";
import { damage, losePower, recordSyncs } from "../../../../extras/log/torture/disk.ts";
import { type Fault, faultsFrom } from "../../../../extras/log/torture/faults.ts";
import { Random } from "../../../../src/random/walk/random.ts";
import { temporaryFolder } from "../../../support/folder.ts";

const folder = temporaryFolder("torture");
recordSyncs(folder, () => undefined);

function planOf(seed: number, mayLoseDisks = true): Fault[] {
  return faultsFrom(seed, 3, mayLoseDisks).flatMap((faults) => {
    const planned = faults[Symbol.iterator]();
    return Array.from({ length: 50 }, () => planned.next().value as Fault);
  });
}

test("a seed determines the plan, which includes every kind of fault", () => {
  expect(planOf(1)).toEqual(planOf(1));
  expect(planOf(2)).not.toEqual(planOf(1));
  const kinds = ["cut link", "kill", "one-way partition", "partition", "pause", "power failure"];
  const losses = ["lost folder", "truncated journal", "zeroed tail"];
  expect(new Set(planOf(1, false).map(({ kind }) => kind))).toEqual(new Set(kinds));
  expect(new Set(planOf(1).map(({ kind }) => kind))).toEqual(new Set([...kinds, ...losses]));
  const cuts = planOf(1).filter(({ kind }) => kind === "cut link");
  expect(new Set(cuts.map(({ servers }) => servers.toSorted().join()))).toEqual(new Set(["0,1", "0,2", "1,2"]));
  expect(planOf(1).every(({ servers }) => servers.length > 0)).toBe(true);
});

test("a power failure can undo a journal replacement if the directory is not synced", () => {
  const journal = join(folder, "journal.ndjson");
  const write = (path: string, text: string) => {
    writeFileSync(path, text);
    sync(path);
  };
  const left = (isSynced: boolean, seed: number) => {
    write(journal, "old");
    write(`${journal}.new`, "new");
    renameSync(`${journal}.new`, journal);
    if (isSynced) sync(folder);
    losePower(folder, new Random(seed));
    return readFileSync(journal, "utf8");
  };
  const seeds = Array.from({ length: 10 }, (_, seed) => seed);
  expect(new Set(seeds.map((seed) => left(false, seed)))).toEqual(new Set(["old", "new"]));
  expect(new Set(seeds.map((seed) => left(true, seed)))).toEqual(new Set(["new"]));
});

test.each(["truncated journal", "zeroed tail"] as const)("a %s loses a step that was synced", async (kind) => {
  const path = join(folder, "journal.ndjson");
  for (let seed = 0; seed < 10; seed++) {
    rmSync(path, { force: true });
    const journal = new Journal(path);
    journal.open();
    for (const n of [1, 2, 3]) {
      journal.append([textOf({ n, state: "x".repeat(1000) })]);
      await new Promise((resolve) => journal.sync(resolve));
    }
    journal.close();
    const before = readFileSync(path);
    damage(folder, kind, new Random(seed));
    const after = readFileSync(path);
    const kept = kind === "zeroed tail" ? after.indexOf(0) : after.length;
    expect(kept).toBeLessThanOrEqual(before.indexOf("\n", before.indexOf('"n":2')));
    expect(after.equals(Buffer.concat([before.subarray(0, kept)], kind === "zeroed tail" ? before.length : kept))).toBe(
      true,
    );
  }
});

function sync(path: string): void {
  const file = openSync(path, "r");
  fsyncSync(file);
  closeSync(file);
}
