// Exporting traces to other tools. Each format is parsed by a strict reader, which for Mermaid is Mermaid itself.

import { actorSystem, bag, type Checkable, defineNode, set, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { primaryBackup } from "../../../models/primary-backup/index.ts";
import { registerPaxos } from "../../../models/register-paxos/index.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { twoPhaseCommit } from "../../../models/two-phase-commit/index.ts";
import { toItf } from "../../../src/report/trace/itf.ts";
import { toMermaid } from "../../../src/report/trace/mermaid.ts";
import { toShiviz } from "../../../src/report/trace/shiviz.ts";
import { hostile } from "../../fixtures/hostile.ts";
import { readItf } from "../../modelling/trace/itf-reader.ts";
import { drawn } from "../../modelling/trace/mermaid-reader.ts";
import { readShiviz } from "../../modelling/trace/shiviz-reader.ts";
import { walk } from "../../modelling/trace/walk.ts";
import { replay } from "../../support/steps.ts";

const clock = defineNode<{ ticks: number }, { type: "none" }>({
  name: "clock",
  initial: () => ({ ticks: 0 }),
  on: {},
  timers: {
    tick: {
      run(self) {
        self.ticks += 1;
      },
    },
  },
});

const models: readonly (readonly [name: string, model: Pick<Checkable, "system">])[] = [
  ["a clock", { system: actorSystem({ nodes: { clock: [clock] }, network: bag({ noop: "leave" }) }) }],
  ["basic Paxos with faults", basicPaxos({ restarts: 2, losses: 2, duplications: 2 })],
  ["Multi-Paxos with faults", replicatedLog({ restarts: 1, losses: 1, duplications: 1 })],
  ["primary-backup", primaryBackup()],
  ["register Paxos", registerPaxos()],
  ["two-phase commit", twoPhaseCommit()],
];

const runs = models.flatMap(([name, { system }]) =>
  [1, 2, 3].map((seed) => ({ name, seed, components: system.components, run: walk(system, seed, 80) })),
);

const itfText = (components: (typeof runs)[number]["components"], run: (typeof runs)[number]["run"]) =>
  JSON.stringify(toItf({ model: "m", description: "d", components, ...run }));

test("the sample runs cover every kind of event", () => {
  const kinds = new Set(runs.flatMap(({ run }) => run.steps.map(({ event }) => event.kind)));
  expect([...kinds].sort()).toEqual(["act", "action", "deliver", "duplicate", "lose", "restart", "timeout"]);
});

test.each(runs)("$name, run $seed, exports as a diagram with one arrow per message", async ({ run: { steps } }) => {
  const { signals } = await drawn(toMermaid({ steps, ending: undefined }));
  const last = signals.slice(-steps.length);
  const kinds: Record<string, string> = {
    deliver: "arrow",
    lose: "lost",
    duplicate: "dotted",
    timeout: "note",
    act: "note",
    restart: "note",
    destroy: "note",
    action: "note",
  };
  const shownSteps = last.filter(({ text }) => !text.endsWith("omitted"));
  expect(shownSteps.map(({ kind }) => kind)).toEqual(
    steps.slice(-shownSteps.length).map(({ event }) => kinds[event.kind]),
  );
  expect(signals.filter(({ kind }) => kind !== "note").length).toBeLessThanOrEqual(60);
});

test.each(runs)("$name, run $seed, exports as a log in causal order", ({ components, run }) => {
  const events = readShiviz(toShiviz({ components, ...run }));
  const initial = events.filter(({ text }) => text === "initial state").length;
  expect(events.length - initial).toBe(run.steps.length);
});

test.each(runs)("$name, run $seed, exports as an ITF trace with one more state than steps", ({ components, run }) => {
  const { states, vars } = readItf(itfText(components, run));
  expect(states.length).toBe(run.steps.length + 1);
  expect(vars).toEqual([...components.map(({ name }) => name), "mbt::actionTaken", "mbt::nondetPicks"]);
});

const names = hostile.parameters.name.accepts.split(", ");

test.each(names)("every format treats %s as plain text wherever it occurs", async (name) => {
  const { system } = hostile({ name: name as "long", ends: "badly" });
  const run = walk(system, 1, 1);
  const event = run.steps[0]?.event;
  if (event?.kind !== "action") throw new Error("the model has one action");
  const text = toMermaid({ steps: run.steps, ending: event.action });
  const { participants, signals } = await drawn(text);
  expect(participants).toEqual(["system"]);
  expect(signals.map(({ kind }) => kind)).toEqual(["note", "note"]);
  expect(text).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}<>`"]|(?!\n)\p{Cc}/u);
  expect(readShiviz(toShiviz({ components: system.components, ...run }))).toHaveLength(2);
  const { states } = readItf(itfText(system.components, run));
  expect(states[1]?.get("mbt::actionTaken")).toEqual({ kind: "string", text: event.action });
});

test("Mermaid decodes escaped text correctly", async () => {
  const text = `a<b> & "c"; #35; %% end`;
  const { signals } = await drawn(toMermaid({ steps: [], ending: text }));
  expect(signals).toEqual([{ kind: "note", text }]);
});

