// The order of the entries of a Map, a Set or an object is part of a node's state, and of a message.
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  check,
  defineNode,
  defineObjectNode,
  endsOnlyWhen,
  eventually,
  possible,
  simulate,
  step,
} from "synod";
import { describe, expect, test } from "vitest";
import type { Loose } from "../../search/analysis/tally.ts";
import { modelOf } from "../../support/model-of.ts";

const KINDS: Record<string, { of(keys: Iterable<string>): Loose; keysOf(collection: Loose): string[] }> = {
  "a Set": { of: (keys) => new Set(keys), keysOf: (set) => [...set] },
  "a Map": { of: (keys) => new Map([...keys].map((key) => [key, 1])), keysOf: (map) => [...map.keys()] },
  "an object": { of: (keys) => Object.fromEntries([...keys].map((key) => [key, 1])), keysOf: Object.keys },
};

const METHODS: [string, (model: Checkable) => Promise<{ verdict: string }>][] = [
  ["the explicit search", (model) => check(model, { engine: "explicit" })],
  ["diagrams", (model) => check(model, { engine: "diagrams" })],
  ["random runs", (model) => simulate(model, { seed: 1, runs: 20, depth: 20 })],
];

const senderOf = (...messages: object[]) =>
  defineNode<object, Loose>({
    name: "sender",
    initial: () => ({}),
    start(_, { send }) {
      for (const message of messages) send("node 0", { type: "put", ...message });
    },
    on: {},
  });

function modelWith(node: Loose, property: Loose, messages: object[] = [], more: object = {}) {
  const nodes = { sender: [senderOf(...messages)], node: [node] };
  return modelOf<Loose>(actorSystem({ nodes, network: bag(), ...more }), property);
}

const never = (isBad: (node: Loose) => boolean) => always<Loose>("good", ({ nodes }) => !isBad(nodes.node[0]));
const nodeWith = (initial: () => object, more: object) =>
  defineNode<Loose, Loose>({ name: "node", initial, on: {}, ...more });
const PUTS = [..."abc"].map((key) => ({ key }));

