import { expect, test } from "vitest";
import { Orders } from "../../src/simulate/guided/orders.ts";
import { Atoms } from "../../src/simulate/walk/atoms.ts";

/** Returns the keys under which a guided run keeps a step from one local state to another. */
function balancesOf(before: object, after: object): number[] {
  const atoms = new Atoms([]);
  const balances: number[] = [];
  const orders = new Orders({ onOrder: () => {}, onBalance: (balance) => balances.push(balance) });
  orders.after(atoms.of(after), atoms.of(before), 0);
  return balances;
}

test("a step that drops more entries than its snapshot covers is unlike one that drops as many", () => {
  const one = balancesOf({ base: 0, log: ["a", "b"] }, { base: 1, log: ["b"] });
  const two = balancesOf({ base: 3, log: ["a", "b"] }, { base: 5, log: [] });
  const tooMany = balancesOf({ base: 0, log: ["a", "b"] }, { base: 1, log: [] });
  expect(two).toEqual(one);
  expect(tooMany).toHaveLength(1);
  expect(tooMany).not.toEqual(one);
});

test("numbers that only rise have no balance", () => {
  expect(balancesOf({ base: 0, log: [] }, { base: 1, log: ["a", "b"] })).toEqual([]);
});
