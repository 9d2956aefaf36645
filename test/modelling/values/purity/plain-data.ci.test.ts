// A handler behaves as it does on plain data, or Synod reports why it does not.

import { isDeepStrictEqual } from "node:util";
import { current, produce } from "immer";
import { actorSystem, always, bag, check, defineNode, transitionSystem, update, violation } from "synod";
import { describe, expect, test } from "vitest";

// biome-ignore lint/suspicious/noExplicitAny: each test has a state of its own shape
type State = any;
type Handler = (self: State) => unknown;

/** Checks a node that runs the handlers in sequence. Returns the result and the final value of `self.out`. */
async function runInTurn(initial: () => object, ...handlers: (Handler | { enabled: Handler })[]) {
  const actions = handlers.map((handler, at) => {
    const { run = () => undefined, enabled = () => true } =
      typeof handler === "function" ? { run: handler, enabled: undefined } : { ...handler, run: undefined };
    const step = {
      enabled: (self: State) => self.step === at && Boolean(enabled(self)),
      run(self: State) {
        run(self);
        self.step++;
      },
    };
    return [`step ${at}`, step];
  });
  const node = defineNode<State, never>({
    name: "node",
    initial: () => Object.assign(initial(), { step: 0, out: null }),
    on: {},
    actions: Object.fromEntries(actions),
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag(), unordered: ["loose"] });
  let out: unknown;
  const watch = always<State>("watch", ({ nodes: { node } }) => {
    if (node[0].step === handlers.length) out = node[0].out;
    return undefined;
  });
  const { warnings = [] } = await check({ name: "plain", parameters: {}, system, properties: [watch] });
  return { out, warnings };
}

const errorWith = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });
const nothing = () => undefined;

describe("structuredClone", () => {
  test.each([
    ["a Set", () => new Set(["ada"])],
    ["a Map", () => new Map([["ada", { days: 1 }]])],
    ["an object", () => ({ holders: new Set(["ada"]) })],
    ["an array", () => [{ id: 1 }]],
  ])("copies %s from the state", async (_, value) => {
    const clone: Handler = (self) => (self.out = structuredClone(self.value));
    expect(await runInTurn(() => ({ value: value() }), clone)).toEqual({ out: value(), warnings: [] });
  });

  test("does not alias equal parts of a stored state", async () => {
    const system = transitionSystem<{ rows: number[][] }>({
      initial: { rows: [[], []] },
      actions: [
        {
          name: "fill",
          reads: ["rows"],
          next(state: State) {
            const rows = structuredClone(state.rows);
            return rows[0]?.push(1) === 1 && { rows };
          },
        } as never,
      ],
    });
    const isEmpty = always<State>("second-is-empty", ({ rows }) => (rows[1].length > 0 ? violation("no") : undefined));
    const result = await check({ name: "rows", parameters: {}, system, properties: [isEmpty] });
    expect(result).toMatchObject({ verdict: "held", distinct: 2 });
  });

  test("is restored to the native function after a handler", async () => {
    const native = structuredClone;
    await runInTurn(() => ({}), nothing);
    expect(structuredClone).toBe(native);
  });
});

describe("a draft", () => {
  test("causes an error that names the field if a Node function misreads it", async () => {
    const compare: Handler = (self) => (self.out = isDeepStrictEqual(self.voters, new Set(["a"])));
    await expect(runInTurn(() => ({ voters: new Set(["a"]) }), compare)).rejects.toMatchObject({
      ...errorWith(
        "SYN013",
        "behaves differently on plain data than on its draft: it produced two different values in out",
      ),
      hint: expect.stringContaining("structuredClone"),
    });
  });

  test("may be passed to Immer's own functions", async () => {
    const snapshot: Handler = (self) => (self.out = current(self.table));
    const nested: Handler = (self) => {
      self.table = produce(self.table, (table: State) => void table.n++);
    };
    const result = await runInTurn(() => ({ table: { n: 1 } }), nested, snapshot);
    expect(result).toEqual({ out: { n: 2 }, warnings: [] });
  });
});

