/**
 * `--shard I/N` divides a command's work among N machines. This file assigns configurations to shards, creates the
 * reporter that writes a shard's file, and checks for `synod merge` that a set of such files belongs together.
 */

import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { compareSortKeys, dedupe, exclude, listNames, sortByDescending } from "../../../base/lists.ts";
import { pluralise } from "../../../base/numbers.ts";
import { readJsonFile } from "../../../base/read-text.ts";
import { createShardError, SynodError } from "../../../errors.ts";
import { findDefiningFile } from "../../../job/saved/origin.ts";
import { canonicalText, isObject } from "../../../modelling/values/value.ts";
import type { SimulationResult } from "../../../random/simulate/results/result.ts";
import type { CommandRun } from "../../../report/run.ts";
import type { Shard } from "../../../verdict/result.ts";
import type { NamedReporter } from "./reporters.ts";
import type { SessionScope } from "./scope.ts";
import { formatShardFileName, type MutantsShardFile, type ShardFile, serialiseShard } from "./shard-file.ts";

/** Returns the reporter that writes a shard's results for `synod merge`, or an empty array without `--shard`. */
export function createShardReporter({
  command,
  folder,
  options,
  all,
  chosen: items,
  skips,
}: SessionScope): readonly NamedReporter[] {
  const { shard, set, properties, near, limits, strict } = options;
  if (shard === undefined) return [];
  const { part, of } = shard;
  const file = formatShardFileName(command, shard);
  const names = all.map((each) => ({
    name: each.name,
    file: each.file,
    with: each.with,
    definedIn: each.outline && findDefiningFile(each.outline, folder),
    addedNames: each.addedNames,
    drawn: each.drawn,
    runs: each.runs,
  }));
  // The file pairs outcomes with configurations by position, so those that were left out go last.
  const listShareIndices = ({ left }: CommandRun) =>
    dedupe([...items.filter(({ name }) => !left.includes(name)), ...items]).map((each) => all.indexOf(each));
  // Some warnings are about what all shards have checked together, so `--strict` applies to their merge too.
  const isDeferred = strict && of > 1;
  // The options that affect the results, which `requireSameJob` compares.
  const asked = { set, properties, near, ...limits };
  const whole = {
    part,
    of,
    all: names,
    asked,
    ...(isDeferred && { defersStrict: isDeferred }),
    ...(skips.length > 0 && { skips }),
  };
  const extent = command === "check" ? `: ${items.length} of ${pluralise(all.length, "configuration")}` : "";
  const strictNote = isDeferred ? "--strict will apply to synod merge too\n" : "";
  const print = `shard ${part} of ${of}${extent}, for synod merge in ${join(options.out, file)}\n${strictNote}`;
  const isPrinted = options.isText && !options.quiet;
  const report = (run: CommandRun) => ({
    files: { [file]: serialiseShard(run, { ...whole, share: listShareIndices(run) }, folder) },
    ...(isPrinted && { print }),
  });
  return [{ name: "shard", report }];
}

type ShardWeights = ReadonlyMap<string, number>;

/** Reads the weights written by the `costs` reporter, if a file is given. Throws SYN024 if it is invalid. */
export function readShardWeights(folder: string, file: string | undefined): ShardWeights {
  if (file === undefined) return new Map();
  const path = resolve(folder, file);
  const weights = readJsonFile(path);
  const entries = Object.entries(isObject(weights) ? (weights as Readonly<Record<string, number>>) : {});
  if (entries.length > 0 && entries.every(([, weight]) => Number.isFinite(weight) && weight >= 0))
    return new Map(entries);
  throw new SynodError("cannotRead", `cannot read ${path}: it does not contain shard weights`, {
    hint: "Write it with --reporter costs.",
  });
}

/**
 * Returns the indices of a shard's configurations. Configurations are assigned heaviest first, each to the shard with
 * the lowest total weight so far, which keeps every shard within 4/3 of the optimum. An unknown weight defaults to the
 * median of the known weights. The assignment is deterministic, so all machines agree on it.
 */
export function assignToShard(names: readonly string[], weights: ShardWeights, { part, of }: Shard): number[] {
  const known = names.flatMap((name) => weights.get(name) ?? []).sort(compareSortKeys);
  const median = known[known.length >> 1] ?? 1;
  const weighted = names.map((name, at) => ({ at, weight: weights.get(name) ?? median }));
  const loads = Array.from({ length: of }, () => ({ weight: 0, share: [] as number[] }));
  for (const { at, weight } of sortByDescending(weighted, ({ weight }) => weight)) {
    // Break ties by count, so that zero-weight configurations are spread evenly.
    const [least] = loads.toSorted((a, b) => a.weight - b.weight || a.share.length - b.share.length) as [
      (typeof loads)[0],
    ];
    least.weight += weight;
    least.share.push(at);
  }
  return (loads[part - 1]?.share ?? []).sort(compareSortKeys);
}

