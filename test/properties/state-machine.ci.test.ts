// Each rule of the history of `replicatedStateMachine`, on a script of facts. A step is a node and what it records.
import { actorSystem, check, defineNode, fifo } from "synod";
import {
  type Fact as LogFact,
  replicatedStateMachine,
  requestList,
  type StateMachineOptions,
  type StorageFact,
} from "synod/properties";
import { describe, expect, test } from "vitest";

type Fact = LogFact | StorageFact;

type Step = readonly [node: number, ...facts: Fact[]];

/** Returns a model in which nodes pass a token, and so take the steps in their order. */
function playing(script: readonly Step[], options: StateMachineOptions = {}) {
  type Token = { readonly type: "turn"; readonly at: number };
  const handOver = (at: number, send: (to: `node ${number}`, message: Token) => void) => {
    if (at < script.length) send(`node ${script[at]?.[0] ?? 0}`, { type: "turn", at });
  };
  const node = defineNode<object, Token, Fact>({
    name: "node",
    initial: () => ({}),
    start: (_, { index, send }) => index === 0 && handOver(0, send),
    on: {
      turn(_, { at }, { record, send }) {
        for (const fact of script[at]?.slice(1) ?? []) record(fact as Fact);
        handOver(at + 1, send);
      },
    },
  });
  const { observers, properties } = replicatedStateMachine(options);
  const system = actorSystem({ nodes: { node: [node, node, node] }, network: fifo(), observers });
  return { name: "script", parameters: {}, system, properties };
}

/** Returns the first violation, or else the witnesses that were not reached. */
async function outcomeOf(script: readonly Step[], options?: StateMachineOptions): Promise<string> {
  const { properties, witnesses } = await check(playing(script, options));
  const violations = properties.flatMap(({ name, counterexample }) =>
    counterexample ? [`${name}: ${counterexample.evidence.message}`] : [],
  );
  const missing = witnesses.filter(({ reached }) => !reached).map(({ name }) => name);
  return violations.join("\n") || (missing.length === 0 ? "held" : `lacks ${missing.join(", ")}`);
}

const submitted = (id: string, command?: unknown): Fact => ({ type: "submitted", id, command });
const decided = (slot: number, id: string | string[] | null): Fact => ({ type: "decided", slot, id });
const executed = (slot: number, state: string, more = {}): Fact => ({
  type: "executed",
  slot,
  state: [...state],
  ...more,
});
const answered = (id: string, reply: string): Fact => ({ type: "answered", id, reply: [...reply] });
const snapshotted = (next: number, state: string): Fact => ({ type: "snapshotted", next, state: [...state] });
const restored = (next: number, state: string): Fact => ({ type: "restored", next, state: [...state] });
const discarded = (before: number): Fact => ({ type: "discarded", before });
const read = (id: string, command?: unknown): Fact => ({ type: "submitted", id, readOnly: true, command });
const stored = (slot: number, id: string | null): Fact => ({ type: "stored", slot, id });
const truncated = (from: number): Fact => ({ type: "truncated", from });

const SUBMITTED: Step = [0, submitted("a"), submitted("b")];
const DECIDED: Step[] = [SUBMITTED, [0, decided(0, "a"), decided(1, "b")]];
const EXECUTED: Step[] = [...DECIDED, [1, executed(0, "a")], [1, executed(1, "ab")]];
const COMPLETE: Step[] = [...EXECUTED, [0, answered("b", "ab")], [1, snapshotted(2, "ab"), discarded(2)]];

/** Node 1 has executed a, refused b, and executed b when it was sent again. */
const REFUSED: Step[] = [...DECIDED, [1, executed(0, "a"), executed(1, "a", { refused: ["b"] })]];
const RETRIED: Step[] = [...REFUSED, [1, decided(2, "b"), executed(2, "ab")], [0, answered("b", "ab")]];
/** Nodes 0 and 1 have both entries. */
const STORED: Step[] = [[0, stored(0, "a"), stored(1, "b")], [1, stored(0, "a"), stored(1, "b")], ...COMPLETE];

