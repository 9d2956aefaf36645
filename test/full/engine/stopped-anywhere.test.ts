// Wherever a limit stops an engine, the result is sound. This tries many stopping points.
import { describe, test } from "vitest";
import { CASES, expectSoundStops } from "../../engine/stopped-searches.ts";

const EVERY_TWENTIETH = Array.from({ length: 19 }, (_, at) => (at + 1) / 20);

describe.each(["explicit", "diagrams"] as const)("the %s engine", (engine) => {
  test.for(CASES)("on %s", (each) => expectSoundStops(engine, each, EVERY_TWENTIETH));
});
