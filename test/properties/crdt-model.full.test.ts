// `crdtModel` finds the usual mistakes of a CRDT, accepts correct ones, and refuses what could check nothing.
import assert from "node:assert/strict";
import { always, check, simulate, sometimes, violation } from "synod";
import {
  type CrdtContext,
  type CrdtEditContext,
  type CrdtModelOptions,
  type CrdtState,
  crdtModel,
} from "synod/properties";
import { afterAll, describe, expect, expectTypeOf, test } from "vitest";
import { Scratch } from "../testing/scratch.ts";

type Operation = { add: string } | { remove: string };

/** A two-phase set, whose operations commute and are idempotent. */
class Letters {
  added = new Set<string>();
  removed = new Set<string>();

  apply(operation: Operation) {
    if ("add" in operation) this.added.add(operation.add);
    else this.removed.add(operation.remove);
  }

  merge({ added, removed }: Pick<Letters, "added" | "removed">) {
    for (const add of added) this.apply({ add });
    for (const remove of removed) this.apply({ remove });
    return this;
  }

  list() {
    return [...this.added].filter((letter) => !this.removed.has(letter)).sort();
  }
}

const edit = (operation: Operation, letters: Letters, send: (operation: Operation) => void) => {
  letters.apply(operation);
  send(operation);
};

type Options = CrdtModelOptions<Letters, Operation, Pick<Letters, "added" | "removed">, string[]>;
// biome-ignore lint/suspicious/noExplicitAny: the tests replace the document, and return what they should not
type Changes = Partial<CrdtModelOptions<any, any, any>>;

const LETTERS: Options = {
  name: "letters",
  open: ({ saved }) => (saved ? new Letters().merge(saved) : new Letters()),
  edits: {
    add: (letters, { fresh, send }) => edit({ add: fresh }, letters, send),
    remove: (letters, { choose, send }) => edit({ remove: choose(letters.list()) }, letters, send),
  },
  receive: (letters, operation) => letters.apply(operation),
  read: (letters) => letters.list(),
  save: ({ added, removed }) => ({ added, removed }),
  merge: (letters, saved) => letters.merge(saved),
};

const modelWith = (changes: Changes) => crdtModel({ ...LETTERS, ...changes } as never);

async function outcomeOf(changes: Changes, values = {}) {
  const { verdict, properties, warnings } = await check(modelWith(changes)(values));
  expect(warnings).toEqual([]);
  return properties.find(({ status }) => status === "violated")?.name ?? verdict;
}

/** It keeps no tombstone for a letter that it has not seen. */
function removeIfPresent(letters: Letters, operation: Operation) {
  if ("add" in operation || letters.added.has(operation.remove)) letters.apply(operation);
}

test("a correct CRDT passes every part of its job", async () => {
  const model = modelWith({});
  expect(model.configurations.map(({ name }) => name)).toEqual(["", "duplicated", "reopened", "merged", "drawn"]);
  for (const name of ["", "duplicated", "reopened", "merged"])
    expect(await check(model.configured(name))).toMatchObject({ verdict: "held", warnings: [] });
  expect(await simulate(model.configured("drawn"), { seed: 1, runs: 2 })).toMatchObject({ warnings: [] });
});

describe("the order of updates", () => {
  const [ofOne, ofThree] = [
    { passive: 1, edits: 2 },
    { replicas: 3, passive: 1 },
  ];

  test.each([
    ["any", ofOne, "converges"],
    ["fifo", ofOne, "held"],
    ["fifo", ofThree, "converges"],
    ["causal", ofThree, "held"],
  ])("%s, with %o, gives %s", async (order, values, expected) => {
    expect(await outcomeOf({ order, receive: removeIfPresent } as Changes, values)).toBe(expected);
  });

  test("a pass says which orders it leaves out", () => {
    expect(modelWith({ order: "causal" })().leavesOut).toContain("updates out of causal order");
  });
});

