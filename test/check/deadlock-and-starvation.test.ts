// Tests deadlock, starvation and LIFO queues, which liveness properties detect and invariants do not.

import {
  always,
  alwaysEventually,
  type CheckOptions,
  check,
  endsOnlyWhen,
  eventually,
  type Property,
  type StateConstraint,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { key } from "../fixtures/key.ts";
import { textOf } from "./result-text.ts";

interface Threads {
  /** The number of locks that each thread has taken, or 3 when it is done. */
  readonly taken: readonly number[];
  readonly owners: readonly (number | null)[];
}

const isDone = ({ taken }: Threads) => taken.every((count) => count === 3);
const waiting = ({ taken }: Threads) => {
  const who = taken.flatMap((count, thread) => (count === 1 ? [thread] : []));
  return who.length === 0 ? undefined : violation(`${who.join(" and ")} wait for a lock`);
};

/** Two threads that take two locks, in either the same or opposite order. */
function twoLocks(
  order: "same" | "opposite",
  properties: Property<Threads>[],
  constraints: StateConstraint<Threads>[] = [],
) {
  const system = transitionSystem<Threads>({
    initial: { taken: [0, 0], owners: [null, null] },
    actions: [0, 1].map((thread) => ({
      name: "go on",
      args: { thread },
      reads: ["taken", "owners"] as const,
      next({ taken, owners }: Threads) {
        const count = taken[thread] ?? 3;
        if (count === 3) return undefined;
        if (count === 2)
          return { taken: taken.with(thread, 3), owners: owners.map((owner) => (owner === thread ? null : owner)) };
        const lock = order === "same" || thread === 0 ? count : 1 - count;
        if (owners[lock] !== null) return undefined;
        return { taken: taken.with(thread, count + 1), owners: owners.with(lock, thread) };
      },
    })),
    constraints,
  });
  return { name: "two-locks", parameters: {}, system, properties };
}

const allDone = endsOnlyWhen<Threads>("all-are-done", isDone, { missing: waiting });

async function tracked(model: Parameters<typeof check<Threads>>[0], options?: CheckOptions) {
  const { verdict, properties } = await check(model, options);
  const { status, counterexample } = properties[0] ?? {};
  return { verdict, status, steps: counterexample?.steps.length, message: counterexample?.evidence.message };
}

test("finds the shortest deadlock when two threads take locks in opposite order", async () => {
  expect(await tracked(twoLocks("opposite", [allDone]))).toEqual({
    verdict: "violated",
    status: "violated",
    steps: 2,
    message: "no step is enabled: 0 and 1 wait for a lock",
  });
  expect(await tracked(twoLocks("same", [allDone]))).toMatchObject({ verdict: "held", status: "held" });
});

test("the deadlock also violates the liveness property that all threads finish", async () => {
  const promise = eventually<Threads>("done", isDone);
  expect(await tracked(twoLocks("opposite", [promise]))).toMatchObject({ status: "violated", steps: 2 });
  expect(await tracked(twoLocks("same", [promise]))).toMatchObject({ status: "held" });
});

test("a deadlock is not a failure unless a property forbids it", async () => {
  expect(await check(twoLocks("opposite", []))).toMatchObject({ verdict: "held", terminal: 2 });
});

test("a limited search can find a deadlock but cannot prove its absence", async () => {
  expect(await tracked(twoLocks("opposite", [allDone]), { maxDepth: 3 })).toMatchObject({ status: "violated" });
  expect(await tracked(twoLocks("same", [allDone]), { maxDepth: 3 })).toMatchObject({ verdict: "inconclusive" });
});

/** Cuts off the model after the first step of either thread. */
const firstSteps: StateConstraint<Threads> = {
  name: "first steps",
  limit: 1,
  reads: ["taken"],
  holds: ({ taken }) => taken.every((count) => count < 1),
};

test("deadlock freedom is unknown when a constraint cuts off runs", async () => {
  const { verdict, inconclusive, properties } = await check(twoLocks("same", [allDone], [firstSteps]));
  expect({ verdict, inconclusive }).toEqual({
    verdict: "inconclusive",
    inconclusive: { kind: "cut off", properties: ["all-are-done"], witnesses: [], actions: [] },
  });
  expect(properties).toMatchObject([{ status: "unknown", cutOff: { bounds: ["first steps"], steps: 1, ends: 2 } }]);
});

test("a run may end at a bound listed in upTo", async () => {
  const upToThat = endsOnlyWhen<Threads>("all-are-done", isDone, { upTo: ["first steps"] });
  expect(await tracked(twoLocks("same", [upToThat], [firstSteps]))).toMatchObject({ verdict: "held", status: "held" });
});

test("reports a deadlock even if other runs reach a bound", async () => {
  const holds = ({ taken }: Threads) => taken[0] !== 2;
  const constraint: StateConstraint<Threads> = { name: "not both", limit: 1, reads: ["taken"], holds };
  expect(await tracked(twoLocks("opposite", [allDone], [constraint]))).toMatchObject({ status: "violated", steps: 2 });
});

test("continues past other violations to find an expected deadlock", async () => {
  const nobodyBegins = always<Threads>("nobody-begins", ({ taken }) =>
    taken[0] === 1 ? violation("0 begins") : undefined,
  );
  const model = { ...twoLocks("opposite", [nobodyBegins, allDone]), expect: { violates: "all-are-done" } };
  const { asExpected, properties } = await check(model);
  expect(asExpected).toBe(true);
  expect(properties.map(({ status }) => status)).toEqual(["violated", "violated"]);
});

test("overlapping readers can starve a writer", async () => {
  interface Room {
    readonly readers: readonly boolean[];
    readonly isWriting: boolean;
  }
  const reads = ["readers", "isWriting"] as const;
  const system = transitionSystem<Room>({
    initial: { readers: [false, false], isWriting: false },
    actions: [
      ...[0, 1].map((reader) => ({
        name: "read",
        args: { reader },
        reads,
        next: ({ readers, isWriting }: Room) =>
          isWriting ? undefined : { readers: readers.with(reader, !readers[reader]) },
      })),
      {
        name: "write",
        reads,
        next: ({ readers, isWriting }) => (readers.includes(true) ? undefined : { isWriting: !isWriting }),
      },
    ],
  });
  const writes = alwaysEventually<Room>("the-writer-gets-in", ({ isWriting }) => isWriting);
  const { properties } = await check({ name: "room", parameters: {}, system, properties: [writes] });
  const { steps = [], loop } = properties[0]?.counterexample ?? {};
  expect({ status: properties[0]?.status, steps: steps.length, loop }).toEqual({
    status: "violated",
    steps: 4,
    loop: 0,
  });
  expect(steps.map(({ event }) => "action" in event && event.action)).not.toContain("write");
});

test("a LIFO queue starves the first request, and a FIFO queue does not", async () => {
  const status = async (serves: "first" | "last") =>
    (await check(key({ serves }))).properties.find(({ name }) => name === "the-first-gets-in")?.status;
  expect([await status("last"), await status("first")]).toEqual(["violated", "held"]);
});

test.each(["explicit", "diagrams"] as const)("a pass names the bound that exempts runs (%s)", async (engine) => {
  const upToThat = endsOnlyWhen<Threads>("all-are-done", isDone, { upTo: ["first steps"] });
  const caveat = "runs that end at the bound first steps are exempt";
  expect(textOf(await check(twoLocks("same", [upToThat], [firstSteps]), { engine }))).toContain(caveat);
  expect(textOf(await check(twoLocks("same", [upToThat]), { engine }))).not.toContain("exempt");
});

test("a run that is stuck at a bound is not answered with upTo alone", async () => {
  const text = textOf(await check(twoLocks("same", [allDone], [firstSteps])));
  expect(text).toContain("check the goal with `recovers`");
});
