// Reports on `replicatedStateMachine` show the log and the facts, and not the fields of its observer.
import { actorSystem, check, defineNode, fifo } from "synod";
import { type Fact, replicatedStateMachine, type StateMachineOptions, type StorageFact } from "synod/properties";
import { describe, expect, test } from "vitest";
import { buildRunPageData } from "../../src/report/page/build-run-page-data.ts";
import type { RunPageData } from "../../src/report/page/run-page-data.ts";
import { walk } from "../modelling/trace/walk.ts";
import { executedTwice, executing, pictureOfViolation, playing, type Step } from "./fact-models.ts";

test("advice names what the user can change", async () => {
  const { growth } = await check(executing(4, 6), { maxStates: 300 });
  expect(growth?.field).toBeUndefined();
  expect(growth?.advice.slice(-2)).toEqual([
    "use fewer nodes or smaller parameters, so that the nodes record fewer distinct events",
    "lower a bound: slots is 6",
  ]);
});

test.each([
  ["two clients share one", "client", () => "1", ["shared-request-id"]],
  ["each client repeats its own", "client", String, []],
  ["all servers record the same", "server", () => "1", []],
])("request ids: %s", async (_, role, idOf: (index: number) => string, expected) => {
  const node = defineNode<object, never, Fact>({
    name: role,
    initial: () => ({}),
    start(_, { index, record }) {
      const submitted = { type: "submitted", id: idOf(index) } as const;
      for (const fact of [submitted, submitted, { type: "decided", slot: index, id: submitted.id } as const])
        record(fact);
    },
    on: {},
  });
  const { observers, properties } = replicatedStateMachine({
    without: ["in-order-execution", "exactly-once", "gc-safety"],
  });
  const system = actorSystem({ nodes: { [role]: [node, node] }, network: fifo(), observers });
  const { verdict, namedWarnings = [] } = await check({ name: "ids", parameters: {}, system, properties });
  expect(namedWarnings.map(({ name }) => name)).toEqual(expected);
  expect(verdict).toBe(expected.length > 0 ? "inconclusive" : "held");
});

describe("a cause names the facts that differ", () => {
  const discarding = (extra: number, hasSnapshot = true) =>
    executing(1, 2, (next) => [
      ...(hasSnapshot ? [{ type: "snapshotted", next, state: [] } as const] : []),
      { type: "discarded", before: next + extra },
    ]);
  const causeIn = async (model: ReturnType<typeof discarding>) =>
    (await pictureOfViolation({ ...model, sound: () => discarding(0) }, "gc-safety")).explanation?.cause;

  test("if a fact has another field", async () => {
    const expected = { happened: ["records discarded before 2"], expected: ["records discarded before 1"] };
    expect(await causeIn(discarding(1))).toMatchObject(expected);
  });

  test("if a fact is missing", async () => {
    const expected = { happened: ["records nothing else"], expected: ["records snapshotted next 1, state []"] };
    expect(await causeIn(discarding(0, false))).toMatchObject(expected);
  });
});

test("the heading links only to the steps that it names", async () => {
  const { evidence } = await pictureOfViolation(executedTwice("a"), "exactly-once");
  expect(evidence.filter(({ step }) => step !== undefined)).toEqual([{ text: "step 1", step: 1 }]);
});