test("duplicates are delivered, unless the library needs each update exactly once", async () => {
  const counter: Changes = {
    open: ({ saved = 0 }) => ({ count: saved }),
    edits: { increment: (counter, { send }) => send(counter.count++) },
    receive: (counter) => counter.count++,
    read: ({ count }) => count,
    save: ({ count }) => count,
    merge: (counter, count) => Object.assign(counter, { count: Math.max(count, counter.count) }),
  };
  expect(await outcomeOf(counter)).toBe("held");
  expect(await outcomeOf(counter, { duplicates: 1 })).toBe("converges");
  expect(await outcomeOf(counter, { passive: 1, snapshots: 1 })).toBe("converges");
  expect(await outcomeOf({ ...counter, exactlyOnce: true }, { passive: 1, snapshots: 1, duplicates: 1 })).toBe("held");
});

test.each<[string, Changes, object]>([
  ["saving loses tombstones", { save: ({ added }) => ({ added, removed: [] }) }, { passive: 1, edits: 2, reopens: 1 }],
  ["`open` ignores `saved`", { open: () => new Letters() }, { reopens: 1 }],
  ["a merge overwrites", { merge: (letters, saved) => Object.assign(letters, saved) }, { snapshots: 1 }],
  ["an edit sends nothing", { edits: { ...LETTERS.edits, hide: (letters) => letters.added.add("?") } }, {}],
  [
    "replicas begin differently",
    { open: ({ id }) => new Letters().merge({ added: new Set([id]), removed: new Set() }) },
    {},
  ],
])("replicas diverge if %s", async (_, changes, values) => {
  expect(await outcomeOf(changes, values)).toBe("converges");
});

test("a stale cache is a violation, if a replica does not read in every step", async () => {
  function read(letters: Letters & { cached?: string[] }) {
    if (letters.cached?.length !== letters.list().length) letters.cached = letters.list();
    return letters.cached;
  }
  expect(await outcomeOf({ read }, { passive: 1, edits: 3 })).toBe("held");
  expect(await outcomeOf({ read }, { passive: 1, edits: 3, lazy: true })).toBe("converges");
});

test("a state-based CRDT needs no `receive`", async () => {
  const stateBased: Changes = {
    receive: undefined as never,
    edits: { add: (letters, { fresh }) => letters.apply({ add: fresh }) },
  };
  const verdictOf = async (changes: Changes) => (await check(modelWith(changes).configured(""))).verdict;
  expect(await verdictOf(stateBased)).toBe("held");
  expect(await verdictOf({ ...stateBased, merge: (letters, saved) => Object.assign(letters, saved) })).toBe("violated");
});

test("each replica has its own clock and random numbers, so that writes can tie", async () => {
  type Write = { at: number; by: number };
  const register = (isLater: (write: Write, known: Write) => boolean): Changes => ({
    open: () => ({ id: Math.random(), write: { at: 0 } }),
    edits: {
      set(register, { fresh, send }) {
        register.write = { at: Math.max(Date.now(), register.write.at + 1), by: register.id, value: fresh };
        send(register.write);
      },
    },
    receive: (register, write) => isLater(write, register.write) && Object.assign(register, { write }),
    read: ({ write }) => write.value,
  });
  expect(await outcomeOf(register((a, b) => a.at > b.at))).toBe("converges");
  expect(await outcomeOf(register((a, b) => a.at > b.at || (a.at === b.at && a.by > b.by)))).toBe("held");
});

test("some runs make two edits in one millisecond", async () => {
  const edits: Changes["edits"] & {} = {
    add: (letters, { id, send }) => edit({ add: `${id} ${Date.now()}` }, letters, send),
  };
  const addedBy = async (interval: number) => {
    const isBoth = sometimes("both", ({ nodes }: CrdtState<unknown>) => Object(nodes.replica[0]?.value).length === 2);
    const { witnesses } = await check(modelWith({ edits }).withProperties(isBoth)({ passive: 1, edits: 2, interval }));
    return witnesses.find(({ name }) => name === "both")?.reached;
  };
  expect([await addedBy(0), await addedBy(1)]).toEqual([false, true]);
  expect(modelWith({}).configurations.at(-1)?.draw?.interval).toContain(0);
});

test("an edit without options is skipped, even if it wraps the exception", async () => {
  function remove(letters: Letters, { choose, send }: CrdtEditContext<Operation>) {
    try {
      edit({ remove: choose(letters.list()) }, letters, send);
    } catch (cause) {
      throw new Error("cannot remove", { cause });
    }
  }
  expect(await outcomeOf({ edits: { ...LETTERS.edits, remove } })).toBe("held");
});

