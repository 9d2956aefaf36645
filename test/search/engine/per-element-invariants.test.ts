// A per-element invariant is equivalent to a loop over the array, but is evaluated one element at a time.

import {
  action,
  always,
  alwaysEach,
  check,
  over,
  type Property,
  type System,
  stepEach,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { IN_DOUBT } from "../../support/doubts.ts";
import { explored, fast } from "./fast.ts";

type Counters = Readonly<Record<`c${0 | 1 | 2}`, number>>;
interface Log {
  readonly log: readonly number[];
}
type View = readonly { readonly at: string; readonly count: number }[];

const names = ["c0", "c1", "c2"] as const;

/** Three counters that count to 5. The last one can overtake the others. */
const counters = () =>
  transitionSystem<Counters>({
    initial: { c0: 0, c1: 0, c2: 0 },
    actions: names.map((name) =>
      action<Counters, typeof name>({
        name,
        reads: [name],
        next: ({ [name]: count }) => (count < 5 ? ({ [name]: count + 1 } as Partial<Counters>) : undefined),
      }),
    ),
  });

const lazily = (state: Counters): View =>
  names.map((name) => ({
    at: name,
    get count() {
      return state[name];
    },
  }));

const below = (limit: number) => ({
  each: alwaysEach<View, View[number]>(
    "below",
    (view) => view,
    ({ at, count }) => (count < limit ? undefined : violation(`${at} is ${count}`)),
  ),
  loop: always<View>("below", (view) => {
    const high = view.find(({ count }) => count >= limit);
    return high && violation(`${high.at} is ${high.count}`);
  }),
});

function tracked(property: Property<View>) {
  return fast(counters(), over(lazily, [property]));
}

test("gives the same verdict, counterexample length and message as a loop", () => {
  for (const limit of [1, 3, 6]) {
    const { each, loop } = below(limit);
    expect(tracked(each)).toEqual(tracked(loop));
  }
});

test("the number of evaluations is the sum over the elements, not the product", () => {
  const evaluations = (property: Property<View>) =>
    explored(counters(), over(lazily, [property])).evaluator.properties[0]?.evaluations;
  expect(evaluations(below(6).each)).toBe(3 * 6);
  expect(evaluations(below(6).loop)).toBe(6 ** 3);
});

describe("an array whose length changes", () => {
  /** Appends entries one at a time, up to 4. With `turns`, the last entries can also be removed. */
  const log = (first: number, turns = false) =>
    transitionSystem<Log>({
      initial: { log: Array.from({ length: first }, (_, at) => at + 1) },
      actions: [
        {
          name: "append",
          reads: ["log"],
          next: (now) => (now.log.length < 4 ? { log: [...now.log, now.log.length + 1] } : undefined),
        },
        ...(turns
          ? [
              {
                name: "drop",
                reads: ["log" as const],
                next: (now: Log) => (now.log.length > 2 ? { log: [1] } : undefined),
              },
            ]
          : []),
      ],
    });
  const entries = ({ log }: Log) => log;
  const small = (entry: number) => (entry < 3 ? undefined : violation(`an entry is ${entry}`));
  const stepsTo = async (system: System<Log>, property: Property<Log>) => {
    const { properties } = await check({ name: "log", parameters: {}, system, properties: [property] });
    return properties[0]?.counterexample?.steps.length;
  };

  test("is checked like a loop, even if it starts empty", async () => {
    const each = alwaysEach("small", entries, small);
    const loop = always<Log>("small", (state) => state.log.map(small).find((finding) => finding !== undefined));
    for (const system of [log(0), log(1), log(2), log(0, true)]) {
      expect(await stepsTo(system, each)).toBe(await stepsTo(system, loop));
      expect(await stepsTo(system, each)).toBeGreaterThan(0);
    }
  });

  test("is checked across a step only for the elements that existed before it", async () => {
    const stays = stepEach<Log, number>("stays-small", entries, (_, entry) => small(entry));
    // The third step appends the 3, and the fourth keeps it.
    expect(await stepsTo(log(0), stays)).toBe(4);
    expect(await stepsTo(log(2), stays)).toBe(2);
    expect(
      await stepsTo(
        log(0),
        stepEach<Log, number>("stays", entries, (one, other) => (one === other ? undefined : violation(""))),
      ),
    ).toBeUndefined();
  });

  test("is distinguished from an array that stays empty, which makes a property vacuous", async () => {
    const none = () => [];
    const properties = [
      alwaysEach("all", entries, () => undefined),
      alwaysEach("nobody", none, small),
      stepEach<Log, number>("all-stay", entries, () => undefined),
      stepEach<Log, number>("nobody-stays", none, (_, entry) => small(entry)),
    ];
    const result = await check({ name: "log", parameters: {}, system: log(0), properties });
    expect(result).toMatchObject(IN_DOUBT);
    const empty = result.properties.filter(({ isEmpty }) => isEmpty).map(({ name }) => name);
    expect(empty).toEqual(["nobody", "nobody-stays"]);
  });

  test("must not shrink if its elements are compared by index", async () => {
    const stays = stepEach<Log, number>("stays", entries, () => undefined);
    await expect(stepsTo(log(0, true), stays)).rejects.toMatchObject({
      code: "SYN006",
      message: "the array that property stays compares has shrunk",
    });
  });
});
