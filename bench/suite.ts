/**
 * The benchmark rows. Each gives a model, its size, the expected number of states, and the checkers to compare with.
 * Where they can, at least two of TLC, Stateright, SPIN and rumur agree on the count. Any other aborts the benchmark.
 * Two-phase commit has 2^n + 4^n + 6^n states: each of the n resource managers has two possible states after a commit,
 * four before the decision, and six after an abort.
 *
 * A new row needs bench/peers/MODEL.pml for SPIN and bench/peers/MODEL.m for rumur. Its parameters are passed to them
 * as upper-case macros, such as -DRMS=7.
 */
import type { CheckerName, Job, Size } from "./checkers/checker.ts";

/** Small rows are quick enough for routine use. Large rows take minutes and gigabytes. */
export type Weight = "small" | "large";

export interface Row extends Job {
  readonly name: string;
  readonly weight: Weight;
  /** How Synod is run. The default is `synod`, the explicit search on one thread. */
  readonly subject?: CheckerName;
  readonly against: readonly CheckerName[];
  /** The smallest instance of the model, used to measure the fixed memory overhead. */
  readonly smallest: Size;
}

// Paxos needs two ballots. With one, no value is ever adopted and Synod reports the check as vacuous.
const SMALLEST: Readonly<Record<string, Size>> = {
  "two-phase-commit": { rms: 1 },
  "lamport-paxos": { ballots: 2 },
  "register-paxos": { clients: 1 },
  raft: { timeouts: 1 },
  "bench/odometer.ts": { digits: 1 },
  "multi-paxos/leads-twice-announced": { epochs: 2 },
  "multi-paxos/snapshots-announced": { slots: 1 },
  "multi-paxos/pipelining": { slots: 1, losses: 0, duplications: 0 },
};

function row(model: string, size: Size, distinct: number, weight: Weight, against: readonly CheckerName[]): Row {
  return {
    name: nameOf(model, size),
    model,
    size,
    distinct,
    weight,
    against,
    smallest: { ...size, ...SMALLEST[model] },
  };
}

/** Omits `values`, which is the same in every row of a model. */
function nameOf(model: string, size: Size): string {
  const shown = Object.entries(size).filter(([parameter]) => parameter !== "values");
  return [model, ...shown.map(([parameter, value]) => `${parameter}=${value}`)].join(" ");
}

export const ROWS: readonly Row[] = [
  // Measures start-up time, since the state space is tiny.
  row("two-phase-commit", { rms: 3 }, 288, "small", ["node", "yardstick"]),
  row("two-phase-commit", { rms: 5 }, 8_832, "small", ["naive"]),
  row("two-phase-commit", { rms: 7 }, 296_448, "small", ["from source", "spin", "rumur"]),
  row("lamport-paxos", { ballots: 3, values: 2 }, 185_369, "small", ["from source", "spin", "rumur"]),
  row("register-paxos", { clients: 2 }, 16_668, "small", ["naive"]),
  row("register-paxos", { clients: 3 }, 1_194_428, "small", ["yardstick"]),
  row("two-phase-commit", { rms: 6 }, 50_816, "large", ["naive"]),
  row("two-phase-commit", { rms: 9 }, 10_340_352, "large", ["diagrams", "spin", "rumur"]),
  row("lamport-paxos", { ballots: 4, values: 2 }, 8_220_065, "large", ["diagrams", "spin", "rumur"]),
  // Three servers and two terms, with messages in flight that can be reordered.
  row("raft", { timeouts: 4, restarts: 0 }, 8_328_575, "large", ["spin", "yardstick"]),
  row("multi-paxos/leads-twice-announced", {}, 5_680_545, "large", ["yardstick"]),
  withFourInvariants(row("multi-paxos/snapshots-announced", {}, 6_843_424, "large", ["yardstick"])),
  // Messages can be lost or duplicated at almost any point, so each state has many successors.
  withFourInvariants(row("multi-paxos/pipelining", { losses: 4, duplications: 2 }, 6_817_375, "large", ["yardstick"])),
  // No other checker can finish these.
  { ...byDefault("replicated-log/members", { servers: 3 }, 37_871_136_264), properties: ["one-order"] },
  byDefault("multi-paxos/snapshots-announced", { epochs: 3 }, 22_212_019_618),
  byDefault("replicated-log", { clients: 2, timeouts: 2, impatient: "servers 0 and 1", late: "learn" }, 1_222_339_064),
];

function byDefault(model: string, size: Size, distinct: number): Row {
  const name = `${nameOf(model, size)}, by default`;
  return {
    ...row(model, size, distinct, "large", ["yardstick"]),
    name,
    subject: "default",
    smallest: SMALLEST[model] ?? {},
  };
}

function withFourInvariants(row: Row): Row {
  const properties = ["agreement", "learns-only-chosen", "executes-in-order", "exactly-once"];
  return { ...row, name: `${row.name}, four invariants`, properties };
}

/**
 * The scaling benchmark. Two-phase commit runs at increasing sizes, against each other checker until that checker takes
 * minutes. The synthetic odometer model runs at powers of ten up to 100 million states.
 */
export const GROWTH: readonly Row[] = [
  row("two-phase-commit", { rms: 5 }, 8_832, "small", ["spin", "rumur"]),
  row("two-phase-commit", { rms: 6 }, 50_816, "small", ["spin", "rumur"]),
  row("two-phase-commit", { rms: 7 }, 296_448, "small", ["spin", "rumur"]),
  row("two-phase-commit", { rms: 8 }, 1_745_408, "small", ["spin", "rumur"]),
  row("two-phase-commit", { rms: 9 }, 10_340_352, "large", ["spin"]),
  ...[4, 5, 6, 7, 8].map((digits) => row("bench/odometer.ts", { digits }, 10 ** digits, "large", [])),
];
