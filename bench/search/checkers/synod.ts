/** Runs Synod as a user would: the built package, from the command line, with the model's own properties. */
import { join } from "node:path";
import { BenchFailure } from "../../lib/failure.ts";
import type { Command } from "../../lib/process.ts";
import { ROOT } from "../../lib/root.ts";
import type { Checker, Counts, Job } from "./checker.ts";

const BUILT = join(ROOT, "dist", "cli.cjs");

export const synod: Checker = {
  name: "synod",
  about:
    "the built package, `synod check <model> --engine explicit --workers 1 --reporter json`: exact, breadth-first, one thread, with all properties",
  needs: [],
  prepare: (job) => check(job, ["--engine", "explicit", "--workers", "1"]),
  countsIn: synodCounts,
};

export const fromSource: Checker = {
  name: "from source",
  about: "the same command on the model's TypeScript files, without the caches of compiled files and bytecode",
  needs: [],
  prepare(job) {
    const model = join(ROOT, "models", job.model, "index.ts");
    const { program, args } = check({ ...job, model }, ["--engine", "explicit", "--workers", "1"]);
    return { program: "env", args: ["XDG_CACHE_HOME=/dev/null", program, ...args] };
  },
  countsIn: synodCounts,
};

export const diagrams: Checker = {
  name: "diagrams",
  about: "`synod check <model> --engine diagrams --reporter json`: exact, one thread, with all properties",
  needs: [],
  prepare: (job) => check(job, ["--engine", "diagrams"]),
  countsIn: synodCounts,
};

/** Unlike the text that users get, JSON would wait for statistics that only the explicit search knows. */
export const AS_WITH_TEXT = "--no-statistics";

export const plain: Checker = {
  name: "plain",
  about: "`synod check <model> --no-statistics --reporter json`, which chooses the engine itself, with all properties",
  needs: [],
  prepare: (job) => check(job, [AS_WITH_TEXT]),
  countsIn: synodCounts,
};

function check({ model, size }: Job, options: readonly string[]): Command {
  const parameters = Object.entries(size).flatMap(([name, value]) => ["--set", `${name}=${value}`]);
  const args = [BUILT, "check", model, ...parameters, ...options, "--reporter", "json"];
  return { program: process.execPath, args };
}

interface Report {
  readonly models: readonly {
    readonly verdict: string;
    readonly distinct: number;
    readonly generated?: number;
    readonly frontier: number;
  }[];
}

export function synodCounts(output: string): Counts {
  const [model] = (JSON.parse(output) as Report).models;
  if (model === undefined) throw new BenchFailure("Synod did not check any model");
  const { verdict, distinct, generated, frontier } = model;
  if (verdict !== "held" || frontier !== 0) throw new BenchFailure(`Synod's verdict is ${verdict}, not held`);
  return { distinct, ...(generated !== undefined && { generated }) };
}
