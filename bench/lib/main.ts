/** Runs the part of a benchmark that the command line names. */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Arguments, type Option, readArguments } from "./arguments.ts";
import { BenchFailure } from "./failure.ts";
import { REPORTS } from "./root.ts";

export interface Settings extends Arguments {
  /** An empty directory. It is inside the repository, so that a model in it can import `synod`. */
  readonly folder: string;
}

/** Prints its result to stdout as Markdown, and its progress to stderr. */
type Part = (settings: Settings) => void | Promise<void>;

/**
 * Without a name on the command line, runs the `usual` parts, or else the first. `options` are those that all parts
 * accept, or those of each part by its name.
 */
export async function main(
  parts: Readonly<Record<string, Part>>,
  options: Option[] | Readonly<Record<string, Option[]>>,
  usual = Object.keys(parts).slice(0, 1),
): Promise<void> {
  const partNamed = (name: string) => {
    if (Object.hasOwn(parts, name)) return parts[name] as Part;
    throw new BenchFailure(`${name} is not one of ${Object.keys(parts).join(", ")}`);
  };
  const scratch = mkdtempSync(join(REPORTS, "bench-"));
  process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));
  try {
    const argv = process.argv.slice(2);
    const { names } = readArguments(argv, [...new Set(Object.values(options).flat())]);
    const chosen = (names.length > 0 ? names : usual).map((name) => ({
      part: partNamed(name),
      args: readArguments(argv, Array.isArray(options) ? options : (options[name] ?? [])),
    }));
    for (const { part, args } of chosen) await part({ ...args, folder: mkdtempSync(join(scratch, "part-")) });
  } catch (failure) {
    if (!(failure instanceof BenchFailure)) throw failure;
    console.error(failure.message);
    process.exitCode = 2;
  }
}
