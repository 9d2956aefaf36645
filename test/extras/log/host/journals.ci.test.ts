// Trace validation of journals reports the line with a missing step, an unsent message or a different result.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Address, defineNode } from "synod";
import { expect, test } from "vitest";
import { digestOf, HostedNode } from "../../../../extras/log/host/hosted-node.ts";
import {
  followJournals,
  type HostedEvent,
  type HostedSystem,
  type JournalLine,
} from "../../../../extras/log/host/index.ts";
import { textOf } from "../../../../extras/log/host/journal.ts";
import { temporaryFolder } from "../../../support/folder.ts";

const folder = temporaryFolder("journals");

type Message = { readonly type: "add"; readonly amount: number } | { readonly type: "total"; readonly total: number };

/** Adds up the amounts that it receives and broadcasts the total. */
const adder = defineNode<{ total: number }, Message>({
  name: "adder",
  initial: () => ({ total: 0 }),
  durable: ["total"],
  on: {
    add(self, { amount }, { broadcast }) {
      self.total += amount;
      broadcast("adder", { type: "total", total: self.total });
    },
    total(self, { total }) {
      self.total = Math.max(self.total, total);
    },
  },
  timers: {
    halve: {
      enabled: ({ total }) => total > 1,
      run(self) {
        self.total = Math.floor(self.total / 2);
      },
    },
  },
});
const log: HostedSystem = { name: "adder", nodeOf: () => adder };
const [one, other]: [Address, Address] = ["adder 0", "adder 1"];

/** Returns the journals of two adders. The first receives a message from a client and notifies the second. */
function linesOfRun(): [JournalLine[], JournalLine[]] {
  const nodes = [one, other].map((self) => new HostedNode(adder, self, [one, other]));
  const lines: JournalLine[][] = [[], []];
  const happens = (at: number, event: HostedEvent, sentIn?: number) => {
    const node = nodes[at] as HostedNode;
    const sends = digestOf(node.take(event) ?? []);
    const first = event.kind === "start" && { nodes: [one, other] };
    const state = event.kind === "restart" && { state: node.state };
    lines[at]?.push({ n: node.count, event, ...(sentIn && { sentIn }), sends, ...first, ...state });
  };
  nodes.forEach((_, at) => happens(at, { kind: "start", node: at === 0 ? one : other }));
  for (const amount of [1, 2, 3]) {
    happens(0, { kind: "deliver", node: one, from: "client 77", message: { type: "add", amount } as Message });
    const { total } = (nodes[0] as HostedNode).state as { total: number };
    happens(1, { kind: "deliver", node: other, from: one, message: { type: "total", total } as Message }, amount + 1);
  }
  happens(1, { kind: "restart", node: other });
  happens(0, { kind: "timeout", node: one, timer: "halve" });
  return lines as [JournalLine[], JournalLine[]];
}

let files = 0;
function followed(journals: readonly (readonly JournalLine[])[], end = "") {
  const paths = journals.map((lines) => {
    const path = join(folder, `${++files}.ndjson`);
    writeFileSync(path, lines.map((line) => `${textOf(line)}\n`).join("") + end);
    return path;
  });
  return followJournals(log, paths);
}

test("accepts journals in any order and with a truncated last line", () => {
  const lines = linesOfRun();
  for (const journals of [lines, lines.toReversed()]) {
    const { model, run, ...result } = followed(journals, '{"sum":1');
    expect(result).toEqual({ verdict: "explained", explained: 10, about: 10 });
    // The two starts and the no-op restart are not steps of the model.
    expect(run.steps).toHaveLength(7);
  }
});

test("shows only the last steps, with the messages that were in flight before them", () => {
  const [[start, add], [other0]] = linesOfRun() as [JournalLine[], JournalLine[]];
  const totals = Array.from({ length: 400 }, (_, at): JournalLine => {
    const message = { type: "total", total: 9 + at } as Message;
    return { n: 3 + at, event: { kind: "deliver", node: one, from: "client 5", message }, sends: 0 };
  });
  const message = { type: "total", total: 1 } as Message;
  const late: JournalLine = { n: 2, event: { kind: "deliver", node: other, from: one, message }, sentIn: 2, sends: 0 };
  const { explained, run } = followed([
    [start, add, ...totals],
    [other0, late],
  ] as JournalLine[][]);
  expect(explained).toBe(404);
  expect(run.steps).toHaveLength(300);
  expect(run.steps.at(-1)?.event).toEqual(late.event);
});

