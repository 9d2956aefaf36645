// Tests edge cases of actor systems: unknown addresses and roles, fault budgets, crashes and duplicate names.

import {
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  type Faults,
  fifo,
  type HandlerContext,
  type NodeDefinition,
  type Observer,
  type System,
  set,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { createStateView, listEnabledSteps } from "../../support/steps.ts";

interface Local {
  readonly saved: number;
  readonly scratch: number;
}

interface Note {
  readonly type: "note";
}

/** A node that counts notes both on disk and in memory, and can send a note to itself or to another address. */
function noteTaker(more: Partial<NodeDefinition<Local, Note>> = {}): NodeDefinition<Local, Note> {
  return defineNode<Local, Note>({
    name: "note taker",
    initial: () => ({ saved: 0, scratch: 0 }),
    on: {
      note(self) {
        self.saved++;
        self.scratch++;
      },
    },
    ...more,
  });
}

function starting(start: (context: HandlerContext<Note>) => void) {
  return noteTaker({ start: (_, context) => start(context) });
}

function systemOf(node: NodeDefinition<Local, Note>, faults: Faults = {}) {
  return actorSystem({ nodes: { node: [node] }, network: bag({ noop: "consume" }), faults });
}

/** The initial state, as properties see it. */
function atFirst<State>(system: System<State>): State {
  return createStateView(system, system.initial[0] ?? []);
}

const checked = (node: NodeDefinition<Local, Note>, faults?: Faults) =>
  check({ name: "notes", parameters: {}, system: systemOf(node, faults), properties: [] });

/** Returns the kinds of the events that are enabled in the initial state. */
const kinds = (node: NodeDefinition<Local, Note>, faults?: Faults) => {
  const system = systemOf(node, faults);
  return listEnabledSteps(system, system.initial[0] ?? []).map(({ event }) => event.kind);
};

test("sending to an unknown address throws an error that lists the nodes", () => {
  expect(() => systemOf(starting(({ send }) => send("node 7", { type: "note" })))).toThrow(
    expect.objectContaining({
      code: "SYN006",
      message: "node 0 sends to node 7, which does not exist",
      hint: "The nodes are node 0.",
    }),
  );
});

test("broadcasting to an unknown role throws an error that lists the roles", () => {
  expect(() => systemOf(starting(({ broadcast }) => broadcast("nodes", { type: "note" })))).toThrow(
    expect.objectContaining({ code: "SYN006", message: "no node has the role nodes", hint: "The roles are node." }),
  );
});

test("broadcasting without a role shows the right call", () => {
  const system = () => systemOf(starting(({ broadcast }) => Reflect.apply(broadcast, undefined, [{ type: "note" }])));
  const hint = expect.stringContaining('broadcast("node", message)');
  expect(system).toThrow(
    expect.objectContaining({ message: expect.stringContaining("needs the role of the receivers"), hint }),
  );
});

test("a broadcast reaches every node of the role but the sender", () => {
  const node = starting(({ index, broadcast }) => {
    if (index === 1) broadcast("node", { type: "note" });
  });
  const { network } = atFirst(actorSystem({ nodes: { node: [node, node, node] }, network: fifo({ noop: "leave" }) }));
  expect(network.all().map(({ to }) => to)).toEqual(["node 0", "node 2"]);
});

test("a node may send to itself", async () => {
  const node = starting(({ self, send }) => send(self, { type: "note" }));
  expect(await checked(node)).toMatchObject({ distinct: 2, generated: 2, terminal: 1 });
});

describe("fault budgets", () => {
  const busy = noteTaker({
    durable: ["saved"],
    start: (_, { self, send }) => send(self, { type: "note" }),
    timers: {
      alarm: {
        run: (self) => {
          self.scratch = 7;
        },
      },
    },
  });

  test("without a budget, no faults occur but timers still fire", () => {
    expect(kinds(busy)).toEqual(["deliver", "timeout"]);
  });

  test("each budget enables its fault", () => {
    expect(kinds(noteTaker({ ...busy, initial: () => ({ saved: 0, scratch: 0 }) }), { loss: 1 })).toContain("lose");
    expect(kinds(busy, { duplication: 1 })).toContain("duplicate");
    expect(kinds(busy, { timeout: 1 })).toContain("timeout");
    expect(kinds(busy, { timeout: 0 })).not.toContain("timeout");
  });

  test("`only` restricts a fault to the listed nodes", () => {
    expect(kinds(busy, { loss: { times: 1, only: [] } })).not.toContain("lose");
    expect(kinds(busy, { loss: { times: 1, only: ["node 0"] } })).toContain("lose");
  });

  test("`messages` restricts a fault to the listed message types", () => {
    const reading = { ...busy, on: { ...busy.on, letter() {} } };
    expect(kinds(reading, { loss: { times: 1, messages: ["letter"] } })).not.toContain("lose");
    expect(kinds(busy, { loss: { times: 1, messages: ["note"] } })).toContain("lose");
    expect(() => kinds(busy, { restart: { times: 1, messages: ["note"] } })).toThrow(
      "the restart budget cannot have `messages`: it affects nodes",
    );
  });

  test("an exhausted budget is reported as a reached bound", async () => {
    const sent = starting(({ self, send }) => send(self, { type: "note" }));
    const once = await checked(sent, { duplication: 1 });
    // There are one or two notes, some of which have been read: 1 + 1 states with the budget unspent and 1 + 2 with it
    // spent.
    expect(once).toMatchObject({ distinct: 5, bounds: [{ name: "duplication budget", limit: 1, reached: true }] });
    const idle = await checked(noteTaker(), { duplication: 1 });
    expect(idle.bounds).toEqual([{ name: "duplication budget", limit: 1, reached: false }]);
  });

  test("a zero budget behaves the same in short and long form", async () => {
    const none = { restart: 0, destroy: 0, loss: 0, duplication: 0, timeout: 0 };
    const long = Object.fromEntries(Object.keys(none).map((fault) => [fault, { times: 0, only: ["node 0"] as const }]));
    const idle = noteTaker({ durable: ["saved"], replace() {}, timers: { alarm: { run() {} } } });
    const reportFor = async (faults: Faults, network = bag({ noop: "leave" })) => {
      const system = actorSystem({ nodes: { node: [idle] }, network, faults });
      const result = await check({ name: "notes", parameters: {}, system, properties: [] });
      return [result.distinct, result.bounds, result.enabled, result.neverEnabled];
    };
    expect(await reportFor(long)).toEqual(await reportFor(none));
    expect(await reportFor(long, set())).toEqual(await reportFor(none, set()));
  });

  test.each([-1, 0.5, Number.NaN])("rejects a budget of %s", (loss) => {
    expect(() => systemOf(busy, { loss })).toThrow(expect.objectContaining({ code: "SYN006" }));
  });

  test("rejects message fault budgets on a set network, which already loses and duplicates messages", () => {
    expect(() => actorSystem({ nodes: { node: [busy] }, network: set(), faults: { loss: 1 } })).toThrow(
      expect.objectContaining({ code: "SYN006" }),
    );
  });
});

describe("a crash", () => {
  const taking = { start: (_: unknown, { self, send }: HandlerContext<Note>) => send(self, { type: "note" }) };

  async function localsOf(node: NodeDefinition<Local, Note>): Promise<Local[]> {
    const system = systemOf(node, { restart: 1 });
    const locals = new Map<string, Local>();
    const watch = always<ReturnType<(typeof system)["state"]>>("watch", ({ nodes }) => {
      const { saved, scratch } = nodes.node[0] as Local;
      locals.set(`${saved} ${scratch}`, { saved, scratch });
      return undefined;
    });
    await check({ name: "crash", parameters: {}, system, properties: [watch] });
    return [...locals.values()];
  }

  test("keeps durable fields and resets the others", async () => {
    const locals = await localsOf(noteTaker({ ...taking, durable: ["saved"] }));
    expect(locals).toEqual([
      { saved: 0, scratch: 0 },
      { saved: 1, scratch: 1 },
      { saved: 1, scratch: 0 },
    ]);
  });

  test("runs the restart handler on the surviving state", async () => {
    const restart = (self: { scratch: number }) => {
      self.scratch = 100 + 10 * self.scratch;
    };
    const locals = await localsOf(noteTaker({ ...taking, durable: ["saved"], restart }));
    expect(locals).toContainEqual({ saved: 1, scratch: 100 });
    expect(locals).not.toContainEqual({ saved: 1, scratch: 110 });
  });

  test("is not enabled for a node that does not declare `durable`", () => {
    const nodes = { node: [noteTaker(taking)], other: [noteTaker({ durable: [] })] };
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }), faults: { restart: 1 } });
    expect(listEnabledSteps(system, system.initial[0] ?? []).map(({ event }) => event.kind)).toEqual(["deliver"]);
  });

  test.each([
    { what: "the whole state if it is a Set", initial: new Set(), before: new Set(["x"]), after: new Set() },
    {
      what: "an object without restoring a deleted durable field",
      initial: { a: 1, b: 1 },
      before: { b: 2 },
      after: { b: 1 },
    },
  ])("resets $what", ({ initial, before, after }) => {
    const node = defineNode<object, Note>({ name: "node", initial: () => initial, on: {}, durable: ["a" as never] });
    const system = actorSystem({ nodes: { node: [node] }, network: set(), faults: { restart: 1 } });
    const [, ...others] = system.initial[0] ?? [];
    expect(listEnabledSteps(system, [before, ...others]).map(({ after: [local] }) => local)).toEqual([after]);
  });

  test("is not a step if it changes nothing", () => {
    expect(kinds(noteTaker({ durable: ["saved"] }), { restart: 1 })).toEqual([]);
  });
});

