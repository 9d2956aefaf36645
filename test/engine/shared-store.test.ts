// When a second thread stores the states, a search must find the same states in the same order, with the same parents
// and verdicts.
import fc from "fast-check";
import { actorSystem, always, canonicalText, endsOnlyWhen, type Property, type System, step, violation } from "synod";
import { expect, test, vi } from "vitest";
import lamportPaxos from "../../models/lamport-paxos/index.ts";
import { multiPaxos } from "../../models/multi-paxos/index.ts";
import twoPhaseCommit from "../../models/two-phase-commit/index.ts";
import { findingsOf } from "../../src/analysis/findings.ts";
import { limitsFrom, ProgressCheck, Search, SharedStore, stepsTo } from "../search.ts";
import type { Value } from "../steps.ts";
import { counters } from "./counters.ts";
import { definitionOf } from "./defined-actors.ts";
import { actorPlans } from "./random-actors.ts";
import { propertiesOf, propertyPlans } from "./random-properties.ts";
import { type Components, looksAt, systemOf, systemPlans } from "./random-systems.ts";

vi.setConfig({ testTimeout: 600_000 });

const isFull = process.env.SYNOD_FULL !== undefined;
/** The differential test covers such searches in the default run. */
const random = { numRuns: 400, seed: 51 };
/** The delays in milliseconds before the second thread joins: at the start and, in full mode, also mid-search. */
const moments = isFull ? [0, 30] : [0];

/**
 * Each search reserves memory, and a process that has reserved too much cannot start a thread from source. The memory
 * limit is not checked within this number of states.
 */
const SMALL = { maxMemory: 2 ** 25, maxStates: 2000, maxDepth: 5 };

interface Checked<State> {
  readonly system: System<State>;
  readonly properties: readonly Property<State>[];
}

interface Setting {
  /** Only full batches are sent to the second thread, so the batches are small here. */
  readonly batch?: number;
  readonly maxStates?: number;
  readonly maxDepth?: number;
  readonly maxMemory?: number;
  /** The delay in milliseconds before the second thread takes over. */
  readonly after?: number;
}

function searchOf<State>({ system, properties }: Checked<State>, { batch = 4, ...limits }: Setting) {
  return new Search(system, properties, { limits: limitsFrom({ maxMemory: 2 ** 31, ...limits }), batch });
}

/** The number of batches that the last search sent to its second thread. */
let sent = 0;

async function kept<State>(checked: Checked<State>, setting: Setting): Promise<Search<State>> {
  const search = searchOf(checked, setting);
  if (setting.after !== undefined) search.run(setting.after);
  const sharedStore = new SharedStore();
  while (sharedStore.state === "loading") await new Promise((resolve) => setTimeout(resolve, 1));
  expect(sharedStore.state).toBe("ready");
  const send = vi.spyOn(sharedStore, "send");
  search.useStore(sharedStore);
  while (!search.isDone) search.run(1000);
  sent = send.mock.calls.length;
  // Vitest retains a spy and its arguments, which would keep the whole search alive.
  send.mockRestore();
  await sharedStore.dismiss();
  return search;
}

function alone<State>(checked: Checked<State>, setting: Setting): Search<State> {
  const search = searchOf(checked, setting);
  while (!search.isDone) search.run(1000);
  return search;
}

/** A numbering of values that is shared by all searches, since each search assigns its own ids in discovery order. */
const numbers = new Map<string, number>();

function numberOf(value: Value): number {
  const text = canonicalText(value);
  const number = numbers.get(text) ?? numbers.size;
  numbers.set(text, number);
  return number;
}

/** Returns the states in discovery order, each as the numbers of its values. */
function statesOf<State>({ visited, space }: Search<State>): Int32Array {
  const tables = space.domains.map((domain) =>
    Int32Array.from({ length: domain.size }, (_, id) => numberOf(domain.at(id))),
  );
  const width = tables.length;
  const states = new Int32Array(width * visited.size);
  for (let state = 0; state < visited.size; state++)
    space.layout.unpack(visited.rows, state * space.layout.words).forEach((id, component) => {
      states[state * width + component] = tables[component]?.[id] as number;
    });
  return states;
}

