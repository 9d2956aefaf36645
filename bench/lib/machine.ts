/** Describes the hardware and tool versions. Host names and paths are omitted because reports are published. */
import { cpus, totalmem } from "node:os";
import { type Tool, versionOf } from "./tools.ts";

export function machineText(tools: readonly Tool[]): string {
  const hardware = `${cpus()[0]?.model.trim()}, ${cpus().length} cores, ${(totalmem() / 2 ** 30).toFixed(0)} GiB`;
  const versions = [`node ${process.versions.node}`, ...tools.map((tool) => `${tool.program} ${versionOf(tool)}`)];
  return `${hardware}, ${process.platform} ${process.arch}; ${versions.join(", ")}.`;
}