describe("destroying a node", () => {
  const replace: NodeDefinition<Local, Note>["replace"] = (self, { send, self: own }, { saved }) => {
    self.scratch = 10 + saved;
    send(own, { type: "note" });
  };

  test("wipes its disk and passes the old state to `replace`", async () => {
    const node = noteTaker({ durable: ["saved"], replace, start: (_, { self, send }) => send(self, { type: "note" }) });
    const system = systemOf(node, { destroy: 1 });
    const seen = new Set<string>();
    const watch = always<ReturnType<(typeof system)["state"]>>("watch", ({ nodes, network }) => {
      const { saved, scratch } = nodes.node[0] as Local;
      seen.add(`${saved} ${scratch}, ${network.all().length} on the way`);
      return undefined;
    });
    await check({ name: "destruction", parameters: {}, system, properties: [watch] });
    expect(seen).toContain("0 10, 2 on the way");
    expect(seen).toContain("0 11, 1 on the way");
    expect(seen).toContain("2 12, 0 on the way");
  });

  test("requires a `replace` handler and a destroy budget", () => {
    expect(kinds(noteTaker({ durable: ["saved"] }), { destroy: 1 })).toEqual([]);
    expect(kinds(noteTaker({ replace }))).toEqual([]);
    expect(kinds(noteTaker({ replace }), { destroy: 1 })).toEqual(["destroy"]);
  });

  test("is not a step if the replacement has the same state", () => {
    expect(kinds(noteTaker({ replace() {} }), { destroy: 1 })).toEqual([]);
  });
});

