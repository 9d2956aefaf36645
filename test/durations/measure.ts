/** Measures the CPU time of a test file, including its imports and the child processes that it waits for. */
import { readFileSync } from "node:fs";
import { aroundAll } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    cpuSeconds?: number;
  }
}

const TICKS_PER_SECOND = 100;

/** Needs Linux, because `process.cpuUsage` leaves out child processes. See proc_pid_stat(5) for the fields. */
function cpuSeconds(): number {
  const afterName = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1) ?? "";
  const ownAndChildren = afterName.split(" ").slice(11, 15);
  return ownAndChildren.reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

// Vitest runs a setup file again before it imports each test file.
const before = cpuSeconds();

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern here, from which it reads the fixtures.
aroundAll(async (runFile, {}, file) => {
  await runFile();
  file.meta.cpuSeconds = cpuSeconds() - before;
});
