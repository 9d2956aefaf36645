/** Remembers the failure that was shown last, which is the default of the commands that take a trace. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { printable } from "../../../base/printable.ts";
import { jsonIn } from "../../../base/text-in.ts";
import { SynodError } from "../../../errors.ts";
import { replayLine } from "../../../report/trace/trace-of.ts";
import { type Files, writeWhole } from "../../../trace/trace-file.ts";
import type { Options } from "../cli/options.ts";
import type { Terminal } from "../cli/terminal.ts";

/** It has no extension, so that a pattern for traces or shards does not match it. */
const RECORD = "latest-failure";

/** The paths are those that a command line in the working folder would have. */
interface LatestFailure extends Files {
  readonly trace: string;
}

/** Throws SYN030 if the record cannot be written. */
export function recordLatestFailure(folder: string, out: string, trace: string, files: Files): void {
  const latest: LatestFailure = { trace, file: files.file, with: files.with };
  writeWhole(resolve(folder, out, RECORD), `${JSON.stringify(latest)}\n`);
}

/** Returns undefined if there has been no failure, or its trace is gone. Throws SYN024 if the record is damaged. */
export function latestFailureIn(folder: string, out: string): LatestFailure | undefined {
  const path = resolve(folder, out, RECORD);
  if (!existsSync(path)) return undefined;
  const latest: LatestFailure = Object(jsonIn(path));
  const { trace, file = "", with: added = [] } = latest;
  if (!Array.isArray(added) || ![trace, file, ...added].every((each) => typeof each === "string"))
    throw new SynodError("cannotRead", `cannot read ${join(out, RECORD)}: it does not name a trace and its files`);
  return existsSync(resolve(folder, trace)) ? latest : undefined;
}

/** Completes a command line that has no arguments, and says with what. Throws SYN003 if there is no failure. */
export function withLatestFailure({ folder, stderr }: Terminal, options: Options): Options {
  if (options.words.length > 0) return options;
  const latest = latestFailureIn(folder, options.out);
  if (latest === undefined)
    throw new SynodError(
      "unknownOption",
      `there is no latest failure in ${join(options.out, "/")}, so name a trace or run \`synod check\` first`,
    );
  const { trace, file } = latest;
  const added = options.with.length > 0 ? options.with : [...(latest.with ?? [])];
  stderr.write(`${printable(replayLine("latest failure:", trace, { file, with: added }), 1000)}\n`);
  return { ...options, words: file === undefined ? [trace] : [trace, file], with: added };
}
