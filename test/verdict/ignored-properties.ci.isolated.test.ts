// If an engine silently ignores a property, the check does not pass.
import { actorSystem, always, bag, check, defineModel, defineNode, eventually, simulate, violation } from "synod";
import { afterEach, expect, test, vi } from "vitest";

type Named = { readonly name: string };

const sabotage = vi.hoisted(() => {
  const state = {
    engine: "",
    without: <Each extends Named>(engine: string, all: readonly Each[]) =>
      all.filter(({ name }) => engine !== state.engine || name !== (engine.startsWith("liveness") ? "goal" : "rule")),
  };
  return state;
});

/** Returns a module in which a class gets fewer properties than it is given, as the argument after its first. */
async function withFewer(load: () => Promise<object>, exported: string, engine: string) {
  const original = (await load()) as Record<string, new (...args: unknown[]) => object>;
  const Original = original[exported] as (typeof original)[string];
  class Overlooking extends Original {
    constructor(first: unknown, properties: readonly Named[], ...rest: unknown[]) {
      super(first, sabotage.without(engine, properties), ...rest);
    }
  }
  return { ...original, [exported]: Overlooking };
}

vi.mock("../../src/search/engine/evaluation/evaluator.ts", (load) => withFewer(load, "PropertyEvaluator", "searches"));
vi.mock("../../src/search/engine/diagrams/progress.ts", (load) =>
  withFewer(load, "DiagramProgressCheck", "liveness of diagrams"),
);
vi.mock("../../src/random/walk/evaluator.ts", (load) => withFewer(load, "WalkEvaluator", "the walk"));
vi.mock("../../src/random/simulate/checking/liveness.ts", (load) =>
  withFewer(load, "RunLivenessChecker", "liveness of runs"),
);
vi.mock("../../src/random/simulate/simulator/simulator.ts", async (load) => {
  const original = await load<Record<"Simulator", new (...args: unknown[]) => { properties: readonly Named[] }>>();
  class Simulator extends original.Simulator {
    constructor(...args: unknown[]) {
      super(...args);
      this.properties = sabotage.without("the simulator", this.properties);
    }
  }
  return { ...original, Simulator };
});

afterEach(() => {
  sabotage.engine = "";
});

type State = { nodes: { counter: readonly { count: number }[] } };
const countIn = ({ nodes }: State) => nodes.counter[0]?.count ?? 0;
const natural = (name: string) => always<State>(name, (state) => (countIn(state) < 0 ? violation("low") : undefined));

const counter = defineNode<{ count: number }, never>({
  name: "counter",
  initial: () => ({ count: 0 }),
  actions: { add: { fair: true, enabled: ({ count }) => count < 3, run: (self) => void self.count++ } },
  on: {},
});

const model = defineModel({
  name: "counting",
  about: "is correct",
  configurations: [{ name: "", about: "a few runs", runs: 4 }],
  build: () => ({
    system: actorSystem({ nodes: { counter: [counter] }, network: bag({ noop: "consume" }) }),
    properties: [natural("kept"), natural("rule"), eventually<State>("goal", (state) => countIn(state) === 3)],
  }),
});

const searchBy = (engine: "explicit" | "diagrams") => () => check(model(), { engine, strict: true });
const makeRuns = () => simulate(model.configured(""), { seed: 1, strict: true });

test.for([
  ["searches", "explicit", searchBy("explicit"), "inconclusive"],
  ["searches", "diagrams", searchBy("diagrams"), "inconclusive"],
  ["liveness of diagrams", "diagrams", searchBy("diagrams"), "inconclusive"],
  ["the walk", "runs", makeRuns, "inconclusive"],
  ["liveness of runs", "runs", makeRuns, "inconclusive"],
  ["the simulator", "runs", makeRuns, "SYN007"],
] as const)("a property that is lost in %s (%s) is no pass", async ([engine, _, checking, expected]) => {
  expect((await checking()).asExpected).toBe(true);
  sabotage.engine = engine;
  const outcome = await checking().then(
    ({ verdict }) => verdict,
    (thrown) => thrown.code ?? thrown,
  );
  expect(outcome).toBe(expected);
});
