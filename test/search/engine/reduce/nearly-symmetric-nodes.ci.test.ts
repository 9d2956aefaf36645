// Tests nodes that are symmetric except for one detail, which a search would miss if it treated them as symmetric.

import {
  type Action,
  actorSystem,
  always,
  bag,
  type Checkable,
  check,
  defineNode,
  type Property,
  sentBetween,
  step,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { defineSequential } from "../../../../extras/services/sequential/define.ts";
import { actorIn, checkBothWays, never, type Play, type Script, type ScriptState } from "../scripts.ts";

/** Only one of the two nodes ever goes up and then on to the top. */
const ways = { "start tick": "up", "up go": "top" };
const climbing = (...says: readonly string[]): Script => ({ ways, says: { top: says } });
const once = { faults: { timeout: 1 } };

const noLetter = always<ScriptState>("no letter", ({ network }) =>
  network.ofType("letter").length > 0 ? violation("there is a letter") : undefined,
);
const sum = { sum: { initial: 0, observe: (seen: unknown, event: string) => Number(seen) + Number(event) } };
const notThree = always<ScriptState>("not three", ({ observed }) =>
  observed.sum === 3 ? violation("it is 3") : undefined,
);

/** Each row has the two nodes, the rest of the system, and the expected result. */
const differences: readonly (readonly [what: string, Script, Script, Partial<Play>, Record<string, unknown>])[] = [
  ["one reaches a bound", climbing(), climbing("reach top"), { bounds: { top: 1 } }, { bounds: ["top"] }],
  [
    "one does nothing",
    { ways: { "start tick": "up" } },
    climbing("y 0 hello"),
    { cast: { y: [{ ways: { "start hello": "open" } }] }, properties: [never("y 0", "open")] },
    { verdict: "violated", steps: 3 },
  ],
  [
    "one records an unobserved event",
    { ways: { "start tick": "up" } },
    { ways: { "start tick": "up", "up hello": "up" }, says: { up: ["record it"] } },
    { cast: { y: [{ says: { start: ["x 0 hello", "x 1 hello"] } }] }, network: bag({ noop: "consume" }) },
    { verdict: "held" },
  ],
  [
    "one sends a message",
    climbing(),
    climbing("y 0 hello"),
    { cast: { y: [{ ways: { "start hello": "open" } }] }, properties: [never("y 0", "open")] },
    { verdict: "violated", steps: 3 },
  ],
  [
    "one sends a message twice",
    climbing("y 0 hello"),
    climbing("y 0 hello", "y 0 hello"),
    {
      cast: { y: [{ ways: { "start hello": "ajar", "ajar hello": "open" } }] },
      properties: [never("y 0", "open")],
    },
    { verdict: "violated", steps: 4 },
  ],
  [
    "they send different message types",
    climbing("y 0 letter"),
    climbing("y 0 card"),
    { cast: { y: [{}] }, properties: [noLetter] },
    { verdict: "violated", steps: 2 },
  ],
  [
    "they record different values",
    { ways, says: { up: ["record 1"], top: ["record 1"] } },
    { ways, says: { up: ["record 1"], top: ["record 2"] } },
    { observers: sum, properties: [notThree] },
    { verdict: "violated", steps: 2 },
  ],
];

test.each(differences)("nodes are not symmetric if %s", async (_, one, other, { cast, ...play }, expected) => {
  for (const x of [
    [one, other],
    [other, one],
  ])
    expect(await checkBothWays({ ...once, ...play, cast: { x, ...cast } })).toMatchObject({ ...expected, alike: [] });
});

test("does not throw for an exception in an unreachable state", async () => {
  const round = { "start tick": "up", "up go": "late", "late go": "start" };
  const careless = { ways: { ...round, "up hello": "open" }, says: { late: ["self hello"], open: ["throw up"] } };
  const careful = { ways: round, says: { late: ["self hello"] } };
  for (const x of [
    [careless, careful],
    [careful, careless],
  ])
    expect(await checkBothWays({ ...once, cast: { x } })).toMatchObject({ verdict: "held" });
});

test("restores a message that turns out to have an effect for either symmetric node", async () => {
  // The keys are sent only after one node is high and the other is asleep. By then, the two may have been swapped.
  const x = {
    ways: {
      "start tick": "up",
      "up go": "high",
      "high key": "unlocked",
      "unlocked hello": "open",
      "start nap": "asleep",
    },
    says: { high: ["self hello", "y 0 begin"], asleep: ["z 0 begin"] },
  };
  const sending = (type: string) => ({
    ways: { "start begin": "on" },
    says: { on: [`x 0 ${type}`, `x 1 ${type}`] },
  });
  const cast = { x: [x, x], y: [sending("nap")], z: [sending("key")] };
  expect(await checkBothWays({ ...once, cast, properties: [never("x 0", "open")] })).toMatchObject({
    verdict: "violated",
    steps: 7,
    alike: [["x 0", "x 1"]],
  });
});

test("detects symmetry in behaviour that has not been reached yet", async () => {
  const x = { ways: { "start tick": "up", "up go": "high", "high go": "top" }, says: { up: ["self hello"] } };
  expect(await checkBothWays({ ...once, cast: { x: [x, x] } })).toMatchObject({
    messages: ["hello"],
    alike: [["x 0", "x 1"]],
  });
});

test("message loss and duplication preserve symmetry", async () => {
  const faults = { loss: 1, duplication: 1 };
  const x = { ways: { "start hello": "up", "up hello": "top" } };
  const y = [{ says: { start: ["x 0 hello", "x 1 hello"] } }];
  expect(await checkBothWays({ faults, cast: { x: [x, x], y } })).toMatchObject({
    verdict: "held",
    alike: [["x 0", "x 1"]],
  });
});

test("per-node observers are permuted along with their nodes", async () => {
  const counting = { initial: 0, observe: (seen: unknown) => Number(seen) + 1 };
  const observers = { one: { ...counting, of: "x 0" }, other: { ...counting, of: "x 1" } } as const;
  expect(await checkBothWays({ cast: { x: [climbing("record it"), climbing("record it")] }, observers })).toMatchObject(
    {
      alike: [["x 0", "x 1"]],
    },
  );
});

test.each([
  ["apart", 0, []],
  ["alike", 1, [["x 0", "x 1"]]],
])("symmetry depends on the initial states: %s", async (_, second, alike) => {
  const leaves = (node: "x 0" | "x 1"): Action<Pair> => ({
    name: "down",
    args: { node },
    reads: [node],
    next: (now) => (now[node] === 2 ? { [node]: 1 } : undefined),
  });
  const initial = [
    { "x 0": 2, "x 1": 2 },
    { "x 0": 1, "x 1": second },
  ];
  const system = transitionSystem<Pair>({ initial, actions: [leaves("x 0"), leaves("x 1")] });
  const { verdict, reduction } = await check(
    { name: "pair", parameters: {}, system, properties: [] },
    { reduce: true },
  );
  expect({ verdict, alike: reduction?.alike }).toEqual({ verdict: "held", alike });
});

test.each([0, 1])(
  "nodes are not symmetric if only node %i makes a call that reads the same state as its actions",
  async (caller) => {
    const node = (index: number) =>
      defineNode<{ at: string }, { type: "poke" }>({
        name: "x",
        initial: () => ({ at: "start" }),
        on: { poke: (self) => void Object.assign(self, { at: "poked" }) },
        optional: ["poke"],
        timers: { tick: { run: (self) => void Object.assign(self, { at: "up" }) } },
        sequential: defineSequential({
          pending: (self) =>
            index === caller && "at" in self && self.at === "up"
              ? [{ key: "poke", connection: "own", to: `x ${index}`, message: { type: "poke" } }]
              : [],
          resume: () => undefined,
        }),
      });
    const system = actorSystem({ nodes: { x: [node(0), node(1)] }, network: bag({ noop: "leave" }), ...once });
    const model = { name: "calls", parameters: {}, system, properties: [never(`x ${caller}`, "poked")] };
    const { verdict, reduction } = await check(model as Checkable, { reduce: true });
    expect({ verdict, alike: reduction?.alike }).toEqual({ verdict: "violated", alike: [] });
  },
);

interface Pair {
  readonly "x 0": number;
  readonly "x 1": number;
}

/** So many places that their ids outgrow the initial field width. */
const places = Array.from({ length: 140 }, (_, at) => `p${at}`);
const stairs = {
  "start tick": "p0",
  ...Object.fromEntries(places.slice(1).map((place, at) => [`p${at} go`, place])),
};
const seenSending = (node: string, place: string) =>
  step<ScriptState>("never says it", (before, after) =>
    sentBetween(before.network, after.network, place).some(({ from }) => from === node)
      ? violation("it does")
      : undefined,
  );

test.each([
  ["states", never],
  ["steps", seenSending],
])("the layout fits every permutation of %s with any number of values", async (_, propertyFor) => {
  const x = { ways: stairs, says: Object.fromEntries(places.map((place) => [place, [`self ${place}`]])) };
  // At p15 there are 16 inbox values, so their ids need another bit.
  for (const node of ["x 0", "x 1"])
    expect(await checkBothWays({ ...once, cast: { x: [x, x] }, properties: [propertyFor(node, "p15")] })).toMatchObject(
      {
        verdict: "violated",
        steps: 16,
        alike: [["x 0", "x 1"]],
      },
    );
});

const firstAtTop = (node: string): Property<ScriptState> =>
  step<ScriptState>("not at the top", (before, after) =>
    actorIn(before, node)?.at === "up" && actorIn(after, node)?.at === "top" ? violation("it is") : undefined,
  );

/** A step property that observes the node during the steps of another node. */
const seenFromOutside = (node: string, place: string): Property<ScriptState> =>
  step<ScriptState>("nobody sees it", (before, after) =>
    actorIn(before, "a 0")?.at !== actorIn(after, "a 0")?.at && actorIn(before, node)?.at === place
      ? violation("it is seen")
      : undefined,
  );

test.each([
  [never, 2],
  [firstAtTop, 2],
  [seenFromOutside, 3],
])("a property about one symmetric node is checked for both: %o", async (propertyFor, steps) => {
  const a = [{ ways: { "start go": "done" } }];
  for (const node of ["x 0", "x 1"])
    expect(
      await checkBothWays({
        ...once,
        cast: { a, x: [climbing(), climbing()] },
        properties: [propertyFor(node, "top")],
      }),
    ).toMatchObject({ verdict: "violated", steps, alike: [["x 0", "x 1"]] });
});

test("checks every symmetric node even if the property has not read any of them before", async () => {
  // No property reads a y until an x is at the top, and by then exactly one y has just let it get there.
  const names = Array.from({ length: 5 }, (_, at) => `x ${at}`);
  const x = names.map(() => ({ ways: { "start tick": "up", "up hello": "top" } }));
  const y = [0, 1].map(() => ({ ways: { "start go": "done" }, says: { done: names.map((name) => `${name} hello`) } }));
  const both = (one: string, other: string): Property<ScriptState> =>
    always("not both", (state) =>
      actorIn(state, one)?.at === "top" && actorIn(state, other)?.at === "done" ? violation("they are") : undefined,
    );
  for (const one of ["x 0", "x 2", "x 4"])
    for (const other of ["y 0", "y 1"])
      expect(await checkBothWays({ ...once, cast: { x, y }, properties: [both(one, other)] })).toMatchObject({
        verdict: "violated",
        steps: 3,
        alike: [names, ["y 0", "y 1"]],
      });
});