describe.each(Object.entries(KINDS))("the order of %s", (_, { of, keysOf }) => {
  const on = {
    put: (self: Loose, { key }: Loose) => void Object.assign(self, { keys: of([...keysOf(self.keys), key]) }),
  };
  const initial = () => ({ keys: of([]) });
  const plain = nodeWith(initial, { on });
  const object = defineObjectNode<Loose, Loose, Loose>({
    name: "node",
    create: initial,
    view: (each) => ({ ...each }),
    on,
  });
  const isBac = ({ keys }: Loose) => keysOf(keys).join("") === "bac";

  test.each(METHODS)("is kept in a node and in an object node by %s", async (_, examine) => {
    for (const node of [plain, object])
      expect((await examine(modelWith(node, never(isBac), PUTS))).verdict).toBe("violated");
  });

  test.each(METHODS)("is kept in a message by %s", async (_, examine) => {
    const put = (self: Loose, { keys }: Loose) => void self.firsts.push(keysOf(keys)[0]);
    const node = nodeWith(() => ({ firsts: [] }), { on: { put } });
    for (const order of ["ab", "ba"]) {
      const model = modelWith(
        node,
        never(({ firsts }) => firsts.join("") === order),
        [{ keys: of("ab") }, { keys: of("ba") }],
      );
      expect((await examine(model)).verdict).toBe("violated");
    }
  });

  test.each(METHODS)("is kept in an option of choose by %s", async (_, examine) => {
    const run = (self: Loose, { choose }: Loose) => void Object.assign(self, { keys: choose([of("abc"), of("bac")]) });
    const actions = { pick: { enabled: ({ keys }: Loose) => keysOf(keys).length === 0, run } };
    const object = defineObjectNode<Loose, Loose, Loose>({
      name: "node",
      create: initial,
      view: (each) => ({ ...each }),
      on: {},
      actions,
    });
    for (const node of [nodeWith(initial, { actions }), object])
      expect((await examine(modelWith(node, never(isBac)))).verdict).toBe("violated");
  });

  test.each(METHODS)("is kept in a returned state that changes nothing else by %s", async (_, examine) => {
    const node = nodeWith(() => ({ keys: of("abc") }), {
      on: { put: (self: Loose) => ({ ...self, keys: of("bac") }) },
    });
    expect((await examine(modelWith(node, never(isBac), [{}]))).verdict).toBe("violated");
  });

  test.each(METHODS)("is kept in an initial state by %s", async (_, examine) => {
    const start = (_: Loose, { choose }: Loose) => ({ keys: of(choose(["abc", "bac", "cab"])) });
    expect((await examine(modelWith(nodeWith(initial, { start }), never(isBac)))).verdict).toBe("violated");
  });

  test.each(METHODS)("is kept in an event that an observer gets by %s", async (_, examine) => {
    function put(self: Loose, message: Loose, { record }: Loose) {
      on.put(self, message);
      record(self.keys);
    }
    const observers = { order: { initial: "", observe: (_: string, keys: Loose) => keysOf(keys).join("") } };
    const avoiding = (order: string) => always<Loose>("good", ({ observed }) => observed.order !== order);
    const modelAvoiding = (order: string) =>
      modelWith(nodeWith(initial, { on: { put } }), avoiding(order), PUTS, { observers });
    expect((await examine(modelAvoiding("bac"))).verdict).toBe("violated");
    expect((await examine(modelAvoiding("aaa"))).verdict).toMatch(/held|no-failure/);
  });

  test("tells two messages apart for fairness", async () => {
    function put(self: Loose, { keys }: Loose, { send }: Loose) {
      if (keysOf(keys)[0] === "b") self.isDone = true;
      else {
        self.turn = !self.turn;
        send("node 0", { type: "put", keys });
      }
    }
    function start(_: Loose, { send }: Loose) {
      for (const order of ["ab", "ba"]) send("node 0", { type: "put", keys: of(order) });
    }
    const node = nodeWith(() => ({ isDone: false, turn: false }), { start, on: { put } });
    const finishes = eventually<Loose>("finishes", ({ nodes }) => nodes.node[0].isDone);
    expect((await check(modelWith(node, finishes))).verdict).toBe("held");
  });

  test("adds no states to a field that is declared unordered, which a pass lists", async () => {
    const isFull = never(({ keys }) => keysOf(keys).length > 3);
    for (const node of [plain, object]) {
      expect(await check(modelWith(node, isFull, PUTS))).toMatchObject({ verdict: "held", distinct: 16 });
      const declared = modelWith(node, isFull, PUTS, { unordered: ["keys"] });
      expect(await check(declared)).toMatchObject({ verdict: "held", distinct: 8, unordered: ["keys"] });
      expect(await simulate(declared, { seed: 1, runs: 2 })).toMatchObject({ unordered: ["keys"] });
    }
  });

  describe("changes in a step that only moves an entry", () => {
    const rotate = (self: Loose) => {
      const [first = "", ...others] = keysOf(self.keys);
      self.keys = of([...others, first]);
    };
    const node = nodeWith(() => ({ keys: of("abc") }), { timers: { rotate: { run: rotate } } });
    const isFirst = (key: string) => (state: Loose) => keysOf(state.nodes.node[0].keys)[0] === key;

    test("which a trace shows", async () => {
      const { properties } = await check(
        modelWith(
          node,
          step<Loose>("stays", (_, after) => isFirst("a")(after)),
        ),
      );
      expect(properties[0]?.counterexample?.steps).toMatchObject([{ changes: [{ path: "keys" }] }]);
    });

    test.each([eventually, possible])("which counts as progress for $name", async (define) => {
      expect((await check(modelWith(node, define("first", isFirst("c"))))).verdict).toBe("held");
    });

    test("which is no stuttering in a loop", async () => {
      const { properties } = await check(modelWith(node, eventually("first", isFirst("d"))));
      expect(properties[0]?.counterexample).toMatchObject({ loop: 0, steps: { length: 3 } });
    });

    test("so that its state is not terminal", async () => {
      const { properties } = await check(
        modelWith(
          node,
          endsOnlyWhen("never", () => false),
        ),
      );
      expect(properties[0]?.status).not.toBe("violated");
    });
  });
});

