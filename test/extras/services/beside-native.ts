/**
 * Runs random programs both on native promises and as flows, with the same answers, and compares their open calls.
 * It needs a process of its own, because it observes unhandled rejections.
 *
 * Usage: node --conditions=synod-source --import tsx test/extras/services/beside-native.ts PROGRAMS FOLDER
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as settled } from "node:timers/promises";
import fc from "fast-check";
import type { Context, Pending, Sequential } from "synod";
import { call, defineProcess, load } from "synod/services";
import { programs } from "./random-programs.ts";

type Program = (call: (tick: number) => Promise<unknown>) => Promise<void>;
type Answer = { ok: number } | { failed: string };

/** A running program. Its timers all have the same delay, so they fire in order. */
interface Running {
  open(): number[];
  hasTimer(): boolean;
  answer(tick: number, answer: Answer): unknown;
  fire(): unknown;
}

async function natively(source: string): Promise<Running> {
  const calls = new Map<number, (answer: Answer) => void>();
  const timers = new Set<() => void>();
  const setTimer = (fire: (value: unknown) => void, _: number, value: unknown) => {
    const timer = () => fire(value);
    timers.add(timer);
    return timer;
  };
  const clearTimer = (timer: () => void) => timers.delete(timer);
  const program: Program = new Function("setTimeout", "clearTimeout", `return ${source}`)(setTimer, clearTimer);
  // Each event is a task of its own, as when it comes from a socket or a timer.
  const inTask = (event: () => void) => {
    setImmediate(event);
    return settled();
  };
  const send = (tick: number) =>
    new Promise((resolve, reject) =>
      calls.set(tick, (answer) => ("ok" in answer ? resolve(answer.ok) : reject(new Error(answer.failed)))),
    );
  await inTask(() => void program(send).catch(() => undefined));
  return {
    open: () => [...calls.keys()],
    hasTimer: () => timers.size > 0,
    answer(tick, answer) {
      const settle = calls.get(tick);
      calls.delete(tick);
      return inTask(() => settle?.(answer));
    },
    fire() {
      const [first] = timers;
      timers.delete(first as () => void);
      return inTask(() => first?.());
    },
  };
}

function asFlow(program: Program): Running {
  const main = () => program((tick) => call("server 0", "work", { tick }));
  const node = defineProcess({ name: "client", once: { main } });
  const { pending, resume } = node.sequential as Sequential;
  const context = { self: "client 0", index: 0, reached: () => undefined } as unknown as Context;
  const state = node.initial(0);
  node.start?.(state, context);
  const tickOf = (step: Pending) => ("message" in step ? [Reflect.get(step.message, "tick") as number] : []);
  const timer = () => pending(state).find((step) => !("message" in step));
  return {
    open: () => pending(state).flatMap(tickOf),
    hasTimer: () => timer() !== undefined,
    answer: (tick, answer) =>
      resume(state, pending(state).find((step) => tickOf(step)[0] === tick)?.key as string, answer, context),
    fire: () => resume(state, timer()?.key as string, undefined, context),
  };
}

/** Fewer events than a flow may await. */
const MAX_EVENTS = 150;

let isUnhandled = false;
process.on("unhandledRejection", () => {
  isUnhandled = true;
});

/** Runs a step of a flow, which must be refused exactly if it has left a native rejection unhandled. */
function matching<T>(source: string, step: () => T): T | undefined {
  if (!isUnhandled) return step();
  assert.throws(step, /does not handle the rejection/, source);
  return undefined;
}

/** Returns the number of events that were compared. */
async function compared(source: string, program: Program, schedule: readonly number[]): Promise<number> {
  isUnhandled = false;
  const native = await natively(source);
  const flow = matching(source, () => asFlow(program));
  for (let event = 0; event < MAX_EVENTS; event++) {
    if (flow === undefined || isUnhandled) return event;
    const open = native.open();
    assert.deepEqual(flow.open(), open, `after ${event} events of ${schedule.join()} in ${source}`);
    assert.ok(native.hasTimer() || !flow.hasTimer(), `a timer too many in ${source}`);
    const options = open.length + Number(native.hasTimer());
    if (options === 0) return event;
    const luck = schedule[event % schedule.length] as number;
    const tick = open[luck % options];
    const answer = luck % 7 < 2 ? { failed: "down" } : { ok: luck };
    await (tick === undefined ? native.fire() : native.answer(tick, answer));
    // A finished flow drops the timers that cause no call. The next comparison shows whether that was right.
    matching(source, () => (tick === undefined ? flow.hasTimer() && flow.fire() : flow.answer(tick, answer)));
  }
  return MAX_EVENTS;
}

/** The number of programs in one module. Every replay evaluates all of it. */
const BATCH = 20;

/** Throws at the first difference. Returns the number of events, and how many programs use each kind of construct. */
async function compareWithNative(count: number, folder: string): Promise<Record<string, number>> {
  const cases = fc.tuple(programs, fc.array(fc.noBias(fc.nat(999)), { minLength: 20, maxLength: 20 }));
  const samples = fc.sample(cases, { numRuns: count, seed: 1 });
  const counts: Record<string, number> = {};
  const add = (name: string, more: number) => {
    counts[name] = (counts[name] ?? 0) + more;
  };
  for (let first = 0; first < count; first += BATCH) {
    const batch = samples.slice(first, first + BATCH);
    const path = join(folder, "programs.js");
    writeFileSync(path, batch.map(([source], at) => `export const program${at} = ${source};`).join("\n"));
    const loaded = load<Record<string, Program>>(path);
    for (const [at, [source, schedule]] of batch.entries()) {
      add("events", await compared(source, loaded[`program${at}`] as Program, schedule));
      add("unhandled", Number(isUnhandled));
      for (const name of new Set(source.match(/(?<=\/\* )\w+/g))) add(name, 1);
    }
  }
  return counts;
}

const [count, folder] = process.argv.slice(2);
console.log(JSON.stringify(await compareWithNative(Number(count), folder as string)));