describe("a hole in an array", () => {
  const isComplete: Handler = (self) => (self.out = self.log.every((entry: unknown) => entry !== undefined));

  test.each<[string, () => object, Handler]>([
    ["an assignment past the end", () => ({ log: [] }), (self) => (self.log[1] = "b")],
    ["delete", () => ({ log: ["a", "b"] }), (self) => delete self.log[0]],
    ["the initial state", () => ({ log: new Array(2) }), nothing],
  ])("from %s is an error if a later step depends on it", async (_, initial, handler) => {
    const checked = runInTurn(initial, handler, nothing, nothing, isComplete);
    await expect(checked).rejects.toMatchObject(errorWith("SYN012", "leaves a hole at log[0], and node 0: step 3"));
  });

  test("is an error if a guard depends on it", async () => {
    const enabled: Handler = ({ log }) => log.indexOf(undefined) < 0;
    const checked = runInTurn(() => ({ log: new Array(1) }), { enabled });
    await expect(checked).rejects.toMatchObject(errorWith("SYN012", "step 0: enabled depends on it"));
  });

  test("is harmless if it is only read by index", async () => {
    const read: Handler = (self) => (self.out = self.log[0] === undefined);
    expect(await runInTurn(() => ({ log: new Array(2) }), read)).toEqual({ out: true, warnings: [] });
  });

  test("is not confused with an element that is undefined", async () => {
    expect(await runInTurn(() => ({ log: [undefined] }), isComplete)).toEqual({ out: false, warnings: [] });
  });

  const withHole = (log: readonly string[]) => Object.assign([...log], { 1: "b" });
  test.each([
    ["an action", { reads: ["log"], next: ({ log }: State) => ({ log: withHole(log) }) }],
    ["an update", { reads: [], next: () => ({ log: update(["b"], withHole) }) }],
  ])("left by %s in a transition system is an error too", async (_, write) => {
    const count = ({ log }: State) => ({ entries: log.filter(() => true).length });
    const system = transitionSystem<State>({
      initial: { log: [], entries: 0 },
      actions: [
        { name: "write", ...write },
        { name: "count", reads: ["log"], next: count },
      ],
    });
    const checked = check({ name: "holes", parameters: {}, system, properties: [] });
    await expect(checked).rejects.toMatchObject(errorWith("SYN012", "leaves a hole at log[0], and action count"));
  });
});

test("an undefined field is an error if any later step depends on it", async () => {
  const clear: Handler = (self) => (self.votes.a = undefined);
  const count: Handler = (self) => (self.out = Object.keys(self.votes).length);
  const checked = runInTurn(() => ({ votes: {} }), clear, nothing, nothing, count);
  await expect(checked).rejects.toMatchObject(errorWith("SYN013", "the undefined field votes.a, which node 0: step 0"));
});

test("an undefined field in a transition system is an error even if the value equals the initial one", async () => {
  const system = transitionSystem<State>({
    initial: { votes: {}, isCleared: false, count: 0 },
    actions: [
      { name: "clear", reads: [], next: () => ({ votes: { a: undefined }, isCleared: true }) },
      {
        name: "count",
        reads: ["votes", "isCleared"],
        next: ({ votes, isCleared }) => (isCleared ? { count: Object.keys(votes).length } : undefined),
      },
    ],
  });
  const checked = check({ name: "votes", parameters: {}, system, properties: [] });
  await expect(checked).rejects.toMatchObject(errorWith("SYN013", "the undefined field votes.a"));
});

test.each<[string, Handler]>([
  ["log[-1]", (self) => (self.log[self.log.length - 1] = 1)],
  ["match.a", (self) => (self.match.a = 1)],
])("rejects an assignment to %s, which a draft would lose", async (name, handler) => {
  const checked = runInTurn(() => ({ log: [], match: new Map() }), handler);
  await expect(checked).rejects.toMatchObject(errorWith("SYN012", `leaves the property ${name}`));
});

