/**
 * Measures one row. The checkers are interleaved (A B C A B C …) so that background load affects them equally. The
 * first run of each checker is a warm-up and is discarded, unless it is the only run or is too long to need one.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Command, type Cost, run } from "../lib/process.ts";
import type { Checker, CheckerName, Counts } from "./checkers/checker.ts";
import { verifiedCounts } from "./counts.ts";
import type { Row } from "./suite.ts";

export interface Measurement {
  readonly checker: CheckerName;
  /** Undefined for a yardstick, which does not search. */
  readonly counts: Counts | undefined;
  readonly costs: readonly Cost[];
  /** Peak memory in bytes for the smallest instance of the model. */
  readonly emptyRss: number;
  /** Compilation time in seconds. It is not included in `costs`. */
  readonly preparation: number;
}

export async function measure(row: Row, checkers: readonly Checker[], runs: number): Promise<Measurement[]> {
  const folder = mkdtempSync(join(tmpdir(), "synod-bench-"));
  try {
    return await race(
      checkers.map((checker) => new Runner(checker, row, join(folder, checker.name))),
      runs,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A first run of more than this many CPU seconds counts, because a warm-up matters little at that length. */
const LONG = 4;

async function race(runners: readonly Runner[], runs: number): Promise<Measurement[]> {
  const racers = runners.map((runner) => ({ runner, costs: [] as Cost[] }));
  for (let round = 0; round <= runs; round++)
    for (const { runner, costs } of racers.filter((racer) => racer.costs.length < runs)) {
      const cost = await runner.turn();
      if (round > 0 || runs === 1 || cost.cpu > LONG) costs.push(cost);
    }
  const measurements: Measurement[] = [];
  for (const { runner, costs } of racers) measurements.push(await runner.measurement(costs));
  return measurements;
}

/** Prepares one checker for a row and runs it repeatedly. */
class Runner {
  private readonly checker: Checker;
  private readonly row: Row;
  private readonly folder: string;
  private readonly command: Command;
  private readonly preparation: number;
  private counts: Counts | undefined;

  constructor(checker: Checker, row: Row, folder: string) {
    this.checker = checker;
    this.row = row;
    this.folder = folder;
    const startedAt = performance.now();
    this.command = this.prepared("full", row);
    this.preparation = (performance.now() - startedAt) / 1000;
  }

  async turn(): Promise<Cost> {
    const { cost, printed } = await run(this.command, this.folder);
    this.counts = verifiedCounts(this.checker, this.row, printed);
    return cost;
  }

  async measurement(costs: readonly Cost[]): Promise<Measurement> {
    const { checker, counts, preparation, row, folder } = this;
    const empty = await run(this.prepared("smallest", { ...row, size: row.smallest }), folder);
    return { checker: checker.name, counts, costs, emptyRss: empty.cost.rss, preparation };
  }

  private prepared(name: string, job: Row): Command {
    const folder = join(this.folder, name);
    mkdirSync(folder, { recursive: true });
    return this.checker.prepare(job, folder);
  }
}
