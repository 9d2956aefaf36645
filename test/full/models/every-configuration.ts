/** Searches each configuration once with each engine, and compares the results with each other and with the pins. */
import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { expectPicturesOfViolations } from "../../e2e/report/pictures.ts";
import type { Pinned } from "../../models/pinned.ts";
import { expectSameAnswer } from "../../models/same-answer.ts";

interface Exceptions {
  /** Configurations that have a test of their own, mostly because the explicit search cannot finish them. */
  readonly elsewhere?: readonly string[];
  /** Configurations on which a search with diagrams is not worth its time. */
  readonly withoutDiagrams?: readonly string[];
}

export function testEveryConfiguration(
  { modelName, configurations, configured }: Pick<Model, "modelName" | "configurations" | "configured">,
  pinned: readonly Pinned[],
  { elsewhere = [], withoutDiagrams = [] }: Exceptions = {},
): void {
  const names = configurations.filter(({ simulateOnly }) => !simulateOnly).map(({ name }) => name);

  test(`${modelName} has every configuration that is pinned or excepted`, () => {
    const named = [...pinned.map(({ configuration }) => configuration), ...elsewhere, ...withoutDiagrams];
    expect(names).toEqual(expect.arrayContaining(named));
  });

  for (const name of names.filter((each) => !elsewhere.includes(each)))
    test(`${modelName}/${name}`, async () => {
      const result = await check(configured(name), { engine: "explicit" });
      expect(result.asExpected).toBe(true);
      for (const { verify } of pinned.filter(({ configuration }) => configuration === name)) verify(result);
      if (result.verdict === "violated") expectPicturesOfViolations(configured(name), result);
      if (!withoutDiagrams.includes(name)) await expectSameAnswer(() => configured(name), result);
    });
}