/** Returns the complete state-by-state results of a search that found no violation. */
function essence<State>(search: Search<State>) {
  const { visited } = search;
  const progress = new ProgressCheck(search, limitsFrom());
  const { coverage, properties, witnesses, exercised, stoppedBy } = findingsOf(search, progress);
  return {
    // Joined into strings, because Vitest compares arrays slowly.
    states: statesOf(search).join(),
    parents: visited.parents.subarray(0, visited.size).join(),
    via: visited.via.subarray(0, visited.size).join(),
    statuses: properties.map(({ name, status, cutOff }) => [name, status, cutOff]),
    reached: witnesses.map(({ name, steps }) => `${name} ${steps}`),
    exercised: [...exercised].sort(),
    coverage,
    stoppedBy,
  };
}

async function compare<State>(build: () => Checked<State>, setting: Setting = {}): Promise<void> {
  const one = alone(build(), setting);
  // At any limit other than depth, the expanding thread may have run slightly ahead.
  fc.pre(one.stoppedBy === undefined || one.stoppedBy === "depth");
  const expected = one.isViolated ? undefined : essence(one);
  one.leave();
  const two = await kept(build(), setting);
  // Both searches must find a violation, but only a single-threaded search determines which one is first (check.ts).
  expect(two.isViolated).toBe(one.isViolated);
  if (expected !== undefined) expect(essence(two)).toEqual(expected);
}

test.runIf(isFull)("two threads match one on random transition systems", async () => {
  const alike = fc.asyncProperty(systemPlans(), propertyPlans, fc.constantFrom(1, 7), (plan, properties, batch) => {
    const plans = properties.filter(({ kind }) => kind !== "possible");
    return compare(() => ({ system: systemOf(plan), properties: propertiesOf(plans, looksAt(plan)) }), { batch });
  });
  await fc.assert(alike, random);
});

test.runIf(isFull)("two threads match one on random actor systems with every network and fault", async () => {
  const alike = fc.asyncProperty(actorPlans, (plan) =>
    compare(() => ({ system: actorSystem(definitionOf(plan)), properties: [] }), SMALL),
  );
  await fc.assert(alike, random);
});

test.each(moments)("two threads match one on models when the second joins after %i ms", async (after) => {
  await compare(() => twoPhaseCommit({ rms: 5 }), { after });
  if (after === 0) expect(sent).toBeGreaterThan(100);
  await compare(() => lamportPaxos({ ballots: 2 }), { after, batch: 7 });
  if (isFull) await compare(() => multiPaxos.configured("one-request"), { after });
});

test.each(isFull ? moments : [30])(
  "checks terminal states and counts those cut off by a bound when the second thread joins after %i ms",
  async (after) => {
    const model = multiPaxos.configured("one-request");
    const ends = (name: string, isFine: boolean) => endsOnlyWhen<unknown>(name, () => isFine);
    await compare(() => ({ ...model, properties: [ends("none", false), ends("any", true)] }), { after });
  },
);

test("handles more successors than the visited set inserts at once", async () => {
  await compare(() => twoPhaseCommit({ rms: 5 }), { batch: 70 });
});

/** 10,000 states, 37 deep. */
const system = counters([9, 9, 9, 9]);
const totalOf = (state: Components) => Object.values(state).reduce((sum: number, each) => sum + (each as number), 0);

test.each<[string, Property<Components>]>([
  ["a state", always("no total of 30", (state) => (totalOf(state) === 30 ? violation("it is") : undefined))],
  ["a value", always("no 7", (state) => (Object.values(state).includes(7) ? violation("one is") : undefined))],
  [
    "a step",
    step("never from 30 on", (before, after) =>
      totalOf(before) === 30 && totalOf(after) === 31 ? violation("it did") : undefined,
    ),
  ],
])("finds %s that violates a property among the states that the second thread inserted", async (_, property) => {
  const checked = { system, properties: [property] };
  const stepsIn = (search: Search<Components>) =>
    search.evaluator.properties.map(({ decidedAt }) => stepsTo(search, decidedAt));
  const one = alone(checked, {});
  const expected = stepsIn(one);
  one.leave();
  const two = await kept(checked, {});
  expect(two.isViolated).toBe(true);
  expect(stepsIn(two)).toEqual(expected);
});

test("does not wait forever for a thread that has exited", async () => {
  const search = searchOf(twoPhaseCommit({ rms: 6 }), {});
  const sharedStore = new SharedStore(50);
  while (sharedStore.state === "loading") await new Promise((resolve) => setTimeout(resolve, 1));
  await sharedStore.dismiss();
  expect(sharedStore.state).toBe("over");
  search.useStore(sharedStore);
  expect(() => search.run(60_000)).toThrow("the thread that maintains the visited set has failed");
});
