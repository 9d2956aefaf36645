/** Runs a command of a built checkout with one worker, and notes when it first shows a counterexample. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "../failure.ts";
import { type Cost, costIn, FORMAT } from "../process.ts";
import { TIME } from "../tools.ts";

export interface Setting {
  /** Another built checkout to compare with. */
  readonly against: string | undefined;
  readonly runs: number;
  readonly row: RegExp;
  /** A directory for output files. */
  readonly folder: string;
}

export interface Answer extends Cost {
  readonly exitCode: number;
  readonly stdout: string;
  /** The CPU seconds until the first counterexample appeared on either stream. */
  readonly untilShown: number;
}

const ERROR = 2;

export async function answerOf(root: string, args: readonly string[], folder: string): Promise<Answer> {
  const costs = join(folder, "cost.txt");
  const command = [process.execPath, join(root, "dist/cli.cjs"), ...args, "--workers", "1", "--out", folder];
  const child = spawn(TIME.program, ["-f", FORMAT, "-o", costs, ...command], { cwd: root });
  const printed = { stdout: "", stderr: "" };
  let untilShown: number | undefined;
  for (const stream of ["stdout", "stderr"] as const)
    child[stream].setEncoding("utf8").on("data", (text: string) => {
      printed[stream] += text;
      if (/^✗/m.test(text)) untilShown ??= cpuOfChildOf(child.pid);
    });
  const [exitCode] = await once(child, "close");
  if (exitCode === ERROR) throw new BenchFailure(`synod ${args.join(" ")} failed:\n${printed.stderr}`);
  const cost = costIn(readFileSync(costs, "utf8"));
  return { ...cost, exitCode, stdout: printed.stdout, untilShown: untilShown ?? cost.cpu };
}

const TICKS_PER_SECOND = 100;

/** Returns the CPU seconds that the child of a process has used so far, or undefined if it has exited. */
function cpuOfChildOf(pid: number | undefined): number | undefined {
  try {
    const child = Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8"), 10);
    // These are the times of the process and of its children, in user and in kernel mode.
    const ticks = readFileSync(`/proc/${child}/stat`, "utf8").split(" ").slice(13, 17);
    return ticks.reduce((sum, each) => sum + Number(each), 0) / TICKS_PER_SECOND;
  } catch {
    return undefined;
  }
}
