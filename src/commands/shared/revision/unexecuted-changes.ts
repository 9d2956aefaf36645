/** Finds the lines that have changed since the base revision, and that no search or random run has executed. */

import { subscribe } from "node:diagnostics_channel";
import { realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { toProjectPath } from "../../../base/paths.ts";
import type { JobPurpose } from "../../../job/job.ts";
import type { UnexecutedChange } from "../../../report/run.ts";
import { parseModelArgument } from "../cli/model-argument.ts";
import type { Invocation } from "../cli/terminal.ts";
import { hasModels } from "../loading/manifest.ts";
import { listUnexecutedLines, loadWithProbes } from "../loading/probed-files.ts";
import { selectJob } from "../loading/selection.ts";
import { recordImports } from "../loading/typescript-loader.ts";
import { collectSourceFiles } from "../loading/watched-files.ts";
import { resolveBase } from "./ci-base.ts";
import { readAddedLines } from "./hunks.ts";

/** Loads a job with probes on the changed lines. Once it has ended, `listUnexecuted` returns those that never ran. */
export async function loadTrackingChanges(invocation: Invocation, purpose: JobPurpose) {
  const { folder, previous, options } = invocation;
  // Without git or without the revision, no line is known to have changed.
  const changed = await findChangedLines(invocation).catch(() => undefined);
  // A bundler's copy of a file has no probes.
  subscribe("synod:loaded files", (files) => (files as string[]).map((file) => changed?.delete(file)));
  const imports = changed?.size ? recordImports() : new Map();
  const job = await loadWithProbes(changed, () => selectJob(folder, options, purpose));
  const listUnexecuted = (): UnexecutedChange[] => {
    const files = [...(changed?.keys() ?? [])].filter((file) => listUnexecutedLines(file).length > 0).sort();
    return files.flatMap((file) => {
      const users = job.items.filter((item) => collectSourceFiles(folder, item, imports)?.has(file));
      // The result of an earlier round of `--watch` does not say what ran.
      if (users.length === 0 || users.some(({ name }) => previous?.found.has(name))) return [];
      return groupIntoRanges(toProjectPath(realpathSync(folder), file), listUnexecutedLines(file));
    });
  };
  return { job, listUnexecuted };
}

async function findChangedLines({ folder, env, options: { words, against, shard } }: Invocation) {
  const { file } = parseModelArgument(folder, words[0] ?? "");
  // A shard does not know what the others run.
  if (process.env.SYNOD_NO_SOURCE || (shard?.of ?? 1) > 1 || !(file || hasModels(folder))) return undefined;
  return await readAddedLines(await resolveBase(file ? dirname(resolve(folder, file)) : folder, against, env));
}

function groupIntoRanges(file: string, unsorted: readonly number[]): UnexecutedChange[] {
  const lines = unsorted.toSorted((a, b) => a - b);
  const ends = lines.filter((line, at) => lines[at + 1] !== line + 1);
  return lines
    .filter((line, at) => lines[at - 1] !== line - 1)
    .map((line, at) => ({ file, line, endLine: ends[at] ?? line }));
}
