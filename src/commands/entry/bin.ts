#!/usr/bin/env node
/**
 * The `synod` executable. The command runs in a worker thread so that the main thread can handle signals while model
 * code is running.
 */
import { setTimeout } from "node:timers";
import { openCacheDirectory } from "../../base/cache-directory.ts";
import { assertNodeRuntime } from "../../base/runtime.ts";
import { EXIT, type StopSignal } from "../shared/cli/exit.ts";
import { startCommand } from "./supervisor.ts";

/**
 * The milliseconds after which the V8 flags below are worth setting, even though they invalidate Node's code cache.
 * They count from when the command's thread is ready, so that it starts with that cache on any machine.
 */
const LONG_COMMAND_MS = 400;

function tuneForLongCommand(): void {
  const { setFlagsFromString } = process.getBuiltinModule("node:v8");
  // Parallel scavenger threads wait for each other, which wastes CPU time that the check's other threads could use.
  setFlagsFromString("--no-parallel-scavenge");
  // In a search that lasts a few seconds, the optimising compiler accounts for a quarter of the CPU time. Halving the
  // inlining budget reduces that without slowing down the generated code.
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=500");
}

/**
 * Turns on Node's compile cache for the threads that start from now on. Unlike `enableCompileCache`, the variable takes
 * effect before a thread compiles its first module. Node's default directory would be one that all users share.
 */
function cacheBytecode(): void {
  // A function from the cache has no counters for its blocks, so a tool such as c8 would report other lines.
  if (process.env.NODE_V8_COVERAGE || process.env.NODE_COMPILE_CACHE) return;
  const directory = openCacheDirectory("bytecode");
  if (directory !== undefined) process.env.NODE_COMPILE_CACHE = directory;
}

/** Exits with the error code. Node's default exit codes would be mistaken for "held" or "violated". */
function exitWithError({ message }: Error): never {
  process.stderr.write(`error SYN036: synod cannot continue: ${message}\n`);
  process.exit(EXIT.error);
}
process.on("uncaughtException", exitWithError);
assertNodeRuntime();

const isDebugged = process.argv[2] === "replay" && process.argv.some((arg) => /^--debug(=|$)/.test(arg));
// With `--inspect`, this thread has the port on which the command's thread is going to listen.
if (isDebugged && process.features.inspector) process.getBuiltinModule("node:inspector").close();

cacheBytecode();
const command = startCommand(() => setTimeout(tuneForLongCommand, LONG_COMMAND_MS).unref());
// A thread that waits for a debugger cannot respond to a signal, and a replay has no partial results to report.
const stopSignals: readonly StopSignal[] = isDebugged ? [] : ["SIGINT", "SIGTERM"];
for (const signal of stopSignals) process.on(signal, () => command.signal(signal));

// Treat a closed pipe as an interruption, so that the unfinished check is not mistaken for a success.
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    command.stop("SIGINT");
  });
}

command.exitCode.then((code) => (process.exitCode = code), exitWithError);
