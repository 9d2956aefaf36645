// Audits, caches and exceptions in long random runs of a model whose values never repeat.
import { always, ModelError, violation } from "synod";
import { expect, test } from "vitest";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { gossip, named, type Peer, type State, simulated } from "./unrepeating-model.ts";

/** Returns a function that starts to store random numbers after so many calls, when the first audited runs are over. */
function impureAfter(calls: number) {
  let left = calls;
  return (self: Peer) => {
    if (--left < 0) self.extra = Math.random();
  };
}

test("a step runs one reducer, however many events are pending", async () => {
  let calls = 0;
  const { steps, verdict } = await simulated(gossip(() => void calls++));
  expect({ steps, verdict }).toEqual({ steps: 10_000, verdict: "no-failure" });
  expect(calls).toBeLessThan(1.2 * steps);
});

test.each(["uniform", "guided"])("the memoised results of %s runs stay near their limit", (strategy) => {
  const maxBytes = 2e6;
  const runner = new RandomRunner({ system: gossip(), properties: [named] }, { strategy, depth: 20, maxBytes });
  let total = 0;
  for (let run = 0; runner.checked.steps < 6000; run++) {
    const before = runner.checked.walk.bytes;
    runner.play(run);
    total += Math.max(0, runner.checked.walk.bytes - before);
    expect(runner.checked.walk.bytes).toBeLessThan(1.5 * maxBytes);
  }
  expect(total).toBeGreaterThan(2 * maxBytes);
});

test("an exception in an unaudited run comes with the run that leads to it", async () => {
  const system = gossip(({ digest, heard }) => {
    if (heard > 5 && digest % 5000 === 0) throw new Error("unlucky");
  });
  const error = await simulated(system, [named], 1000).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(ModelError);
  expect(error.run.random.run).toBeGreaterThan(10);
  expect(error.run.steps.at(-1).throws).toBe("unlucky");
});

test("the sampled audit finds a reducer that becomes impure late", async () => {
  const system = gossip(impureAfter(5000));
  await expect(simulated(system, [named], 400)).rejects.toMatchObject({ code: "SYN013" });
});

test("a failure that an impure reducer causes in an unaudited run is an error, not a violation", async () => {
  const system = gossip(impureAfter(5000));
  const plain = always<State>("plain", ({ nodes }) => (nodes.peer[0]?.extra ? violation("extra") : undefined));
  await expect(simulated(system, [plain])).rejects.toMatchObject({ code: "SYN013" });
});
