/** Searches each configuration with one engine, and compares the result with its pin. A sample gets both engines. */
import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { expectPicturesOfViolations } from "../report/page/expect-page-data.ts";
import type { Pinned } from "./pinned.ts";
import { expectSameAnswer } from "./same-answer.ts";

/** The other configurations get only the explicit search, which is cheaper on small spaces and knows every figure. */
export interface Exceptions {
  /** The sample on which the engines are compared. */
  readonly withBoth?: readonly string[];
  /** Large spaces, on which diagrams are cheaper. Their pins can have neither a depth nor a number of steps. */
  readonly withDiagrams?: readonly string[];
  /** Configurations that have a test of their own. */
  readonly elsewhere?: readonly string[];
}

export function testEveryConfiguration(
  { modelName, configurations, configured }: Pick<Model, "modelName" | "configurations" | "configured">,
  pinned: readonly Pinned[],
  { withBoth = [], withDiagrams = [], elsewhere = [] }: Exceptions = {},
): void {
  const names = configurations.filter(({ simulateOnly }) => !simulateOnly).map(({ name }) => name);

  test(`${modelName} has every configuration that is pinned or excepted`, () => {
    const named = [...pinned.map(({ configuration }) => configuration), ...withBoth, ...withDiagrams, ...elsewhere];
    expect(names).toEqual(expect.arrayContaining(named));
  });

  // Otherwise, a search that loses states would pass.
  test(`every sound configuration of ${modelName} has a pin or a second engine`, () => {
    const covered = [...pinned.map(({ configuration }) => configuration), ...withBoth, ...elsewhere];
    expect(names.filter((name) => !covered.includes(name) && !configured(name).expect?.violates)).toEqual([]);
  });

  for (const name of names.filter((each) => !elsewhere.includes(each)))
    test(`${modelName}/${name}`, async () => {
      const result = await check(configured(name), { engine: withDiagrams.includes(name) ? "diagrams" : "explicit" });
      expect(result.asExpected).toBe(true);
      for (const { verify } of pinned.filter(({ configuration }) => configuration === name)) verify(result);
      if (result.verdict === "violated") expectPicturesOfViolations(configured(name), result);
      if (withBoth.includes(name)) await expectSameAnswer(() => configured(name), result);
    });
}
