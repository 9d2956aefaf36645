// When two numbers of a node are the other way round than usual, guided runs try each next step of that node.
import { actorSystem, always, bag, defineNode, violation } from "synod";
import { expect, test } from "vitest";
import { Inversions } from "../../../../src/random/simulate/guided/inversions.ts";
import { sweep } from "../../../../src/random/simulate/guided/sweeps.ts";
import { guidedRunOf } from "./guided-run.ts";

type Server = { log: string[]; commit: number };

const server = defineNode<Server, never>({
  name: "server",
  initial: () => ({ log: [], commit: 0 }),
  actions: {
    append: { run: (self) => void self.log.push("entry") },
    commit: { run: (self) => void self.commit++ },
  },
  on: {},
});
const system = actorSystem({ nodes: { server: [server] }, network: bag({ noop: "leave" }) });

test("a commit index that overtakes its log is an inversion", () => {
  const { run, take } = guidedRunOf({ system, properties: [] });
  const inversions = new Inversions(run);
  run.onStep = () => inversions.recordStep();
  for (let entry = 0; entry < 20; entry++) take("append", "commit");
  expect(inversions.pick()).toBeUndefined();
  take("commit", "commit");
  expect([inversions.pick()?.depth, inversions.pick()]).toEqual([41, undefined]);
});

test.each([
  ["append", ({ log }: Server) => log.length > 1],
  ["commit", ({ commit }: Server) => commit > 0],
])("a sweep stops at a violation by %s", (action, isBad) => {
  const good = always<{ nodes: { server: readonly Server[] } }>("good", ({ nodes }) =>
    nodes.server.some(isBad) ? violation("bad") : undefined,
  );
  const { run, propagation, take } = guidedRunOf({ system, properties: [good as never] });
  take("append");
  sweep(propagation, run.save());
  expect([run.checked.end, run.walk.depth, run.walk.last?.eventType]).toEqual(["violated", 2, action]);
});