test("nodes with hostile names get their own lanes", async () => {
  const node = (name: string) =>
    defineNode<{ n: number }, { type: "go" }>({
      name,
      initial: () => ({ n: 0 }),
      on: {},
      actions: {
        go: {
          run(self) {
            self.n = 1;
          },
        },
      },
    });
  const system = actorSystem({
    nodes: { "a; end": [node("x")], "a  end": [node("x")], '<"\u202e': [node("y")] },
    network: bag({ noop: "leave" }),
  });
  const run = walk(system, 1, 3);
  const { participants } = await drawn(toMermaid({ steps: run.steps, ending: undefined }));
  expect(participants.toSorted()).toEqual(['<"\\u{202e} 0', "a  end 0", "a; end 0"].toSorted());
  expect(new Set(readShiviz(toShiviz({ components: system.components, ...run })).map(({ host }) => host)).size).toBe(3);
});

test("draws the last 60 arrows of a long run and counts the earlier steps", async () => {
  const { system } = registerPaxos();
  const { steps } = walk(system, 1, 5);
  const message = steps.find(({ event }) => event.kind === "deliver");
  if (message === undefined) throw new Error("nothing was delivered");
  const { signals } = await drawn(toMermaid({ steps: Array.from({ length: 75 }, () => message), ending: "the end" }));
  expect(signals.filter(({ kind }) => kind === "arrow")).toHaveLength(60);
  expect(signals[0]).toEqual({ kind: "note", text: "steps 1 to 15 are omitted" });
  expect(signals[1]?.text).toMatch(/^16 /);
  expect(signals.at(-1)).toEqual({ kind: "note", text: "the end" });
});

test("keeps a diagram within 50,000 characters, however long its notes are", async () => {
  const { system } = hostile({ name: "wide", ends: "badly" });
  const [step] = walk(system, 1, 1).steps;
  const steps = Array.from({ length: 5000 }, () => step as NonNullable<typeof step>);
  const text = toMermaid({ steps, ending: "the end" });
  expect(text.length).toBeGreaterThan(40_000);
  const { signals } = await drawn(text);
  expect(signals[0]?.text).toBe(`steps 1 to ${5000 - (signals.length - 2)} are omitted`);
});

test("nodes share a lane when there are too many", async () => {
  const steps = Array.from({ length: 40 }, (_, index) => ({
    event: { kind: "act", node: `node ${index}`, action: "go" } as const,
  }));
  const { participants } = await drawn(toMermaid({ steps, ending: undefined }));
  expect(participants).toHaveLength(30);
  expect(participants.at(-1)).toBe("others");
});

