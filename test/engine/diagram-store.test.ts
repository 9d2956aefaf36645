// What the store of decision diagrams remembers about its nodes. A mistake here shows only in a few large searches.
import { expect, test } from "vitest";
import { CLOSURE, END, Handle, Store } from "../../src/engine/diagrams/store.ts";

const newStore = () => new Store({ poll: () => {}, collectAt: () => 0 });

/** Returns the diagram with one level and the given labels, which must be sorted. */
function setOf(store: Store, ...labels: number[]): number {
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
  const [three, four] = [new Handle(setOf(store, 3)), new Handle(setOf(store, 4))];
  store.collect(new Set([three, four]));
  // The live nodes now have the offsets under which the first union was cached.
  expect([three.node, four.node]).toEqual(garbage);
  // Another node takes the offset of its result.
  setOf(store, 5);
  expect(store.union(three.node, four.node)).toBe(setOf(store, 3, 4));
});
