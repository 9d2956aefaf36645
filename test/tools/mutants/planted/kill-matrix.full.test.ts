// The number of random runs that the kill matrix reports for a bug that takes several rounds to find.
import { always, type Checkable, simulate, transitionSystem, violation } from "synod";
import { expect, test } from "vitest";
import { ROUND_LENGTH } from "../../../../src/random/simulate/runner.ts";
import { measureRandomDetection } from "../../../../src/tools/mutants/planted/kill-matrix.ts";
import { seeds } from "../../../support/seeds.ts";

const signal = new AbortController().signal;
const RUNS = 20_000;

type Keypad = { readonly typed: string };

/** One code of four letters opens it. Nothing guides a run toward that code, so each further key makes it rarer. */
function keypad(keys: number): Checkable {
  const system = transitionSystem<Keypad>({
    initial: { typed: "" },
    actions: [..."abcdefghijklmnop".slice(0, keys)].map((key) => ({
      name: `press ${key}`,
      reads: ["typed"],
      next: ({ typed }: Keypad) => (typed.length < 4 ? { typed: typed + key } : undefined),
    })),
  });
  const closed = always<Keypad>("closed", ({ typed }) => (typed === "cafe" ? violation("it is open") : undefined));
  return { name: "keypad", parameters: {}, system, properties: [closed] } as Checkable;
}

/** Returns a bug whose median comes after the first round, and which some seed finds in a still later one. */
async function lateBug() {
  for (let keys = 6; keys <= 16; keys++) {
    const alone: number[] = [];
    for (const seed of seeds(9)) alone.push((await simulate(keypad(keys), { seed, runs: RUNS })).runs);
    const median = alone.toSorted((a, b) => a - b)[4] as number;
    // The measurement ends with the round of the median, so the slowest seeds do not have to finish.
    const within = Math.ceil(median / ROUND_LENGTH) * ROUND_LENGTH;
    const met = alone.filter((runs) => runs <= within).length;
    if (median > ROUND_LENGTH && met < 9)
      return { build: () => keypad(keys), standalone: { runs: median, within, met } };
  }
  throw new Error("every keypad is opened too soon");
}

test("each seed needs as many runs as a standalone simulation, and the median is reported", async () => {
  const { build, standalone } = await lateBug();
  const mutant = { name: "keypad", about: "", expected: "closed", build };
  expect(await measureRandomDetection(mutant, { seeds: 9, runs: RUNS }, signal)).toMatchObject(standalone);
});