const READS = { reads: true };
const LATE_READS = { reads: true, lateDecisions: true };
const REFUSALS = { refusals: true };
const QUORUM = { quorum: 2 };

describe("a violation names its guarantee", () => {
  test.each<[string, Step[], StateMachineOptions?]>([
    [
      "agreement: node 2 decided request b in slot 0, which already holds request a (see step 2)",
      [...DECIDED, [2, decided(0, "b")]],
    ],
    ["agreement: node 0 decided a no-op in slot 0, which already holds request a", [...DECIDED, [0, decided(0, null)]]],
    [
      "agreement: node 1 decided the batch b, a in slot 0, which already holds the batch a, b",
      [SUBMITTED, [0, decided(0, ["a", "b"])], [1, decided(0, ["b", "a"])]],
    ],
    ["agreement: node 1 executed request b in slot 0", [...DECIDED, [1, executed(0, "a", { id: "b" })]]],
    [
      "integrity: request c was decided in slot 0, but no client has submitted it",
      [SUBMITTED, [0, decided(0, ["a", "c"])]],
    ],
    ["in-order-execution: node 1 executed slot 1, but its next slot was 0", [...DECIDED, [1, executed(1, "b")]]],
    [
      "in-order-execution: node 1 executed slot 1, but its next slot was 0",
      [...DECIDED, [1, executed(1, "ab", { first: 1 })]],
    ],
    [
      "in-order-execution: node 1 executed slot 0, which is not decided; if a node records `decided` in a later step",
      [SUBMITTED, [1, executed(0, "a")]],
    ],
    [
      'exactly-once: request a was executed in slots 0 and 2, so node 1 has ["a", "b", "a"] instead of ["a", "b"] (see step 3)',
      [...EXECUTED, [1, decided(2, "a"), executed(2, "aba")]],
    ],
    ["exactly-once: request b was not executed in slot 1", [...DECIDED, [1, executed(0, "a"), executed(1, "a")]]],
    ['exactly-once: after slot 0, node 1 has ["x"] instead of ["a"]', [...DECIDED, [1, executed(0, "x")]]],
    [
      'exactly-once: node 0 got the reply ["a", "b"] to request a, whose execution in slot 0 returns ["a"] (see step 3)',
      [...EXECUTED, [0, answered("a", "ab")]],
    ],
    [
      "exactly-once: node 0 got a reply to request b, which cannot have been executed: slot 0 is not decided",
      [SUBMITTED, [0, decided(1, "b"), answered("b", "b")]],
    ],
    [
      "exactly-once: request a was not executed",
      [SUBMITTED, [1, executed(0, "")], [0, decided(0, "a")]],
      { lateDecisions: true },
    ],
    ["gc-safety: node 1 snapshotted a wrong state for the slots before 2", [...EXECUTED, [1, snapshotted(2, "a")]]],
    ["gc-safety: node 2 restored a wrong state for the slots before 1", [...EXECUTED, [2, restored(1, "ab")]]],
    [
      "gc-safety: node 1 snapshotted a state that covers slot 2, which is not decided",
      [...EXECUTED, [1, snapshotted(3, "ab")]],
    ],
    [
      "gc-safety: node 1 has discarded slot 1, which its own snapshot does not cover",
      [...EXECUTED, [1, snapshotted(1, "a"), discarded(2)]],
    ],
    [
      "gc-safety: node 2 has discarded slot 1, but has no snapshot; a node must keep its votes",
      [...COMPLETE, [2, discarded(2)]],
    ],
    [
      "gc-safety: node 2 has discarded slot 0, which no snapshot covers",
      [...EXECUTED, [2, discarded(1)]],
      { snapshots: "any" },
    ],
    [
      "gc-safety: node 2 has discarded slot 1, which no snapshot covers",
      [...COMPLETE, [1, { type: "replaced" }], [2, discarded(2)]],
      { snapshots: "any" },
    ],
    [
      "gc-safety: node 1 has discarded slot 1, which the snapshots of no majority have covered",
      COMPLETE,
      { snapshots: "majority", replicas: 2 },
    ],
    [
      "gc-safety: node 1 has discarded slot 1, but has no snapshot (see step 6); a node",
      [...COMPLETE, [1, restored(0, "")]],
    ],
    [
      "gc-safety: node 1 has discarded slot 1, which no snapshot covers (see step 6)",
      [...COMPLETE, [1, restored(0, "")]],
      { snapshots: "any" },
    ],
    [
      "in-order-execution: node 1 executed slot 0, which is not decided",
      [SUBMITTED, [1, executed(0, "a", { id: "a" })]],
    ],
    [
      "in-order-execution: after slot 0, node 1 has",
      [...DECIDED, [1, executed(0, "z")]],
      { without: ["exactly-once"] },
    ],
    [
      "in-order-execution: node 1 restored a state that covers slot 2",
      [...DECIDED, [1, restored(5, "z")]],
      { without: ["gc-safety"] },
    ],
    [
      "exactly-once: node 0 got a reply to request z, which no client has submitted",
      [...EXECUTED, [0, answered("z", "z")]],
      { lateDecisions: true },
    ],
    [
      "integrity: request z was decided",
      [
        [0, submitted("a", { by: 1 })],
        [0, decided(0, "z"), executed(0, "z")],
      ],
      { program: { initial: 0, apply: () => undefined as never } },
    ],
    ["exactly-once: node 1 snapshotted a wrong state", [...COMPLETE, [1, decided(2, "a"), snapshotted(3, "aba")]]],
    ["gc-safety: node 1 has discarded slot 1", [...COMPLETE, [1, discarded(1), restored(1, "a")]]],
    [
      "gc-safety: node 1 has discarded slot 1, which its own snapshot does not cover (see step 6)",
      [...COMPLETE, [1, restored(1, "a")]],
    ],
    [
      "exactly-once-at-the-end: no step is enabled: node 0 got a reply to request c, which cannot have been executed",
      [...COMPLETE, [0, submitted("c"), answered("c", "abc")]],
      { lateDecisions: true },
    ],
    [
      "agreement: node 1 executed request b in slot 3, which already holds request a",
      [
        ...COMPLETE,
        [1, executed(3, "ab", { first: 2 })],
        [1, restored(3, "ab"), executed(3, "ab", { id: "b" })],
        [0, decided(3, "a")],
      ],
      { lateDecisions: true },
    ],
    [
      "agreement: node 2 executed request b in slot 0, which already holds request a",
      [SUBMITTED, [1, executed(0, "a", { id: "a" })], [2, executed(0, "a", { id: "b" })]],
      { lateDecisions: true },
    ],
    [
      'exactly-once: after slot 0, node 2 has ["b"], but node 1 had ["a"] (see step 2)',
      [SUBMITTED, [1, executed(0, "a")], [2, executed(0, "b")]],
      { lateDecisions: true },
    ],
    [
      'exactly-once: after slot 0, node 1 has ["a", "a"] instead of ["a"]',
      [...DECIDED, [1, executed(0, "a")], [1, executed(0, "aa")]],
      { without: ["in-order-execution"] },
    ],
    [
      'exactly-once: after slot 0, node 1 has ["b"] instead of ["a"]',
      [...DECIDED, [1, executed(0, "b", { id: "b" })]],
      { without: ["agreement"] },
    ],
    [
      "exactly-once: node 2 restored a wrong state",
      [...EXECUTED, [2, restored(1, "b")]],
      { without: ["in-order-execution", "gc-safety"] },
    ],
    [
      'exactly-once: node 0 made a stale read: r returned ["a"] instead of ["a", "b"], and misses the write b in slot 1, which a client had already seen (see step 5)',
      [...COMPLETE, [0, read("r")], [0, answered("r", "a")]],
      READS,
    ],
    [
      'exactly-once: node 2 made a stale read: s returned [] instead of ["a"]',
      [...EXECUTED, [0, read("r"), answered("r", "a")], [2, read("s"), answered("s", "")]],
      READS,
    ],
    [
      "exactly-once: node 0 made a stale read: r returned []",
      [...EXECUTED, [0, read("r"), answered("r", "")], [1, answered("a", "a")], [0, read("r"), answered("r", "")]],
      READS,
    ],
    [
      'exactly-once: node 0 made a wrong read: r returned ["b"]',
      [...EXECUTED, [0, read("r"), answered("r", "b")]],
      READS,
    ],
    [
      "exactly-once: node 0 made a stale read: r returned []",
      [
        [0, submitted("a"), answered("a", "a")],
        [0, read("r"), answered("r", "")],
        [1, decided(0, "a")],
      ],
      LATE_READS,
    ],
    [
      'exactly-once: node 0 made a wrong read: r returned ["a"]',
      [
        [0, submitted("b"), read("r"), answered("r", "a")],
        [0, submitted("a"), decided(0, "a")],
      ],
      LATE_READS,
    ],
    [
      "agreement: node 2 executed request b in slot 1, where it has already been refused (see step 3)",
      [...REFUSED, [2, executed(0, "a"), executed(1, "a")]],
      { ...REFUSALS, without: ["exactly-once"] },
    ],
    [
      "agreement: node 1 refused request a in slot 0, where it has already been executed",
      [...DECIDED, [1, executed(0, "a")], [1, restored(0, ""), executed(0, "a", { refused: ["a"] })]],
      REFUSALS,
    ],
    [
      "agreement: node 1 refused request b in slot 0, which holds request a",
      [...DECIDED, [1, executed(0, "a", { refused: ["b"] })]],
      REFUSALS,
    ],
    [
      "exactly-once: node 0 got a reply to request b, which was refused in slot 1",
      [...REFUSED, [0, answered("b", "ab")]],
      REFUSALS,
    ],
    [
      "exactly-once: node 0 got a reply to request a, which cannot have been executed: slot 0 is not executed",
      [...DECIDED, [0, answered("a", "a")]],
      REFUSALS,
    ],
    [
      "gc-safety: node 0 has dropped request b, which is decided in slot 1, so it is kept only by node 1, and `quorum` assumes 2 `stored` copies (see step 4)",
      [...STORED, [0, truncated(1)]],
      QUORUM,
    ],
    [
      "gc-safety: node 0 has dropped request a",
      [...STORED, [0, snapshotted(2, "ab"), truncated(0)], [0, restored(0, "")]],
      QUORUM,
    ],
    ["agreement: node 0 has dropped request a", [...STORED, [0, discarded(1)]], { ...QUORUM, without: ["gc-safety"] }],
    [
      'exactly-once: node 2 made a stale read: q returned ["a"]',
      [
        SUBMITTED,
        [0, read("r"), answered("r", "a"), read("r"), answered("r", "ab")],
        [2, read("q"), answered("q", "a")],
        ...DECIDED,
      ],
      LATE_READS,
    ],
    [
      "agreement: node 0 has dropped request a",
      [...STORED.slice(0, -1), [0, discarded(1)]],
      { ...QUORUM, snapshots: "any", without: ["gc-safety"] },
    ],
    ["gc-safety: node 0 has dropped request a", [...STORED, [0, stored(0, "b")]], QUORUM],
    ["agreement: node 0 has dropped request b", [...STORED, [0, truncated(1)]], { ...QUORUM, without: ["gc-safety"] }],
    [
      "agreement: a no-op is decided in slot 2, but it is kept only by node 0, and `quorum` assumes 2 `stored` copies",
      [...STORED, [0, stored(2, null)], [2, stored(2, null), truncated(2)], [0, decided(2, null)]],
      QUORUM,
    ],
  ])("%s", async (message, script, options) => {
    const outcome = await outcomeOf(script, options).catch(String);
    expect(outcome.slice(0, message.length)).toBe(message);
    expect(outcome).not.toContain("\n");
  });

  test.each<[string, Step[]]>([
    ['if it has restarted, it must record({ type: "restored", next: 0, state })', [...EXECUTED, [1, executed(0, "a")]]],
    [
      "if it got its state from another node, it must record",
      [...EXECUTED, [1, snapshotted(1, "a")], [2, executed(1, "ab")]],
    ],
    [
      "a no-op or a duplicate must be recorded as executed too",
      [SUBMITTED, [0, decided(0, null), decided(1, "a"), executed(1, "a")]],
    ],
    ["if slots begin with 1, pass firstSlot: 1", [SUBMITTED, [0, decided(1, "a"), executed(1, "a")]]],
  ])("and hints: %s", async (hint, script) => {
    expect(await outcomeOf(script)).toContain(hint);
  });

  test("even if another one has been violated before", async () => {
    const model = playing([...DECIDED, [2, decided(0, "b")], [2, discarded(1)]]);
    expect((await check(model, { until: ["gc-safety"] })).properties.at(-1)?.status).toBe("violated");
  });
});

