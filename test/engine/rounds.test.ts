// A reduced search restarts when an assumption turns out to be false. Restarts must be few and early.

import { actorSystem, bag, type Checkable, defineNode } from "synod";
import { expect, test } from "vitest";
import { foundInRounds } from "../../src/check/check.ts";
import { limitsFrom, Search } from "../search.ts";
import { type ScriptState, staged } from "./scripts.ts";

/** Returns the number of states found in each round. */
async function roundsOf<State>(part: Pick<Checkable<State>, "system" | "properties">): Promise<number[]> {
  const rounds: number[] = [];
  await foundInRounds(part, ["messages", "nodes"], async (reduction) => {
    const search = new Search(part.system, part.properties, { limits: limitsFrom({ maxStates: 20_000 }), reduction });
    while (!search.isDone) search.run(1000);
    rounds.push(search.visited.size);
    return !reduction.isWrong;
  });
  return rounds;
}

type Word = { readonly type: "tick" | "tock" } | { readonly type: "hello"; readonly at: number };

/** A node that counts ticks and handles a hello only when the count matches the number in it. */
const listener = defineNode<{ ticks: number; heard: boolean }, Word>({
  name: "listener",
  initial: () => ({ ticks: 0, heard: false }),
  on: {
    tick(self, _, { send }) {
      self.ticks += 1;
      if (self.ticks < 9_000) send("clock 0", { type: "tock" });
    },
    hello(self, { at }) {
      self.heard = self.ticks === at;
    },
  },
});

const clock = (hellos: readonly number[]) =>
  defineNode<{ readonly here: true }, Word>({
    name: "clock",
    initial: () => ({ here: true }),
    start: (_, { send }) => {
      send("listener 0", { type: "tick" });
      for (const at of hellos) send("listener 0", { type: "hello", at });
    },
    on: { tock: (_self, _message, { send }) => send("listener 0", { type: "tick" }) },
  });

test.runIf(process.env.SYNOD_FULL)(
  "stops removing a message type that repeatedly turns out to have an effect",
  async () => {
    const nodes = { listener: [listener], clock: [clock([5, 1_200, 3_800, 8_700])] };
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }) });
    const [first, ...others] = await roundsOf({ system, properties: [] });
    expect(first).toBeLessThan(3_000);
    expect(others).toHaveLength(3);
  },
);

test("distinguishes asymmetric nodes of one role in a few short rounds", async () => {
  const x = Array.from({ length: 6 }, (_, at) => ({ ways: { "start go": "end" }, says: { end: [`y 0 hello${at}`] } }));
  const { system } = staged({ cast: { x, y: [{}] } });
  const rounds = await roundsOf<ScriptState>({ system, properties: [] });
  expect(rounds.length).toBeLessThanOrEqual(x.length);
  expect(Math.max(...rounds.slice(0, -1))).toBeLessThan(10);
});
