// What a configuration names or requires need exist only in some of its draws.
import * as fc from "fast-check";
import { actorSystem, bag, defineModel, defineNode, integer, recovers, schedules, simulate } from "synod";
import { expect, test } from "vitest";
import { mergeShardResults } from "../../../../src/random/simulate/results/conclusion.ts";
import { ROUND_LENGTH } from "../../../../src/random/simulate/runner.ts";

type State = { nodes: { node: readonly { isDone: boolean }[] } };

const plain = defineNode<{ isDone: boolean }, { type: "ping" }>({
  name: "node",
  initial: () => ({ isDone: false }),
  timers: { finish: { run: () => ({ isDone: true }) } },
  on: {} as never,
});
const third = defineNode<{ isDone: boolean }, { type: "ping" }>({
  ...plain,
  durable: [],
  start: (_, { self, send }) => send(self, { type: "ping" }),
  on: { ping() {} },
});

/** Only the third node can crash, or handles a message. */
function drawn(nodes: number[], exercises: string[] = [], restarts = [1]) {
  const number = integer({ default: 1, min: 0, about: "" });
  return defineModel({
    name: "sizes",
    about: "",
    parameters: { nodes: number, restarts: number },
    configurations: [{ name: "drawn", about: "", draw: { nodes, restarts }, exercises }],
    build: (values) => ({
      system: actorSystem({
        nodes: { node: [plain, plain, third].slice(0, values.nodes) },
        network: bag({ noop: "consume" }),
        faults: { timeout: 2, restart: values.restarts, loss: { times: 1, only: ["node 2"], messages: ["ping"] } },
      }),
      idle: ["node: ping", "loss"],
      properties: [
        recovers<State>("done", (state) => state.nodes.node.some(({ isDone }) => isDone), {
          down: { minorityOf: "node" },
        }),
      ],
    }),
  }).configured("drawn");
}

const OPTIONS = { seed: 1, runs: 48, strategy: "uniform" };

test("a warning about something missing stands only if no draw has it", async () => {
  const { namedWarnings = [] } = await simulate(drawn([1, 2]), OPTIONS);
  expect(namedWarnings.map(({ name }) => name).sort()).toEqual([
    "ineffective-option",
    "ineffective-option",
    "unknown-address",
    "unknown-message",
  ]);
  expect((await simulate(drawn([2, 3]), OPTIONS)).warnings).toEqual([]);
});

test("a draw without a budget does not hide that the budget has no effect", async () => {
  expect((await simulate(drawn([2], [], [0, 1]), OPTIONS)).warnings.join()).toContain("restart budget has no effect");
});

test("one shard refutes the warnings of another", async () => {
  const shard = (nodes: number, part: number) =>
    simulate(drawn([nodes]), { ...OPTIONS, runs: ROUND_LENGTH + 8, shard: { part, of: 2 } });
  const small = await shard(2, 1);
  expect(mergeShardResults([small, await shard(3, 2)]).warnings).toEqual([]);
  expect(mergeShardResults([small, await shard(2, 2)]).warnings).toEqual(small.warnings);
});

test("`schedules` warns about the draws as a whole too", async () => {
  const sample = async (nodes: number[]) =>
    await fc.sample(schedules(drawn(nodes), { strict: true }), { numRuns: 100, seed: 1 });
  await expect(sample([2, 3])).resolves.toHaveLength(100);
  await expect(sample([1, 2])).rejects.toThrow("node 2");
});

test("an action in `exercises` must exist, and be enabled, in some draw", async () => {
  const model = drawn([3], ["node: restart"], [0, 1]);
  expect(await simulate(model, OPTIONS)).toMatchObject({ verdict: "no-failure" });
  expect(() => drawn([3], ["node: restar"], [0, 1])).toThrow("node: restar, which does not exist");
  const unlucky = { ...model, draws: { ...model.draws, values: { nodes: [3], restarts: [0] } } } as typeof model;
  expect((await simulate(unlucky, OPTIONS)).inconclusive).toMatchObject({ actions: ["node: restart"] });
});

test("no shard is left with only the long draws", async () => {
  const drawsIn = async (part: number) =>
    (await simulate(drawn([1, 2]), { ...OPTIONS, runs: 4 * ROUND_LENGTH, shard: { part, of: 4 } })).draws?.count;
  expect(await drawsIn(4)).toBe(await drawsIn(3));
});
