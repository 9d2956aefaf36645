/**
 * Detects the timers and callbacks that a model's step creates under the fake timers of Vitest, Jest or Sinon, which
 * `async_hooks` (watch.ts) cannot see. The fake global functions call the methods of one `clock` object, so this module
 * wraps those methods. The timers stay pending, since the test decides whether they ever fire.
 */
import type { DeferredWorkKind } from "./resources.ts";

type FakeClockMethod = (...args: unknown[]) => unknown;

interface FakeClock {
  readonly timers?: Map<number, unknown> | Readonly<Record<number, unknown>>;
  readonly jobs?: readonly unknown[];
}

/** Receives a new timer or callback. `fakeFunction` is the fake global, whose caller on the stack created the work. */
type FakeWorkReporter = (kind: DeferredWorkKind, fakeFunction: FakeClockMethod, isPending: () => boolean) => void;

const TIMERS = ["setTimeout", "setInterval", "setImmediate", "requestAnimationFrame", "requestIdleCallback"];

/** Whether an enclosing call has already wrapped the clock. */
let isWatched = false;

/** Makes a fake clock, if there is one, report each new timer and callback. Returns the function that restores it. */
export function watchFakeClock(report: FakeWorkReporter): (() => void) | undefined {
  const clock = isWatched ? undefined : (globalThis.setTimeout as { clock?: FakeClock })?.clock;
  if (!clock) return undefined;
  isWatched = true;
  const methods = clock as Record<string, FakeClockMethod | undefined>;
  const originals = [...TIMERS, "nextTick", "queueMicrotask"].flatMap((name) => {
    const original = methods[name];
    const fake: unknown = Reflect.get(name === "nextTick" ? process : globalThis, name);
    // Skip the functions that this clock does not fake.
    if (original === undefined || Object(fake).clock !== clock) return [];
    methods[name] = (...args) => {
      const handle = original.apply(clock, args);
      if (TIMERS.includes(name)) report("timer", fake as FakeClockMethod, () => hasTimer(clock, Number(handle)));
      else report("callback", fake as FakeClockMethod, () => clock.jobs?.length !== 0);
      return handle;
    };
    return [[name, original] as const];
  });
  return () => {
    isWatched = false;
    for (const [name, original] of originals) methods[name] = original;
  };
}

/** Returns whether a timer is pending. For a clock of unknown form it returns true, at the risk of a false warning. */
function hasTimer({ timers }: FakeClock, id: number): boolean {
  if (timers === undefined || Number.isNaN(id)) return true;
  return timers instanceof Map ? timers.has(id) : id in timers;
}
