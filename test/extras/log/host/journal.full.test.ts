// What a journal keeps after a power failure, including its directory entries.
import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test, vi } from "vitest";
import { Journal, JournalReader, textOf } from "../../../../extras/log/host/journal.ts";
import { temporaryFolder } from "../../../support/folder.ts";

const { opened, synced } = vi.hoisted(() => ({ opened: new Map<number, string>(), synced: [] as string[] }));

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  const openSync: typeof fs.openSync = (path, ...options) => {
    const file = fs.openSync(path, ...options);
    opened.set(file, String(path));
    return file;
  };
  const fsyncSync = (file: number) => {
    synced.push(opened.get(file) as string);
    fs.fsyncSync(file);
  };
  return { ...fs, openSync, fsyncSync };
});

const folder = temporaryFolder("journal");

const justSynced = () => synced.splice(0).map((path) => relative(folder, path));

test("syncs the directory entries of new directories and files before relying on them", async () => {
  const journal = new Journal(join(folder, "data/0/journal.ndjson"));
  expect([...journal.read()]).toEqual([]);
  journal.open();
  expect(justSynced()).toEqual(["data", "", "data/0/journal.ndjson", "data/0"]);
  await journal.compact({ n: 1 });
  expect(justSynced()).toEqual(["data/0/journal.ndjson.new", "data/0"]);
  journal.close();
  const later = new Journal(join(folder, "data/0/journal.ndjson"));
  expect([...later.read()]).toEqual([{ n: 1 }]);
  later.open();
  expect(justSynced()).toEqual(["data/0/journal.ndjson", "data/0"]);
  later.close();
});

test("treats zeros as a gap in unsynced data and as corruption elsewhere", async () => {
  const path = join(folder, "gaps.ndjson");
  const journal = new Journal(path);
  const numbers = () => [...new Journal(path).read()].map(({ n }) => n);
  expect(numbers()).toEqual([]);
  journal.open();
  journal.append([textOf({ n: 1 }), textOf({ n: 2 })]);
  await new Promise((resolve) => journal.sync(resolve));
  journal.append([textOf({ n: 3 }), textOf({ n: 4 }), textOf({ n: 5 })]);
  expect(numbers()).toEqual([1, 2, 3, 4, 5]);
  const whole = readFileSync(path, "utf8");
  const without = (n: number) =>
    writeFileSync(
      path,
      whole.replace(textOf({ n }), (line) => "\0".repeat(line.length)),
    );
  without(4);
  expect(numbers()).toEqual([1, 2, 3]);
  without(2);
  expect(numbers).toThrow("line 2 of");
  writeFileSync(path, whole.replace('"n":5', '"n":6'));
  expect(numbers).toThrow("is damaged");
  journal.close();
});

test("a reader picks up lines written over zeros that it has already read", async () => {
  const path = join(folder, "live.ndjson");
  const journal = new Journal(path);
  expect([...journal.read()]).toEqual([]);
  journal.open();
  const append = async (from: number, count: number) => {
    journal.append(Array.from({ length: count }, (_, at) => textOf({ n: from + at })));
    await new Promise((resolve) => journal.sync(resolve));
  };
  await append(1, 100);
  const reader = new JournalReader(path);
  expect(reader.next()).toEqual({ n: 1 });
  // Write past the existing zeros.
  for (let at = 1; at <= 200; at++) await append(100 * at + 1, 100);
  for (let n = 2; n <= 20_100; n++) expect(reader.next()?.n).toBe(n);
  expect(reader.next()).toBeUndefined();
  reader.close();
  journal.close();
});

test("a compaction keeps more lines than fit in one string", { timeout: 120_000 }, async () => {
  const journal = new Journal(join(folder, "long-tail.ndjson"));
  expect([...journal.read()]).toEqual([]);
  journal.open();
  const compaction = journal.compact({ n: 1 });
  const line = textOf({ n: 2, state: "x".repeat(10_000_000) });
  for (let count = 0; count < 55; count++) journal.append([line]);
  await compaction;
  journal.close();
  const later = new Journal(join(folder, "long-tail.ndjson"));
  expect(Array.from(later.read(), ({ n }) => n)).toEqual([1, ...Array(55).fill(2)]);
  later.close();
});
