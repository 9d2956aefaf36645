// Elections terminate within a number of epochs that can be computed, and some runs need all of those epochs.
import { check, over } from "synod";
import { describe, expect, test } from "vitest";
import { enoughEpochs, leaderElection } from "../../../models/leader-election/index.ts";
import { type ElectionState, type ElectionView, viewOf } from "../../../models/leader-election/view.ts";
import { electionsComeToAnEnd } from "../../../properties/single-value/elections-end.ts";
import { testSmallOnes } from "../pinned.ts";
import { pinned } from "./spaces.ts";

type Settings = NonNullable<Parameters<typeof leaderElection>[0]>;

const usual = { delay: 1, timeout: 1, gone: "nobody", stops: "nobody" } as const;

testSmallOnes(leaderElection, pinned);

test("enoughEpochs returns the first epoch whose timeout outlasts a reply and the next message", () => {
  const enough = (delay: number, timeout: number) => enoughEpochs({ ...usual, delay, timeout });
  expect([1, 2, 3, 4, 8, 16].map((delay) => enough(delay, 1))).toEqual([2, 3, 3, 4, 5, 6]);
  expect([1, 2, 3, 4].map((timeout) => enough(1, timeout))).toEqual([2, 1, 1, 1]);
  expect(enoughEpochs({ ...usual, gone: "1" })).toBe(3);
});

describe("the computed number of epochs", () => {
  const endsWithin = async (settings: Settings, enough: number) => {
    const model = leaderElection(settings);
    const view = viewOf({ values: settings.values ?? 1, epochs: 12, enough });
    const properties = over<ElectionState, ElectionView>(view, [electionsComeToAnEnd]);
    const {
      properties: [judged],
    } = await check({ ...model, properties });
    return judged?.status;
  };

  test.each<Settings>([{ timeout: 2 }, { gone: "0", values: 2 }, {}, { stops: "2" }])(
    "is tight with %o",
    async (settings) => {
      const enough = enoughEpochs({ ...usual, ...settings });
      expect(await endsWithin(settings, enough)).toBe("held");
      expect(await endsWithin(settings, enough - 1)).toBe("violated");
    },
  );

  test("is tight with ordinary timers", async () => {
    const settings = { clock: "timers", gone: "0", values: 2 } as const;
    const enough = enoughEpochs({ ...usual, ...settings });
    expect(await endsWithin(settings, enough)).toBe("held");
    expect(await endsWithin(settings, enough - 1)).toBe("violated");
  });

  const times = [1, 2, 3];
  const two = times.flatMap((delay) =>
    times.flatMap((timeout) => (["0", "1", "2"] as const).map((gone) => ({ delay, timeout, gone }))),
  );

  test.each(two)("is sufficient with %o", async (settings) => {
    expect(await check(leaderElection(settings))).toMatchObject({
      properties: [{ status: "held" }, { status: "held" }],
    });
  });
});
