/** Detects and runs the external tools that the benchmark needs. */
import { spawnSync } from "node:child_process";
import { BenchFailure } from "./failure.ts";

export interface Tool {
  readonly program: string;
  /** The Debian package that provides the tool. */
  readonly debian: string;
  /** The arguments that print the version, and a pattern that extracts it. */
  readonly args: readonly string[];
  readonly version: RegExp;
}

export const SPIN: Tool = { program: "spin", debian: "spin", args: ["-V"], version: /Spin Version (\S+)/ };
export const RUMUR: Tool = { program: "rumur", debian: "rumur", args: ["--version"], version: /version v?(\S+)/ };
export const GCC: Tool = { program: "gcc", debian: "gcc", args: ["--version"], version: /(\d+\.\d+\.\d+)/ };
export const ETCD: Tool = { program: "etcd", debian: "etcd-server", args: ["--version"], version: /Version: (\S+)/ };
/** GNU time is required because the shell built-in does not report peak memory. */
export const TIME: Tool = { program: "time", debian: "time", args: ["--version"], version: /(GNU) time/i };

/** Returns undefined if the tool is missing or a different program has the same name. */
export function versionOf({ program, args, version }: Tool): string | undefined {
  const { stdout, stderr } = spawnSync(program, args, { encoding: "utf8" });
  return version.exec(`${stdout ?? ""}${stderr ?? ""}`)?.[1];
}

export function isInstalled(tool: Tool): boolean {
  return versionOf(tool) !== undefined;
}

export function howToInstall({ program, debian }: Tool): string {
  return `\`${program}\` is not installed (Debian: \`apt-get install ${debian}\`)`;
}

/** Runs a program in `folder` and returns its stdout. Throws BenchFailure with the output if it fails. */
export function output(program: string, args: readonly string[], folder: string): string {
  const { status, error, stdout, stderr } = spawnSync(program, args, {
    cwd: folder,
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (error !== undefined) throw new BenchFailure(`cannot run ${program}: ${error.message}`);
  if (status !== 0) throw new BenchFailure(`${program} ${args.join(" ")} failed:\n${stdout}${stderr}`);
  return stdout;
}
