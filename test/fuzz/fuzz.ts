/** Runs comparisons on new random cases until one fails or the time is up. */
import { relative } from "node:path";
import * as fc from "fast-check";
import { writeFixedCase } from "../differential/fixed-cases.ts";
import { detailsOf } from "../support/run-details.ts";

/** Small enough that most batches take seconds, and large enough that fast-check also draws large cases. */
const CASES_PER_BATCH = 100;
const SHRINKING_SECONDS = 60;

export interface Fuzzing {
  readonly comparisons: ReadonlyMap<string, fc.Property<unknown>>;
  /** The seed of each kind's first batch. Its later batches count up from there. */
  readonly seed: number;
  /** No batch starts after this time. Without it, each kind runs one batch. */
  readonly seconds: number | undefined;
  /** Where a failing case is stored. */
  readonly directory: string;
  readonly print: (line: string) => void;
  /** Returns the seconds since the start. */
  readonly now: () => number;
}

interface Progress {
  readonly kind: string;
  readonly property: fc.Property<unknown>;
  batches: number;
  seconds: number;
}

/** Returns the exit code, which is 0 only if every kind ran and no case failed. */
export async function fuzz(fuzzing: Fuzzing): Promise<number> {
  const { comparisons, seconds, print, now } = fuzzing;
  const all = [...comparisons].map(([kind, property]): Progress => ({ kind, property, batches: 0, seconds: 0 }));
  const notStarted = () => all.filter(({ batches }) => batches === 0);
  const isOver = () => (seconds === undefined ? notStarted().length === 0 : now() >= seconds);

  while (!isOver()) {
    // The cost of a case differs a hundredfold between kinds, so each kind gets the same time instead.
    const next = notStarted()[0] ?? all.reduce((least, each) => (each.seconds < least.seconds ? each : least));
    const startedAt = now();
    if (!(await passesBatch(next, fuzzing))) return 1;
    next.seconds += now() - startedAt;
    next.batches++;
  }

  print(`${CASES_PER_BATCH * all.reduce((sum, { batches }) => sum + batches, 0)} cases passed`);
  if (notStarted().length === 0) return 0;
  print(`The time ran out before ${notStarted().length} of the ${all.length} kinds had started.`);
  return 3;
}

async function passesBatch({ kind, property, batches }: Progress, fuzzing: Fuzzing): Promise<boolean> {
  const { directory, print } = fuzzing;
  const seed = fuzzing.seed + batches;
  const command = `npm run fuzz -- --seed ${seed} "${kind}"`;
  // Printed first, so that the log also names a batch that hangs or crashes the process.
  print(command);
  const batch = { seed, numRuns: CASES_PER_BATCH };
  const first = await detailsOf(property, { ...batch, endOnFailure: true });
  if (!first.failed) return true;

  if (first.counterexamplePath === null) {
    print(`Too few cases of "${kind}" met its precondition.`);
  } else {
    print(`Case ${first.numRuns} failed. Shrinking it for at most ${SHRINKING_SECONDS} s.`);
    const plugins = [fc.interruptAfterTimeLimit(1000 * SHRINKING_SECONDS)];
    const again = await detailsOf(property, { ...batch, path: first.counterexamplePath, plugins });
    // A case may fail only after other cases, or take longer than the limit.
    const { counterexample, errorInstance } = again.counterexample === null ? first : again;
    print(errorInstance instanceof Error ? String(errorInstance.stack) : String(errorInstance));
    const name = `${kind.replaceAll(/\W+/g, "-")}-${seed}`;
    const path = writeFixedCase(name, { kind, arguments: counterexample }, directory);
    print(`The case is now in ${relative(process.cwd(), path)}, where npm run test:ci runs it.`);
  }
  print(`To repeat this failure: ${command}`);
  return false;
}
