// Compares the lock, the cache and the queue with Redis. Each part must allow the behaviour of the real server.
import * as fc from "fast-check";
import type { Message, MessageContext } from "synod";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Compared, cache, differenceIn, lock, type Part, queue, type Step, stepsOf } from "./beside-redis.ts";
import { isInstalled, type Redis, startRedis } from "./redis.ts";

const compare = isInstalled ? test : test.skip;
let redis: Redis | undefined;

beforeAll(async () => {
  redis = await startRedis();
});
afterAll(() => redis?.stop());

let cases = 0;

/** Throws the first difference, after shrinking it. */
async function compareMany(compared: Compared, numRuns: number): Promise<void> {
  const property = fc.property(stepsOf(compared), async (steps: readonly Step[]) => {
    expect(await differenceIn(steps, compared, redis as Redis, `${cases++}`)).toBe(undefined);
  });
  await fc.assert(property, { numRuns, seed: 1, examples: [[compared.rare]] });
}

compare.each(Object.entries({ lock, cache, queue }))(
  "what Redis does the %s may do",
  { timeout: 3_600_000 },
  (_, compared) => compareMany(compared, 30),
);

/** Returns a part whose timer is replaced by `run`. */
const timed = (run: (self: never) => void) => (part: Part) => ({ ...part, timers: { timer: { run } } });
const untimed = timed(() => {});

interface Queue {
  taken: unknown[];
  visible: unknown[];
}

interface Lock {
  isHeld: boolean;
  token: number;
}

/** Returns a lock that a release frees only if `isHolder` returns true. */
const releasing = (isHolder: (self: Lock, token: number) => boolean) => (part: Part) => {
  const release = (self: Lock, { token }: { token: number }, { call }: MessageContext<Message>) => {
    const ok = isHolder(self, token);
    if (ok) self.isHeld = false;
    call?.answer({ ok });
  };
  return { ...part, on: { ...part.on, release: release as never } };
};

compare.each<[mistake: string, compared: Compared, mistaken: (part: Part) => Part]>([
  ["a lease that never expires", lock, untimed],
  ["a release by any token", lock, releasing(({ isHeld }) => isHeld)],
  ["a release after the lease has ended", lock, releasing((self, token) => self.token === token)],
  ["a cache that returns expired values", cache, untimed],
  ["a cache whose newest entry expires first", cache, timed((self: { entries: unknown[] }) => self.entries.pop())],
  ["a job that stays with a worker that has crashed", queue, untimed],
  [
    "a job that is hidden for longer than a later one",
    queue,
    timed(({ taken, visible }: Queue) => visible.push(...taken.splice(-1))),
  ],
  ["a job that is lost at its timeout", queue, timed(({ taken }: Queue) => taken.shift())],
])("detects %s", async (_, compared, mistaken) => {
  const part = mistaken(compared.part);
  await expect(compareMany({ ...compared, part }, 100)).rejects.toThrow("Property failed");
});