type Note = { readonly type: "note" };
const sender = defineNode<{ sent: number }, Note>({
  name: "sender",
  initial: () => ({ sent: 0 }),
  on: {},
  actions: {
    tell: {
      run(self, { send }) {
        self.sent += 1;
        send("receiver 0", { type: "note" });
      },
    },
  },
});
const receiver = defineNode<{ heard: number }, Note>({
  name: "receiver",
  initial: () => ({ heard: 0 }),
  on: {
    note(self) {
      self.heard += 1;
    },
  },
});
const tell = { event: { kind: "act", node: "sender 0", action: "tell" }, choice: 0 } as const;
const hear = {
  event: { kind: "deliver", node: "receiver 0", from: "sender 0", message: { type: "note" } },
  choice: 0,
} as const;

function receivedClocks(network: ReturnType<typeof bag>, steps: readonly (typeof tell | typeof hear)[]) {
  const system = actorSystem({ nodes: { sender: [sender], receiver: [receiver] }, network });
  const events = readShiviz(toShiviz({ components: system.components, ...replay(system, 0, steps) }));
  return events
    .filter(({ host, text }) => host === "receiver_0" && text !== "initial state")
    .map(({ clock }) => clock.sender_0);
}

test("a delivery is ordered after the step that sent its message, not after a later one", () => {
  expect(receivedClocks(bag({ noop: "leave" }), [tell, tell, tell, hear, hear, hear])).toEqual([2, 3, 4]);
  expect(receivedClocks(set(), [tell, tell, hear, hear])).toEqual([2, 2]);
});

test("uses the ITF encodings for numbers, missing values, maps and sets", () => {
  const value = {
    whole: -3,
    zero: -0,
    big: 2n ** 70n,
    part: 0.5,
    none: null,
    missing: undefined,
    flag: true,
    list: [1, "a"],
    map: new Map([[{ a: 1 }, new Set([2])]]),
    "": "",
  };
  const system = transitionSystem<Record<string, unknown>>({
    initial: { "#meta": value, "_#meta": { "#bigint": "1" } },
    actions: [],
  });
  const { states, vars } = readItf(itfText(system.components, replay(system, 0, [])));
  expect(vars.slice(0, 2)).toEqual(["_#meta", "_#meta_2"]);
  const integer = (text: string) => ({ kind: "integer", text });
  const string = (text: string) => ({ kind: "string", text });
  expect(states[0]?.get("_#meta")).toEqual({
    kind: "record",
    fields: new Map<string, unknown>([
      ["whole", integer("-3")],
      ["zero", integer("0")],
      ["big", integer(String(2n ** 70n))],
      ["part", { kind: "unserializable", text: "0.5" }],
      ["none", { kind: "tuple", items: [] }],
      ["flag", { kind: "boolean", text: "true" }],
      ["list", { kind: "list", items: [integer("1"), string("a")] }],
      [
        "map",
        {
          kind: "map",
          entries: [
            [
              { kind: "record", fields: new Map([["a", integer("1")]]) },
              { kind: "set", items: [integer("2")] },
            ],
          ],
        },
      ],
      ["", string("")],
    ]),
  });
  expect(states[0]?.get("_#meta_2")).toEqual({ kind: "map", entries: [[string("#bigint"), string("1")]] });
});

test("the readers reject invalid input", async () => {
  const state = { "#meta": { index: 0 }, x: 1 };
  expect(() => readItf(JSON.stringify({ "#meta": { format: "ITF" }, vars: ["x"], states: [state] }))).toThrow("object");
  expect(() => readShiviz('\n\na\nh {"h":2}\n')).toThrow("from 1");
  expect(() => readShiviz('a\nh {"h":1}\n')).toThrow("the parser and the delimiter");
  expect(() => readShiviz('\n\na\nh {"h":1,"g":1}\n')).toThrow("g has not done 1 events");
  expect(() => readShiviz('\n\na\nh {"h":1}\nb\ng {"g":1,"h":1}\nc\nh {"h":2,"g":1}\nd\nf {"f":1,"h":2}\n')).toThrow(
    "all that was known",
  );
  await expect(drawn("sequenceDiagram\n  p0->>p1: a; b\n  end")).rejects.toThrow();
});
