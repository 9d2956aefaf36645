// User functions run twice, the second time with a different clock and different random numbers. Only their results
// must match.

import { actorSystem, always, bag, check, defineNode, transitionSystem, update, violation } from "synod";
import { expect, test, vi } from "vitest";
import { IN_DOUBT } from "../../../support/doubts.ts";

interface Written {
  readonly what: unknown;
}

/** The result of each kind of function in the model. */
interface Writing {
  readonly handler?: () => unknown;
  readonly guard?: () => unknown;
  readonly observer?: () => unknown;
  readonly property?: () => unknown;
}

function written({ handler, guard, observer, property }: Writing) {
  const node = defineNode<Written, never>({
    name: "node",
    initial: () => ({ what: null }),
    on: {},
    actions: {
      go: {
        enabled: ({ what }) => what === null && guard?.() !== false,
        run(self, { record }) {
          self.what = handler?.() ?? "written";
          record("gone");
        },
      },
    },
  });
  const observers = { seen: { initial: "", observe: () => observer?.() ?? "gone" } };
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), observers });
  const holds = always("holds", () => (property?.() === false ? violation("no") : undefined));
  return check({ name: "written", parameters: {}, system, properties: [holds] });
}

const { Temporal } = globalThis as { Temporal?: { Now: { plainDateISO(): unknown; instant(): unknown } } };

test.each<[string, () => unknown]>([
  ["the time", () => Date.now()],
  ["the date", () => new Date().toISOString().slice(0, 10)],
  ["the year", () => new Date().getFullYear()],
  ["the month", () => new Date().getMonth()],
  ["the day of the month", () => new Date().getDate()],
  ["the day of the week", () => Date().slice(0, 3)],
  ["the hour", () => new Date().getHours()],
  ["the process uptime", () => performance.now() > 1e9],
  ["the uptime in seconds", () => process.hrtime()[0] > 1e7],
  ["the uptime in nanoseconds", () => process.hrtime.bigint() > 10n ** 16n],
  ["a random number", () => Math.random()],
  ["a coin toss", () => Math.random() < 0.5],
  ["a biased coin toss", () => Math.random() < 0.1],
  ["a random UUID", () => crypto.randomUUID()],
  ...(Temporal === undefined
    ? []
    : [
        ["a Temporal date", () => String(Temporal.Now.plainDateISO())] as [string, () => unknown],
        ["a Temporal instant", () => String(Temporal.Now.instant()).slice(0, 13)] as [string, () => unknown],
      ]),
])("a handler must not store %s", async (_, handler) => {
  await expect(written({ handler })).rejects.toMatchObject({ code: "SYN013" });
});

const inAYear = Date.now() + 365 * 86_400_000;
const isLate = () => Date.now() > inAYear;

test.each<[string, Writing]>([
  ["node 0: go: enabled", { guard: isLate }],
  ["observer seen", { observer: isLate }],
  ["property holds", { property: () => !isLate() }],
])("%s must not depend on the date", async (what, writing) => {
  await expect(written(writing)).rejects.toMatchObject({ code: "SYN013", message: expect.stringContaining(what) });
});

test("actions and their updates must not depend on the date", async () => {
  const initial = { a: "", b: "" };
  const checked = (next: () => object) =>
    check({
      name: "plain",
      parameters: {},
      system: transitionSystem({ initial, actions: [{ name: "go", reads: ["a"], next }] }),
      properties: [],
    });
  await expect(checked(() => ({ a: Date() }))).rejects.toMatchObject({ code: "SYN013" });
  await expect(checked(() => ({ b: update<string>(["later"], () => Date()) }))).rejects.toMatchObject({
    code: "SYN013",
  });
});

test("functions that log and keep the time cause only a warning, and each line is printed once", async () => {
  const printed = vi.spyOn(console, "log").mockImplementation(() => {});
  let longest = 0;
  const logs = (what: string) => () => {
    const startedAt = performance.now();
    console.log(`${new Date().toISOString()} ${what} ${Math.random()}`);
    longest = Math.max(longest, performance.now() - startedAt);
  };
  const writing = { handler: logs("handler"), observer: logs("observer"), property: logs("property") };
  expect(await written(writing)).toMatchObject(IN_DOUBT);
  const lines = printed.mock.calls.map(([line]) => String(line));
  printed.mockRestore();
  expect(lines.map((line) => line.split(" ")[1])).toEqual(["property", "handler", "observer"]);
  for (const line of lines) expect(line).toContain(new Date().toISOString().slice(0, 11));
});

test("a fixed date is allowed, and the global clocks are restored afterwards", async () => {
  const globals = () => [Date, console, Math.random, performance.now, process.hrtime];
  const before = globals();
  const handler = () => new Date(Date.UTC(2026, 0)).toISOString();
  expect(await written({ handler })).toMatchObject({ verdict: "held" });
  await expect(written({ handler: () => Date.now() })).rejects.toMatchObject({ code: "SYN013" });
  expect(globals()).toEqual(before);
});
