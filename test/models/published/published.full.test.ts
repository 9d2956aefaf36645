// Each published bug is reachable within its natural bounds, and its fix removes it.
import { type Checkable, type Model, scenario, shrink, simulate } from "synod";
import { models } from "synod/models";
import * as published from "synod/models/published";
import { describe, expect, test } from "vitest";
import { livelocks, shortestRuns } from "./shortest-runs.ts";

const violatedIn = ({ properties }: Checkable<unknown>, state: unknown) =>
  properties.filter((each) => each.kind === "always" && each.check(state) !== undefined).map(({ name }) => name);

test("every published bug other than a livelock has a shortest known run", () => {
  expect(new Set([...shortestRuns.map(({ model }) => model), ...livelocks])).toEqual(new Set(Object.values(published)));
});

test("no published bug is among the models that are checked by default", () => {
  expect(Object.values(published).filter((model) => models.includes(model))).toEqual([]);
});

describe.for(shortestRuns.map((run) => [run.model.modelName, run] as const))("%s", ([, run]) => {
  const { model, violates, script } = run;
  const faulty = () => model.configured("natural");
  const fixed = (configuration: string) => model.configured(configuration, { bug: false });
  const play = () => scenario(faulty().system, script);

  test("the shortest known run violates the invariant in its last step", () => {
    const { states, end } = play();
    expect(states.slice(0, -1).flatMap((state) => violatedIn(faulty(), state))).toEqual([]);
    expect(violatedIn(faulty(), end)).toEqual([violates]);
  });

  // A fix may disable some of the steps. `scenario` would stop at the first of them, whereas `shrink` skips them.
  test("the same run does not violate it with the fix", async () => {
    const failure = { property: violates, initial: 0, steps: play().steps };
    expect(await shrink(faulty(), failure, { time: 0.01, maxStates: 1 })).toBeDefined();
    expect(await shrink(fixed("natural"), failure)).toBeUndefined();
  });

  test.for(["natural", "large"])("random runs of %s find no violation with the fix", async (configuration) => {
    const { failures } = await simulate(fixed(configuration), { seed: 1, runs: 2, depth: 100 });
    expect(failures).toEqual([]);
  });

  test("no configuration expects the violation, so a check that finds it fails", () => {
    const faulty = model.configurations.filter(({ name }) => name !== "fixed");
    expect(faulty.map(({ name, expect }) => [name, expect])).toEqual([
      ["natural", undefined],
      ["large", undefined],
    ]);
  });
});

describe("jraft-lease-read, checked from facts alone", () => {
  const { jraftLeaseRead } = published;
  const script = shortestRuns.find(({ model }) => model === jraftLeaseRead)?.script ?? "";
  const withFacts = (bug: boolean): Checkable<unknown> => jraftLeaseRead({ bug, facts: true, terms: 2, partitions: 1 });

  test("the shortest known run ends in a stale read", () => {
    const faulty = withFacts(true);
    const { states, end } = scenario(faulty.system, script);
    expect(states.slice(0, -1).flatMap((state) => violatedIn(faulty, state))).toEqual([]);
    expect(faulty.properties.flatMap((each) => (each.kind === "always" && each.check(end)) || [])).toMatchObject([
      { message: expect.stringContaining("stale read") },
    ]);
    expect(violatedIn(faulty, end)).toEqual(["exactly-once"]);
  });

  test("neither that run nor random runs violate a guarantee with the fix", async () => {
    const failure = { property: "exactly-once", initial: 0, steps: scenario(withFacts(true).system, script).steps };
    expect(await shrink(withFacts(true), failure, { time: 0.01, maxStates: 1 })).toBeDefined();
    expect(await shrink(withFacts(false), failure)).toBeUndefined();
    expect((await simulate(withFacts(false), { seed: 1, runs: 2, depth: 100 })).failures).toEqual([]);
  });
});

const unanswering: readonly Model[] = [published.openraftRemovedLeader, published.tigerbeetleAbdication];

test.for(unanswering.map((model) => [model.modelName, model] as const))(
  "%s violates termination, checked from facts alone, unless it is fixed",
  ([, model]) => {
    const script = shortestRuns.find((run) => run.model === model)?.script ?? "";
    const violatedWith = (bug: boolean) => {
      const configured = model.configured("natural", { bug, facts: true });
      return violatedIn(configured, scenario(configured.system, script).end);
    };
    expect(violatedWith(true)).toEqual(["termination"]);
    expect(violatedWith(false)).toEqual([]);
  },
);

test("the fix of tigerbeetle-abdication also covers an old primary that misses the whole view change", () => {
  const script = `
    client 0 -> replica 0   request
    replica 0 -> replica 2  prepare
    replica 2               silence
    replica 1               silence
    replica 1 -> replica 2  complain
    replica 2 -> replica 1  doViewChange
    replica 1               abdicate
    replica 2               is destroyed and replaced
    network                 partition replica 0, client 0 ↮ replica 1, replica 2
  `;
  expect(scenario(published.tigerbeetleAbdication({ bug: true }), script).violated).toEqual(["progress"]);
  expect(scenario(published.tigerbeetleAbdication({ bug: false }), script).violated).toEqual([]);
});
