/**
 * The known results of a model's configurations. If one changes, either the protocol or the definition of a step has
 * changed. The model's own tests check the small ones, and the full suite checks all of them.
 */
import { type CheckResult, check, type Model } from "synod";
import { expect, test } from "vitest";

export interface Pinned {
  readonly configuration: string;
  /** Completes the name of the test. */
  readonly what: string;
  readonly isSmall: boolean;
  verify(result: CheckResult): void;
}

/** Pins a configuration in which all properties hold. It is small if it has fewer states than `smallBelow`. */
export function holdsIn<Figures extends { readonly distinct: number }>(
  configuration: string,
  figures: Figures,
  smallBelow: number,
): Pinned {
  return {
    configuration,
    what: `holds in ${figures.distinct} states`,
    isSmall: figures.distinct < smallBelow,
    verify: (result) => expect(result).toMatchObject({ verdict: "held", ...figures }),
  };
}

/** Pins the shortest counterexample of a seeded bug. It is small if it has fewer steps than `smallBelow`. */
export function caughtAfter(configuration: string, steps: number, smallBelow: number): Pinned {
  return {
    configuration,
    what: `is caught after ${steps} steps`,
    isSmall: steps < smallBelow,
    verify({ asExpected, expected, properties }) {
      expect(asExpected).toBe(true);
      expect(properties.find(({ name }) => name === expected)?.counterexample?.steps).toHaveLength(steps);
    },
  };
}

export function testSmallOnes(model: Pick<Model, "modelName" | "configured">, pinned: readonly Pinned[]): void {
  for (const { configuration, what, verify } of pinned.filter(({ isSmall }) => isSmall))
    test(`${model.modelName}/${configuration} ${what}`, async () => {
      verify(await check(model.configured(configuration)));
    });
}
