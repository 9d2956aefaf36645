// Symmetry reduction on a model with 5,040 permutations of its nodes.
import { check } from "synod";
import { expect, test } from "vitest";
import { twoPhaseCommit } from "../../../../models/two-phase-commit/index.ts";

test("two-phase commit with 7 resource managers has 920 states up to symmetry", async () => {
  const alike = [Array.from({ length: 7 }, (_, rm) => `rm ${rm}`)];
  const result = await check(twoPhaseCommit({ rms: 7 }), { reduce: true });
  expect(result).toMatchObject({ verdict: "held", distinct: 920, reduction: { standsFor: 296_448, alike } });
});
