// Guided runs keep states for their messages in flight, and let old messages arrive at a bad moment.
import { actorSystem, bag, defineNode } from "synod";
import { expect, test } from "vitest";
import { ComparisonCache } from "../../../../src/random/simulate/guided/comparisons.ts";
import { Corpora } from "../../../../src/random/simulate/guided/corpora.ts";
import { Waves } from "../../../../src/random/simulate/guided/waves.ts";
import { guidedRunOf } from "./guided-run.ts";

type Message = { type: "question" } | { type: "answer" };

const client = defineNode<{ round: number; answers: number }, Message>({
  name: "client",
  initial: () => ({ round: 0, answers: 0 }),
  actions: {
    ask: { run: (_, { broadcast }) => broadcast("server", { type: "question" }) },
    moveOn: { run: (self) => void self.round++ },
  },
  on: { answer: (self) => void self.answers++ },
});
const server = defineNode<object, Message>({
  name: "server",
  initial: () => ({}),
  on: { question: (_, __, { broadcast }) => broadcast("client", { type: "answer" }) },
});
const system = actorSystem({ nodes: { client: [client], server: [server] }, network: bag({ noop: "leave" }) });

/** Returns, for each of a series of runs, whether its last state was unusual. */
function endsUnusually(...runs: string[][]): boolean[] {
  const { run, take } = guidedRunOf({ system, properties: [] });
  const corpora = new Corpora(run, new ComparisonCache());
  let isUnusual = false;
  run.onStep = () => {
    isUnusual = corpora.offer();
  };
  return runs.map((sorts) => {
    run.start(0);
    take(...sorts);
    return isUnusual;
  });
}

test("the first message of its type is unusual, although no node has changed", () => {
  expect(endsUnusually(["ask", "question"], ["ask", "question"])).toEqual([true, false]);
});

test("a known step is unusual if it overtakes a message to its node", () => {
  expect(endsUnusually(["moveOn"], ["ask", "moveOn"], ["ask", "question", "moveOn"])).toEqual([true, false, true]);
});

test("a wave may deliver an old answer after its first step, or leave it in flight", () => {
  const { run, propagation, take } = guidedRunOf({ system, properties: [] });
  take("ask", "question");
  const answered = run.save();
  const waves = new Waves(propagation);
  const played = Array.from({ length: 50 }, () => {
    const sorts: unknown[] = [];
    run.onStep = () => sorts.push(run.walk.last?.eventType);
    run.resume(answered);
    waves.begin();
    waves.play();
    return sorts.join(", ");
  });
  expect(played).toContain("moveOn, answer");
  expect(played).toContain("moveOn");
});
