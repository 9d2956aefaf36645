// A table behaves like a Map, and its layout, which logs store on disk, depends only on its entries.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Table, table } from "../../../extras/log/index.ts";
import { hashOf } from "../../../extras/log/table.ts";
import { measured } from "../../../extras/log/values.ts";

const tableOf = <V>(entries: Iterable<readonly [string, V]>) =>
  [...entries].reduce((sofar, [key, value]) => table.set(sofar, key, value), table.empty<V>());
const numbered = (keys: readonly string[]) => tableOf(keys.map((key, at) => [key, at] as const));

test("agrees with a Map, and has the same JSON whatever the order of the changes", async () => {
  const key = fc.oneof(fc.nat(150).map(String), fc.constantFrom("__proto__", "constructor", "#map", "", "é"));
  const changes = fc.array(fc.tuple(key, fc.option(fc.nat(), { freq: 3 })), { maxLength: 400, size: "max" });
  const property = fc.property(changes, (all) => {
    const map = new Map<string, number>();
    let actual = table.empty<number>();
    for (const [key, value] of all) {
      expect([table.has(actual, key), table.get(actual, key)]).toEqual([map.has(key), map.get(key)]);
      actual = value === null ? table.delete(actual, key) : table.set(actual, key, value);
      if (value === null) map.delete(key);
      else map.set(key, value);
    }
    expect(table.size(actual)).toBe(map.size);
    expect(new Map(table.entries(actual))).toEqual(map);
    expect(JSON.stringify(actual)).toBe(JSON.stringify(tableOf([...map].reverse())));
    const reloaded: Table<number> = JSON.parse(JSON.stringify(actual));
    expect([...map.keys()].reduce(table.delete, reloaded)).toEqual(table.empty());
  });
  await fc.assert(property, { seed: 51, numRuns: 20 });
});

test("keeps its stored layout", () => {
  expect(["", "12a", "é😀"].map(hashOf)).toMatchInlineSnapshot(`
    [
      2872998923,
      1231807010,
      4159213040,
    ]
  `);
  expect(JSON.stringify(numbered([..."hgfedcba"]))).toMatchInlineSnapshot(
    `"{"size":8,"root":[["a",7],["b",6],["c",5],["d",4],["e",3],["f",2],["g",1],["h",0]]}"`,
  );
  expect(JSON.stringify(numbered([..."abcdefghi"]))).toMatchInlineSnapshot(
    `"{"size":9,"root":{"a":[["f",5]],"b":[["c",2]],"c":[["b",1]],"d":[["a",0],["e",4],["h",7]],"e":[],"f":[["g",6]],"g":[],"h":[],"i":[],"j":[],"k":[],"l":[],"m":[],"n":[],"o":[["d",3],["i",8]],"p":[]}}"`,
  );
});

test("has a bounded depth when hashes collide", () => {
  // Both strings of a pair lead to the same hash from the pairs before it.
  const pairs = [
    ["76mmiq", "2391dx"],
    ["uuxd08", "19xroen"],
    ["6ah2a5", "w9gl1q"],
    ["1bhgix", "168vjom"],
  ];
  const keys = pairs.reduce((starts, pair) => starts.flatMap((start) => pair.map((end) => start + end)), [""]);
  expect([new Set(keys).size, new Set(keys.map(hashOf)).size]).toEqual([16, 1]);
  const full = numbered(keys);
  expect(keys.map((key) => table.get(full, key))).toEqual([...keys.keys()]);
  expect(measured(full, { what: "the table", limit: { bytes: Infinity, depth: Infinity } }).depth).toBe(11);
  expect(keys.slice(8).reduce(table.delete, full)).toEqual(numbered(keys.slice(0, 8)));
});

test("rejects a key that is not a string", () => {
  for (const use of [table.get, table.has, table.delete, table.set])
    expect(() => use(table.empty(), 1 as never, 1)).toThrow("the key of a table must be a string");
});
