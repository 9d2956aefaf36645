// A scenario is a run written as the lines of a report, which may be abbreviated. An impossible or ambiguous step stops
// it with a one-sentence error.

import { actorSystem, always, bag, check, defineNode, scenario, stepsText, transitionSystem, violation } from "synod";
import { describe, expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { splitScenarioSteps } from "../../support/steps.ts";

type Item = { readonly id: number; readonly name: string };
type Parcel = { readonly type: "parcel"; readonly item: Item; readonly to: string };
type Shelf = { items: Item[] };

const shelf = defineNode<Shelf, Parcel>({
  name: "shelf",
  initial: () => ({ items: [] }),
  start(_, { index, send }) {
    if (index > 0) return;
    send("shelf 1", { type: "parcel", item: { id: 1, name: "book" }, to: "a" });
    send("shelf 1", { type: "parcel", item: { id: 10, name: "lamp" }, to: "ab" });
  },
  on: {
    parcel(self, { item }) {
      self.items.push(item);
    },
  },
  actions: {
    clear: {
      run(self) {
        self.items = [];
      },
    },
  },
});

const shelves = (show = true) =>
  actorSystem({
    nodes: { shelf: [shelf, shelf] },
    network: bag({ noop: "leave" }),
    faults: { loss: 1, duplication: 1 },
    ...(show && { show: (value: unknown) => (isItem(value) ? `the ${value.name}` : undefined) }),
  });

type Shelves = ReturnType<ReturnType<typeof shelves>["state"]>;

function isItem(value: unknown): value is Item {
  return typeof value === "object" && value !== null && "id" in value;
}

const itemsAt = (text: string) => scenario(shelves(), text).end.nodes.shelf[1]?.items.map(({ name }) => name);

describe("matches a step", () => {
  test.each([
    ["written in full", "shelf 0 → shelf 1 parcel item the book, to a"],
    [
      "copied from a report with its columns and changes",
      "   1  shelf 0 → shelf 1  parcel item the book, to a   items gains the book",
    ],
    ["by an unambiguous prefix", "shelf 0 → shelf 1  parcel item the book"],
    ["with an ASCII arrow", "shelf 0 -> shelf 1 parcel item the book"],
    ["that was truncated in a report", "shelf 0 → shelf 1  parcel item the bo…   items gains the book"],
  ])("%s", (_, line) => {
    expect(itemsAt(line)).toEqual(["book"]);
  });

  test("by whole words, so `to a` does not match `to ab`", () => {
    const plain = scenario(shelves(), "shelf 0 -> shelf 1 parcel item the lamp, to ab");
    expect(plain.steps).toHaveLength(1);
    expect(() => scenario(shelves(), "shelf 0 -> shelf 1 parcel item the lamp, to a")).toThrow("not possible");
  });

  test("in which a message is lost or duplicated", () => {
    expect(itemsAt("shelf 0 -/> shelf 1 parcel is lost item the book\nshelf 0 -> shelf 1 parcel")).toEqual(["lamp"]);
    const twice = "shelf 0 => shelf 1 parcel is duplicated item the book\nshelf 0 -> shelf 1 parcel item the book\n";
    expect(itemsAt(`${twice}shelf 0 -> shelf 1 parcel item the book`)).toEqual(["book", "book"]);
  });
});

const coin = transitionSystem<{ side: string }>({
  initial: { side: "none" },
  actions: [
    { name: "toss", reads: ["side"], next: () => [{ side: "heads" }, { side: "tails" }, { side: "tails up" }] },
  ],
});

test("from any line of a report, even if the action has several outcomes", () => {
  const runs = ["heads", "tails", "tails up"].map((side) => scenario(coin, `toss  side: none → ${side}`));
  expect(runs.map(({ end }) => end.side)).toEqual(["heads", "tails", "tails up"]);
  for (const { steps, end } of runs) expect(scenario(coin, stepsText(steps)).end).toEqual(end);
});

describe("a scenario stops and reports the step number", () => {
  const failure = (text: string, system = shelves()) => {
    try {
      scenario(system, text);
    } catch (thrown) {
      const { code, message, hint } = thrown as { code: string; message: string; hint: string };
      return { code, message, hint };
    }
    return undefined;
  };

  test("at an impossible step, listing the enabled steps with the closest first", () => {
    expect(failure("shelf 0 -> shelf 1 parcel item the book\nshelf 0 -> shelf 1 parcel item the book")).toEqual({
      code: "SYN022",
      message: "step 2 of the scenario is not possible: shelf 0 → shelf 1 parcel item the book",
      hint: expect.stringMatching(/^Enabled steps \(\d+\): shelf 0 → shelf 1 parcel item the lamp, to ab \| /),
    });
  });

  test.each([
    ["impossible", "elect id 10"],
    ["ambiguous", "elect"],
  ])("at an %s step, without leaving any step out of the list", (_, line) => {
    const ids = Array.from({ length: 10 }, (_, id) => id);
    const actions = ids.map((id) => ({ name: "elect", args: { id }, reads: [], next: () => ({ last: id }) }));
    const { hint = "" } = failure(line, transitionSystem({ initial: { last: -1 }, actions }) as never) ?? {};
    expect(hint.match(/elect id \d/g)?.sort()).toEqual(ids.map((id) => `elect id ${id}`));
  });

  test("at an ambiguous step, listing the candidates", () => {
    expect(failure("shelf 0 -> shelf 1 parcel item")).toEqual({
      code: "SYN022",
      message: "step 1 of the scenario is ambiguous: shelf 0 → shelf 1 parcel item",
      hint: "Matching steps (2): shelf 0 → shelf 1 parcel item the book, to a | shelf 0 → shelf 1 parcel item the lamp, to ab.",
    });
  });

  test("at an abbreviated step, listing the candidates with and without changes", () => {
    const actions = [0, 1, 2].map((id) => ({
      name: "elect",
      args: { id },
      reads: [],
      next: () => ({ last: id >> 1 }),
    }));
    expect(failure("elect", transitionSystem({ initial: { last: 0 }, actions }) as never)?.hint).toBe(
      "Matching steps (3): elect id 0 | elect id 1 | elect id 2.",
    );
  });

  test("at a line that fits two steps, even if only one of them changes nothing", () => {
    const actions = [0, 1].map((id) => ({ name: "elect", args: { id }, reads: [], next: () => ({ last: id }) }));
    expect(failure("elect", transitionSystem({ initial: { last: 0 }, actions }) as never)?.hint).toBe(
      "Matching steps (2): elect id 0 | elect id 1.",
    );
  });

  test("at an action that may change nothing, unless the line says which outcome it means", () => {
    const system = transitionSystem({
      initial: { last: 0 },
      actions: [{ name: "elect", reads: [], next: () => [{ last: 1 }, { last: 0 }] }],
    });
    expect(failure("elect", system as never)?.hint).toBe("Matching steps (2): elect last: 0 → 1 | elect no change.");
    expect(scenario(system, "elect  no change").end.last).toBe(0);
  });

  test("at an action with several outcomes, showing how they differ", () => {
    expect(failure("toss", coin as never)).toMatchObject({
      message: "step 1 of the scenario is ambiguous: toss",
      hint: "Matching steps (3): toss side: none → heads | toss side: none → tails | toss side: none → tails up.",
    });
    expect(failure("toss side: none → edge", coin as never)?.message).toMatch(/ambiguous/);
  });

  test("when the initial state does not exist", () => {
    expect(() => scenario(shelves(), "shelf 1 clear", 1)).toThrow(expect.objectContaining({ code: "SYN022" }));
  });
});

describe("parsing scenario text", () => {
  test("strips numbers, blank lines and comments", () => {
    expect(splitScenarioSteps("\n    a  b\n  # why\n\n c\n")).toEqual(["a b", "c"]);
  });

  test("treats lines indented past the numbered steps as continuations", () => {
    expect(splitScenarioSteps("   1  a  b\n         x: 1 → 2\n  10  c\n")).toEqual(["a b x: 1 → 2", "c"]);
  });

  test("accepts unnumbered steps between numbered ones", () => {
    expect(splitScenarioSteps("\ufeff   1  a  b\r\n\t     x: 1\r\n\u00a0\u00a010  c\r\n")).toEqual(["a b x: 1", "c"]);
    expect(splitScenarioSteps("   1  a\n         x: 1\nb\n   2  c")).toEqual(["a x: 1", "b", "c"]);
  });
});

test("uses the system's formatting for values in steps and changes", () => {
  const { steps } = scenario(shelves(), "shelf 0 -> shelf 1 parcel item the book\nshelf 1 clear");
  expect(stepsText(steps, 70)).toBe(
    [
      "   1  shelf 0 → shelf 1  parcel item the book, to a",
      "         items gains the book",
      "   2  shelf 1            clear",
      "         items: [the book] → []",
    ].join("\n"),
  );
  const whole = scenario(shelves(false), "shelf 0 -> shelf 1 parcel item (id 10");
  expect(stepsText(whole.steps, 100)).toContain("parcel item (id 10, name lamp), to ab");
  // Only the displayed form is shortened.
  expect(steps[0]?.event).toMatchObject({ message: { item: { id: 1, name: "book" } } });
});

test("returns the state before each step and the final state", () => {
  const { states, end } = scenario(shelves(), "shelf 0 -> shelf 1 parcel item the book\nshelf 1 clear");
  expect(states.map(({ nodes }) => nodes.shelf[1]?.items.length)).toEqual([0, 1, 0]);
  expect(end).toBe(states[2]);
  expect(scenario(shelves(), "").states).toHaveLength(1);
});

test("a search can start from the final state of a scenario", async () => {
  const { onwards } = scenario(shelves(), "shelf 0 -/> shelf 1 parcel is lost item the book");
  const noBook = always<Shelves>("no-book", ({ nodes }) =>
    nodes.shelf[1]?.items.some(({ name }) => name === "book") ? violation("a book") : undefined,
  );
  const searched = await check({ name: "onwards", parameters: {}, system: onwards, properties: [noBook] });
  expect(searched.properties[0]?.status).toBe("held");
  const searchedAll = await check({ name: "all", parameters: {}, system: shelves(), properties: [noBook] });
  expect(searchedAll.properties[0]?.status).toBe("violated");
});

test.each(["noop-over-a-vote", "forgets-replies", "executes-over-a-gap"])(
  "the counterexample for %s can be pasted as a scenario",
  async (bug) => {
    const model = replicatedLog.configured(bug);
    const { properties } = await check(model);
    const steps = properties.find(({ name }) => name === model.expect?.violates)?.counterexample?.steps ?? [];
    expect(steps.length).toBeGreaterThan(3);
    for (const columns of [60, 80, 120]) {
      const pasted = scenario(model.system, stepsText(steps, columns));
      // A scenario has no property, and so no history.
      expect(pasted.steps).toEqual(steps.map(({ recorded: _, history: __, changesRead: ___, ...step }) => step));
    }
  },
);

describe("a line with only some fields of its step", () => {
  const delivered = (line: string) => scenario(shelves(), line).end.nodes.shelf[1]?.items.map(({ name }) => name);

  test("may omit the first field and reorder the others", () => {
    expect(delivered("shelf 0 -> shelf 1 parcel to a")).toEqual(["book"]);
    expect(delivered("shelf 0 -> shelf 1 parcel to ab")).toEqual(["lamp"]);
    expect(delivered("shelf 0 -> shelf 1 parcel to ab, item the lamp")).toEqual(["lamp"]);
  });

  test.each(["to b", "to a, item the lamp", "to a, colour red"])("is rejected if no step has %s", (fields) => {
    expect(() => delivered(`shelf 0 -> shelf 1 parcel ${fields}`)).toThrow("is not possible");
  });

  const moves = (...all: readonly Readonly<Record<string, number>>[]) =>
    transitionSystem<{ taken: number }>({
      initial: { taken: 0 },
      actions: all.map((args, at) => ({ name: "move", args, reads: ["taken"], next: () => ({ taken: at + 1 }) })),
    });

  test("is ambiguous if several steps have these fields, unless the changes follow", () => {
    const system = moves({ from: 1, to: 3 }, { from: 2, to: 3 });
    expect(() => scenario(system, "move to 3")).toThrow("is ambiguous");
    expect(scenario(system, "move to 3  taken: 0 -> 2").end.taken).toBe(2);
  });

  test("is ambiguous even if only one step starts with these fields, unless that has no others", () => {
    expect(() => scenario(moves({ from: 1, to: 3 }, { to: 3, via: 2 }), "move to 3")).toThrow("is ambiguous");
    expect(scenario(moves({ from: 1, to: 3 }, { to: 3 }), "move to 3").end.taken).toBe(2);
  });
});

test.each([
  ["as a trace prints them", "job: phase queued → running, worker 2"],
  ["as --verbose prints them", "job: phase queued → running, no priority, worker 2"],
])("a line that omits a field of its message may list its changes %s", (_, changes) => {
  type Job = { phase: string; priority?: number; worker?: number };
  const queue = defineNode<{ job: Job }, { type: "run"; id: number; worker: number }>({
    name: "queue",
    initial: () => ({ job: { phase: "queued", priority: 1 } }),
    start: (_, { send }) => send("queue 0", { type: "run", id: 1, worker: 2 }),
    on: { run: (_, { worker }) => ({ job: { phase: "running", worker } }) },
  });
  const system = actorSystem({ nodes: { queue: [queue] }, network: bag({ noop: "consume" }) });
  expect(scenario(system, `queue 0 → queue 0  run worker 2  ${changes}`).end.nodes.queue).toEqual([
    { job: { phase: "running", worker: 2 } },
  ]);
});