test("a search discards what an edit has changed before it runs out of options", async () => {
  const early: Changes["edits"] & {} = { early: (letters, { choose }) => letters.added.add("?") && choose([]) };
  const result = await check(modelWith({ edits: { ...LETTERS.edits, ...early }, idle: ["replica: early"] })());
  expect(result).toMatchObject({ verdict: "held", assumedViews: [] });
});

test("a violation names an edit that has sent nothing", async () => {
  const { properties } = await check(modelWith({ edits: { hide: (letters) => letters.added.add("?") } })());
  expect(JSON.stringify(properties)).toContain("its edit hide has sent no update");
});

test("each edit must change the value in some run, unless it is idle", async () => {
  const edits: Changes["edits"] & {} = { ...LETTERS.edits, touch: (_, { send }) => send({ remove: "?" }) };
  async function unreachedWith(changes: Changes) {
    const { witnesses } = await simulate(modelWith(changes).configured("drawn", { lazy: false }), { seed: 1, runs: 1 });
    return witnesses.filter(({ runs }) => runs === 0).map(({ name }) => name);
  }
  expect(await unreachedWith({ edits })).toEqual(["touch-changes-the-value"]);
  expect(await unreachedWith({ edits, idle: ["replica: touch"] })).toEqual([]);
});

test("an update arrives as it was sent, with the order of its keys", async () => {
  const update = () => ({
    z: [{ $: ["set"] }, undefined, Number.NaN, 10n, null, "é"],
    a: new Map([[new Date(5), new Set([Buffer.from("ab").subarray(1)])]]),
    bytes: [Uint8Array.of(0, 255), Uint8Array.of(7).buffer],
  });
  const received: object[] = [];
  const edits: Changes["edits"] & {} = { send: (_, { send }) => send(update()) };
  await check(modelWith({ edits, receive: (_, each) => received.push(each) })({ passive: 1 }));
  expect(received[0]).toStrictEqual(update());
  expect(Object.keys(received[0] ?? {})).toEqual(["z", "a", "bytes"]);
});

test.each<[string, Changes]>([
  ["`read` shows no edit", { read: () => "" }],
  ["`read` returns nothing", { read() {} }],
  ["no edit applies", { edits: { remove: (_, { choose }) => choose([]) } }],
])("a check is vacuous if %s", async (_, changes) => {
  expect(await check(modelWith(changes)())).toMatchObject({
    verdict: "inconclusive",
    witnesses: expect.arrayContaining([expect.objectContaining({ name: "an-edit-spreads", reached: false })]),
  });
});

test.each<[Changes, RegExp]>([
  [{ read: () => ({ total: Number.NaN }) }, /in the result of read, value.total is NaN/],
  [
    { edits: { add: (_, { send }) => send({ at: [new Letters()] }) } },
    /add sends an instance of Letters in the field at.0/,
  ],
  [{ edits: { add: () => assert.deepEqual(["a"], ["b"]) } }, /assertion failed: \[ 'a' \] instead of \[ 'b' \]/],
  [{ receive: async () => {} }, /receive returns a promise/],
  [{ open() {} }, /open returns undefined/],
  [{ save() {} }, /save returns nothing/],
  [{ save: (letters) => letters }, /save returns an instance of Letters/],
  [{ read: (letters) => letters.added.values() }, /read returns an instance of Set Iterator/],
  [{ edits: { add: (_, { between }) => between(0, undefined as never) } }, /add calls between\(0, undefined\)/],
  [
    {
      open: ({ send }) => ({ send }),
      edits: { ping: ({ send }) => send(0) },
      receive: ({ send }) => send(0),
      read: () => 0,
      save: () => 0,
    },
    /in a row/,
  ],
])("a mistake in a function is an error: %#", async (changes, message) => {
  await expect(async () => check(modelWith(changes)({ passive: 1, reopens: 1 }))).rejects.toThrow(message);
});

