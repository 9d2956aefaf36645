/**
 * Runs a command and captures its output and resource usage. Node can report CPU time and peak memory only for its own
 * process, so the command runs under GNU time, which has a resolution of 10 ms.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "./failure.ts";
import { ROOT } from "./root.ts";
import { howToInstall, TIME } from "./tools.ts";

export interface Cost {
  /** User plus system time, in seconds. */
  readonly cpu: number;
  /** Seconds. */
  readonly wall: number;
  /** Peak resident memory, in bytes. */
  readonly rss: number;
}

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
}

export interface Conditions {
  /** Any other exit code aborts the benchmark. The default is 0 alone. */
  readonly exitCodes?: readonly number[];
  /** Stops the command after this many CPU seconds, which depend less on the load of the machine than wall time. */
  readonly limit?: number;
  /** Stops the command once its stdout or stderr matches. */
  readonly until?: RegExp;
}

export interface Run {
  readonly cost: Cost;
  readonly printed: string;
  readonly stderr: string;
  /** The exit code, or the reason why the command was stopped. */
  readonly end: number | "limit" | "matched";
}

/** Synod's exit codes for held, violated and inconclusive. */
export const VERDICT_CODES = [0, 1, 3];

/** Returns a command of a built checkout, with one worker. */
export const synodCommand = (args: readonly string[], checkout = ROOT): Command => ({
  program: process.execPath,
  args: [join(checkout, "dist/cli.cjs"), ...args, "--workers", "1"],
});

/** Returns the CPU time that this process has used. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

const POLLING_MS = 100;

/** Runs in the repository root so that the import `synod` resolves. */
export async function run({ program, args }: Command, folder: string, conditions: Conditions = {}): Promise<Run> {
  const { exitCodes = [0], limit = Number.POSITIVE_INFINITY, until } = conditions;
  const mayStop = until !== undefined || Number.isFinite(limit);
  if (mayStop && !existsSync(childrenOf(process.pid)))
    throw new BenchFailure("this benchmark needs a kernel that lists child processes in /proc");
  const costs = join(folder, "cost.txt");
  const timer = spawn(TIME.program, ["-f", FORMAT, "-o", costs, program, ...args], { cwd: ROOT });
  const printed = { stdout: "", stderr: "" };
  let stopped: "limit" | "matched" | undefined;
  for (const stream of ["stdout", "stderr"] as const)
    timer[stream].setEncoding("utf8").on("data", (text: string) => {
      printed[stream] += text;
      if (!until?.test(printed[stream])) return;
      stopped ??= "matched";
      stopChildOf(timer.pid, 0);
    });
  const polling = setInterval(() => {
    if (stopChildOf(timer.pid, limit)) stopped ??= "limit";
  }, POLLING_MS);
  const [code] = await once(timer, "close")
    .catch(() => Promise.reject(new BenchFailure(howToInstall(TIME))))
    .finally(() => clearInterval(polling));
  if (stopped === undefined && !exitCodes.includes(code))
    throw new BenchFailure(
      `${program} ${args.join(" ")} exited with code ${code}:\n${printed.stdout}${printed.stderr}`,
    );
  return {
    cost: costIn(readFileSync(costs, "utf8")),
    printed: printed.stdout,
    stderr: printed.stderr,
    end: stopped ?? code,
  };
}

const childrenOf = (pid: number | undefined) => `/proc/${pid}/task/${pid}/children`;

const TICKS_PER_SECOND = 100;

/** Returns the CPU time that another process has used. */
export function cpuSecondsOf(pid: number | undefined): number {
  const afterName = readFileSync(`/proc/${pid}/stat`, "utf8").replace(/^.*\) /, "");
  // These are the times of the process and of its children, in user and in kernel mode.
  const ticks = afterName.split(" ").slice(11, 15);
  return ticks.reduce((sum, each) => sum + Number(each), 0) / TICKS_PER_SECOND;
}

/** Kills the command under GNU time if it has used the given CPU seconds, and returns whether it did. */
function stopChildOf(pid: number | undefined, seconds: number): boolean {
  try {
    const child = Number.parseInt(readFileSync(childrenOf(pid), "utf8"), 10);
    return cpuSecondsOf(child) >= seconds && process.kill(child, "SIGKILL");
  } catch {
    // The command has not started yet, or has already exited.
    return false;
  }
}

const FORMAT = "%U %S %e %M";

/** Parses the last line, because GNU time prints an extra line first if the command failed. */
export function costIn(text: string): Cost {
  const [user, system, wall, kilobytes] = (text.trimEnd().split("\n").at(-1) ?? "").split(" ").map(Number);
  if (user === undefined || system === undefined || wall === undefined || !kilobytes) {
    throw new BenchFailure(`unexpected output from GNU time: ${JSON.stringify(text)}`);
  }
  return { cpu: user + system, wall, rss: kilobytes * 1024 };
}
