/** Describes the hardware and tool versions. Host names and paths are omitted because reports are published. */
import { cpus, totalmem } from "node:os";
import { GCC, howToInstall, RUMUR, SPIN, TIME, versionOf } from "./tools.ts";

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memory: number;
  readonly platform: string;
  /** The version of each tool, or installation instructions if it is missing. */
  readonly versions: Readonly<Record<string, string>>;
}

export function thisMachine(): Machine {
  const cores = cpus();
  const tools = [SPIN, RUMUR, GCC, TIME].map((tool) => [tool.program, versionOf(tool) ?? howToInstall(tool)] as const);
  return {
    cpu: cores[0]?.model.trim() ?? "unknown",
    cores: cores.length,
    memory: totalmem(),
    platform: `${process.platform} ${process.arch}`,
    versions: { node: process.versions.node, ...Object.fromEntries(tools) },
  };
}

export function machineText({ cpu, cores, memory, platform, versions }: Machine): string {
  const tools = Object.entries(versions).map(([program, version]) => `${program} ${version}`);
  return `${cpu}, ${cores} cores, ${(memory / 2 ** 30).toFixed(0)} GiB, ${platform}; ${tools.join(", ")}.`;
}
