/**
 * Synod's own shrunk trace of each published safety bug. They are committed, so that the benchmark does not have to
 * find them again, and does not change with the random strategies. Each was made at commit 8a8686f3 with
 *
 *     synod simulate models/published/NAME.ts/natural --seed 1 --time 80s --workers 1
 *
 * except that `vr-diskless-recovery` has seed 2. Only `raft-vote-in-two-writes` reached the default time limit for
 * shrinking, by which time its trace was as short as the shortest known run. The optional field `changed` of each step
 * was then removed, along with the indentation.
 */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";

const TRACES = join(import.meta.dirname, "traces");

export const tracedModels: readonly string[] = readdirSync(TRACES)
  .map((file) => basename(file, ".json"))
  .sort();

export const traceOf = (model: string) => join(TRACES, `${model}.json`);
