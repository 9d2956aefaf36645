// fast-check shrinks a failing run to a short run of the model, for the model's properties and for any predicate.
import * as fc from "fast-check";
import { always, type Checkable, canonicalText, type Run, schedules, violation } from "synod";
import { afterEach, expect, test, vi } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";
import { leaderElection } from "../../models/leader-election/index.ts";
import { type Tally, tally } from "../fixtures/tally.ts";
import { detailsOf, reportOf } from "../support/run-details.ts";
import { evaluateAtEnd, replay } from "../support/steps.ts";

afterEach(() => void vi.restoreAllMocks());

const uniform = <State>(model: Parameters<typeof schedules<State>>[0]) =>
  schedules(model, { strategy: "uniform", depth: 100 });
const holds = (run: Run<unknown>) => run.holds;
const textOf = ({ events }: Run<unknown>) => canonicalText(events);

async function shrunk<Value>(arbitrary: fc.Arbitrary<Value>, predicate: (value: Value) => boolean, more = {}) {
  // The runs of the deliberate faults turn shrinking off for all other tests.
  const parameters = { seed: 1, numRuns: 2000, endOnFailure: false, ...more };
  const details = await detailsOf(fc.property(arbitrary, predicate), parameters);
  if (details.counterexample === null) throw new Error("no run fails");
  return { ...details, value: details.counterexample[0], report: () => reportOf(details) };
}

test("a violation shrinks to the shortest counterexample", async () => {
  const { value, numShrinks, report } = await shrunk(uniform(tally()), holds);
  expect(value.states.at(-1)).toMatchObject({ a: 3, b: 0 });
  expect(numShrinks).toBe(1);
  expect(await report()).toMatch(/violated after 3 steps, down from \d+/);
});

test("a run of a bare system shrinks for the test's own predicate", async () => {
  const { value } = await shrunk(uniform(tally().system), ({ states }) => states.every(({ a, b }) => a < 2 || b < 4));
  expect(value.events).toHaveLength(6);
});

test("a predicate that ignores `holds` shrinks past the violation", async () => {
  const { value } = await shrunk(uniform(tally()), ({ states }) => states.every(({ b }) => b < 2));
  expect(value).toMatchObject({ holds: true, failure: undefined, events: { length: 2 } });
});

test("a candidate stops at the first violation of any property", async () => {
  const early = always<Tally>("early", ({ a, b }) => (a === 2 && b === 0 ? violation("too early") : undefined));
  const model = { ...tally(), properties: [...tally().properties, early] };
  const { value } = await shrunk(uniform(model), ({ failure }) => failure?.property !== "low");
  expect(value.events).toHaveLength(4);
  expect((await shrunk(uniform(model), holds)).value.failure).toMatchObject({
    property: "early",
    steps: { length: 2 },
  });
});

test("every candidate is a run of the model with the right verdict", async () => {
  const model: Checkable = basicPaxos.configured("promise-reports-nothing");
  const invariants = model.properties.filter(({ kind }) => kind === "always" || kind === "step");
  const seen: Run<unknown>[] = [];
  await shrunk(schedules(model), (run) => seen.push(run) > 0 && run.events.length < 12);
  await shrunk(schedules(model), (run) => seen.push(run) > 0 && run.holds);
  expect(new Set(seen.map(holds))).toEqual(new Set([true, false]));
  for (const run of seen) {
    const steps = run.events.map((event) => ({ event, choice: 0 }));
    const replayed = replay(model.system, 0, steps);
    const violated = invariants.filter((property) => evaluateAtEnd(model.system, property, replayed));
    expect(run.failure?.property).toBe(violated[0]?.name);
  }
});

test("a lasso shrinks to a lasso", async () => {
  const { value, report } = await shrunk(schedules(leaderElection.configured("duel-without-patience")), holds);
  expect(value.failure).toMatchObject({ loop: expect.any(Number), steps: { length: 14 } });
  expect(await report()).toContain("repeats forever from step");
});

test("skips candidates in which the model throws", async () => {
  const { value } = await shrunk(uniform(tally({ fragile: true })), holds);
  expect(value.states.at(-1)).toMatchObject({ a: 3, b: 1 });
});

test("shrinks inside tuple, map, filter and chain", async () => {
  const runs = uniform(tally());
  const pair = (await shrunk(fc.tuple(fc.nat(), runs, runs), ([, one, other]) => one.holds || other.holds)).value;
  expect(pair).toMatchObject([0, { events: { length: 3 } }, { events: { length: 3 } }]);
  const lengths = runs.map(({ events }) => events.length);
  expect((await shrunk(lengths, (length) => length < 5)).value).toBe(5);
  const long = runs.filter(({ events }) => events.length > 4);
  expect((await shrunk(long, holds)).value.events).toHaveLength(5);
  const chained = fc.integer({ min: 50, max: 60 }).chain((depth) => schedules(tally(), { depth }));
  expect((await shrunk(chained, holds)).value.events).toHaveLength(3);
});

test("shrinks for an asynchronous property", async () => {
  const property = fc.property(uniform(tally()), async (run) => run.holds);
  await expect(fc.assert(property, { seed: 1 })).rejects.toThrow(/violated after 3 steps.*Shrunk 1 time/s);
});

test("the seed and path reproduce a shrunk run with a fresh arbitrary and a clock that races", async () => {
  const isShort = ({ events }: Run<unknown>) => events.filter(({ kind }) => kind === "deliver").length < 7;
  for (const predicate of [holds, isShort]) {
    const runs = () => schedules(basicPaxos.configured("promise-reports-nothing"));
    const { value, counterexamplePath: path, numShrinks } = await shrunk(runs(), predicate, { seed: 2 });
    expect(numShrinks).toBeGreaterThan(0);
    let now = performance.now();
    vi.spyOn(performance, "now").mockImplementation(() => (now += 60_000));
    const again = await shrunk(runs(), predicate, { seed: 2, path, endOnFailure: true });
    vi.restoreAllMocks();
    expect(again.numRuns).toBe(1);
    expect(textOf(again.value)).toBe(textOf(value));
  }
});

test("saves only the last run, even if fast-check prints all of them", async () => {
  const isFine = ({ holds, events }: Run<unknown>) => holds || events.length < 5;
  const report = await (await shrunk(uniform(tally()), isFine, { verbose: 2 })).report();
  expect(new Set(report.match(/violated after \d+/g)).size).toBeGreaterThan(2);
  expect(new Set(report.match(/reports\/traces\/\S+\.json/g)).size).toBe(1);
});

test("fails if `holds` is read although no property can be violated", async () => {
  const runs = uniform({ ...tally(), name: "unchecked", properties: [] });
  await fc.assert(
    fc.property(runs, ({ events }) => events.length > 0),
    { seed: 1, numRuns: 2 },
  );
  const { errorInstance } = await detailsOf(fc.property(runs, holds), { seed: 1, numRuns: 2 });
  expect(errorInstance).toMatchObject({ code: "SYN025", message: expect.stringContaining("`holds` is always true") });
});
