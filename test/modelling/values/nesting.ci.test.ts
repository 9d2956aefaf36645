// The limit on nesting is the same for every way to run a model, even if a value gains only one level in each step.

import { actorSystem, always, bag, check, defineLog, defineNode, follow, simulate } from "synod";
import { describe, expect, test } from "vitest";

interface Chain {
  readonly next: Chain | null;
}
type Growth = "grow" | "cut";
type Holder = "state" | "message" | "observer";

/** Returns a model in which each step adds a level to the chain in one place. */
function createModel(holder: Holder, levels: number, { isCutAtEnd = false } = {}) {
  const node = defineNode<{ steps: number; next: Chain | null }, { type: "grow"; next: Chain | null }, Growth>({
    name: "node",
    initial: () => ({ steps: 0, next: null }),
    start: (_, { send }) => send("node 0", { type: "grow", next: null }),
    on: {
      grow(self, { next }, { send, record }) {
        if (self.steps === levels) return;
        self.steps++;
        if (holder === "state") self.next = { next: self.next };
        if (holder === "observer") record(isCutAtEnd && self.steps === levels ? "cut" : "grow");
        send("node 0", { type: "grow", next: holder === "message" ? { next } : null });
      },
    },
  });
  const chain = {
    initial: { next: null },
    observe: (next: Chain, event: Growth): Chain => ({ next: event === "grow" ? next : null }),
  };
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), observers: { chain } });
  return { name: "chain", parameters: {}, system, properties: [always("holds", () => undefined)] };
}

const RUNNERS: Record<string, (holder: Holder, levels: number) => Promise<unknown>> = {
  check: async (holder, levels) => check(createModel(holder, levels)),
  simulate: async (holder, levels) => simulate(createModel(holder, levels), { runs: 1, seed: 1 }),
  follow: async (holder, levels) => {
    const log = defineLog({ model: () => createModel(holder, levels), tells: () => ({ event: { node: "node 0" } }) });
    return follow(log, Array(levels).fill("step"));
  },
};

describe.each(Object.entries(RUNNERS))("%s", (_, run) => {
  test.each<[Holder, number]>([
    ["state", 64],
    ["observer", 64],
    // An inbox and an envelope count as two levels.
    ["message", 62],
  ])("lets a chain in the %s have %d levels, and no more", async (holder, levels) => {
    await run(holder, levels);
    await expect(run(holder, levels + 1)).rejects.toMatchObject({
      code: "SYN012",
      message: expect.stringContaining("more than 64 levels"),
    });
  });
});

test("a search refuses a chain that is too long only in the middle of a run", async () => {
  await expect(check(createModel("observer", 70, { isCutAtEnd: true }))).rejects.toMatchObject({ code: "SYN012" });
});
