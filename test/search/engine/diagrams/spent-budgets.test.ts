// Diagrams skip a group that reads a spent budget, so no step may depend on a budget that it does not spend.
import { actorSystem, bag, check, defineNode } from "synod";
import { expect, test } from "vitest";

const writer = defineNode<{ writes: number; isFresh: boolean }, never>({
  name: "writer",
  initial: () => ({ writes: 0, isFresh: true }),
  durable: ["writes"],
  unsynced: "prefix",
  on: {},
  timers: {
    write: {
      run(self, { sync }) {
        self.writes++;
        sync();
      },
    },
  },
  restart(self) {
    self.isFresh = false;
  },
});

test.each([
  [0, 2],
  [1, 6],
])("a node with unsynced writes can crash once all %i timeouts are spent", async (timeout, distinct) => {
  const system = actorSystem({
    nodes: { writer: [writer] },
    network: bag({ noop: "consume" }),
    faults: { timeout, restart: 1 },
  });
  const model = { name: "writer", parameters: {}, system, properties: [] };
  // Skipped steps either lower the count, or make the audit of the diagrams stop the search.
  const countOrError = (engine: "explicit" | "diagrams") =>
    check(model, { engine }).then((result) => result.distinct, String);
  expect(await countOrError("explicit")).toBe(distinct);
  expect(await countOrError("diagrams")).toBe(distinct);
});
