// The limit on the outcomes of crashes, which takes seconds to reach.
import { actorSystem, always, check, defineNode, fifo, type Message } from "synod";
import { expect, test } from "vitest";
import { modelOf } from "../../support/model-of.ts";

test("a crash within a restart has a limit on its outcomes", async () => {
  const node = defineNode<{ epoch: number }, Message>({
    name: "node",
    initial: () => ({ epoch: 0 }),
    durable: ["epoch"],
    unsynced: "prefix",
    restart(self, { sync }) {
      self.epoch++;
      sync();
    },
    on: {},
  });
  const system = actorSystem({ nodes: { node: [node] }, network: fifo(), faults: { restart: 12 } });
  const model = modelOf(
    system.fresh("trusting"),
    always("any", () => undefined),
  );
  await expect(check(model)).rejects.toThrow("the crash of node 0 has more than 10,000 outcomes");
});