describe.each(["prefix", "subset"])("with unsynced: %s", (unsynced) => {
  const writing = (write: (keys: Set<string>) => void, more: object = {}) => {
    const node = nodeWith(() => ({ keys: new Set("abc"), hasWritten: false, recovered: "" }), {
      durable: ["keys", "hasWritten"],
      unsynced,
      actions: {
        write: {
          enabled: ({ hasWritten }: Loose) => !hasWritten,
          run(self: Loose, { sync, record }: Loose) {
            self.hasWritten = true;
            sync();
            write(self.keys);
            record("written");
          },
        },
      },
      restart(self: Loose) {
        if (self.hasWritten)
          self.recovered = [...self.keys].sort((a, b) => ("unordered" in more ? a.localeCompare(b) : 0)).join("");
      },
    });
    const options = {
      faults: { restart: 1 },
      observers: { isWritten: { initial: false, observe: () => true } },
      ...more,
    };
    const neverRecovers = (keys: string) =>
      always<Loose>("other", ({ nodes, observed }) => !observed.isWritten || nodes.node[0].recovered !== keys);
    return (keys: string) => check(modelWith(node, neverRecovers(keys), [], options));
  };

  test("a crash may keep or undo the move of an entry", async () => {
    const recovers = writing((keys) => keys.delete("a") && keys.add("a"));
    expect((await recovers("bca")).verdict).toBe("violated");
    expect((await recovers("abc")).verdict).toBe("violated");
  });

  test("a crash puts a deleted entry back where it was", async () => {
    const recovers = writing((keys) => keys.delete("a"));
    expect((await recovers("abc")).verdict).toBe("violated");
    expect((await recovers("bca")).verdict).toBe("held");
  });

  test("a lost deletion does not swap the entries that stay", async () => {
    const recovers = writing((keys) => keys.delete("a") && keys.add("a") && keys.delete("b"));
    expect((await recovers("bca")).verdict).toBe(unsynced === "subset" ? "violated" : "held");
    expect((await recovers("cba")).verdict).toBe("held");
  });

  test("an unordered field loses entries, but has no order to lose", async () => {
    const recovers = writing((keys) => keys.delete("a") && keys.add("d"), { unordered: ["keys"] });
    expect((await recovers("bcd")).verdict).toBe("violated");
    expect((await recovers("other")).verdict).toBe("held");
  });
});

test("a handler must not depend on the position of a key that has been undefined", async () => {
  function put(self: Loose, { key }: Loose) {
    self.answers[key] = key;
    self.all = Object.values(self.answers).join("");
  }
  const node = nodeWith(() => ({ answers: { a: undefined, b: undefined, c: undefined }, all: "" }), { on: { put } });
  const model = modelWith(
    node,
    never(({ all }) => all.length > 3),
    PUTS,
  );
  await expect(check(model)).rejects.toMatchObject({ code: "SYN013", hint: expect.stringContaining("Use null") });
});

describe("a node that takes some steps in turn", () => {
  function checkSteps(initial: () => object, steps: Loose[], isBad: (node: Loose) => boolean, more: object = {}) {
    const next = {
      enabled: ({ done }: Loose) => done < steps.length,
      run: (self: Loose) => steps[self.done++](self),
    };
    const node = nodeWith(() => ({ ...initial(), done: 0 }), { actions: { next } });
    return check(modelWith(node, never(isBad), [], more));
  }

  test("may depend on the order of the keys beside one that stays undefined", async () => {
    const initial = () => ({ entry: { key: "k", value: 1, ttl: undefined }, saved: "" });
    const save = (self: Loose) => void Object.assign(self, { saved: JSON.stringify(self.entry) });
    expect((await checkSteps(initial, [save], ({ saved }) => saved.length > 99)).verdict).toBe("held");
  });

  test("may set undefined fields beside an unordered one", async () => {
    const initial = () => ({ leader: undefined, term: undefined, votes: new Set() });
    const elect = (self: Loose) => void Object.assign(self, { term: 1, leader: "a" });
    const result = await checkSteps(initial, [elect], ({ term }) => term === 2, { unordered: ["votes"] });
    expect(result.verdict).toBe("held");
  });

  test("does not pass if an unordered field shares its Set", async () => {
    const share = (self: Loose) => {
      self.members = new Set("ab");
      self.waiting = self.members;
    };
    const steps = [share, (self: Loose) => void self.waiting.delete("a")];
    const initial = () => ({ members: new Set(), waiting: new Set() });
    const result = await checkSteps(initial, steps, ({ members }) => members.size === 1, { unordered: ["waiting"] });
    expect(result.warnings).toContainEqual(expect.stringContaining("one object in both members and waiting"));
  });

  test("keeps the order that it returns after a change to its draft", async () => {
    const reverse = (self: Loose) => ({ ...self, keys: new Set("cba") });
    const initial = () => ({ keys: new Set("abc") });
    expect((await checkSteps(initial, [reverse], ({ keys }) => [...keys][0] === "c")).verdict).toBe("violated");
  });
});

test("a search that order has multiplied names the field", async () => {
  const node = nodeWith(() => ({ round: { voters: new Set() } }), {
    on: { put: ({ round }: Loose, { key }: Loose) => void round.voters.add(key) },
  });
  const model = modelWith(
    node,
    never(() => false),
    [..."abcdefg"].map((key) => ({ key })),
  );
  const { growth } = await check(model, { maxStates: 1000 });
  expect(growth?.advice[0]).toBe("if the order of voters does not matter, add it to `unordered`");
});

test("a name in `unordered` must be a string", () => {
  expect(() =>
    modelWith(
      nodeWith(() => ({}), {}),
      never(() => false),
      [],
      { unordered: [1] },
    ),
  ).toThrow("a name in `unordered` is a number");
});