test.each<[object, string]>([
  [{ recieve: () => {} }, "has no option recieve"],
  [{ read: undefined }, "needs a function as `read`"],
  [{ edits: {} }, "needs at least one edit"],
  [{ edits: { add: { run() {} } } }, "needs an object of functions as `edits`"],
  [{ order: "total" }, 'needs "any", "fifo" or "causal" as `order`'],
  [{ save: undefined }, "needs `save` beside `merge`"],
  [{ receive: undefined, merge: undefined }, "needs `receive`, or `save` and `merge`"],
])("an invalid option is refused: %#", (changes, message) => {
  expect(() => modelWith(changes)).toThrow(`crdtModel ${message}`);
});

test("a configuration changes the part of the job that has its name", () => {
  const { configurations } = modelWith({ configurations: [{ name: "drawn", about: "Few.", set: { replicas: 2 } }] });
  expect(configurations.at(-1)).toMatchObject({ set: { replicas: 2 }, draw: { edits: expect.anything() } });
  expect(configurations.at(-1)?.draw).not.toHaveProperty("replicas");
});

test("the types follow from `open`, and a further property reads the values", async () => {
  const model = crdtModel({
    name: "letters",
    open: (_: CrdtContext<Operation>) => new Letters(),
    edits: { add: (letters, { fresh, send }) => edit({ add: fresh }, letters, send) },
    receive(letters, operation) {
      expectTypeOf(operation).toEqualTypeOf<Operation>();
      letters.apply(operation);
    },
    read: (letters) => letters.list(),
  }).withProperties(
    always("short", ({ nodes }) =>
      nodes.replica.some(({ value }) => value.length > 1) ? violation("two") : undefined,
    ),
  );
  expect(await check(model())).toMatchObject({ verdict: "violated" });
});

describe("the command", () => {
  const list = `
      import { crdtModel } from "synod/properties";
      export default crdtModel({
        name: "list",
        open: () => [],
        edits: {
          insert(list, { between, fresh, send }) {
            const at = between(0, list.length);
            list.splice(at, 0, fresh);
            send({ at, letter: fresh });
          },
        },
        exactlyOnce: true,
        receive: (list, { at, letter }) => list.splice(at, 0, letter),
        read: (list) => list.join(""),
      });`;
  const set = `
      import { crdtModel } from "synod/properties";
      const options = {
        open: () => new Set(),
        edits: { add: (set, { fresh, send }) => set.add(fresh) && send(fresh), never: (_, { choose }) => choose([]) },
        receive: (set, letter) => set.add(letter),
        read: (set) => set,
        configurations: [{ name: "drawn", about: "One batch.", runs: 1 }],
      };
      export const unaware = crdtModel({ name: "unaware", ...options });
      export const aware = crdtModel({ name: "aware", ...options, idle: ["replica: never"] });`;
  const project = new Scratch({ "list.ts": list, "set.ts": set });
  afterAll(() => project.remove());

  test("shows edits, choices and values, and nothing of the machinery", async () => {
    const { code, text } = await project.synod("check", "list.ts", "--set", "passive=1", "--set", "edits=2");
    expect(code).toBe(1);
    expect(text.split("\n").filter((line) => /^ +\d+ {2}|same updates/.test(line))).toMatchInlineSnapshot(`
      [
        "   1  replica 0              insert chooses 0                       value: "" → A; …",
        "   2  replica 0              insert chooses 0                       value: A → BA; …",
        "   3  replica 0 → replica 1  update for insert #2                   value: "" → B",
        "   4  replica 0 → replica 1  update for insert #1 (sent in step 1)  value: B → AB",
        "    replica 1 reads "AB", but replica 0 read "BA" after the same updates",
      ]
    `);
    expect(text).not.toMatch(/payload|version|inputs|observed|records/);
  });

  test("shows nothing for a step that changes no value", async () => {
    project.write("late.ts", list.replace("list.splice(at, 0, letter),", "undefined,"));
    const { text } = await project.synod("check", "late.ts/");
    expect(text).toMatch(/replica 0 → replica 1 +update for insert #1\n/);
    expect(text).not.toMatch(/readings|records/);
  });

  test("does not pass if an edit never applies, unless it is declared idle", async () => {
    const { code, text } = await project.synod("check", "set.ts/unaware", "--seed", "1");
    expect({ code, text }).toEqual({
      code: 3,
      text: expect.stringContaining("no run reached never-changes-the-value"),
    });
    expect(await project.synod("check", "set.ts/aware", "--seed", "1", "--strict")).toMatchObject({ code: 0 });
  });
});