export type LoadedShard<File = ShardFile> = File & { readonly path: string };

type AnyShard = LoadedShard<ShardFile | MutantsShardFile>;

const SHARDED_COMMANDS = {
  check: { name: "check", hint: "Models, parameters, seed, limits and the number of shards must be the same." },
  simulate: {
    name: "simulation",
    hint: "Models, parameters, seed, runs, strategy, limits and the number of shards must be the same.",
  },
  mutants: { name: "mutation run", hint: "The source files, the options and the number of shards must be the same." },
} as const;

/** Throws SYN026 unless the files are distinct shards of a single command, written by a single build. */
export function requireSameJob(first: AnyShard, shards: readonly AnyShard[]): void {
  const { name, hint } = SHARDED_COMMANDS[first.command];
  const other = shards.find(({ command }) => command !== first.command);
  if (other !== undefined) {
    const otherName = SHARDED_COMMANDS[other.command].name;
    const kinds = `${first.path} is a shard of a ${name}, but ${other.path} of a ${otherName}`;
    throw createShardError(kinds, "Merge them separately.");
  }
  const foreign = shards.find(({ tool, build }) => tool !== first.tool || build !== first.build);
  if (foreign !== undefined)
    throw createShardError(
      `${first.path} and ${foreign.path} were written by different builds of Synod`,
      "Their runs could differ. Run every shard with the same build.",
    );
  const paths = new Map<number, string>();
  const computeJobKey = ({ of, all, asked }: AnyShard) =>
    canonicalText([of, all.map((each) => [each.name, each.file, each.with, each.runs]), asked]);
  for (const shard of shards) {
    const { part, of, path } = shard;
    if (computeJobKey(shard) !== computeJobKey(first))
      throw createShardError(`${first.path} and ${path} are not shards of the same ${name}`, hint);
    const duplicate = paths.get(part);
    if (duplicate !== undefined) throw createShardError(`${duplicate} and ${path} are both shard ${part}/${of}`);
    paths.set(part, path);
  }
}

/** What a simulation's result contains about its model, regardless of the runs. */
const MODEL_ASPECTS: Readonly<Record<string, (result: SimulationResult) => unknown>> = {
  parameters: ({ parameters }) => parameters,
  definitions: ({ rounds }) => rounds.definition,
  // With drawn parameters, the next four depend on the draws.
  "timing assumptions": ({ draws, assumptions }) => !draws && assumptions,
  properties: ({ draws, properties }) => !draws && properties.map(({ name, kind }) => [name, kind]),
  witnesses: ({ draws, witnesses }) => !draws && listNames(witnesses),
  actions: ({ draws, rounds }) => !draws && rounds.actions.map(({ name, isIdle }) => [name, isIdle]),
  "expected violations": ({ expected = "" }) => expected,
};

/**
 * Throws SYN026 if the shards simulated different versions of the configuration with the index `at`. The merged result
 * would otherwise credit a property with runs that never evaluated it.
 */
export function requireSameModel(shards: readonly LoadedShard[], at: number): void {
  const [first, ...others] = shards.flatMap(({ path, share, found }) => {
    const outcome = found[share.indexOf(at)];
    // Only the outcome of random runs has the field `retried`.
    return outcome !== undefined && "retried" in outcome ? [{ path, result: outcome.result }] : [];
  });
  if (first === undefined) return;
  for (const [what, getAspect] of Object.entries(MODEL_ASPECTS)) {
    const other = others.find(({ result }) => !isDeepStrictEqual(getAspect(result), getAspect(first.result)));
    if (other === undefined) continue;
    const problem = `${first.path} and ${other.path} simulated different versions of ${first.result.name}`;
    throw createShardError(`${problem}: the ${what} differ`, "Run every shard on the same commit.");
  }
}

/** Returns the shards that have no file, such as `2/4`. `of` is the number that there should be. */
export function listMissingShards(shards: readonly Shard[], of: number): string[] {
  const all = Array.from({ length: of }, (_, at) => at + 1);
  return exclude(
    all,
    shards.map(({ part }) => part),
  ).map((part) => `${part}/${of}`);
}
