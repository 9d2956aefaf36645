// A message is stored without its undefined fields. A model that depends on one gets an error, not a verdict.

import { actorSystem, always, bag, check, defineModel, defineNode, integer, simulate, violation } from "synod";
import { describe, expect, test } from "vitest";

// biome-ignore lint/suspicious/noExplicitAny: each test has states and messages of its own shape
type Loose = any;
type Definition = Omit<Parameters<typeof defineNode<Loose, Loose, Loose>>[0], "name" | "initial" | "on">;
type Handler = (self: Loose, message: Loose, context: Loose) => Loose;

interface Parts {
  readonly tab?: Definition;
  readonly worker?: Definition;
  readonly update?: Handler;
  readonly noop?: "leave" | "consume";
  readonly holds?: (worker: Loose) => boolean;
  readonly observe?: (seen: Loose, event: Loose) => unknown;
}

const update = (changes: unknown) => ({ type: "update", changes });
const PATCH = { title: undefined, done: true };
const merge: Handler = (self, { changes }) => {
  self.todo = { ...self.todo, ...changes };
};
const starting = (changes: unknown, to = "worker 0"): Definition => ({
  start: (_, { send }) => send(to as "worker 0", update(changes)),
});

/** A tab that sends one update in each of its steps. */
const sending = (steps: number, changesAt: (step: number) => unknown): Definition => ({
  actions: {
    edit: {
      enabled: ({ step }) => step < steps,
      run: (self, { send }) => send("worker 0", update(changesAt(self.step++))),
    },
  },
});

/** A tab and a worker, with a relay that forwards what it gets. */
function instanceOf({ tab = starting(PATCH), worker, update: handler = merge, noop, holds, observe }: Parts) {
  const node = (name: string, initial: object, on: Record<string, Handler>, rest?: Definition) => [
    defineNode<Loose, Loose, Loose>({
      name,
      initial: () => structuredClone(initial),
      on,
      optional: Object.keys(on),
      ...rest,
    }),
  ];
  const forward: Handler = (_, { changes }, { send }) => send("worker 0", update({ ...changes }));
  const system = actorSystem({
    nodes: {
      tab: node("tab", { step: 0 }, {}, tab),
      relay: node("relay", {}, { update: forward }),
      worker: node("worker", { todo: { title: "milk", done: false }, out: null }, { update: handler }, worker),
    },
    network: bag({ noop: noop ?? "consume" }),
    faults: { restart: tab.restart ? 1 : 0 },
    observers: observe ? { log: { initial: { title: "milk" }, observe } } : {},
  });
  const isFine = always<Loose>("is-fine", ({ nodes }) =>
    (holds?.(nodes.worker[0]) ?? nodes.worker[0].todo) ? undefined : violation("it is not"),
  );
  return { system, properties: [isFine] };
}

const modelOf = (parts: Parts) => ({ name: "patch", parameters: {}, ...instanceOf(parts) });

const declared = (parts: Parts, configuration: "runs" | "drawn") =>
  defineModel({
    name: "patch",
    about: "partial updates",
    parameters: { size: integer({ default: 1, about: "has no effect" }) },
    configurations: [
      { name: "runs", about: "declared runs", runs: 2 },
      { name: "drawn", about: "drawn runs", runs: 2, draw: { size: [1, 2] } },
    ],
    build: () => instanceOf(parts),
  }).configured(configuration);

const SEARCHES = {
  "the explicit search": (parts: Parts) => check(modelOf(parts), { engine: "explicit" }),
  diagrams: (parts: Parts) => check(modelOf(parts), { engine: "diagrams" }),
  "a reduced search": (parts: Parts) => check(modelOf(parts), { engine: "explicit", reduce: true }),
};
const LONG_RUNS = {
  "paced runs": (parts: Parts) => simulate(modelOf(parts), { seed: 1, runs: 8, strategy: "paced", depth: 5000 }),
  "declared runs": (parts: Parts) => simulate(declared(parts, "runs"), { seed: 1, runs: 2 }),
  "drawn runs": (parts: Parts) => simulate(declared(parts, "drawn"), { seed: 1, runs: 2 }),
};
const ALL = Object.entries({ ...SEARCHES, ...LONG_RUNS });

const refusal = (text: string) => ({
  code: "SYN013",
  message: expect.stringContaining(text),
  hint: expect.stringContaining("Use null, or leave the field out."),
});
const IN_UPDATE = "the undefined field changes.title in the message update";

const storing: Handler = (self, { changes }) => {
  self.pending = changes;
};
const applying: Definition = {
  actions: {
    apply: {
      enabled: ({ pending }) => pending !== undefined,
      run(self) {
        Object.assign(self.todo, self.pending);
        delete self.pending;
      },
    },
  },
};

