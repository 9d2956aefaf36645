/**
 * Builds the command that checks a fix again. A plain `synod check` would not do, since it skips some configurations,
 * and knows nothing of the `--set` and `--draw` with which a trace was found.
 */

import { quoted, withText } from "../../../base/shell.ts";
import { SEED } from "../../../check/random-runs.ts";
import type { Configuration } from "../../../define/configuration.ts";
import type { Model } from "../../../define/model.ts";
import type { ParameterValue } from "../../../define/parameters.ts";
import { drawText, selectorOf, settingsText } from "../../../job/chosen.ts";
import { keepsJob } from "../../../job/job.ts";
import { PLAIN } from "../../../job/options.ts";
import { configurationOfTrace, drawingOfTrace } from "../../../saved/drawn-traces.ts";
import { isAbout } from "../../../saved/parameters.ts";
import type { Trace } from "../../../trace/trace-file.ts";
import type { Options } from "../cli/options.ts";
import type { Terminal } from "../cli/terminal.ts";

interface Subject {
  readonly model: Model;
  readonly file: string | undefined;
  readonly trace: Trace;
}

export function recheckLine({ model, file, trace }: Subject, terminal: Terminal, options: Options): string {
  const values = { ...trace.parameters, ...options.set };
  const own = configurationFor(model, trace, values);
  const draw = Object.entries(trace.drawn?.overrides ?? {}).filter(([name]) => !Object.hasOwn(options.set, name));
  const drawable = [...Object.keys(own?.draw ?? {}), ...draw.map(([name]) => name)];
  // The values of the trace are pinned if today's draws do not include them.
  const draws = drawingOfTrace(model, trace, {});
  const free = draws !== undefined && isAbout(trace, draws) ? Object.keys(draws.draws?.values ?? {}) : [];
  const drawn = drawable.filter((name) => free.includes(name) && !Object.hasOwn(options.set, name));
  const fixed = Object.entries(values).filter(([name]) => !drawn.includes(name));
  const changed = fixed.filter(([name, value]) => drawable.includes(name) || !isUsual(model, own, name, value));
  const overrides = draw.filter(([name]) => drawn.includes(name));
  const set = own === undefined && overrides.length === 0 ? fromDefaults(model, changed, fixed) : changed;

  const isRandom = drawable.length > 0 ? drawn.length > 0 : own?.simulateOnly || own?.runs !== undefined;
  const isDeclared = own?.runs !== undefined && overrides.length === 0;
  const command = terminal.invocationOf(isRandom && !isDeclared ? "simulate" : "check");
  const selector = selectorOf({ model, file, ...(own && { configuration: own.name }) });
  const settings = settingsText(Object.fromEntries(set)) + drawText(Object.fromEntries(overrides));
  const runs = isRandom && isDeclared ? runsText(trace, own.runs) : "";
  return `${command} ${quoted(selector)}${settings}${runs}${withText(options.with)}`;
}

type Assignments = readonly (readonly [string, ParameterValue])[];

/** Adds a setting if the name of the model would otherwise select its configurations instead of its defaults. */
function fromDefaults(model: Model, changed: Assignments, all: Assignments): Assignments {
  const isOneCheck = (set: Assignments) => !keepsJob(model, { ...PLAIN, set: Object.fromEntries(set) }, "check");
  return [changed, ...all.map((each) => [...changed, each])].find(isOneCheck) ?? changed;
}

function configurationFor(model: Model, trace: Trace, values: Options["set"]): Configuration | undefined {
  const own = configurationOfTrace(model, trace);
  // A seeded bug passes the check by failing.
  if (own === undefined || own.expect !== undefined) return undefined;
  if (own.name !== "" || own.draw !== undefined) return own;
  // A trace that was found with `--set` has the same name as the unnamed configuration.
  return Object.entries(values).every(([name, value]) => isUsual(model, own, name, value)) ? own : undefined;
}

/** Compares strings, since that is what `--set` provides. */
const isUsual = ({ parameters }: Model, own: Configuration | undefined, name: string, value: unknown): boolean =>
  String(own?.set?.[name] ?? parameters[name]?.default) === String(value);

/** The declared runs may never have found a bug that took another seed, or more runs. */
function runsText({ random }: Trace, declared: number): string {
  if (random === undefined) return "";
  return (
    (random.seed === SEED ? "" : ` --seed ${random.seed}`) + (random.run > declared ? ` --runs ${random.run}` : "")
  );
}
