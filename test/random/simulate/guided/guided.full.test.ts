// Guided runs find published bugs, whose traces then shrink.
import { type Checkable, type Failure, shrink, simulate } from "synod";
import { describe, expect, test } from "vitest";
import {
  kafkaEpochTruncation,
  mongodbCommitPoint,
  raftSingleServerChange,
  vrDisklessRecovery,
} from "../../../../models/published/index.ts";

describe("guided runs find", () => {
  test.each([
    [kafkaEpochTruncation.modelName, kafkaEpochTruncation, 16],
    [raftSingleServerChange.modelName, raftSingleServerChange, 24],
  ] as const)("the published bug %s, whose trace then shrinks", async (_, model, shortest) => {
    const natural = model.configured("natural") as Checkable;
    const { failures } = await simulate(natural, { seed: 1, runs: 1000 });
    const shrunk = await shrink(natural, failures[0]?.counterexample as Failure, { maxStates: 100 });
    expect(shrunk?.steps.length).toBeLessThanOrEqual(1.25 * shortest);
  });

  test.each([
    ["MongoDB", mongodbCommitPoint],
    ["Viewstamped Replication", vrDisklessRecovery],
  ] as const)("the bug of %s with most seeds", async (_, model) => {
    const verdicts: string[] = [];
    for (const seed of [1, 2, 3, 4, 5])
      verdicts.push((await simulate(model.configured("natural") as Checkable, { seed, runs: 2000 })).verdict);
    expect(verdicts.filter((verdict) => verdict === "violated").length).toBeGreaterThanOrEqual(4);
  });
});
