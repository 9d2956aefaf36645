// Wherever a limit stops an engine, the result is not "held", keeps any violation found, and names the limit.
import { describe, test } from "vitest";
import { CASES, deep, expectSoundStops } from "./stopped-searches.ts";

const EARLY_AND_LATE = [1 / 12, 8 / 12];

describe.each(["explicit", "diagrams"] as const)("the %s engine", (engine) => {
  // Diagrams are slow to find the deep violation, so known-violations.ci.test.ts covers that case.
  const cases = CASES.filter(([, properties]) => engine === "explicit" || !properties.includes(deep));

  test.for(cases)("on %s", (each) => expectSoundStops(engine, each, EARLY_AND_LATE));
});
