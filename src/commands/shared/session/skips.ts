/** Says which configurations a command has skipped, and how to include them. */

import { quoted, withText } from "../../../base/shell.ts";
import { SEED } from "../../../check/random-runs.ts";
import { SynodError } from "../../../errors.ts";
import { chosenFrom, configurationOf, drawText, selectorOf, settingsText } from "../../../job/chosen.ts";
import { configuredAmong, hasSettings, runsOf, type Skipped } from "../../../job/job.ts";
import type { Skip } from "../../../report/ending.ts";
import { SIMULATE_ONLY } from "../../../report/page/survey.ts";
import type { Options } from "../cli/options.ts";
import type { Terminal } from "../cli/terminal.ts";

type Command = "check" | "simulate";

/** Returns the names of the skipped configurations with random runs, and the lines of the summary. */
export function skipsOf(skipped: readonly Skipped[], command: Command, terminal: Terminal, options: Options) {
  const withReason = (wanted: Skipped["reason"]) => skipped.filter(({ reason }) => reason === wanted);
  const unsearchable = withReason("simulateOnly");
  const replaced = withReason("settings").filter(({ entry }) => {
    const { runs, expect, full } = configurationOf(entry) ?? {};
    return runs !== undefined && expect === undefined && (options.full || !full);
  });
  const bugs = command === "check" && hasSettings(options) ? withReason("seeded bug") : [];
  const skips: Skip[] = [
    { names: namesOf(unsearchable), reason: SIMULATE_ONLY, hint: howToInclude(unsearchable, options) },
    { names: namesOf(replaced), reason: "declared runs", ...howToMake(replaced, command, terminal, options) },
    { names: namesOf(bugs), reason: "seeded bugs, to which --set does not apply" },
  ];
  return {
    simulateOnly: namesOf([...unsearchable, ...replaced]),
    skips: skips.filter(({ names }) => names.length > 0),
  };
}

const namesOf = (skipped: readonly Skipped[]): string[] => skipped.map(({ name }) => name);

function howToInclude(skipped: readonly Skipped[], { full, limits, external }: Options): string {
  const configurations = skipped.map(({ entry }) => configurationOf(entry));
  const changes = [
    configurations.some((each) => each?.runs === undefined) && "declare `runs` in the configuration",
    configurations.some((each) => each?.full) && !full && "add --full",
    limits.engine !== undefined && "leave out --engine",
    external !== undefined && "leave out --external",
  ];
  return `to include the random runs, ${changes.filter((each) => each !== false).join(" and ")}`;
}

/** Returns the command that makes declared runs with the settings because of which they were skipped. */
function howToMake(skipped: readonly Skipped[], command: Command, terminal: Terminal, options: Options) {
  const { set, draw, limits, properties } = options;
  const possible = skipped.filter((each) => accepts(each, options));
  if (possible.length === 0) return { hint: "they exclude these values" };
  const configured = [...new Set(skipped.flatMap(({ entry }) => configuredAmong(set, entry.model)))];
  const cause =
    configured.length === 0
      ? "--draw starts from the defaults"
      : `a configuration sets or draws ${configured.join(", ")}`;
  const which = possible.length === skipped.length ? "the runs with" : "the runs that allow";
  // Without an option about runs, a check would search a configuration whose draws are all pinned.
  const isSearched = command === "check" && possible.some(({ entry }) => runsOf(entry, options) === undefined);
  const { runs, depth, seed = isSearched ? SEED : undefined } = limits;
  const selection = possible.map(({ entry }) => quoted(selectorOf(entry))).join(" ");
  const line = [
    `${terminal.invocationOf(command)} ${selection}${settingsText(set)}${drawText(draw)}${withText(options.with)}`,
    ...properties.map((name) => `--property ${quoted(name)}`),
    ...Object.entries({ runs, depth, seed }).flatMap(([name, value]) =>
      value === undefined ? [] : `--${name} ${value}`,
    ),
    ...(options.strict ? ["--strict"] : []),
  ];
  return { hint: `${cause}; to make ${which} your values:`, command: line.join(" ") };
}

/** A configuration's `where` may leave nothing to draw beside the values that are set. */
function accepts({ entry, name }: Skipped, options: Options): boolean {
  try {
    chosenFrom(entry, name, options);
    return true;
  } catch (thrown) {
    if (thrown instanceof SynodError) return false;
    throw thrown;
  }
}
