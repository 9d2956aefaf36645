// The result of shrinking depends neither on the speed of the machine nor on the faults that a run happens to have.
import { actorSystem, always, defineNode, fifo, shrink, violation } from "synod";
import { expect, test } from "vitest";
import { WorkAllowance } from "../../../src/base/allowance.ts";
import { shrinkRun } from "../../../src/random/shrink/shrink.ts";
import { tickingClock } from "../../support/clock.ts";
import { modelOf } from "../../support/model-of.ts";
import { blinking, runOf } from "./blinking.ts";

test("by default, a slow machine gets the same run as a fast one", async () => {
  const shrunk = (options = {}) => shrink(blinking(30), runOf(30, ["blink", "count"]), options);
  const fast = await shrunk();
  const readings = tickingClock(0);
  await shrunk();
  // At this pace, shrinking takes a minute.
  tickingClock(60_000 / readings());
  const slow = await shrunk();
  expect(slow?.seconds).toBeGreaterThan(30);
  expect({ ...slow, seconds: 0 }).toEqual({ ...fast, seconds: 0 });
  expect((await shrunk({ time: 10 }))?.stoppedBy).toBe("time");
});

test("the limit on work ends shrinking at the same point on a slow machine, and says so", async () => {
  const shrunk = async () => {
    const options = { allowance: new WorkAllowance(50_000) };
    return { ...(await shrinkRun(blinking(200), runOf(200, ["blink", "count"]), options)), seconds: 0 };
  };
  const fast = await shrunk();
  tickingClock(10);
  expect(await shrunk()).toEqual({ ...fast, isOutOfWork: true });
});

test("a message that may as well be delivered is not lost", async () => {
  type Push = { type: "push"; version: number };
  const server = defineNode<{ version: number }, Push>({
    name: "server",
    initial: () => ({ version: 0 }),
    start(_, { self, send }) {
      for (const version of [1, 2]) send(self, { type: "push", version });
    },
    on: { push: (self, { version }) => void Object.assign(self, { version }) },
  });
  const system = actorSystem({ nodes: { server: [server] }, network: fifo({ noop: "consume" }), faults: { loss: 1 } });
  const model = modelOf(
    system,
    always("old", ({ nodes }) => (nodes.server[0]?.version === 2 ? violation("it is new") : undefined)),
  );
  const step = (kind: "lose" | "deliver", version: number) => ({
    event: { kind, node: "server 0", from: "server 0", message: { type: "push", version } } as const,
    choice: 0,
  });
  const shrunk = await shrink(model, { property: "old", initial: 0, steps: [step("lose", 1), step("deliver", 2)] });
  expect(shrunk?.steps.map(({ event }) => event.kind)).toEqual(["deliver", "deliver"]);
});
