// After `--bail` has stopped the work, the command goes on for as long as it shrinks the failure.
import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { startParallelTasks } from "../../../../src/commands/shared/threads/parallel.ts";

test("no thread starts once the work has been stopped", async () => {
  const stop = new AbortController();
  const tasks = startParallelTasks(stop.signal, undefined, { taskCount: 3, data: {}, runTask: async (at) => at }, 0);
  stop.abort();
  // Timers with the same delay fire in order.
  await setTimeout(0);
  const hadThreads = await tasks.end();
  expect(hadThreads).toBe(false);
});
