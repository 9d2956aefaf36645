// An exception in model code is reported with the shortest run that triggers it, wherever it is thrown and whichever
// command finds it.
import { readFileSync } from "node:fs";
import {
  type Checkable,
  type CheckOptions,
  check,
  type ModelError,
  simulate,
  stepsText,
  transitionSystem,
  update,
} from "synod";
import { describe, expect, test } from "vitest";
import { deep } from "../fixtures/deep.ts";

const thrownBy = async (run: Promise<unknown>) =>
  await run.then(
    () => expect.fail("nothing was thrown"),
    (thrown: ModelError) => thrown,
  );
const lastLine = (steps: ModelError["run"]["steps"]) =>
  stepsText(steps, 200).split("\n").at(-1)?.replaceAll(/\s+/g, " ");
const checked = async (model: Checkable, options?: CheckOptions) => await thrownBy(check(model, options));

/** Each row has the place in the fixture that throws, the number of steps, and the last step. */
const places: readonly (readonly [place: string, steps: number, last: string, property?: string])[] = [
  ["handler", 6, "copy entry 3 throws: the log is full"],
  ["guard", 4, "send throws: the log is full"],
  ["action", 3, "send throws: the log is full"],
  ["observer", 6, "copy entry 3 throws: the log is full"],
  ["restart", 5, "crashes and restarts throws: the log is full"],
  ["receiver", 3, "send fails"],
  ["invariant", 6, "copy entry 3 copied: 2 → 3", "invariant"],
  ["member", 6, "copy entry 3 copied: 2 → 3", "member"],
  ["transition", 6, "copy entry 3 copied: 2 → 3", "transition"],
  ["witness", 6, "copy entry 3 copied: 2 → 3", "witness"],
  ["goal", 6, "copy entry 3 copied: 2 → 3", "goal"],
];

describe.each(places.map((each) => ({ each, place: each[0] })))("thrown in the $place", ({ each }) => {
  const [place, length, last, property] = each;
  const model = deep({ throws: place as "handler" });

  test("reports a shortest run and the line that threw", async () => {
    const { run, message, code } = await checked(model);
    expect(message).toContain(place === "receiver" ? "which does not exist" : "threw: the log is full");
    expect(code).toBe(place === "receiver" ? "SYN006" : property === undefined ? "SYN010" : "SYN016");
    expect(run.steps).toHaveLength(length);
    expect(lastLine(run.steps)).toContain(last);
    expect(run.property).toBe(property);
    if (place === "receiver") return;
    const [{ file, line } = { file: "", line: 0 }] = run.thrownAt;
    expect(readFileSync(file, "utf8").split("\n")[line - 1]).toContain('throw new Error("the log is full")');
  });

  test("a simulation reports it in the same way and identifies the run", async () => {
    // `possible` is a property of the whole state space, so a single run cannot check it.
    if (place === "goal") return;
    const { run } = await thrownBy(simulate(model, { seed: 1, runs: 200 }));
    expect(run.property).toBe(property);
    expect(run.random).toMatchObject({ seed: 1 });
    expect(lastLine(run.steps)).toContain(last.split(" ")[0]);
  });
});

test("reports an earlier violation instead of a later exception", async () => {
  const model = deep();
  const two = { ...model.properties[0], name: "two", check: (state: never) => twoIn(state) } as never;
  const result = await check({ ...model, properties: [two] });
  expect(result.properties[0]?.counterexample?.steps).toHaveLength(4);
});

function twoIn({ nodes }: { readonly nodes: { readonly follower: readonly { readonly copied: number }[] } }) {
  return nodes.follower[0]?.copied === 2 ? { message: "two", details: {} } : undefined;
}

test("a staged search reports the run from the initial state", async () => {
  const model = deep();
  const whole = model;
  const first = deep({ throws: "nowhere" });
  const reach = { ...first.properties[3], name: "one", check: (state: never) => oneIn(state) } as never;
  const stages = [
    { reach: "one", system: first.system, properties: [reach] },
    { system: whole.system, properties: [] },
  ];
  const { run } = await checked({ ...whole, properties: [...whole.properties, reach], stages });
  expect(run.steps).toHaveLength(6);
});

function oneIn({ nodes }: { readonly nodes: { readonly follower: readonly { readonly copied: number }[] } }) {
  return nodes.follower[0]?.copied === 1;
}

interface Counters {
  readonly left: number;
  readonly right: number;
}

/** A system with several actions that share a footprint, so that any of them could be the one that throws. */
const counters = (next: (right: number) => object) =>
  transitionSystem<Counters>({
    initial: [
      { left: 0, right: 0 },
      { left: 0, right: 1 },
    ],
    actions: [
      { name: "up", reads: ["left"], next: ({ left }) => (left < 3 ? { left: left + 1 } : undefined) },
      { name: "over", reads: ["left"], next: ({ left }) => (left === 2 ? next(left) : undefined) },
    ],
  });

test.each<[string, () => object, RegExp]>([
  ["an action", () => JSON.parse("no JSON"), /action over threw/],
  [
    "a blind update",
    () => ({ right: update(["boom"], () => JSON.parse("no JSON")) }),
    /action over, updating right, threw/,
  ],
  ["an action that writes an invalid value", () => ({ left: () => 1 }), /left is a function/],
  ["a nondeterministic action", () => ({ left: Math.random() }), /not deterministic/],
])("identifies %s as the cause in a transition system", async (_, next, message) => {
  const model = { name: "counters", parameters: {}, system: counters(next), properties: [] };
  const error = await checked(model);
  expect(error.message).toMatch(message);
  expect(stepsText(error.run.steps, 200).replaceAll(/ +/g, " ")).toMatch(
    /^ 1 up left: 0 → 1\n 2 up left: 1 → 2\n 3 over (?:throws: |fails)/,
  );
});

test("reports an exception that does not reproduce without a run", async () => {
  let asked = 0;
  const once = counters(() => {
    if (asked++ === 0) throw new Error("once");
    return {};
  });
  const thrown = await checked({ name: "counters", parameters: {}, system: once, properties: [] });
  expect(thrown).toMatchObject({ code: "SYN010", message: "action over threw: once" });
  expect(thrown).not.toHaveProperty("run");
});

test("attaches only a run that ends in the exception, however often it recurs", async () => {
  const endings = new Set<string>();
  for (let recurrences = 0; recurrences < 12; recurrences++) {
    let left = 1 + recurrences;
    const fading = counters(() => {
      if (left-- > 0) throw new Error("fading");
      return {};
    });
    const { code, run } = await checked({ name: "counters", parameters: {}, system: fading, properties: [] });
    endings.add(`${code} ${run === undefined ? "without a run" : run.steps.at(-1)?.throws}`);
  }
  expect([...endings]).toEqual(["SYN010 without a run", "SYN010 fading"]);
});