describe("the grid", () => {
  const decided = (slot: number, id: string | string[] | null): Fact => ({ type: "decided", slot, id });
  const executed = (slot: number, state: string): Fact => ({ type: "executed", slot, state: [...state] });
  const SUBMITTED: Fact[] = [..."ab"].map((id) => ({ type: "submitted", id }));

  /** Returns a line for each cell after a step. */
  function cellsIn({ tables: [tables] }: RunPageData, step = -1): string[] {
    const rows = tables?.states.at(step)?.rows.flatMap((number) => tables.rows[number] ?? []) ?? [];
    return rows.flatMap(({ name, cells }) =>
      cells.map(({ column, lines, violates = [] }) => {
        const texts = [...lines.map(({ text, step }) => `${text} @${step}`), ...violates.map((each) => `✗ ${each}`)];
        return `${name}, ${column}: ${texts.join("; ")}`;
      }),
    );
  }

  function played(script: readonly Step[], options?: StateMachineOptions, atStart = SUBMITTED): RunPageData {
    const model = playing(atStart, script, options);
    const run = walk(model.system, 1, script.length);
    return buildRunPageData({
      model,
      run,
      property: { name: "agreement", about: "" },
      verdict: "holds",
      evidence: undefined,
    });
  }

  test("shows what is decided, executed, in a snapshot and discarded after each step", () => {
    const picture = played([
      [2, decided(0, ["a", "b"]), decided(1, null)],
      [1, executed(0, "ab"), executed(1, "ab")],
      [1, { type: "snapshotted", next: 1, state: [..."ab"] }, { type: "discarded", before: 1 }],
      [1, { type: "restored", next: 1, state: [..."ab"] }],
      [1, { type: "replaced" }],
    ]);
    const decisions = ["slot 0, node 2: decided a, b @1", "slot 1, node 2: decided a no-op @1"];
    const ofReplica = (step: number) => cellsIn(picture, step).filter((cell) => !decisions.includes(cell));
    expect(picture.tables[0]?.columns).toEqual(["node 1", "node 2"]);
    expect([0, 1, 5].map((step) => cellsIn(picture, step))).toEqual([[], decisions, decisions]);
    expect([3, 4].map(ofReplica)).toEqual([
      ["slot 0, node 1: executed @2; in a snapshot @3; discarded @3", "slot 1, node 1: executed @2"],
      ["slot 0, node 1: executed @2; in a snapshot @3; in a restored snapshot @4; discarded @3"],
    ]);
  });

  test("includes what the nodes record at the start", () => {
    expect(cellsIn(played([], {}, [decided(0, null)]))).toEqual(["slot 0, node 0: decided a no-op @0"]);
  });

  test("shows refused requests, and stored entries until they are truncated", () => {
    const stored = (slot: number, id: string): StorageFact => ({ type: "stored", slot, id });
    const script: Step[] = [
      [0, stored(0, "b"), stored(0, "a"), stored(1, "b")],
      [0, { type: "truncated", from: 1 }, decided(0, "a"), { type: "executed", slot: 0, state: [], refused: ["a"] }],
    ];
    const picture = played(script, { quorum: 1, refusals: true });
    expect(cellsIn(picture, 1)).toEqual(["slot 0, node 0: stored a @1", "slot 1, node 0: stored b @1"]);
    expect(cellsIn(picture, 2)).toEqual(["slot 0, node 0: stored a @1; decided a @2; executed, refused a @2"]);
  });

  test.each<[string, Step]>([
    ["slot 0, node 1: decided b @2; ✗ agreement", [1, decided(0, "b")]],
    ["slot 2, node 1: decided c @2; ✗ integrity", [1, decided(2, "c")]],
    ["slot 1, node 1: executed @2; ✗ in-order-execution", [1, executed(1, "a")]],
    ["slot 1, node 1: executed @2; ✗ exactly-once", [1, executed(0, "a"), executed(1, "aa")]],
    ["slot 0, node 1: discarded @2; ✗ gc-safety", [1, { type: "discarded", before: 1 }]],
  ])("marks %s", (cell, step) => {
    const picture = played([[0, decided(0, "a"), decided(1, "a")], step]);
    expect([1, 2].map((at) => cellsIn(picture, at).filter((each) => each.includes("✗")))).toEqual([[], [cell]]);
  });

  test("blames no node for a wrong reply", () => {
    const picture = played([[0, decided(0, "a"), { type: "answered", id: "a", reply: [] }]]);
    expect(cellsIn(picture)).toEqual(["slot 0, node 0: decided a @1", "slot 0, no single node: ✗ exactly-once"]);
  });

  test("ignores events for other observers", () => {
    expect(cellsIn(played([[0, null as never, { type: "stored", key: "a" } as never]]))).toEqual([]);
  });

  test("shows a long log in part", () => {
    const [tables] = played([[0, decided(0, null), decided(1e9, null)]]).tables;
    expect(tables?.states[1]?.title).toBe("The log, around slot 1000000000");
    expect(tables?.states[1]?.rows).toHaveLength(12);
  });
});
