// Tests nodes that handle messages to themselves within the same step, and node extensions.

import {
  actorSystem,
  bag,
  defineNode,
  extendNode,
  extendNodeIf,
  fifo,
  type NodeDefinition,
  type NodeExtension,
  type System,
} from "synod";
import { describe, expect, expectTypeOf, test } from "vitest";
import { createStateView, listEnabledSteps } from "../../support/steps.ts";

/** Returns the state after each step that is enabled in the initial state. */
function firstSteps<State>(system: System<State>) {
  return listEnabledSteps(system, system.initial[0] ?? []).map(({ after }) => createStateView(system, after));
}

type Message = { readonly type: "count"; readonly left: number } | { readonly type: "done" };

/** Counts down by sending itself `count` messages, and notifies the other nodes each time. */
const counter = defineNode<{ counted: number }, Message, number>({
  name: "counter",
  initial: () => ({ counted: 0 }),
  toSelf: "at once",
  timers: { begin: { run: (_, { self, send }) => send(self, { type: "count", left: 2 }) } },
  on: {
    count(self, { left }, { self: me, send, broadcast, record }) {
      send(me, left > 0 ? { type: "count", left: left - 1 } : { type: "done" });
      self.counted += 1;
      record(left);
      broadcast("listener", { type: "count", left });
    },
  },
});

function counting(node: typeof counter) {
  const seen = { initial: [] as number[], observe: (before: readonly number[], left: number) => [...before, left] };
  const listener = defineNode<object, Message>({ name: "listener", initial: () => ({}), on: {} });
  return actorSystem({ nodes: { counter: [node], listener: [listener] }, network: fifo(), observers: { seen } });
}

test("a node can opt in to handling messages to itself within the same step", () => {
  const [begun] = firstSteps(counting(counter));
  expect(begun?.nodes.counter[0]?.counted).toBe(3);
  expect(begun?.observed.seen).toEqual([2, 1, 0]);
  expect(begun?.network.all()).toEqual([
    { from: "counter 0", to: "counter 0", message: { type: "done" } },
    ...[2, 1, 0].map((left) => ({ from: "counter 0", to: "listener 0", message: { type: "count", left } })),
  ]);
  const { toSelf: _, ...slow } = counter;
  expect(firstSteps(counting(slow))[0]?.network.ofType("count")).toMatchObject([{ to: "counter 0" }]);
});

test("a step that leaves the node unchanged is dropped", () => {
  const restless = extendNode(counter, {
    on: {
      count(self, _, { self: me, send }) {
        self.counted = 1;
        send(me, { type: "done" });
      },
      done(self) {
        self.counted = 0;
      },
    },
  });
  expect(firstSteps(counting(restless))).toEqual([]);
});

test("throws if a node sends messages to itself forever", () => {
  const endless = { ...counter, on: { done: (_: object, __: object, { self, send }: Context) => send(self, DONE) } };
  expect(() =>
    firstSteps(counting({ ...endless, timers: {}, start: (_, { self, send }) => send(self, DONE) })),
  ).toThrow(
    expect.objectContaining({
      code: "SYN006",
      message: "counter 0: start never stops sending messages to its own node",
    }),
  );
});

const DONE: Message = { type: "done" };
type Context = Parameters<NonNullable<typeof counter.start>>[1];

interface Door {
  isOpen: boolean;
}
type Push = { readonly type: "push" | "pull" };

const door = defineNode<Door, Push>({
  name: "door",
  initial: (index) => ({ isOpen: index === 0 }),
  start: (_, { self, send }) => send(self, { type: self === "door 0" ? "pull" : "push" }),
  durable: ["isOpen"],
  on: {
    push(self) {
      self.isOpen = true;
    },
    // A handler may also return the new state.
    pull: (self) => ({ ...self, isOpen: false }),
  },
  timers: { swing: { enabled: ({ isOpen }) => isOpen, run: (self) => ({ ...self, isOpen: false }) } },
});

/** An extension that logs what happens to a door and holds the first door open. */
const watched: NodeExtension<Door, { log: string }, Push> = {
  initial: (index, plain) => ({ log: `${index}: ${plain().isOpen}` }),
  durable: ["log"],
  on: {
    push(self, _message, _context, plain) {
      plain();
      self.log += `, pushed: ${self.isOpen}`;
    },
    pull: (_self, _message, _context, plain) => plain(),
  },
  timers: { swing: { run: (_, { index }, plain) => index > 0 && plain() } },
  actions: {
    wipe: {
      enabled: ({ isOpen }) => isOpen,
      run(self) {
        self.log = "";
      },
    },
  },
};