describe("the guarantees hold with", () => {
  test.each<[string, Step[], StateMachineOptions?]>([
    ["a complete run", COMPLETE],
    [
      "a read that falls back to the log",
      [...COMPLETE, [1, read("r"), decided(2, "r"), executed(2, "ab"), answered("r", "ab")]],
      READS,
    ],
    [
      "entries that are left to the snapshots of others, without gc-safety",
      [...STORED, [0, discarded(1)]],
      { ...QUORUM, snapshots: "any", without: ["gc-safety"] },
    ],
    ["an older snapshot after a newer one", [...COMPLETE, [1, snapshotted(1, "a")]]],
    [
      "a reply before its decision",
      [...COMPLETE, [1, submitted("c"), executed(2, "abc"), answered("c", "abc")], [0, decided(2, "c")]],
      { lateDecisions: true },
    ],
    [
      "slots that are executed in another order, without in-order-execution",
      [...COMPLETE, [2, executed(1, "b")], [2, executed(0, "ba")]],
      { without: ["in-order-execution"] },
    ],
    [
      "a read that misses a write which was answered while it was open",
      [...EXECUTED, [2, read("r")], ...COMPLETE.slice(-2), [2, read("r"), answered("r", "")]],
      READS,
    ],
    [
      "a read that sees a write before its decision is recorded",
      [...COMPLETE, [0, submitted("c"), read("r"), answered("r", "abc")], [1, decided(2, "c")]],
      LATE_READS,
    ],
    [
      "a request that is refused, and executed when it is sent again",
      [...RETRIED, [2, executed(1, "a", { first: 0, refused: ["b"] }), snapshotted(2, "a"), discarded(2)]],
      REFUSALS,
    ],
    [
      "a duplicate that only one replica lists as refused",
      [...COMPLETE, [1, decided(2, "a"), executed(2, "ab", { refused: ["a"] })], [2, executed(2, "ab", { first: 0 })]],
      REFUSALS,
    ],
    [
      "an entry that a quorum keeps without the node that drops it",
      [...STORED, [2, stored(1, "b")], [2, truncated(0)]],
      QUORUM,
    ],
    ["an entry that is written again in the same step", [...STORED, [0, truncated(1), stored(1, "b")]], QUORUM],
    ["entries that a snapshot takes the place of", [...STORED, [0, truncated(0), restored(2, "ab")]], QUORUM],
    ["entries on a disk that is replaced", [...STORED, [0, { type: "replaced" }, truncated(0)]], QUORUM],
    [
      "a no-op that no replica executes, with refusals",
      [SUBMITTED, [1, decided(0, null), decided(1, "a"), executed(1, "a"), answered("a", "a")]],
      { ...REFUSALS, without: ["in-order-execution", "gc-safety"] },
    ],
    ["a repeated submission and decision", [...COMPLETE, SUBMITTED, [2, decided(0, "a")]]],
    [
      "a no-op and a duplicate",
      [...COMPLETE, [1, decided(2, null), decided(3, "a"), executed(2, "ab"), executed(3, "ab")]],
    ],
    ["a batch", [...COMPLETE, [1, submitted("c"), submitted("d"), decided(2, ["d", "a", "c"]), executed(2, "abdc")]]],
    ["several slots that are executed at once", [...COMPLETE, [2, executed(1, "ab", { first: 0 })]]],
    [
      "the facts of a step in any order",
      [
        ...COMPLETE,
        [2, discarded(2), restored(2, "ab"), executed(2, "abc", { id: "c" }), decided(2, "c"), submitted("c")],
      ],
    ],
    [
      "a disk that is replaced after a majority had snapshots",
      [...EXECUTED, [2, snapshotted(2, "ab")], ...COMPLETE.slice(-2), [2, { type: "replaced" }], [0, discarded(2)]],
      { snapshots: "majority", replicas: 3 },
    ],
    ["a decision later in the same step", [...COMPLETE, [1, executed(2, "ab"), decided(2, null)]]],
    [
      "a decision in a later step",
      [...COMPLETE, [1, executed(2, "ab")], [0, decided(2, null)]],
      { lateDecisions: true },
    ],
    ["a restart without a snapshot", [...COMPLETE, [2, executed(0, "a")], [2, restored(0, ""), executed(0, "a")]]],
    ["an installed snapshot", [...COMPLETE, [2, restored(1, "a"), discarded(1), executed(1, "ab")]]],
    [
      "a snapshot of an earlier state",
      [...EXECUTED, [1, snapshotted(1, "a"), decided(2, null), executed(2, "ab")], ...COMPLETE.slice(-2)],
    ],
    ["a replaced disk", [...COMPLETE, [1, { type: "replaced" }, executed(0, "a"), restored(1, "a")]]],
    [
      "an acceptor that relies on a learner",
      [...COMPLETE, [2, discarded(2)], [2, restored(0, "")]],
      { snapshots: "any" },
    ],
    [
      "a majority of snapshots",
      [...EXECUTED, [2, snapshotted(2, "ab")], ...COMPLETE.slice(-2)],
      { snapshots: "majority", replicas: 3 },
    ],
    ["the events of another observer", [...COMPLETE, [0, { type: "replayed" } as never, "plain" as never]]],
    [
      "slots from 1",
      [
        SUBMITTED,
        [
          0,
          decided(1, "a"),
          decided(2, "b"),
          executed(2, "ab", { first: 1 }),
          answered("a", "a"),
          snapshotted(2, "a"),
          discarded(2),
        ],
      ],
      { firstSlot: 1 },
    ],
    [
      "duplicates that are executed, without exactly-once",
      [...COMPLETE, [1, decided(2, "a"), executed(2, "aba"), snapshotted(3, "aba")]],
      { without: ["exactly-once"] },
    ],
    [
      "duplicates that are executed by a program that would throw if a request were skipped",
      [
        [
          0,
          submitted("a"),
          submitted("b"),
          decided(0, ["a", "b", "b"]),
          executed(0, "abb"),
          decided(1, null),
          executed(1, "abb"),
        ],
      ],
      {
        without: ["exactly-once", "gc-safety"],
        program: {
          initial: [],
          apply(state: readonly string[], command: string) {
            if (state.length === 0 && command !== "a") throw new Error("a must come first");
            return { state: [...state, command], reply: [...state, command] };
          },
        },
      },
    ],
    [
      "no clients",
      [[0, decided(0, "a"), decided(1, "b"), executed(1, "ab", { first: 0 })]],
      { without: ["integrity", "exactly-once", "gc-safety"] },
    ],
  ])("%s", async (_, script, options) => {
    expect(await outcomeOf(script, options)).toBe("held");
  });

  test("a read with a command, which must not change the state", async () => {
    const apply = (state: string[], command: string) =>
      command === "count" ? { state, reply: state.length } : requestList.apply(state, command);
    const outcome = (command: string, reply: number) =>
      outcomeOf([...COMPLETE, [0, read("r", command), { type: "answered", id: "r", reply }]], {
        program: { initial: [], apply },
        reads: true,
      });
    expect(await outcome("count", 2)).toBe("held");
    expect(await outcome("count", 1)).toContain("r returned 1 instead of 2");
    await expect(outcome("add", 2)).rejects.toThrow("its command changes the state");
  });

  test("a program that gets the commands", async () => {
    const program = { initial: 1, apply: (state: number, factor: number) => ({ state: state * factor, reply: state }) };
    const script = (reply: number): Step[] => [
      [0, submitted("a", 3), submitted("b", 5), decided(0, "a"), decided(1, "b")],
      [0, { type: "executed", first: 0, slot: 1, state: 15 }, { type: "answered", id: "b", reply }],
    ];
    expect(await outcomeOf(script(3), { program, without: ["gc-safety"] })).toBe("held");
    expect(await outcomeOf(script(15), { program })).toContain("exactly-once");
    const submittedLast: Step = [0, decided(0, "a"), { type: "executed", slot: 0, state: 7 }, submitted("a", 3)];
    expect(await outcomeOf([submittedLast], { program })).toContain("exactly-once");
  });
});