describe("an aliased object", () => {
  const initial = () => ({ jobs: [{ attempts: 0 }], running: null });
  const start: Handler = (self) => (self.running = self.jobs[0]);

  test.each<[string, Handler]>([
    ["changes it", (self) => self.running.attempts++],
    ["compares it by identity", (self) => (self.out = self.jobs.includes(self.running))],
  ])("causes a warning if a later step %s", async (_, handler) => {
    const { warnings } = await runInTurn(initial, start, nothing, handler);
    expect(warnings).toEqual([expect.stringContaining("step 0 leaves one object in both jobs[0] and running")]);
  });

  test("is tracked when it moves to another field", async () => {
    const finish: Handler = (self) => Object.assign(self, { done: self.running, running: null });
    const { warnings } = await runInTurn(initial, start, finish, (self) => self.done.attempts++);
    expect(warnings).toEqual([expect.stringContaining("both done and jobs[0]")]);
  });

  test("is detected in the initial state", async () => {
    const { warnings } = await runInTurn(
      () => ({ queues: Array(2).fill([]) }),
      (self) => self.queues[0].push(1),
    );
    expect(warnings).toEqual([expect.stringContaining("initial leaves one object in both queues[0] and queues[1]")]);
  });

  test("is detected even if the search explored the mutating step first", async () => {
    const node = defineNode<State, never>({
      name: "node",
      initial: () => ({ a: { n: 0 }, b: { n: 0 } }),
      on: {},
      actions: {
        count: { enabled: ({ a }) => a.n === 0, run: (self) => void self.a.n++ },
        link: { enabled: ({ a }) => a.n === 0, run: (self) => void Object.assign(self, { b: self.a }) },
      },
    });
    const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
    const { warnings } = await check({ name: "linked", parameters: {}, system, properties: [] });
    expect(warnings).toEqual([expect.stringContaining("link leaves one object in both a and b")]);
  });

  test("is harmless if it is replaced rather than mutated", async () => {
    const replace: Handler = (self) => (self.running = { attempts: self.running.attempts + 1 });
    expect((await runInTurn(initial, start, replace)).warnings).toEqual([]);
  });
});

describe("a fixture with many rows", () => {
  const createRows = (length = 200) => Array.from({ length }, (_, id) => ({ id, balance: 0 }));
  const byIdentity = [expect.stringMatching(/initial puts a constant object in rows\[\d+\], and .* by identity/)];
  const TABLES = {
    "an array": [(rows: State[]) => [...rows], (table: State) => table[7]],
    "an array that is searched": [(rows: State[]) => [...rows], (table: State) => table.findLast(isSeventh)],
    "a Map": [(rows: State[]) => new Map(rows.entries()), (table: State) => table.get(7)],
    "a Set": [(rows: State[]) => new Set(rows), (table: State) => [...table].find(isSeventh)],
    "nested objects": [(rows: State[]) => ({ ...rows.map((row) => ({ row })) }), (table: State) => table[7].row],
  } as const;
  const isSeventh = ({ id }: State) => id === 7;

  test.each(Object.entries(TABLES))("in %s is not audited once per row", async (_, [createTable, findRow]) => {
    const rows = createRows(500);
    let calls = 0;
    const deposit: Handler = (self) => {
      calls++;
      findRow(self.rows).balance++;
    };
    expect((await runInTurn(() => ({ rows: createTable(rows) }), deposit)).warnings).toEqual([]);
    expect(calls).toBeLessThan(100);
  });

  // Each handler also changes a row, which is harmless, but makes the audit look for culprits.
  test.each([
    [40, 41],
    [41, 40],
    [3, 131],
  ])("warns of the identity of row %d, although that of row %d cancels its effect", async (one, other) => {
    const rows = createRows();
    const { warnings } = await runInTurn(
      () => ({ rows: [...rows] }),
      (self) => {
        const all = [...self.rows];
        self.out = all[one] === rows[one] && all[other] !== rows[other];
        all[199].balance++;
      },
    );
    expect(warnings).toEqual([expect.stringContaining(`constant object in rows[${one}], and`)]);
  });

  test.each(["an array", "a Map"] as const)(
    "in %s warns of a row whose effect any of its neighbours cancels",
    async (table) => {
      const rows = createRows();
      const { warnings } = await runInTurn(
        () => ({ rows: TABLES[table][0](rows) }),
        (self) => {
          const getRow = (id: number) => (table === "a Map" ? self.rows.get(id) : self.rows[id]);
          const same = [0, 1, 2, 4, 8, 16, 32, 64, 128, 127].filter((id) => getRow(id) === rows[id]);
          self.out = same.join() === "0";
          getRow(199).balance++;
        },
      );
      expect(warnings).toEqual(byIdentity);
    },
  );

  test("warns if a handler changes every row but the one that it recognises", async () => {
    const rows = createRows(50);
    const payOthers: Handler = (self) => {
      for (const row of self.rows) if (row !== rows[45]) row.balance++;
    };
    expect((await runInTurn(() => ({ rows: [...rows] }), payOthers)).warnings).toEqual(byIdentity);
  });

  test("warns if only two rows together make a difference", async () => {
    const rows = createRows(50);
    const count: Handler = (self) => (self.out = self.rows.filter((row: State) => rows.includes(row)).length > 1);
    expect((await runInTurn(() => ({ rows: [...rows] }), count)).warnings).toEqual(byIdentity);
  });

  test("does not audit earlier steps again for each row that a step stores", async () => {
    const rows = createRows();
    let calls = 0;
    const load: Handler = (self) => (self.rows = [...rows]);
    await runInTurn(
      () => ({ rows: createRows() }),
      () => calls++,
      load,
    );
    expect(calls).toBeLessThan(20);
  });
});

