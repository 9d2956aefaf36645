/**
 * Lets the commands that take a trace default to the latest failure, which the last failing command recorded in
 * `--out`.
 */

import { join } from "node:path";
import { toPrintable } from "../../../base/printable.ts";
import { SynodError } from "../../../errors.ts";
import { readLatestFailure } from "../../../modelling/trace/latest-failure.ts";
import { compact } from "../../../report/parts/layout.ts";
import { formatReplayCommand } from "../../../report/trace/build-trace.ts";
import type { Invocation } from "../cli/terminal.ts";

/**
 * If the command line has no arguments, fills in the trace of the latest failure and prints its name. Throws SYN003 if
 * there is no such failure.
 */
export function defaultToLatestFailure(invocation: Invocation): Invocation {
  const { folder, stderr, options } = invocation;
  if (options.words.length > 0) return invocation;
  const latest = readLatestFailure(folder, options.out);
  if (latest === undefined)
    throw new SynodError(
      "unknownOption",
      `there is no latest failure in ${join(options.out, "/")}, so name a trace or run \`synod check\` first`,
    );
  const { trace, file } = latest;
  const added = options.with.length > 0 ? options.with : [...(latest.with ?? [])];
  stderr.write(`${toPrintable(formatReplayCommand("latest failure:", trace, { file, with: added }), 1000)}\n`);
  return { ...invocation, options: { ...options, words: compact(trace, file), with: added } };
}