test.each<[string, Step[], StateMachineOptions?]>([
  [
    "a-slot-is-decided, a-request-is-decided, two-slots-are-executed, a-request-is-answered, a-slot-is-discarded",
    [SUBMITTED],
  ],
  [
    "a-request-is-decided, two-slots-are-executed",
    [[0, decided(0, null), executed(0, "")]],
    { without: ["exactly-once", "gc-safety"] },
  ],
  ["a-request-is-answered, a-slot-is-discarded", [...EXECUTED, [1, snapshotted(2, "ab"), discarded(0)]]],
  [
    "two-slots-are-executed, a-request-is-answered",
    [SUBMITTED, [1, decided(0, "b"), executed(0, "b"), executed(1, "ba")]],
    { lateDecisions: true, without: ["gc-safety"] },
  ],
  ["a-read-is-answered", [...COMPLETE, [0, read("r")]], READS],
])("no guarantee holds vacuously: %s", async (witnesses, script, options) => {
  expect(await outcomeOf(script, options)).toBe(`lacks ${witnesses}`);
});

test.each<[string, object, StateMachineOptions?]>([
  ["records decided without id", { type: "decided", slot: 0 }],
  ["records decided with the unknown field value", { type: "decided", slot: 0, value: "a" }],
  ["records decided with id 7, which must be a string", { type: "decided", slot: 0, id: 7 }],
  ['records decided with slot "0", which must be a whole number', { type: "decided", slot: "0", id: "a" }],
  ["records decided with slot 0, which must be a whole number from 1", decided(0, "a"), { firstSlot: 1 }],
  ["records decide, which is not a fact", { type: "decide", slot: 0, id: "a" }],
  ["records executed with `first` after `slot`", executed(0, "", { first: 1 })],
  ["records executed with one `id` for several slots", executed(1, "", { first: 0, id: ["a", "b"] })],
  ["records submitted with the id a, which another command has", submitted("a", "other")],
  ["records a read, which needs the option `reads`", read("r")],
  ["records submitted with the id a, which another command has", read("a"), READS],
  ["records a refusal, which needs the option `refusals`", executed(0, "", { refused: ["a"] })],
  ['records executed with refused "a", which must be an array', executed(0, "", { refused: "a" }), REFUSALS],
  ["records truncated with the unknown field after", { type: "truncated", after: 0 }, QUORUM],
  ["returns no state or no reply", answered("a", "a"), { program: { initial: 0, apply: () => 1 as never } }],
])("a malformed fact is an error: %s", async (message, fact, options) => {
  await expect(outcomeOf([SUBMITTED, [0, fact as Fact, decided(0, "a")]], options)).rejects.toThrow(message);
});

