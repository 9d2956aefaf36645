// Elections terminate within a number of epochs that can be computed, and some runs need all of those epochs.
import { check, over } from "synod";
import { describe, expect, test } from "vitest";
import { enoughEpochs, leaderElection } from "../../../../models/leader-election/index.ts";
import { type ElectionState, type ElectionView, viewOf } from "../../../../models/leader-election/view.ts";
import { electionsComeToAnEnd } from "../../../../properties/liveness/elections-end.ts";
import { isFull } from "../../../full.ts";

type Settings = NonNullable<Parameters<typeof leaderElection>[0]>;

const usual = { delay: 1, timeout: 1, gone: "nobody", stops: "nobody" } as const;

const spaces: readonly (readonly [name: string, distinct: number, generated: number])[] = [
  ["", 8798, 24_149],
  ["slow-messages", 10_050, 18_781],
  ["next-is-gone", 303, 491],
  ["leader-stops", 11_168, 31_223],
  ["two-values", 479, 718],
  ["duel", 139, 206],
  ["timers-slow-messages", 1524, 9046],
];

describe("distinct states", () => {
  test.each(spaces.filter(([, distinct]) => isFull || distinct < 2_000))(
    "leader-election/%s has %i states and all properties hold",
    async (name, distinct, generated) => {
      expect(await check(leaderElection.configured(name))).toMatchObject({
        verdict: "held",
        distinct,
        generated,
        notIdle: [],
      });
    },
  );
});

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

  const larger: readonly Settings[] = isFull ? [{}, { stops: "2" }] : [];

  test.each<Settings>([{ timeout: 2 }, { gone: "0", values: 2 }, ...larger])("is tight with %o", async (settings) => {
    const enough = enoughEpochs({ ...usual, ...settings });
    expect(await endsWithin(settings, enough)).toBe("held");
    expect(await endsWithin(settings, enough - 1)).toBe("violated");
  });

  test("is tight with ordinary timers", async () => {
    const settings = { clock: "timers", gone: "0", values: 2 } as const;
    const enough = enoughEpochs({ ...usual, ...settings });
    expect(await endsWithin(settings, enough)).toBe("held");
    expect(await endsWithin(settings, enough - 1)).toBe("violated");
  });

  const times = isFull ? [1, 2, 3] : [1];
  const two = times.flatMap((delay) =>
    times.flatMap((timeout) => (["0", "1", "2"] as const).map((gone) => ({ delay, timeout, gone }))),
  );

  test.each(two)("is sufficient with %o", async (settings) => {
    expect(await check(leaderElection(settings))).toMatchObject({
      properties: [{ status: "held" }, { status: "held" }],
    });
  });
});
