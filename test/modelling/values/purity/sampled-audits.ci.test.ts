// A search audits a function's first calls, and then ever fewer. These models count upwards, and misbehave only late.

import { always, check, type Property, type System, violation } from "synod";
import { describe, expect, test } from "vitest";
import { type Counter, impure, impureAt, LATE, withAction, withHandler } from "./late-impurity.ts";

describe.each(["explicit", "diagrams"] as const)("a small search with the %s engine", (engine) => {
  const noteIn = impureAt((count) => count === LATE);
  const searchAll = <State>(system: System<State>, ...properties: Property<State>[]) =>
    check({ name: "counter", parameters: {}, system, properties }, { engine });

  test("audits every call of an action or a handler", async () => {
    await expect(searchAll(withAction(noteIn))).rejects.toMatchObject(impure);
    await expect(searchAll(withHandler(noteIn))).rejects.toMatchObject(impure);
  });

  test("audits every evaluation of a property", async () => {
    const notB = always<Counter>("not-b", (state) => (noteIn(state) === "b" ? violation("b") : undefined));
    // They take their share of the first audits.
    const others = Array.from({ length: 9 }, (_, at) => always<Counter>(`other-${at}`, () => undefined));
    await expect(
      searchAll(
        withAction(() => null),
        notB,
        ...others,
      ),
    ).rejects.toMatchObject(impure);
  });
});