test.each<[string, unknown]>([
  ["has no option initial", { initial: 0, apply() {} }],
  ["takes one object of options", ["agreement"]],
  ["needs a program", { program: {} }],
  ["needs a `firstSlot`", { firstSlot: 2 }],
  ['needs "own", "any" or "majority"', { snapshots: "all" }],
  ["needs the number of `replicas`", { snapshots: "majority" }],
  ["needs true or false", { lateDecisions: "no" }],
  ["needs true or false as `reads`", { reads: 1 }],
  ["needs a number of nodes as `quorum`", { quorum: 0 }],
  ["cannot check `reads` without exactly-once", { reads: true, without: ["exactly-once"] }],
  ["needs gc-safety or agreement", { quorum: 2, without: ["agreement", "gc-safety"] }],
  ["needs an array of guarantees", { without: ["snapshots"] }],
  [
    "leaves out every guarantee",
    { without: ["agreement", "integrity", "in-order-execution", "exactly-once", "gc-safety"] },
  ],
])("wrong options are an error: %s", (message, options) => {
  expect(() => replicatedStateMachine(options as never)).toThrow(message);
});

test.each<[string, Step[], StateMachineOptions?]>([
  ["ignores `stored` and `truncated` without the option `quorum`", STORED],
  [
    "a reply is accepted before",
    [...COMPLETE, [0, submitted("c"), answered("c", "abc")], [0, decided(2, "c")]],
    { lateDecisions: true },
  ],
  [
    "a reply is accepted before",
    [
      ...COMPLETE,
      [1, submitted("c"), executed(2, "abc"), answered("c", "abc")],
      [1, restored(2, "ab")],
      [0, decided(2, "c")],
    ],
    { lateDecisions: true },
  ],
])("what may go unchecked gets a warning: %s", async (warning, script, options) => {
  const { verdict, warnings } = await check(playing(script, options));
  expect({ verdict, warnings }).toEqual({ verdict: "inconclusive", warnings: [expect.stringContaining(warning)] });
});

