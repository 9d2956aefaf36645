// fast-check shrinks a failing run to a short run of the model, for the model's properties and for any predicate.
import * as fc from "fast-check";
import { always, type Checkable, canonicalText, type Run, schedules, violation } from "synod";
import { afterEach, expect, test, vi } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";
import { leaderElection } from "../../models/leader-election/index.ts";
import { type Tally, tally } from "../fixtures/tally.ts";
import { evaluateAtEnd, replay } from "../support/steps.ts";

afterEach(() => void vi.restoreAllMocks());

const uniform = <State>(model: Parameters<typeof schedules<State>>[0]) =>
  schedules(model, { strategy: "uniform", depth: 100 });
const holds = (run: Run<unknown>) => run.holds;
const textOf = ({ events }: Run<unknown>) => canonicalText(events);

function shrunk<Value>(arbitrary: fc.Arbitrary<Value>, predicate: (value: Value) => boolean, more = {}) {
  const details = fc.check(fc.property(arbitrary, predicate), { seed: 1, numRuns: 2000, ...more });
  if (details.counterexample === null) throw new Error("no run fails");
  return { ...details, value: details.counterexample[0], report: () => fc.defaultReportMessage(details) ?? "" };
}

test("a violation shrinks to the shortest counterexample", () => {
  const { value, numShrinks, report } = shrunk(uniform(tally()), holds);
  expect(value.states.at(-1)).toMatchObject({ a: 3, b: 0 });
  expect(numShrinks).toBe(1);
  expect(report()).toMatch(/violated after 3 steps, down from \d+/);
});

test("a run of a bare system shrinks for the test's own predicate", () => {
  const { value } = shrunk(uniform(tally().system), ({ states }) => states.every(({ a, b }) => a < 2 || b < 4));
  expect(value.events).toHaveLength(6);
});

test("a predicate that ignores `holds` shrinks past the violation", () => {
  const { value } = shrunk(uniform(tally()), ({ states }) => states.every(({ b }) => b < 2));
  expect(value).toMatchObject({ holds: true, failure: undefined, events: { length: 2 } });
});

test("a candidate stops at the first violation of any property", () => {
  const early = always<Tally>("early", ({ a, b }) => (a === 2 && b === 0 ? violation("too early") : undefined));
  const model = { ...tally(), properties: [...tally().properties, early] };
  const { value } = shrunk(uniform(model), ({ failure }) => failure?.property !== "low");
  expect(value.events).toHaveLength(4);
  expect(shrunk(uniform(model), holds).value.failure).toMatchObject({ property: "early", steps: { length: 2 } });
});

test("every candidate is a run of the model with the right verdict", () => {
  const model: Checkable = basicPaxos.configured("promise-reports-nothing");
  const invariants = model.properties.filter(({ kind }) => kind === "always" || kind === "step");
  const seen: Run<unknown>[] = [];
  shrunk(schedules(model), (run) => seen.push(run) > 0 && run.events.length < 12);
  shrunk(schedules(model), (run) => seen.push(run) > 0 && run.holds);
  expect(new Set(seen.map(holds))).toEqual(new Set([true, false]));
  for (const run of seen) {
    const steps = run.events.map((event) => ({ event, choice: 0 }));
    const replayed = replay(model.system, 0, steps);
    const violated = invariants.filter((property) => evaluateAtEnd(model.system, property, replayed));
    expect(run.failure?.property).toBe(violated[0]?.name);
  }
});

test("a lasso shrinks to a lasso", () => {
  const { value, report } = shrunk(schedules(leaderElection.configured("duel-without-patience")), holds);
  expect(value.failure).toMatchObject({ loop: expect.any(Number), steps: { length: 14 } });
  expect(report()).toContain("repeats forever from step");
});

test("skips candidates in which the model throws", () => {
  const { value } = shrunk(uniform(tally({ fragile: true })), holds);
  expect(value.states.at(-1)).toMatchObject({ a: 3, b: 1 });
});

test("shrinks inside tuple, map, filter and chain", () => {
  const runs = uniform(tally());
  const pair = shrunk(fc.tuple(fc.nat(), runs, runs), ([, one, other]) => one.holds || other.holds).value;
  expect(pair).toMatchObject([0, { events: { length: 3 } }, { events: { length: 3 } }]);
  const lengths = runs.map(({ events }) => events.length);
  expect(shrunk(lengths, (length) => length < 5).value).toBe(5);
  const long = runs.filter(({ events }) => events.length > 4);
  expect(shrunk(long, holds).value.events).toHaveLength(5);
  const chained = fc.integer({ min: 50, max: 60 }).chain((depth) => schedules(tally(), { depth }));
  expect(shrunk(chained, holds).value.events).toHaveLength(3);
});

test("shrinks for an asynchronous property", async () => {
  const property = fc.asyncProperty(uniform(tally()), async (run) => run.holds);
  await expect(fc.assert(property, { seed: 1 })).rejects.toThrow(/violated after 3 steps.*Shrunk 1 time/s);
});

test("the seed and path reproduce a shrunk run with a fresh arbitrary and a clock that races", () => {
  const isShort = ({ events }: Run<unknown>) => events.filter(({ kind }) => kind === "deliver").length < 7;
  for (const predicate of [holds, isShort]) {
    const runs = () => schedules(basicPaxos.configured("promise-reports-nothing"));
    const { value, counterexamplePath: path, numShrinks } = shrunk(runs(), predicate, { seed: 2 });
    expect(numShrinks).toBeGreaterThan(0);
    let now = performance.now();
    vi.spyOn(performance, "now").mockImplementation(() => (now += 60_000));
    const again = shrunk(runs(), predicate, { seed: 2, path, endOnFailure: true });
    vi.restoreAllMocks();
    expect(again.numRuns).toBe(1);
    expect(textOf(again.value)).toBe(textOf(value));
  }
});

test("saves only the last run, even if fast-check prints all of them", () => {
  const isFine = ({ holds, events }: Run<unknown>) => holds || events.length < 5;
  const report = shrunk(uniform(tally()), isFine, { verbose: 2 }).report();
  expect(new Set(report.match(/violated after \d+/g)).size).toBeGreaterThan(2);
  expect(new Set(report.match(/reports\/traces\/\S+\.json/g)).size).toBe(1);
});

test("fails if `holds` is read although no property can be violated", () => {
  const runs = uniform({ ...tally(), name: "unchecked", properties: [] });
  fc.assert(
    fc.property(runs, ({ events }) => events.length > 0),
    { seed: 1, numRuns: 2 },
  );
  const { errorInstance } = fc.check(fc.property(runs, holds), { seed: 1, numRuns: 2 });
  expect(errorInstance).toMatchObject({ code: "SYN025", message: expect.stringContaining("`holds` is always true") });
});
