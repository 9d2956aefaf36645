// The shortcuts for long logs save work, and change no step.
import { produce } from "immer";
import { actorSystem, always, bag, defineNode, sameValue } from "synod";
import { type Fact, replicatedStateMachine } from "synod/properties";
import { expect, test } from "vitest";
import { ValueInterner } from "../../../../src/random/walk/value-interner.ts";
import { compareSimulated } from "../../../differential/simulated-runs.ts";
import { modelOf } from "../../../support/model-of.ts";

type Log = Map<number, { epoch: number; voters: number[] }>;

const LENGTH = 40;
const newLog = (): Log => new Map(Array.from({ length: LENGTH }, (_, slot) => [slot, { epoch: 0, voters: [] }]));

const EDITS: Record<string, (log: Log) => unknown> = {
  get: (log) => [log.get(3)?.voters.push(1), log.get(3)?.voters.push(2)],
  values: (log) => [log.get(5)?.voters.push(1), [...log.values()][5]?.voters.push(2)],
  entries: (log) => [...log.entries()][6]?.[1].voters.push(1),
  copy: (log) => new Map(log).get(7)?.voters.push(1),
  forEach: (log) => log.forEach((entry) => void entry.epoch++),
  replace: (log) => log.delete(2) && log.set(2, { epoch: 9, voters: [] }).get(2)?.voters.push(1),
  prepend: (log) => log.set(-1, { epoch: 0, voters: [] }),
};

test.each(Object.entries(EDITS))("an edited long Map is interned like any other: %s", (_, edit) => {
  const interner = new ValueInterner([]);
  const old = interner.intern(newLog());
  // As in a step, the copy shares its untouched entries with the old Map.
  const copy = produce(old.value as Log, (draft) => void edit(draft));
  const expected = newLog();
  edit(expected);
  expect(interner.intern(copy, old) === interner.intern(expected)).toBe(true);
  expect([sameValue(copy, expected), sameValue(old.value, newLog())]).toEqual([true, true]);
});

test("the simulator keeps the fields of a large state apart", () => {
  type Keeper = { log: Log; other: Log };
  const node = defineNode<Keeper, never>({
    name: "keeper",
    initial: () => ({ log: newLog(), other: newLog() }),
    on: {},
    timers: {
      edit: { run: ({ log }) => void log.get(1)?.voters.push(1) },
      spread: { run: (self) => void { ...self }.other.get(2)?.voters.push(1) },
      alias: { run: (self) => void Object.assign(self, { other: self.log }) },
      reset: { run: (self) => void Object.assign(self, { log: newLog() }) },
    },
  });
  const system = actorSystem({ nodes: { keeper: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 12 } });
  expect(
    compareSimulated(
      modelOf(
        system,
        always("true", () => undefined),
      ),
      1,
      { runs: 8 },
    ),
  ).toContain("timeout");
});

/** Returns a function that observes the execution of some requests, and returns the broken guarantees. */
function executing(next: (state: string[], id: string) => string[]) {
  const program = {
    initial: [] as string[],
    apply: (state: string[], id: string) => ({ state: next(state, id), reply: id }),
  };
  const { initial, observe } = replicatedStateMachine({ program }).observers.stateMachine;
  return (ids: readonly string[], claimed = ids) => {
    const facts = ids.flatMap((id, slot): Fact[] => [
      { type: "submitted", id },
      { type: "decided", slot, id },
      { type: "executed", slot, state: claimed.slice(0, slot + 1) },
    ]);
    return Object.keys(facts.reduce((history, fact) => observe(history, fact, "server 0"), initial).broken);
  };
}

const IDS = Array.from({ length: 100 }, (_, at) => `r${at}`);

test("the guarantees do not execute a long log again for each slot", () => {
  let calls = 0;
  const brokenBy = executing((state, id) => {
    calls++;
    return [...state, id];
  });
  expect(brokenBy(IDS)).toEqual([]);
  expect(calls).toBeLessThan(3 * IDS.length);
  expect(brokenBy(IDS.with(90, "other"), IDS)).toEqual(["exactly-once"]);
  expect(brokenBy(IDS.with(50, "other"))).toEqual([]);
});

test("a program that changes its own states causes no violation", () => {
  const brokenBy = executing((state, id) => (state.length === 0 ? [id] : Object.assign(state, { [state.length]: id })));
  expect([brokenBy(IDS), brokenBy(IDS)]).toEqual([[], []]);
});