test("late decisions hold in a model whose runs never end", async () => {
  const node = defineNode<{ isUp: boolean }, never, Fact>({
    name: "node",
    initial: () => ({ isUp: true }),
    start(_, { record }) {
      for (const [, ...facts] of COMPLETE) for (const fact of facts) record(fact);
    },
    timers: { heartbeat: { run: (self) => void Object.assign(self, { isUp: !self.isUp }) } },
    on: {},
  });
  const { observers, properties } = replicatedStateMachine({ lateDecisions: true });
  const system = actorSystem({ nodes: { node: [node] }, network: fifo(), observers });
  expect(await check({ name: "endless", parameters: {}, system, properties })).toMatchObject({
    verdict: "held",
    warnings: [],
  });
});

test("a system without the observer is an error", async () => {
  const system = actorSystem({ nodes: {}, network: fifo() });
  await expect(check({ ...playing([]), system } as never)).rejects.toThrow("lacks the observers");
});

test("a trace shows the facts of the violated guarantee, and not the history", async () => {
  const { properties } = await check(playing([SUBMITTED, [0, submitted("c"), decided(0, "a")], [1, decided(0, "b")]]));
  expect(properties[0]?.counterexample?.steps.map(({ history }) => [history?.read, history?.observed])).toEqual([
    [[], []],
    [["records decided slot 0, id a"], []],
    [["records decided slot 0, id b"], []],
  ]);
});
