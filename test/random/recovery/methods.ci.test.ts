// Every way to check a model gives a `recovers` property the same verdict.
import * as fc from "fast-check";
import {
  type CheckOptions,
  check,
  defineModel,
  recovers,
  scenario,
  schedules,
  sharedBy,
  shrink,
  simulate,
  sometimes,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { replayFailure } from "../../../src/job/saved/replay.ts";
import { addToRuns, addToSearch, createReplayResult } from "../../../src/job/saved/results.ts";
import { listStepsWithChoices } from "../../../src/modelling/trace/interpret.ts";
import { replay } from "../../../src/modelling/trace/replay.ts";
import { mergeShardResults } from "../../../src/random/simulate/results/conclusion.ts";
import { buildRunPageData } from "../../../src/report/page/build-run-page-data.ts";
import { modelOf } from "../../support/model-of.ts";
import { detailsOf } from "../../support/run-details.ts";
import { isDone, type ServiceState, service } from "./clusters.ts";

const TWO = { servers: 2, faults: { loss: 4 } };
const progress = recovers("progress", isDone);
const sound = () => modelOf(service({ ...TWO, resends: "on a timer" }), progress);
const stuck = () => modelOf(service(TWO), progress);
const bounded = () => modelOf(service({ ...TWO, resends: "on a timer", attempts: 1 }), progress);
const trivial = () =>
  modelOf(
    service(),
    recovers("progress", () => true),
  );

const CUT_OFF = {
  asExpected: false,
  properties: [{ undecidedRun: { property: "progress" } }],
  inconclusive: { kind: "cut off", properties: ["progress"] },
};
const VACUOUS = { asExpected: false, inconclusive: { kind: "vacuous", witnesses: ["progress"] } };
const RUNS = { seed: 1, runs: 60 };

test.each<CheckOptions>([{}, { engine: "explicit" }, { engine: "diagrams" }, { reduce: true }])(
  "a check with %j",
  async (options) => {
    expect(await check(sound(), options)).toMatchObject({ verdict: "held", warnings: [] });
    expect((await check(stuck(), options)).properties[0]?.counterexample?.steps).toHaveLength(2);
    expect(await check(bounded(), options)).toMatchObject(CUT_OFF);
    expect(await check(trivial(), options)).toMatchObject(VACUOUS);
  },
);

describe("random runs", () => {
  test("give the same verdicts", async () => {
    expect(await simulate(sound(), RUNS)).toMatchObject({ verdict: "no-failure", properties: [{ isRecovery: true }] });
    expect(await simulate(stuck(), RUNS)).toMatchObject({ verdict: "violated" });
    // A wrong pass would throw, since the verdict is compared with the record of what was checked.
    expect(await simulate(bounded(), RUNS).catch(String)).toMatchObject(CUT_OFF);
    expect(await simulate(trivial(), RUNS)).toMatchObject(VACUOUS);
  });

  test("keep those verdicts when shards are merged", async () => {
    const shard = (part: number) => ({ ...RUNS, shard: { part, of: 2 } });
    expect(mergeShardResults([await simulate(bounded(), shard(2)), await simulate(bounded(), shard(1))])).toMatchObject(
      CUT_OFF,
    );
    expect(mergeShardResults([await simulate(trivial(), shard(2)), await simulate(trivial(), shard(1))])).toMatchObject(
      VACUOUS,
    );
  });

  test("always try their last state", async () => {
    const stuckOnlyAtTheEnd = modelOf(
      service({ faults: {} }),
      recovers<ServiceState>("progress", (state) => !isDone(state)),
    );
    for (let seed = 0; seed < 8; seed++)
      expect((await simulate(stuckOnlyAtTheEnd, { seed, runs: 1, strategy: "uniform" })).verdict).toBe("violated");
  });

  test("try the early states of short runs too", async () => {
    expect((await simulate(modelOf(service({ faults: {} }), progress), RUNS)).verdict).toBe("no-failure");
  });

  test("shrink to the fatal step", async () => {
    const { failures } = await simulate(stuck(), RUNS);
    const shrunk = await shrink(stuck(), failures[0]?.counterexample as never);
    expect(shrunk?.steps.map(({ event }) => event.kind)).toEqual(["lose", "lose"]);
  });
});

test("schedules fails for a stuck run, and throws for an undecided one", async () => {
  const tested = async (model: ReturnType<typeof sound>) =>
    detailsOf(
      fc.property(schedules(model), ({ holds }) => holds),
      { seed: 1, numRuns: 60 },
    );
  expect((await tested(sound())).failed).toBe(false);
  expect((await tested(stuck())).counterexample?.[0].events).toHaveLength(2);
  await expect(tested(bounded())).rejects.toThrow(expect.objectContaining({ code: "SYN025" }));
});

test("a saved failure is not fixed by a bound", async () => {
  const trace = (await check(stuck())).properties[0]?.counterexample as never;
  const silenced = modelOf(service({ ...TWO, resends: "on a timer", attempts: 0 }), progress);
  const outcomes = [stuck(), sound(), silenced].map(
    (model) => replayFailure(model, { path: "saved.json", trace }).outcome,
  );
  expect(outcomes).toEqual(["fails", "fixed", "lost"]);
  const retried = replayFailure(silenced, { path: "saved.json", trace });
  for (const result of [
    createReplayResult(silenced, retried, 0),
    addToSearch(await check(sound()), [retried]),
    addToRuns(await simulate(sound(), RUNS), [retried]),
  ])
    expect(result).toMatchObject({ asExpected: false, inconclusive: CUT_OFF.inconclusive });
});

test("a scenario does not pass if it is undecided", () => {
  const model = modelOf(service({ resends: "on a timer", attempts: 0 }), progress);
  const played = scenario(model, "client 0 ↛ server 0 request");
  expect(() => played.violated).toThrow(expect.objectContaining({ code: "SYN025" }));
});

test("the earlier stages of a search count", async () => {
  const staged = ({ system }: ReturnType<typeof sound>) => {
    const first = { system, properties: [progress, sometimes("done", isDone)], reach: "done" };
    return check({
      ...modelOf(system, progress),
      idle: system.actions,
      stages: [first, { system, properties: [progress] }],
    });
  };
  expect(await staged(sound())).toMatchObject({ verdict: "held" });
  expect(await staged(modelOf(service({ resends: "on a timer", attempts: 0 })))).toMatchObject(CUT_OFF);
});

test("a goal may be defined by what is missing", async () => {
  const missing = (state: ServiceState) => (isDone(state) ? undefined : violation("waiting"));
  const property = recovers<ServiceState>("progress", (state) => missing(state) === undefined, { missing });
  expect(await check(modelOf(sound().system, property))).toMatchObject({ verdict: "held", warnings: [] });
});

test("an added property reads the model's view", async () => {
  const view = sharedBy((state: ServiceState) => ({
    get isServed() {
      return isDone(state);
    },
  }));
  const checked = (system: ReturnType<typeof service>) => {
    const model = defineModel({ name: "viewed", about: "", build: () => ({ system, view, properties: [] }) });
    return check(model.withProperties(recovers("served", ({ isServed }) => isServed))());
  };
  expect(await checked(service())).toMatchObject({ verdict: "violated" });
  expect(await checked(service({ resends: "on a timer" }))).toMatchObject({ verdict: "held", warnings: [] });
});

test.each([
  ["progress", "hh"],
  ["other", "aa"],
])("the page of a failure of %s makes fault-free runs only for that property", (name, marks) => {
  const model = sound();
  const replayed = replay(
    model.system,
    0,
    listStepsWithChoices(model.system, model.system.initial[0] ?? []).slice(0, 1),
  );
  const drawing = { model, run: replayed, property: { name, about: "" }, evidence: undefined };
  expect(buildRunPageData({ ...drawing, verdict: "holds" }).judgements[0]).toMatchObject({ name: "progress", marks });
  expect(buildRunPageData({ ...drawing, verdict: "holds", isExplored: true }).judgements[0]?.marks).toBe("hh");
});
