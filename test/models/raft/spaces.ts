/** The sizes of Raft's state spaces, and the lengths of its seeded bugs' counterexamples. */
import type { BugName } from "../../../models/raft/bugs.ts";
import { caughtAfter, holdsIn, type Pinned } from "../pinned.ts";

/** Distinct states, steps and depth. */
export const spaces: Readonly<Record<string, readonly [distinct: number, steps: number, depth: number]>> = {
  "": [23_953, 55_479, 18],
  overwritten: [35_926, 79_083, 21],
  "restarted-leader": [3434, 5658, 19],
  "four-servers": [753, 1636, 14],
  "members-removed": [2293, 4881, 17],
  "command-after-removal": [1584, 4191, 24],
  "several-commands": [6625, 15_789, 18],
  "three-commands": [539, 1002, 16],
  "figure-8": [582_608, 1_841_994, 35],
  heartbeat: [340_331, 952_356, 24],
  "members-change": [354_784, 1_012_383, 24],
  "five-guarantees": [148_109, 415_680, 22],
};

/**
 * The length of the shortest counterexample. For Figure 8 and the membership change, it is the shortest one that passes
 * through the intermediate goals.
 */
const lengths: Readonly<Record<BugName, number>> = {
  "vote-not-durable": 7,
  "votes-for-anybody": 9,
  "commits-by-counting": 21,
  "changes-members-too-soon": 18,
};

export const pinned: readonly Pinned[] = [
  ...Object.entries(spaces).map(([name, [distinct, steps, depth]]) =>
    holdsIn(name, { distinct, generated: steps + 1, depth }, 2_000),
  ),
  ...Object.entries(lengths).map(([name, steps]) => caughtAfter(name, steps, 10)),
];
