// Synod's own work on a long run is synchronous. Without heartbeats, the watchdog would take it for an endless loop.
import { expect, test, vi } from "vitest";
import { shrinkWith } from "../../src/shrink/shrink.ts";
import { blinking, runOf } from "./blinking.ts";

const calls = vi.hoisted(() => ({ sinceHeartbeat: 0, most: 0 }));

vi.mock("../../src/base/running.ts", async (original) => ({
  ...(await original<object>()),
  heartbeat() {
    calls.sinceHeartbeat = 0;
  },
}));

test("executing and replaying a long run keeps up the heartbeat", async () => {
  const model = blinking(300, () => {
    calls.most = Math.max(calls.most, ++calls.sinceHeartbeat);
  });
  const shrunk = await shrinkWith(model, runOf(300, ["count"]), { time: 1e-9 });
  expect(shrunk?.steps).toHaveLength(300);
  expect(calls.most).toBeLessThan(20);
});
