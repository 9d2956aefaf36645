// Bytes of another realm, and bytes that are views of a larger buffer. Like bytes.full.test.ts, this is
// isolated.
import { runInNewContext } from "node:vm";
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  type CheckResult,
  canonicalText,
  check,
  defineNode,
  defineObjectNode,
  type Failure,
  type ObjectContext,
  sameValue,
  shrink,
  simulate,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { modelOf } from "../../support/model-of.ts";

type Frame = { type: "frame"; body: Uint8Array; whole?: Uint8Array };
type Reader = (body: Uint8Array) => number;

const anything = always("anything", () => undefined);
const network = bag({ noop: "consume" });

const ENGINES = {
  explicit: (model: Checkable) => check(model, { engine: "explicit" }),
  diagrams: (model: Checkable) => check(model, { engine: "diagrams" }),
  reduced: (model: Checkable) => check(model, { engine: "explicit", reduce: true }),
  simulated: (model: Checkable) => simulate(model, { runs: 20, seed: 1 }),
  "in-place": (model: Checkable) => simulate(model, { runs: 20, seed: 1, strategy: "in-place" }),
};

const labelled = ({ namedWarnings = [] }: Pick<CheckResult, "namedWarnings">) =>
  namedWarnings.map(({ name, subject, message }) => `${message} [${name}: ${subject}]`);

/** Sends each frame in a step of its own. */
const writerOf = (...frames: (() => Omit<Frame, "type">)[]) =>
  defineNode<{ sent: number }, Frame>({
    name: "writer",
    initial: () => ({ sent: 0 }),
    actions: {
      write: {
        enabled: ({ sent }) => sent < frames.length,
        run: (self, { send }) =>
          send("reader 0", { type: "frame", body: new Uint8Array(), ...frames[self.sent++]?.() }),
      },
    },
    on: {},
  });

const READERS = {
  "a node": (read: Reader) =>
    defineNode<{ read: number }, Frame>({
      name: "reader",
      initial: () => ({ read: 0 }),
      on: {
        frame(self, { body }) {
          self.read = read(body);
        },
      },
    }),
  "a node, in a later step": (read: Reader) =>
    defineNode<{ read: number; kept: Uint8Array | null }, Frame>({
      name: "reader",
      initial: () => ({ read: 0, kept: null }),
      on: {
        frame(self, { body }) {
          self.kept = body;
        },
      },
      actions: {
        parse: {
          run(self) {
            self.read = self.kept ? read(self.kept) : 0;
          },
        },
      },
    }),
  "an object": (read: Reader) =>
    defineObjectNode({
      name: "reader",
      create: (_: ObjectContext<Frame>) => ({ read: 0 }),
      view: ({ read }) => ({ read }),
      on: {
        frame(self, { body }) {
          self.read = read(body);
        },
      },
    }),
  "an object, in a later step": (read: Reader) =>
    defineObjectNode({
      name: "reader",
      create: (_: ObjectContext<Frame>) => ({ read: 0, kept: null as Uint8Array | null }),
      view: ({ read, kept }) => ({ read, kept }),
      on: {
        frame(self, { body }) {
          self.kept = body;
        },
      },
      actions: {
        parse: {
          run(self) {
            self.read = self.kept ? read(self.kept) : 0;
          },
        },
      },
    }),
};

function framesModel(reader: keyof typeof READERS, read: Reader, ...bodies: (() => Uint8Array)[]): Checkable {
  const writer = writerOf(...bodies.map((body) => () => ({ body: body() })));
  return modelOf(actorSystem({ nodes: { writer: [writer], reader: [READERS[reader](read)] }, network }), anything);
}

interface Signer {
  scratch: Uint8Array;
  results: Uint8Array[];
}

/** Takes three steps, which are numbered from 1. */
function signerModel(sign: (self: Signer, step: number) => unknown, initial?: () => Signer): Checkable {
  const signer = defineNode<Signer & { steps: number }, never>({
    name: "signer",
    initial: () => ({ scratch: new Uint8Array(4), results: [], steps: 0, ...initial?.() }),
    actions: { sign: { enabled: ({ steps }) => steps < 3, run: (self) => void sign(self, ++self.steps) } },
    on: {},
  });
  return modelOf(actorSystem({ nodes: { signer: [signer] }, network }), anything);
}

const ignoresOffset: Reader = (body) => new DataView(body.buffer).getUint8(0);
const respectsOffset: Reader = (body) => new DataView(body.buffer, body.byteOffset, body.byteLength).getUint8(0);
const view = () => Uint8Array.of(9, 7).subarray(1);
const pooled = () => Buffer.from([7]);
const whole = () => Uint8Array.of(7);

