/**
 * `synod explore`: serves a page for stepping through a model, starting from its initial state or from the end of a
 * saved trace.
 *
 * The lookahead is a background search that tells the user which violations each step can lead to (lookahead.ts).
 */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { clearInterval, setInterval } from "node:timers";
import { recordCurrentModel } from "../../base/thread-status.ts";
import { createOptionError } from "../../errors.ts";
import type { JobItem } from "../../job/job-item.ts";
import { pickParameterFields, requireFixed } from "../../modelling/define/instances.ts";
import { readLatestFailure } from "../../modelling/trace/latest-failure.ts";
import { formatBriefParameters } from "../../report/parts/trace-text.ts";
import { resolveLimits } from "../../search/engine/limits.ts";
import { defaultToLatestFailure, loadTraceWithModel } from "../replay.ts";
import { EXIT, getSignalExitCode } from "../shared/cli/exit.ts";
import type { Invocation } from "../shared/cli/terminal.ts";
import { selectItems } from "../shared/loading/selection.ts";
import { Explorer } from "./explorer.ts";
import { exploreInTerminal } from "./repl.ts";
import { serveExplorer } from "./serve.ts";

/** The default limits of the lookahead search. They leave enough memory for a browser. */
const LOOKAHEAD_LIMITS = { maxStates: 3_000_000, time: 120 };

/** How often to check that the parent process is still alive, in milliseconds. */
const POLL_INTERVAL = 1000;

export async function exploreCommand(given: Invocation): Promise<number> {
  const usesLatestFailure =
    given.options.words.length === 0 && readLatestFailure(given.folder, given.options.out) !== undefined;
  const invocation = usesLatestFailure ? defaultToLatestFailure(given) : given;
  const { signal, stdout, options } = invocation;
  const { model, about, trace, file } = await loadExploredModel(invocation);
  recordCurrentModel(model.name);
  const description = `${about} ${formatBriefParameters(pickParameterFields(model))}`.trim();
  const explorer = new Explorer(model, description, trace, { file, with: options.with });
  const stop = new AbortController();
  const ended = AbortSignal.any([signal, stop.signal]);
  // Stop if the parent process exits, which changes the parent's id.
  const parent = process.ppid;
  const timer = setInterval(() => process.ppid !== parent && stop.abort(), POLL_INTERVAL);
  const backgroundSearch = explorer.lookahead.search(resolveLimits({ ...LOOKAHEAD_LIMITS, ...options.limits }), ended);
  const announce = (address: string) => stdout.write(`${model.name} is at ${address}  (press Ctrl-C to stop)\n`);
  if (options.text) await exploreInTerminal(invocation, explorer, ended);
  else await serveExplorer(explorer, ended, announce);
  clearInterval(timer);
  stop.abort();
  await backgroundSearch;
  if (options.text && !signal.aborted) return EXIT.held;
  // If there was no signal, the server has stopped because the parent process exited.
  return getSignalExitCode(signal.reason ?? "SIGTERM");
}

/**
 * Returns the saved trace and its model, or the first configuration named on the command line. Throws SYN001 to SYN005.
 */
async function loadExploredModel(invocation: Invocation) {
  const { folder, options } = invocation;
  const [word, file, ...rest] = options.words;
  if (word === undefined || rest.length > 0 || (file !== undefined && !word.endsWith(".json")))
    throw createOptionError(
      "explore takes one model name, model file or trace",
      "Example: synod explore primary-backup",
    );
  if (word.endsWith(".json") && existsSync(resolve(folder, word))) {
    const { whole, trace } = await loadTraceWithModel("explore", invocation);
    return { model: whole, about: "", trace, file };
  }
  const [item] = (await selectItems(folder, { ...options, full: true }, "search")) as [JobItem];
  const model = item.build();
  requireFixed("explore", model);
  return { model, about: item.about?.findLast((text) => text !== "") ?? "", trace: undefined, file: item.file };
}
