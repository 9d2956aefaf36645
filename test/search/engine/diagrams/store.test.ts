// What the store of decision diagrams remembers about its nodes. A mistake here shows only in a few large searches.
import { expect, test } from "vitest";
import { NodeHandle } from "../../../../src/search/engine/diagrams/gc-roots.ts";
import { CLOSURE, DiagramStore, EMPTY, END } from "../../../../src/search/engine/diagrams/store.ts";

const newStore = () => new DiagramStore({ poll: () => {}, collectAt: () => 0 });

/** Returns the diagram with one level and the given labels, which must be sorted. */
function setOf(store: DiagramStore, ...labels: number[]): number {
  const base = store.top;
  for (const label of labels) store.push(label, END);
  return store.make(base);
}

test("a union is closed only if both operands are", () => {
  const store = newStore();
  const [closed, alsoClosed, open] = [setOf(store, 1), setOf(store, 2), setOf(store, 3)];
  for (const node of [closed, alsoClosed]) store.words[node + CLOSURE] = node;
  const isClosed = (node: number) => store.words[node + CLOSURE] === node;
  expect(isClosed(store.union(closed, alsoClosed))).toBe(true);
  expect(isClosed(store.union(closed, open))).toBe(false);
});

test("garbage collection invalidates cached results", () => {
  const store = newStore();
  const garbage = [setOf(store, 1), setOf(store, 2)] as const;
  store.union(...garbage);
  const [three, four] = [new NodeHandle(setOf(store, 3)), new NodeHandle(setOf(store, 4))];
  store.collectGarbage(new Set([three, four]));
  // The live nodes now have the offsets under which the first union was cached.
  expect([three.node, four.node]).toEqual(garbage);
  // Another node takes the offset of its result.
  setOf(store, 5);
  expect(store.union(three.node, four.node)).toBe(setOf(store, 3, 4));
});

/** Every set of paths with two levels, as a number whose bits stand for the six paths. */
const MASKS = Array.from({ length: 64 }, (_, mask) => mask);

function setWithBits(store: DiagramStore, mask: number): number {
  const bits = [0, 1, 2, 3, 4, 5].filter((bit) => (mask >> bit) & 1);
  return bits.reduce((set, bit) => store.union(set, store.makePath([bit % 2, bit % 3])), EMPTY);
}

test("the subset test is exact, whether or not its result is cached", () => {
  const store = newStore();
  const sets = MASKS.map((mask) => setWithBits(store, mask));
  const pairs = MASKS.flatMap((some) => MASKS.map((all) => [some, all] as const));
  const isWrong = ([some, all]: readonly [number, number]) =>
    store.isSubset(sets[some] as number, sets[all] as number) !== ((some & all) === some);
  expect(pairs.flatMap((pair) => [pair, pair]).filter(isWrong)).toEqual([]);
});

test("equal sets have the same node after garbage collection", () => {
  const store = newStore();
  const handles = MASKS.map((mask) => new NodeHandle(setWithBits(store, mask)));
  const live = MASKS.filter((mask) => mask % 3 === 0);
  store.collectGarbage(new Set(live.map((mask) => handles[mask] as NodeHandle)));
  const rebuilt = MASKS.map((mask) => setWithBits(store, mask));
  expect(live.map((mask) => rebuilt[mask])).toEqual(live.map((mask) => handles[mask]?.node));
  expect(new Set(rebuilt).size).toBe(MASKS.length);
});
