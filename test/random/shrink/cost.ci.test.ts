// Shrinking must respect its time limit, with an overhead proportional to the length of the run.

import { actorSystem, always, bag, type Checkable, defineNode, type Message, shrink, violation } from "synod";
import { expect, test } from "vitest";
import { replay, type TraceStep } from "../../support/steps.ts";

const REQUESTS = 300;

const client = defineNode<{ sent: number; busy: boolean }, Message>({
  name: "client",
  initial: () => ({ sent: 0, busy: false }),
  on: {
    ok(self) {
      self.busy = false;
    },
  },
  actions: {
    ask: {
      enabled: ({ busy }) => !busy,
      run(self, { send }) {
        self.sent++;
        self.busy = true;
        send("server 0", { type: "add" });
      },
    },
  },
});

const server = defineNode<{ count: number }, Message>({
  name: "server",
  initial: () => ({ count: 0 }),
  on: {
    add(self, _message, { from, send }) {
      self.count++;
      send(from, { type: "ok" });
    },
  },
});

const system = actorSystem({ nodes: { client: [client, client], server: [server] }, network: bag({ noop: "leave" }) });
const few = always<ReturnType<typeof system.state>>("few", ({ nodes }) =>
  nodes.server[0]?.count === REQUESTS ? violation("many") : undefined,
);
const model: Checkable<ReturnType<typeof system.state>> = {
  name: "counter",
  parameters: {},
  system,
  properties: [few],
};

/** The clients take turns sending a request and receiving a reply, so no step can be removed. */
const steps = Array.from({ length: REQUESTS }, (_, at): TraceStep[] => {
  const node = `client ${at % 2}` as const;
  return [
    { event: { kind: "act", node, action: "ask" }, choice: 0 },
    { event: { kind: "deliver", node: "server 0", from: node, message: { type: "add" } }, choice: 0 },
    { event: { kind: "deliver", node, from: "server 0", message: { type: "ok" } }, choice: 0 },
  ];
}).flat();

async function costOf(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user } = process.cpuUsage(before);
  return user;
}

test("with no time left, shrinking a 900-step run costs less than 15 replays", async () => {
  const once = await costOf(() => replay(system.fresh(), 0, steps));
  const shrinking = costOf(async () => {
    const shrunk = await shrink(model, { property: "few", initial: 0, steps }, { time: 1e-9 });
    expect(shrunk).toMatchObject({ stoppedBy: "time", before: steps.length });
  });
  expect(await shrinking).toBeLessThan(15 * once);
});
