// The verdict and the warnings of a check do not depend on the methods that happened to run, or on their order.
import { always, alwaysEach, type CheckOptions, check, endsOnlyWhen, type Property, sometimes, violation } from "synod";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { DiagramSearch } from "../../src/search/engine/diagrams/search.ts";
import { VisitedSet } from "../../src/search/engine/visited.ts";
import type { Components } from "../search/engine/random-systems.ts";
import { times, withTurns } from "./forced-turns.ts";
import { DIGITS, inRange, modelOf, neverFull } from "./stopping-points.ts";

const FEW_DIGITS = [9, 9, 9];
const at = (state: Components, counter: number) => state[`counter ${counter}`] as number;

test("random runs ignore the exceptions of a witness that the search reaches first", async () => {
  const reached = sometimes<Components>("reached", (state) => {
    if (at(state, 0) === 0 && at(state, 1) > 1) throw new Error("boom");
    return at(state, 0) > 0;
  });
  const thrown: unknown[] = [];
  const onProgress: CheckOptions["onProgress"] = ({ guided }) => void thrown.push(guided?.thrown);
  // The first run of a round can throw, so the turns cover several rounds.
  const result = await withTurns([...times(30, "random"), "explicit"], () =>
    check(modelOf(FEW_DIGITS, inRange, reached), { onProgress }),
  );
  expect(result.verdict).toBe("held");
  expect(thrown.filter(Boolean)).toEqual([]);
});

describe.each(["explicit", "diagrams"] as const)("the engine %s", (engine) => {
  const misread = (state: Components) => (Number(state.absent) < 0 ? violation("negative") : undefined);
  const isRare = (state: Components) => at(state, 0) === 3 && at(state, 1) === 7 && at(state, 2) === 5;
  const isLast = (state: Components) => at(state, 0) + at(state, 1) + at(state, 2) === 27 && at(state, 3) >= 0;
  const members = () => [0, 1, 2];

  test.each<[string, Property<Components>]>([
    ["in a few states", always("p", (state) => (at(state, 0) === 3 ? misread(state) : undefined))],
    ["in one state", always("p", (state) => (isRare(state) ? misread(state) : undefined))],
    ["in one of a thousand evaluations", always("p", (state) => (isLast(state) ? misread(state) : undefined))],
    [
      "for one member",
      alwaysEach("p", members, (each, state) => (at(state, each) === 20 - 9 * each ? misread(state) : undefined)),
    ],
    ["in a terminal state", endsOnlyWhen("p", (state) => at(state, 0) === 9 && !misread(state))],
  ])("warns of a misspelt field that is read only %s", async (_, property) => {
    const { warnings } = await check(modelOf([...FEW_DIGITS, 1], property), { engine });
    expect(warnings).toEqual(["property p reads absent, which is undefined in every state"]);
  });
});

describe("if one engine runs out of memory", () => {
  const MAX_MEMORY = 2 ** 40;

  /** Pretends that the explicit search can hold only so many states, and that half of the memory is taken. */
  function limitExplicitTo(states: number): void {
    const { makeRoomFor } = VisitedSet.prototype;
    vi.spyOn(VisitedSet.prototype, "makeRoomFor").mockImplementation(function (this: VisitedSet, more, words) {
      return this.size + more <= states && makeRoomFor.call(this, more, words);
    });
    vi.spyOn(process.memoryUsage, "rss").mockReturnValue(MAX_MEMORY / 2);
    onTestFinished(() => void vi.restoreAllMocks());
  }

  const checked = (pattern: Parameters<typeof withTurns>[0], property = inRange) =>
    withTurns(pattern, () => check(modelOf(DIGITS, property), { maxMemory: MAX_MEMORY }));

  test("diagrams that have not started take the place of the explicit search", async () => {
    limitExplicitTo(20_000);
    expect(await checked(["explicit"])).toMatchObject({ verdict: "held", distinct: 100_000 });
    expect(await checked(["explicit"], neverFull)).toMatchObject({ verdict: "violated" });
  });

  test("diagrams that were dropped for the explicit search begin again", async () => {
    limitExplicitTo(20_000);
    // The diagrams' first turn ends at once.
    vi.spyOn(DiagramSearch.prototype, "work", "get")
      .mockReturnValueOnce(0)
      .mockReturnValueOnce(1e9)
      .mockReturnValueOnce(1e9);
    expect(await checked(["diagrams", "explicit"])).toMatchObject({ verdict: "held", distinct: 100_000 });
  });

  test("an explicit search that was dropped for the diagrams begins again", async () => {
    limitExplicitTo(Number.POSITIVE_INFINITY);
    const capacity = vi.spyOn(VisitedSet.prototype, "computeCapacity");
    vi.spyOn(DiagramSearch.prototype, "work", "get").mockReturnValueOnce(0).mockReturnValue(1e9);
    // In their first turn, the diagrams find more states than would fit. In their second, they fill the memory.
    vi.spyOn(DiagramSearch.prototype, "run")
      .mockImplementationOnce(() => void capacity.mockReturnValueOnce(-1))
      .mockImplementation(function (this: DiagramSearch<Components>) {
        this.stop("memory");
      });
    expect(await checked(["diagrams"], neverFull)).toMatchObject({ verdict: "violated" });
  });

  test("the report comes from the one that has checked more states", async () => {
    limitExplicitTo(20_000);
    vi.spyOn(DiagramSearch.prototype, "run").mockImplementation(function (this: DiagramSearch<Components>) {
      this.stop("memory");
    });
    const { inconclusive, distinct } = await checked(["explicit"]);
    expect(inconclusive).toEqual({ kind: "limit", limit: "memory" });
    expect(distinct).toBeGreaterThan(19_000);
  });
});

test("the table of the visited set grows without a second copy", () => {
  const visited = new VisitedSet(1, 400e6);
  // The table is full at 0.7 · 2^24 states.
  visited.makeRoomFor(11_000_000);
  visited.size = 11_000_000;
  expect(visited.estimateGrowth(1_000_000)).toBe(8 * 1_000_000 + 4 * 2 ** 24);
});
