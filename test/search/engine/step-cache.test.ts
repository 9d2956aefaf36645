// Steps are cached by the values that they read, so an external variable could change their behaviour unnoticed.

import { actorSystem, bag, check, defineNode, transitionSystem } from "synod";
import { expect, test } from "vitest";

test("rejects a guard that reads an external variable that another node changes", async () => {
  let isOut = true;
  const holder = defineNode<{ holds: boolean }, { type: "grant" }>({
    name: "holder",
    initial: () => ({ holds: false }),
    on: {
      grant(self) {
        self.holds = true;
        isOut = false;
      },
    },
    timers: {
      end: {
        enabled: ({ holds }) => holds,
        run(self) {
          self.holds = false;
          isOut = true;
        },
      },
    },
  });
  const run = (self: { holds: boolean }) => {
    self.holds = true;
  };
  const other = defineNode<{ granted: boolean; holds: boolean }, { type: "grant" }>({
    name: "other",
    initial: () => ({ granted: false, holds: false }),
    start: (self, { send }) => {
      self.granted = true;
      send("server 0", { type: "grant" });
    },
    on: {},
    timers: { takeOver: { enabled: ({ holds }) => !holds && isOut, run } },
  });
  const system = actorSystem({ nodes: { server: [holder, other] }, network: bag({ noop: "leave" }) });
  await expect(check({ name: "lease", parameters: {}, system, properties: [] })).rejects.toThrow(
    /server 1: the guard of takeOver is not deterministic: run again/,
  );
});

test("rejects an action that counts its own calls", async () => {
  let asked = 0;
  const system = transitionSystem<{ n: number }>({
    initial: { n: 0 },
    actions: [{ name: "count", reads: ["n"], next: ({ n }) => (n < 4 && asked++ < 100 ? { n: n + 1 } : undefined) }],
  });
  const model = { name: "counter", parameters: {}, system, properties: [] };
  asked = 0;
  await check(model);
  asked = 95;
  await expect(check({ ...model, system: system.fresh() })).rejects.toThrow(/not deterministic/);
});