test("a timer and an action may have the same name", async () => {
  const node = noteTaker({
    timers: {
      go: {
        enabled: ({ saved }) => saved === 0,
        run: (self) => {
          self.saved = 1;
        },
      },
    },
    actions: {
      go: {
        enabled: ({ saved }) => saved === 0,
        run: (self) => {
          self.saved = 2;
        },
      },
    },
  });
  expect(await checked(node)).toMatchObject({ distinct: 3, generated: 3 });
});

test("a role may be empty", async () => {
  const system = actorSystem({ nodes: { node: [noteTaker()], spare: [] }, network: bag({ noop: "leave" }) });
  const none = always<ReturnType<(typeof system)["state"]>>("no spares", ({ nodes }) =>
    nodes.spare.length === 0 ? undefined : violation("a spare"),
  );
  const result = await check({ name: "empty", parameters: {}, system, properties: [none] });
  expect(result.properties).toMatchObject([{ status: "held" }]);
});

test("observers receive recorded events in order, with the node that recorded them", async () => {
  const node = noteTaker({
    start: (_, { record, index }) => {
      record(`${index} first`);
      record(`${index} second`);
    },
  });
  const seen: Observer<readonly string[], string> = {
    initial: [],
    observe: (before, event, from) => [...before, `${from}: ${event}`],
  };
  const system = actorSystem({ nodes: { node: [node, node] }, network: set(), observers: { seen } });
  expect(atFirst(system).observed.seen).toEqual([
    "node 0: 0 first",
    "node 0: 0 second",
    "node 1: 1 first",
    "node 1: 1 second",
  ]);
});

test("an observer keeps its state if it returns undefined, but not if it returns null", () => {
  const lastOf = (...events: readonly unknown[]) => {
    const node = noteTaker({
      start(_, { record }) {
        for (const event of events) record(event);
      },
    });
    const last = { initial: "none", observe: (_: unknown, event: unknown) => (event === "tea" ? undefined : event) };
    return atFirst(actorSystem({ nodes: { node: [node] }, network: set(), observers: { last } })).observed.last;
  };
  expect(lastOf("tea")).toBe("none");
  expect(lastOf("first", "tea")).toBe("first");
  expect(lastOf("first", null, "tea")).toBe(null);
});