/** Returns the door states after each step that is enabled in the initial state. */
const doorsAfter = <Local extends Door>(node: NodeDefinition<Local, Push>) =>
  firstSteps(actorSystem({ nodes: { door: [node, node] }, network: bag({ noop: "leave" }) })).map(({ nodes }) =>
    nodes.door.map((each) => Object.values(each)),
  );

test("an extension adds fields, handlers and steps, and wraps existing ones", () => {
  const one = extendNode(door, watched);
  expect(one.durable).toEqual(["isOpen", "log"]);
  expect(doorsAfter(one)).toEqual([
    [
      [false, "0: true"],
      [false, "1: false"],
    ],
    [
      [true, ""],
      [false, "1: false"],
    ],
    [
      [true, "0: true"],
      [true, "1: false, pushed: true"],
    ],
  ]);
});

test("a conditional extension applies only if its condition is true, and its fields are optional", () => {
  expect(extendNodeIf(false, door, watched)).toBe(door);
  const extended = extendNodeIf(true, door, watched);
  expect(doorsAfter(extended)).toEqual(doorsAfter(extendNode(door, watched)));
  expectTypeOf(extended.initial(0).log).toEqualTypeOf<string | undefined>();
  expect(() => extendNodeIf(undefined as never, door, watched)).toThrow("needs a boolean");
});

interface Tally {
  count: number;
  note?: string;
}

/** A node that counts with the given reducer. */
const tallyWith = (run: (self: Tally) => object | undefined, initial: Tally = { count: 0 }) =>
  defineNode<Tally, never>({ name: "tally", initial: () => initial, on: {}, actions: { add: { run } } });

const stateAfterOneStep = <Local extends object>(node: NodeDefinition<Local, never>) => {
  const [state] = firstSteps(actorSystem({ nodes: { tally: [node] }, network: bag({ noop: "leave" }) }));
  return { ...state?.nodes.tally[0] };
};

const changing: NodeExtension<Tally, { seen: number }, never> = {
  initial: () => ({ seen: -1 }),
  actions: {
    add: {
      run(self, _, plain) {
        plain();
        self.seen = self.count;
      },
    },
  },
};

const returning: typeof changing = {
  initial: () => ({ seen: -1 }),
  actions: {
    add: {
      run(self, _, plain) {
        plain();
        return { ...self, seen: self.count };
      },
    },
  },
};

const idle: NodeExtension<object, { life: number }, never> = { initial: () => ({ life: 7 }) };

describe.each<[string, (self: Tally) => object | undefined]>([
  ["changes `self`", (self) => void self.count++],
  ["returns a copy of `self`", (self) => ({ ...self, count: self.count + 1 })],
  ["returns only its own fields", ({ count }) => ({ count: count + 1 })],
])("extending a handler that %s", (_, run) => {
  test.each([changing, returning])("an extension sees the new state after plain()", (extension) => {
    expect(stateAfterOneStep(extendNode(tallyWith(run), extension))).toEqual({ count: 1, seen: 1 });
  });

  test("an extension that only adds a field keeps it", () => {
    expect(stateAfterOneStep(extendNode(tallyWith(run), idle))).toEqual({ count: 1, life: 7 });
  });

  test("several extensions keep their fields, in either order", () => {
    const expected = { count: 1, seen: 1, life: 7 };
    expect(stateAfterOneStep(extendNode(extendNode(tallyWith(run), changing), idle))).toEqual(expected);
    expect(stateAfterOneStep(extendNode(extendNode(tallyWith(run), idle), changing))).toEqual(expected);
  });
});

test("an extended handler must still return all of its own fields", () => {
  const forgetful = tallyWith(({ count }) => ({ count: count + 1 }), { count: 0, note: "" });
  expect(() => stateAfterOneStep(extendNode(forgetful, idle))).toThrow(expect.objectContaining({ code: "SYN017" }));
});

test("the extension applied last runs first", () => {
  const locked: NodeExtension<Door, object, Push> = { on: { push() {} } };
  const pushed = [[true, "0: true"], expect.arrayContaining([expect.stringContaining("pushed")])];
  expect(doorsAfter(extendNode(extendNode(door, locked), watched))).toContainEqual(pushed);
  expect(doorsAfter(extendNode(extendNode(door, watched), locked))).not.toContainEqual(pushed);
});