const REUSED = new Uint8Array(4);
const CONSTANT = Uint8Array.of(1, 2, 3, 4);

describe.each(Object.entries(ENGINES))("with the %s engine", (_, run) => {
  const warningsOf = async (model: Checkable) => labelled(await run(model));
  const only = (pattern: RegExp) => [expect.stringMatching(pattern)];

  describe.each(Object.keys(READERS) as (keyof typeof READERS)[])("%s", (reader) => {
    test.each([view, pooled])("gets a warning if it ignores the offset of a %o", async (body) => {
      expect(await warningsOf(framesModel(reader, ignoresOffset, body))).toEqual(
        only(/view of a larger buffer.*, and reader 0: (frame|parse).*`byteOffset`.*\[byte-offset: reader: /),
      );
    });

    test("gets none if it respects the offset, or if there is no offset", async () => {
      expect(await warningsOf(framesModel(reader, respectsOffset, view, pooled, whole))).toEqual([]);
      const start = () => Uint8Array.of(8, 9).subarray(0, 1);
      expect(await warningsOf(framesModel(reader, ignoresOffset, whole, start))).toEqual([]);
    });
  });

  test("a view is noticed after an equal message has been delivered", async () => {
    for (const reader of ["a node", "a node, in a later step"] as const)
      expect(await warningsOf(framesModel(reader, ignoresOffset, whole, whole, view))).toEqual(only(/byte-offset/));
  });

  test("a result that the next step overwrites gets a warning", async () => {
    const model = signerModel(({ scratch, results }, step) => results.push(scratch.fill(step).subarray(1, 2)));
    expect(await warningsOf(model)).toEqual(
      only(
        /^signer 0: sign leaves views of the same memory in results\[\d\] and scratch.*\[shared-object: signer: sign/,
      ),
    );
  });

  test("so does one in a buffer outside the state", async () => {
    const model = signerModel(({ results }, step) => results.push(REUSED.fill(step).subarray(0, 1)));
    expect(await warningsOf(model)).toEqual(only(/reused buffer in results\[\d\], and signer 0: sign overwrites it/));
  });

  test("so do views of the initial state", async () => {
    const initial = () => {
      const scratch = new Uint8Array(4);
      return { scratch, results: [scratch.subarray(2)] };
    };
    const model = signerModel(({ results }, step) => results[0]?.fill(step), initial);
    expect(await warningsOf(model)).toEqual(only(/^signer 0: initial leaves views of the same memory/));
  });
});

const warningsOf = async (model: Checkable) => labelled(await check(model));

test.each<[string, (self: Signer, step: number) => unknown]>([
  ["copies", ({ scratch, results }, step) => results.push(scratch.fill(step).slice(0, 1))],
  ["views that nothing overwrites", (self, at) => self.results.push(self.scratch.fill(at, at).subarray(at, at + 1))],
  ["views of a constant", ({ results }, step) => results.push(CONSTANT.subarray(step))],
  ["a view that replaces the last one", (self, step) => (self.results = [REUSED.fill(step).subarray(0, 1)])],
  ["pooled Buffers", ({ results }, step) => results.push(Buffer.allocUnsafe(2).fill(step)) && results[0]?.fill(step)],
  [
    "disjoint views",
    (self, step) => {
      const memory = new Uint8Array(4);
      if (step === 1) self.results = [memory.subarray(0, 2), memory.subarray(2)];
      else self.results[0]?.fill(step);
    },
  ],
])("%s get no warning", async (_, sign) => {
  expect(await warningsOf(signerModel(sign))).toEqual([]);
});

describe("a field that holds first one kind of bytes and then another", () => {
  const modelFor = (...bodies: (() => Uint8Array)[]) =>
    signerModel((self, step) => {
      const body = bodies[step - 1];
      if (body === undefined) self.results = [Uint8Array.of(ignoresOffset(self.scratch))];
      else self.scratch = body();
    });
  const other = () => Uint8Array.of(8);

  test("gets no warning if only whole bytes are read from their start", async () => {
    expect(await warningsOf(modelFor(view, other))).toEqual([]);
  });

  test.each([other, whole])("gets one if a view is read after %o bytes", async (first) => {
    expect(await warningsOf(modelFor(first, view))).toEqual([expect.stringContaining("[byte-offset: ")]);
  });
});

test("a view keeps its alignment", async () => {
  const readWord: Reader = (body) => new Uint32Array(body.buffer, body.byteOffset, 1)[0] ?? 0;
  const wordAt = (start: number) =>
    framesModel("a node", readWord, () => new Uint8Array(12).subarray(start, start + 4));
  expect(await warningsOf(wordAt(4))).toEqual([]);
  expect(await warningsOf(wordAt(3))).toEqual([expect.stringContaining("[byte-offset: reader: frame]")]);
});

test("a handler that depends on shared memory within its message gets a warning", async () => {
  const writer = writerOf(() => {
    const whole = Uint8Array.of(9, 7);
    return { whole, body: whole.subarray(1) };
  });
  const reader = defineNode<{ read: number | undefined }, Frame>({
    name: "reader",
    initial: () => ({ read: 0 }),
    on: {
      frame(self, { whole, body }) {
        self.read = whole?.fill(1) && body[0];
      },
    },
  });
  const system = actorSystem({ nodes: { writer: [writer], reader: [reader] }, network });
  expect(await warningsOf(modelOf(system, anything))).toEqual([
    expect.stringMatching(/sends views of the same memory in frame.body and frame.whole.*shared-object/),
  ]);
});

test("an action of a transition system that ignores an offset gets a warning", async () => {
  const system = transitionSystem({
    initial: { body: Uint8Array.of(1) as Uint8Array, read: 0 },
    actions: [
      { name: "write", reads: [], next: () => ({ body: view() }) },
      { name: "parse", reads: ["body"], next: ({ body }) => ({ read: ignoresOffset(body) }) },
    ],
  });
  expect(await warningsOf(modelOf(system, anything))).toEqual([expect.stringContaining("[byte-offset: ")]);
});

describe("bytes of another realm", () => {
  const Foreign: Uint8ArrayConstructor = runInNewContext("Uint8Array");

  test("equal those of this one", () => {
    expect(Foreign.of(1)).not.toBeInstanceOf(Uint8Array);
    expect(sameValue(Foreign.of(1), Uint8Array.of(1))).toBe(true);
    expect(sameValue(Foreign.of(1), Buffer.of(1))).toBe(false);
    expect(canonicalText(Foreign.of(1))).toBe("bytes<01>");
  });

  test.each(["new (class extends Uint8Array {})(1)", "new Int8Array(1)", "new ArrayBuffer(1)"])(
    "do not include %s",
    (code) => {
      expect(() => canonicalText(runInNewContext(code))).toThrow(
        expect.objectContaining({ code: "SYN012", hint: expect.stringContaining("Use a Uint8Array or a Buffer") }),
      );
    },
  );

  const writer = defineNode<{ last: Uint8Array }, Frame>({
    name: "writer",
    initial: () => ({ last: Foreign.of(0) }),
    actions: {
      write: {
        enabled: ({ last }) => last[0] === 0,
        run(self, { choose, send }) {
          self.last = choose([Foreign.of(1), Foreign.of(2)]);
          send("reader 0", { type: "frame", body: self.last });
        },
      },
    },
    on: {},
  });
  const reader = defineObjectNode({
    name: "reader",
    create: (_: ObjectContext<Frame>) => ({ body: Foreign.of(0), isLoaded: false }),
    view: ({ body, isLoaded }) => ({ body, isLoaded }),
    save: ({ body }) => body,
    load: (saved) => ({ body: Foreign.from(saved), isLoaded: true }),
    on: {
      frame(self, { body }) {
        self.body = Foreign.from(body);
      },
    },
  });
  const system = () => actorSystem({ nodes: { writer: [writer], reader: [reader] }, network, faults: { restart: 1 } });
  const neverLoadsTwo = always<ReturnType<ReturnType<typeof system>["state"]>>("never-loads-two", ({ nodes }) =>
    nodes.reader.some(({ body, isLoaded }) => isLoaded && body[0] === 2) ? violation("it has") : undefined,
  );

  test.each(Object.entries(ENGINES))("are states, messages, choices, views and saved data with %s", async (_, run) => {
    expect(await run(modelOf(system(), anything))).toMatchObject({ warnings: [] });
  });

  test("are in a trace that can be shrunk", async () => {
    const { failures } = await simulate(modelOf(system(), neverLoadsTwo), { runs: 500, seed: 1 });
    const shrunk = await shrink(modelOf(system(), neverLoadsTwo), failures[0]?.counterexample as Failure);
    expect(shrunk?.steps[0]?.event.chose).toEqual([Uint8Array.of(2)]);
  });
});