describe("object identity", () => {
  test("warns if a guard compares two equal objects by identity", async () => {
    const { warnings } = await runInTurn(() => ({ a: { n: 0 }, b: { n: 0 } }), { enabled: ({ a, b }) => a === b });
    expect(warnings).toEqual([expect.stringContaining("step 0: enabled compares objects by identity")]);
  });

  test("warns if a handler compares with a constant by identity", async () => {
    const NO_VOTE = { epoch: 0 };
    const { warnings } = await runInTurn(
      () => ({ vote: NO_VOTE }),
      (self) => (self.out = self.vote === NO_VOTE),
    );
    expect(warnings).toEqual([expect.stringContaining("initial puts a constant object in vote")]);
  });

  test("warns if steps assign a constant and then mutate it", async () => {
    const EMPTY = { votes: [] };
    const reset: Handler = (self) => Object.assign(self, EMPTY);
    const vote: Handler = (self) => self.votes.push(1);
    for (const handlers of [
      [reset, vote],
      [vote, reset],
    ]) {
      const { warnings } = await runInTurn(() => ({ ...EMPTY }), ...handlers);
      expect(warnings).toEqual([expect.stringMatching(/puts a constant object in votes, and .* changes it/)]);
    }
  });

  test("warns if an object in the state is also used as a Map key", async () => {
    const add: Handler = (self) => {
      self.current = { id: 1 };
      self.tries.set(self.current, 1);
    };
    const has: Handler = (self) => (self.out = self.tries.has(self.current));
    const { warnings } = await runInTurn(() => ({ tries: new Map() }), add, has);
    expect(warnings).toEqual([expect.stringContaining("leaves one object in both current and tries")]);
  });

  test("does not warn if a handler mutates a constant from the initial state through its draft", async () => {
    const EMPTY: number[] = [];
    const add: Handler = (self) => (self.out = self.items.push(1));
    expect(await runInTurn(() => ({ items: EMPTY }), add)).toEqual({ out: 1, warnings: [] });
  });
});

test.each<[string, () => object]>([
  [
    "the getter queue.size",
    () => ({
      queue: {
        items: [],
        get size() {
          return this.items.length;
        },
      },
    }),
  ],
  ["the property log.first", () => ({ log: Object.assign([], { first: 1 }) })],
  ["the property byKey.(item).first", () => ({ byKey: new Map([[undefined, Object.assign([], { first: 1 })]]) })],
  ["the property Symbol(id)", () => ({ [Symbol("id")]: 1 })],
])("rejects %s, which a state cannot store", async (text, initial) => {
  await expect(runInTurn(initial, nothing)).rejects.toMatchObject(errorWith("SYN012", text));
});

