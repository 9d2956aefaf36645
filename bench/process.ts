/**
 * Runs a command and captures its output and resource usage. Node can report CPU time and peak memory only for its own
 * process, so the command runs under GNU time, which has a resolution of 10 ms.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "./checkers/checker.ts";
import { BenchFailure } from "./failure.ts";
import { ROOT } from "./root.ts";
import { TIME } from "./tools.ts";

export interface Cost {
  /** User plus system time, in seconds. */
  readonly cpu: number;
  /** Seconds. */
  readonly wall: number;
  /** Peak resident memory, in bytes. */
  readonly rss: number;
}

export interface Run {
  readonly cost: Cost;
  readonly printed: string;
}

/**
 * Runs in the repository root so that the import `synod` resolves. Nothing is written there unless the checker finds a
 * violation.
 */
export function run({ program, args }: Command, folder: string, exitCodes: readonly number[] = [0]): Run {
  const costs = join(folder, "cost.txt");
  const { status, error, stdout, stderr } = spawnSync(TIME.program, ["-f", FORMAT, "-o", costs, program, ...args], {
    cwd: ROOT,
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (error !== undefined) throw new BenchFailure(`cannot run ${program}: ${error.message}`);
  if (!exitCodes.includes(status ?? -1))
    throw new BenchFailure(`${program} exited with code ${status}:\n${stdout}${stderr}`);
  return { cost: costIn(readFileSync(costs, "utf8")), printed: stdout };
}

export const FORMAT = "%U %S %e %M";

/** Parses the last line, because GNU time prints an extra line first if the command failed. */
export function costIn(text: string): Cost {
  const [user, system, wall, kilobytes] = (text.trimEnd().split("\n").at(-1) ?? "").split(" ").map(Number);
  if (user === undefined || system === undefined || wall === undefined || !kilobytes) {
    throw new BenchFailure(`unexpected output from GNU time: ${JSON.stringify(text)}`);
  }
  return { cpu: user + system, wall, rss: kilobytes * 1024 };
}
