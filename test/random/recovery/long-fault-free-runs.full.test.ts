// Fault-free runs that go on until a limit.
import { recovers, scenario } from "synod";
import { describe, expect, test } from "vitest";
import { modelOf } from "../../support/model-of.ts";
import { countIn, ticker } from "./clusters.ts";

describe("the verdict", () => {
  test("is undecided if the deadline is too many steps away", async () => {
    const system = ticker({
      gossip: { after: 1, run: (self, { choose }) => void Object.assign(self, { count: choose([0, -1]) }) },
      tick: { after: 1e9, run: (self) => void Object.assign(self, { count: 1 }) },
    });
    const model = modelOf(
      system,
      recovers("progress", (state) => countIn(state as never) > 0),
    );
    expect(() => scenario(model, "").violated).toThrow("100,000 steps");
  });
});