describe("iteration order", () => {
  const NAMES = ["a", "b", "c", "d", "e"];
  const kinds = {
    Set: (names: string[]) => new Set(names),
    Map: (names: string[]) => new Map(names.map((name) => [name, 1])),
    object: (names: string[]) => Object.fromEntries(names.map((name) => [name, 1])),
  };
  const keysOf = (all: State): string[] => (typeof all.keys === "function" ? [...all.keys()] : Object.keys(all));
  const cases = Object.entries(kinds).flatMap(([kind, make]) =>
    [3, 4, 5].map((size) => ({ kind, size, all: () => make(NAMES.slice(0, size)) })),
  );

  test.each(cases)("is audited at each position of a $kind of size $size", async ({ all, size }) => {
    for (let position = 0; position < size; position++) {
      // Most other entries would give the same result at this position.
      const isB = (self: State) => keysOf(self.loose)[position] === "b";
      const initial = () => ({ loose: all() });
      const refused = errorWith("SYN013", "is not deterministic");
      await expect(runInTurn(initial, (self) => (self.out = isB(self)))).rejects.toMatchObject(refused);
      await expect(runInTurn(initial, { enabled: isB })).rejects.toMatchObject(refused);
      // The property is violated in the stored order.
      if (position === 1) continue;
      const system = transitionSystem<State>({ initial: initial(), actions: [] });
      const property = always<State>("p", (state) => (isB(state) ? violation("b") : undefined));
      await expect(check({ name: "p", parameters: {}, system, properties: [property] })).rejects.toMatchObject(refused);
    }
  });

  test("is audited in the middle of an object with values of several types", async () => {
    const middle: Handler = (self) => (self.out = Object.keys(self.loose)[1]);
    const checked = runInTurn(() => ({ loose: { a: 1, b: "", c: true } }), middle);
    await expect(checked).rejects.toMatchObject({ code: "SYN013" });
  });

  /** Returns the warnings about a transition system that computes `out` in each of these ways in turn. */
  async function listWarnings(variables: object, ...computations: Handler[]) {
    const initial = { ...variables, step: 0, out: null };
    const actions = computations.map((compute, at) => ({
      name: `step ${at}`,
      reads: Object.keys(initial),
      next: (state: State) => (state.step === at ? { step: at + 1, out: compute(state) } : undefined),
    }));
    const system = transitionSystem<State>({ initial, actions });
    return (await check({ name: "order", parameters: {}, system, properties: [always("true", () => true)] })).warnings;
  }

  test("is that of a node's object even if it equals a constant", async () => {
    const BOTH = { a: 1, b: 1 };
    const result = await runInTurn(
      () => ({ all: BOTH }),
      (self) => (self.all = { b: 1, a: 1 }),
      (self) => (self.out = Object.keys(self.all)[0]),
    );
    expect(result).toEqual({ out: "b", warnings: [] });
  });

  test("causes a warning in a variable that equals a constant", async () => {
    const warnings = await listWarnings({ all: { a: 1, b: 1 } }, ({ all }) => Object.keys(all)[0]);
    expect(warnings).toEqual([expect.stringContaining("depends on the order of entries in its state")]);
  });

  test("is not blamed for a comparison of constants by identity", async () => {
    const server = { id: 1, name: "ada" };
    const next = ({ all, leader }: State) => (all.includes(leader) ? { done: true } : undefined);
    const system = transitionSystem<State>({
      initial: { all: [server], leader: server, done: false },
      actions: [{ name: "finish", reads: ["all", "leader"], next }],
    });
    const result = await check({ name: "identity", parameters: {}, system, properties: [] });
    expect(result).toMatchObject({ distinct: 2, warnings: [] });
  });

  test("in a constant does not hide the warning about two equal Sets", async () => {
    const BOTH = { a: 1, b: 1 };
    const warnings = await listWarnings(
      { all: BOTH, one: new Set(["a", "b", "c"]), other: new Set(["c", "b", "a"]) },
      ({ all }) => JSON.stringify(all),
      ({ one, other }) => [...one].join() === [...other].join(),
    );
    expect(warnings).toEqual([expect.stringContaining("step 0 depends"), expect.stringContaining("step 1 depends")]);
  });

  test.each(Object.entries(kinds))("tells two equal %ss of a node apart", async (_, make) => {
    const initial = () => ({ a: make(["a", "b", "c"]), b: make(["c", "b", "a"]) });
    const compare: Handler = (self) => (self.out = keysOf(self.a).join() === keysOf(self.b).join());
    expect(await runInTurn(initial, compare)).toEqual({ out: false, warnings: [] });
  });

  test("in a message is that of the sender", async () => {
    type Offer = { readonly type: "offer"; readonly names: ReadonlySet<string> };
    const node = defineNode<{ first: string }, Offer>({
      name: "node",
      initial: () => ({ first: "" }),
      start: (_, { self, send }) => send(self, { type: "offer", names: new Set(["b", "a"]) }),
      on: { offer: (_, { names }) => ({ first: [...names][0] }) },
    });
    const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
    const neverA = always<State>("never-a", ({ nodes }) => nodes.node[0].first !== "a");
    const result = await check({ name: "offer", parameters: {}, system, properties: [neverA] });
    expect(result).toMatchObject({ verdict: "held", distinct: 2, warnings: [] });
  });
});

describe("rejects a value with exponentially many shared parts", () => {
  const doubled = (depth: number): unknown => {
    const half = depth === 1 ? 0 : doubled(depth - 1);
    return Object.freeze([half, half]);
  };

  test.each<[string, () => unknown]>([
    ["in an initial state", () => runInTurn(() => ({ history: doubled(40) }))],
    ["in a transition system", async () => transitionSystem({ initial: { history: doubled(40) }, actions: [] })],
    [
      "after a handler",
      () =>
        runInTurn(
          () => ({}),
          (self) => (self.history = doubled(40)),
        ),
    ],
  ])("%s", async (_, run) => {
    await expect(run()).rejects.toMatchObject(errorWith("SYN015", "history"));
  });
});
