/** `synod check`: searches the selected configurations and makes their declared runs, or does one shard of that. */

import { warning } from "../../base/warning.ts";
import { requireNoWarnings } from "../../define/accepted-warnings.ts";
import { SynodError } from "../../errors.ts";
import type { SavedFailure } from "../../trace/saved.ts";
import type { Options } from "../shared/cli/options.ts";
import { isContinued, type Terminal } from "../shared/cli/terminal.ts";
import { hasRuns, selectionOf } from "../shared/loading/selection.ts";
import { type OnChosen, watchingFiles } from "../shared/loading/watched.ts";
import type { Previews } from "../shared/session/previews.ts";
import { tuneForRandomRuns } from "../shared/session/runs.ts";
import { replaysFor } from "../shared/session/saved-failures.ts";
import { runSession } from "../shared/session/session.ts";
import { shareOf, weightsIn } from "../shared/session/shards.ts";
import { CheckSource } from "./source.ts";

export function checkCommand(terminal: Terminal, options: Options): Promise<number> {
  return watchingFiles(terminal, options, (onChosen) => checkOnce(terminal, options, onChosen));
}

async function checkOnce(terminal: Terminal, options: Options, onChosen: OnChosen): Promise<number> {
  const { folder } = terminal;
  const { shard, weightsFile } = options;
  const { chosen: configurations, models, ...skipped } = await selectionOf(folder, options, "check");
  if (!configurations.some(hasRuns)) warnAboutOptionsOfRuns(terminal, options);
  // A failure of random runs gets an entry of its own, because the runs near it are searched once it is gone.
  const searches = configurations.filter((each) => !hasRuns(each));
  const replays = replaysFor(models, searches, folder, options);
  const all = [...configurations, ...replays];
  const names = all.map(({ name }) => name);
  const chosen = shard ? shareOf(names, weightsIn(folder, weightsFile), shard).flatMap((at) => all[at] ?? []) : all;
  await onChosen(chosen);
  if (chosen.some(hasRuns)) tuneForRandomRuns();
  function sourceFor(saved: readonly SavedFailure[], previews: Previews) {
    const replayedApart = replays.flatMap((each) => each.replays?.path ?? []);
    const request = {
      folder,
      options,
      saved,
      replayedApart,
      configurations: chosen.filter((each) => !each.replays).length,
    };
    return new CheckSource(terminal, request, chosen, previews);
  }
  return await runSession({ command: "check", terminal, options, all, chosen, ...skipped, sourceFor });
}

/** Throws SYN007 instead with `--strict`, and SYN003 for `--depth`, which is probably meant for the search. */
function warnAboutOptionsOfRuns(terminal: Terminal, { limits, shrinkTime, strict }: Options): void {
  if (limits.depth !== undefined)
    throw new SynodError("unknownOption", "synod check has no option --depth without declared runs", {
      hint: "Did you mean --max-depth?",
    });
  const values = { "--runs": limits.runs, "--seed": limits.seed, "--shrink-time": shrinkTime };
  const given = Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [flag]));
  if (given.length === 0) return;
  const sentence = warning("ignored-option", [], `synod check ignores ${given.join(", ")} without declared runs`);
  if (!isContinued(terminal)) terminal.stderr.write(`warning: ${sentence}\n`);
  if (strict) requireNoWarnings({ warnings: [sentence] });
}
