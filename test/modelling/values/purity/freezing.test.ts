// A handler that freezes its data either works, or gets an error that names the cause.
import { produce } from "immer";
import { actorSystem, always, bag, check, defineNode, type HandlerContext, simulate, violation } from "synod";
import { expect, test } from "vitest";
import { modelOf } from "../../../support/model-of.ts";

type Local = { log: { n: number }[]; table: Map<number, number>; copy?: unknown };
type Note = { type: "note"; log: unknown };
type Run = (self: Local, context: HandlerContext<Note>) => void;

function modelWith(run: Run) {
  const initial = () => ({ log: [{ n: 0 }], table: new Map() });
  const node = defineNode<Local, Note>({ name: "node", initial, on: {}, timers: { go: { run } } });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 3 } });
  const short = always<ReturnType<typeof system.state>>("short", ({ nodes }) =>
    nodes.node.some(({ log }) => log.length > 9) ? violation("long") : undefined,
  );
  return modelOf(system, short);
}

test("a nested produce does not disturb the simulator", async () => {
  const model = modelWith((self) => {
    self.log.push({ n: 1 });
    self.log = produce(self.log, () => undefined);
  });
  const { inPlace, warnings } = await simulate(model, { seed: 1, runs: 2, strategy: "in-place" });
  expect(warnings).toEqual([]);
  expect(inPlace?.steps).toBeGreaterThan(0);
});

test.each<[string, Run]>([
  ["a copy of an array", (self) => void Object.assign(self, { copy: Object.freeze([...self.log]) })],
  ["an object with a Map", (self) => void Object.assign(self, { copy: Object.freeze({ table: self.table }) })],
  ["a message", ({ log }, { send }) => send("node 0", Object.freeze({ type: "note", log }))],
  ["an array of the state", ({ log }) => void Object.freeze(log)],
  ["the state", (self) => void Object.freeze(self)],
])("the error for freezing %s names Object.freeze", async (_, run) => {
  await expect(check(modelWith(run))).rejects.toMatchObject({ hint: expect.stringContaining("Object.freeze") });
});