test("detects a line that the model does not allow", () => {
  const [first, second] = linesOfRun();
  const wrong = (journals: readonly (readonly JournalLine[])[]) => {
    const { verdict, explained, about, unexplained } = followed(journals);
    expect(verdict).toBe("not explained");
    expect(explained).toBeLessThan(about);
    return unexplained;
  };
  const changed = (lines: readonly JournalLine[], at: number, change: object) =>
    lines.with(at, { ...(lines[at] as JournalLine), ...change });
  expect(wrong([first, second.toSpliced(2, 1)])).toMatchObject({ line: 4, node: other, reason: "event 3 is missing" });
  expect(wrong([first.slice(0, 2), second])).toMatchObject({
    line: 3,
    node: other,
    reason: "adder 0 sent no such message in event 3",
  });
  expect(wrong([first, changed(second, 1, { sentIn: 3 })])).toMatchObject({ line: 2 });
  expect(wrong([changed(first, 1, { sends: 1 }), second])).toMatchObject({
    reason: "the model sends different messages here: total to adder 1",
  });
  expect(wrong([first, changed(second, 4, { state: { total: 7 } })])).toMatchObject({
    differences: [{ path: "total", logged: 7, model: 6 }],
  });
  const early: JournalLine = { n: 2, event: { kind: "timeout", node: one, timer: "halve" }, sends: 0 };
  expect(wrong([[first[0] as JournalLine, early], second])).toMatchObject({ line: 2, event: early.event });
});

test("accepts a message from a step lost in a power failure only if the sender restarted", () => {
  const [first, second] = linesOfRun();
  const node = new HostedNode(adder, one, [one, other]);
  const restarted = first.slice(0, 3).map(({ event }) => node.take(event as HostedEvent) && event);
  expect(restarted).toHaveLength(3);
  const sends = digestOf(node.take({ kind: "restart", node: one }) ?? []);
  const restart: JournalLine = { n: node.count, event: { kind: "restart", node: one }, sends, state: node.state };
  expect(followed([[...first.slice(0, 3), restart], second])).toMatchObject({ verdict: "explained", explained: 9 });
  const message = { type: "total", total: 7 } as Message;
  const never: JournalLine = { n: 6, event: { kind: "deliver", node: other, from: one, message }, sentIn: 3, sends: 0 };
  expect(
    followed([
      [...first.slice(0, 3), restart],
      [...second.slice(0, 4), { ...never, n: 5 }],
    ]),
  ).toMatchObject({
    unexplained: { reason: "adder 0 sent no such message in event 3" },
  });
});

test("rejects journals that lack required data", () => {
  const [first, second] = linesOfRun();
  expect(() => followed([second])).toThrow("the journal of adder 0 is missing");
  expect(() => followed([first, first])).toThrow("there are two journals of adder 0");
  const replaced: JournalLine = { n: 1, event: { kind: "replace", node: other }, sends: 0 };
  expect(() => followed([first, [replaced]])).toThrow(
    expect.objectContaining({
      message: "the journal of adder 1 begins after the loss of its disk",
      hint: "Start the node once with `compactAfter: 1`: a journal that begins with a state can be followed.",
    }),
  );
  expect(() => followJournals(log, [join(folder, "none")])).toThrow("there is no journal in");
});

test("validates a journal that starts with a snapshot from that state on", () => {
  const [first, second] = linesOfRun();
  const state: JournalLine = { n: 3, node: one, state: { total: 3 } };
  expect(followed([[state, ...first.slice(3)], second])).toMatchObject({ verdict: "explained", explained: 8 });
});

test("journals without any steps prove nothing", () => {
  expect(followed([[{ n: 9, node: one, state: { total: 3 } }]])).toMatchObject({ verdict: "gave up" });
});
