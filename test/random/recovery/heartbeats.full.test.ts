// `recovers` gives neither false alarms nor false passes in long runs with heartbeats and backoff.
import { describe, expect, test } from "vitest";
import { countIn, ticker } from "./clusters.ts";
import {
  cluster,
  countUp,
  finish,
  HELD,
  heartbeat,
  type Parts,
  resultOf,
  STUCK,
  someIsDone,
  VIOLATED,
} from "./idiomatic-nodes.ts";

describe("beside heartbeats", () => {
  const backoff = (needed: number): Parts => ({
    timers: {
      retry: { after: ({ count }) => 1000 * 2 ** count, run: (self) => void (++self.count === needed && finish(self)) },
    },
  });

  test("that count, backoff still ends in a verdict", async () => {
    expect(await resultOf(cluster([heartbeat(countUp), backoff(18)]), someIsDone)).toMatchObject(HELD);
    expect(await resultOf(cluster([heartbeat(countUp), backoff(30)]), someIsDone)).toMatchObject(VIOLATED);
  });

  test("that feed it only now and then, a watchdog is not fired by skipping time", async () => {
    const system = ticker({
      beat: {
        after: 1,
        run(self, { resetTimer }) {
          self.count = (self.count + 1) % 50;
          if (self.count === 0) resetTimer("watchdog");
        },
      },
      watchdog: { after: 500, run: (_, { reached }) => reached("fired") },
    });
    expect(await resultOf(system, (state) => countIn(state) < 0)).toMatchObject(STUCK);
  });

  const sending = heartbeat((_, { send }) => send("node 1", { type: "note" }));

  test("ignored messages do not hide a stall", async () => {
    const deaf: Parts = { timers: { retry: { after: 10_000, run() {} } }, on: { note() {} } };
    expect(await resultOf(cluster([sending, deaf]), someIsDone)).toMatchObject(STUCK);
  });
});