describe.each(ALL)("in %s", (_, run) => {
  test("the error names the receiver, the field, the message and the sender", async () => {
    await expect(run({})).rejects.toMatchObject(
      refusal(
        `worker 0: update from tab 0 is not deterministic: with ${IN_UPDATE}, which tab 0: start sends, it produced two different values in todo`,
      ),
    );
  });

  const once = { enabled: ({ step }: Loose) => step === 0 };
  const sendOnce = (self: Loose, { send }: Loose) => send("worker 0", update({ ...PATCH, step: self.step++ }));
  test.each<[string, Parts]>([
    ["comes from an action", { tab: { actions: { edit: { ...once, run: sendOnce } } } }],
    ["comes from a timer", { tab: { timers: { edit: { ...once, run: sendOnce } } } }],
    ["comes from a restart", { tab: { durable: [], restart: sendOnce } }],
    ["is broadcast", { tab: { start: (_, { broadcast }) => broadcast("worker", update(PATCH)) } }],
    ["is forwarded", { tab: starting(PATCH, "relay 0") }],
    ["is first sent without the field", { tab: sending(3, (step) => (step < 2 ? { done: true } : PATCH)) }],
    ["seems to change nothing", { tab: starting({ title: undefined }), noop: "leave" }],
    ["seems to cause a violation", { holds: ({ todo }) => !todo.done || todo.title === undefined }],
    [
      "is handled at once by its sender",
      {
        tab: {},
        worker: {
          toSelf: "at once",
          actions: {
            edit: { enabled: ({ todo }) => !todo.done, run: (_, { send }) => send("worker 0", update(PATCH)) },
          },
        },
      },
    ],
  ])("a patch is refused if it %s", async (_, parts) => {
    await expect(run(parts)).rejects.toMatchObject(refusal(IN_UPDATE));
  });

  test("a patch is refused if a later step applies it", async () => {
    await expect(run({ update: storing, worker: applying })).rejects.toMatchObject(
      refusal("the undefined field pending.title, which worker 0: update from tab 0 takes from its message"),
    );
  });

  test("a patch is refused if an observer applies it", async () => {
    const tab: Definition = { start: (_, { record }) => record({ changes: PATCH }) };
    const observe = (seen: Loose, { changes }: Loose) => ({ ...seen, ...changes });
    await expect((async () => run({ tab, observe }))()).rejects.toMatchObject(
      refusal("observer log is not deterministic: with the undefined field changes.title in an event that tab 0"),
    );
  });

  test.each<[string, Parts]>([
    ["is read", { update: (self, { changes }) => void Object.assign(self.todo, { title: changes.title ?? "tea" }) }],
    ["is stored", { update: storing }],
    ["is returned by accident", { update: (self, message) => Object.assign(self, { out: 1 }) && message }],
    ["overwrites nothing", { tab: starting({ note: undefined, done: true }) }],
    [
      "is missing from the only updates that are merged",
      {
        tab: sending(2, (step) => (step === 0 ? { title: undefined } : { done: true })),
        update: (self, message, context) => message.changes.done && merge(self, message, context),
      },
    ],
  ])("a field is accepted if it %s", async (_, parts) => {
    const { verdict, warnings = [] } = await run(parts);
    expect(verdict).not.toBe("violated");
    expect(warnings.filter((each) => /undefined|depends/.test(each))).toEqual([]);
  });
});

describe.each(Object.entries(LONG_RUNS))("late in %s", (_, run) => {
  const late = sending(700, (step) => (step === 650 ? PATCH : { done: true }));

  test("a single patch is refused", async () => {
    await expect(run({ tab: late })).rejects.toMatchObject(refusal(IN_UPDATE));
  });

  test("a single patch is refused if a later step applies it", async () => {
    const tab = sending(651, (step) => (step === 650 ? PATCH : { done: true }));
    await expect(run({ tab, update: storing, worker: applying })).rejects.toMatchObject(refusal("pending.title"));
  });
});

test.each<[string, unknown, (message: Loose) => unknown, string]>([
  ["`in`", undefined, (message) => "changes" in message, "changes"],
  ["hasOwn", PATCH, ({ changes }) => Object.hasOwn(changes, "title"), "changes.title"],
  ["the keys of an item of an array", [{}, PATCH], ({ changes }) => Object.keys(changes[1]).length, "changes[1].title"],
  ["a value of a Map", new Map([["a", PATCH]]), ({ changes }) => "title" in changes.get("a"), "changes.a.title"],
  ["a member of a Set", new Set([PATCH]), ({ changes }) => "title" in [...changes][0], "].title"],
  ["the second use of one object", [PATCH, PATCH], ({ changes }) => "title" in changes[1], "changes[1].title"],
])("a handler is refused if it tests %s", async (_, changes, read, field) => {
  const parts: Parts = { tab: starting(changes), update: (self, message) => ({ ...self, out: read(message) }) };
  await expect(check(modelOf(parts))).rejects.toMatchObject(refusal(`${field} in the message update`));
});

test("a late patch is refused in the simulator's runs", async () => {
  const parts = { tab: sending(700, (step) => (step === 650 ? PATCH : { done: true })) };
  const model = declared(parts, "runs");
  await expect(simulate(model, { seed: 1, runs: 1, strategy: "in-place" })).rejects.toMatchObject(refusal(IN_UPDATE));
});

test("a guard is refused if it counts the fields of a stored patch", async () => {
  const enabled = ({ pending = {} }: Loose) => Object.keys(pending).length === 2;
  const worker: Definition = { actions: { apply: { enabled, run: (self) => void delete self.pending } } };
  for (const [, run] of ALL)
    await expect(run({ update: storing, worker })).rejects.toMatchObject(refusal("worker 0: apply: enabled"));
});
