// The sampled audits catch each kind of function that misbehaves only in a late call.
import { always, check, derived, type Property, type System, transitionSystem, update, violation } from "synod";
import { describe, expect, test } from "vitest";
import {
  type Counter,
  counting,
  END,
  firstOf,
  impure,
  impureAt,
  initial,
  LATE,
  type Noting,
  withAction,
  withActions,
  withHandler,
} from "./late-impurity.ts";

/** Stops just before the end, because a small search that is complete audits every call. */
function search<State>(system: System<State>, ...properties: Property<State>[]) {
  return check({ name: "counter", parameters: {}, system, properties }, { engine: "explicit", maxDepth: END - 2 });
}

describe.each([
  { kind: "an action", systemWith: withAction as (noteIn: Noting) => System<unknown> },
  { kind: "a handler", systemWith: withHandler },
])("$kind", ({ systemWith }) => {
  test("is audited on all of its first calls, and on a few later ones without a fixed stride", async () => {
    const called = new Set<number>();
    const repeated = new Set<number>();
    await search(systemWith(({ count }) => void (called.has(count) ? repeated : called).add(count)));
    const late = [...repeated].filter((count) => count >= LATE);
    expect([...repeated].filter((count) => count < 256)).toHaveLength(256);
    expect(late.length).toBeLessThan((END - LATE) / 10);
    expect(new Set(late.map((count) => count % 4)).size).toBe(4);
  });

  test("is caught if it is impure in many late calls", async () => {
    const system = systemWith(impureAt((count) => count >= LATE && count % 2 === 0));
    await expect(search(system)).rejects.toMatchObject(impure);
  });

  test("is caught if it is impure in one late step of a counterexample", async () => {
    const noteIn = impureAt((count) => count === LATE);
    // The search itself does not sample that step.
    await expect(search(systemWith(noteIn))).resolves.toBeDefined();
    const unnoted = always<unknown>("unnoted", (state) => (noteOf(state) === null ? undefined : violation("a note")));
    await expect(search(systemWith(noteIn), unnoted)).rejects.toMatchObject(impure);
  });

  test("may not return an invalid value in a single late call", async () => {
    const system = systemWith(({ count }) => (count === LATE ? Number.NaN : null));
    await expect(search(system)).rejects.toMatchObject({ code: "SYN012" });
  });

  test("gets a warning for a property that a single late call cannot store", async () => {
    const { warnings } = await search(systemWith(({ count }) => (count === LATE ? Object.assign([], { a: 1 }) : null)));
    expect(warnings).toContainEqual(expect.stringContaining("leaves the property note.a"));
  });
});

/** Reads the note in either kind of system. */
function noteOf(state: unknown): unknown {
  const { nodes } = state as { nodes?: { node: readonly Counter[] } };
  return (nodes?.node[0] ?? (state as Counter)).note;
}

test("an action may not change its state in a single late call", async () => {
  const system = withAction(({ count, names }) => count === LATE && (names as Set<string>).delete("a"));
  await expect(search(system)).rejects.toMatchObject({ code: "SYN011" });
});

test("an action is audited when it is first enabled, however late that is", async () => {
  const rare = ({ count, names }: Counter) => (count === LATE ? { count: END, note: firstOf(names) } : undefined);
  const busy = counting(() => null);
  await expect(search(withActions(busy, rare))).rejects.toMatchObject(impure);
});

test("an update that becomes impure late is caught", async () => {
  const next = ({ count, names }: Counter): Counter => ({
    names,
    count: Math.min(count + 1, END),
    note: count < LATE ? null : firstOf(names),
  });
  const actions = [{ name: "step", reads: [], next: () => ({ counter: update(["next"], next) }) }];
  await expect(search(transitionSystem({ initial: { counter: initial }, actions }))).rejects.toMatchObject(impure);
});

describe.each(["explicit", "diagrams"] as const)("with the %s engine, a derived value", (engine) => {
  type Held = { readonly counter: Counter };
  const next = ({ counter }: Held) => ({ counter: { ...counter, count: Math.min(counter.count + 1, END) } });

  function searchWith(noteIn: (state: Held, key: "counter") => unknown) {
    const actions = [{ name: "step", reads: ["counter"] as const, next }];
    const system = transitionSystem<Held>({ initial: { counter: initial }, actions });
    const notB = always<Held>("not-b", (state) => (noteIn(state, "counter") === "b" ? violation("b") : undefined));
    return check({ name: "counter", parameters: {}, system, properties: [notB] }, { engine });
  }

  test("that becomes impure late is caught", async () => {
    await expect(searchWith(derived(impureAt((count) => count >= LATE)))).rejects.toMatchObject(impure);
  });

  test("is audited on the same sources in every check", async () => {
    let calls = 0;
    const noteIn = derived(() => void calls++);
    await searchWith(noteIn);
    const ofOneCheck = calls;
    await searchWith(noteIn);
    expect(calls).toBe(2 * ofOneCheck);
  });
});
