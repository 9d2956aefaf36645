/** `--with FILE`: adds the properties that a file exports to the selected models, and refuses to leave any out. */
import { readFileSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { composes, creatingAsync, itemsIn, unusedAmong } from "../define/created.ts";
import type { Named } from "../define/evidence.ts";
import { emitWarnings } from "../define/fields.ts";
import { createsProperties } from "../define/habits.ts";
import { isProperty } from "../define/misplaced.ts";
import { type Addition, isModel, type Model } from "../define/model.ts";
import { type Parameters, resolveParameters, type Settings } from "../define/parameters.ts";
import { SynodError } from "../errors.ts";
import { moduleExports } from "./modules.ts";

export interface Additions {
  readonly additions: readonly Addition<Parameters, unknown>[];
  readonly warnings: readonly string[];
  /** For each file, the properties that its own code created while it was loading. */
  readonly created: readonly { readonly file: string; readonly properties: readonly Named[] }[];
}

/** Returns the properties that the files export. Throws SYN005 if a file has none, or has one that cannot be used. */
export async function additionsIn(folder: string, files: readonly string[]): Promise<Additions> {
  // One file may import another, which then creates its properties while the first is loading.
  const { result: loaded, created } = await creatingAsync(async () => {
    const all: Loaded[] = [];
    for (const file of files) all.push(await load(folder, file));
    return all;
  });
  const text = loaded.map(({ path }) => readFileSync(path, "utf8")).join("\n");
  const all = loaded.map((each) => exportedBy(each, text));
  const createdIn = (path: string) =>
    created.filter(({ definedAt }) => definedAt?.().some(({ file }) => file === path));
  return {
    // One file may export a property both alone and in an array, or re-export those of another file.
    additions: [...new Set(all.flatMap((each) => each.additions))],
    warnings: all.flatMap((each) => each.warnings),
    created: loaded.map(({ file, path }) => ({ file, properties: createdIn(path) })),
  };
}

interface Loaded {
  readonly file: string;
  readonly path: string;
  readonly exports: Readonly<Record<string, unknown>>;
}

async function load(folder: string, file: string): Promise<Loaded> {
  const path = resolve(folder, file);
  const exports = await moduleExports(path, file, ", named by --with");
  return { file, path: realpathSync(path), exports };
}

/** Throws SYN005 if a file has created a property that is added to none of the model's configurations. */
export function withAdditions(model: Model, { additions, created }: Additions, set: Settings = {}): Model {
  if (additions.length === 0) return model;
  const extended = model.withProperties(...additions);
  const exported = additions.filter(isProperty) as Named[];
  for (const { file, properties } of created) {
    if (unusedAmong(properties, exported).length === 0) continue;
    const used = [...exported, ...returnedFor(model, additions, set)];
    const lost = unusedAmong(properties, used);
    if (lost.length === 0) continue;
    const problem = `${file} creates ${lost.join(", ")}, which --with cannot check`;
    const hint = `Export each property, as in: export const mine = always(${JSON.stringify(lost[0])}, …)`;
    if (used.some(composes)) emitWarnings([problem]);
    else throw new SynodError("noModels", problem, { hint });
  }
  return extended;
}

/** Returns the properties that the functions among the additions return for any configuration. */
function returnedFor(model: Model, additions: Additions["additions"], set: Settings): Named[] {
  const { modelName, parameters, configurations } = model;
  const settings = [set, ...configurations.map((each) => ({ ...each.set, ...set }) as Settings)];
  const returned = settings.flatMap((each) => {
    const values = resolveParameters(modelName, parameters, each);
    return additions.flatMap((addition) => (typeof addition === "function" ? itemsIn(addition(values)) : []));
  });
  return returned.filter(isProperty) as Named[];
}

export const nothingAdded = (): SynodError =>
  new SynodError("noModels", "--with adds no property to the selected configurations");

const RULE = "only the default export may be a function that returns properties";

/**
 * Only the default export can be a function of the parameters, since any other function may be a helper. One that
 * creates properties is no helper if `text`, the source of all files, mentions it only once.
 */
function exportedBy({ file, exports }: Loaded, text: string): Omit<Additions, "created"> {
  // The fields of a default export appear as exports too, and a property has functions.
  const isField = (name: string) => isProperty(exports.default) && name in (exports.default as object);
  const factory = isFunction(exports.default) ? [exports.default] : [];
  const others = Object.entries(exports).filter(([name, value]) => !isField(name) && !factory.includes(value as never));
  const namesWith = (isSo: (item: unknown) => boolean) =>
    others.filter(([, value]) => itemsIn(value).some(isSo)).map(([name]) => name);
  const isUnused = (name: string) => text.match(/[\w$]+/g)?.filter((word) => word === name).length === 1;
  const uncalled = namesWith((item) => isFunction(item) && createsProperties(item)).filter(isUnused);
  if (uncalled.length > 0)
    throw new SynodError("noModels", `--with cannot use ${uncalled.join(", ")} in ${file}: ${RULE}`, {
      hint: "Call the function and export its result, or write: export default (parameters) => [first, second]",
    });
  const additions = [...others.flatMap(([, value]) => propertiesIn(value)), ...factory] as Additions["additions"];
  const ignored = namesWith(isFunction);
  const warnings = ignored.length === 0 ? [] : [`--with ignores ${ignored.join(", ")} in ${file}: ${RULE}`];
  if (additions.length > 0) return { additions, warnings };
  throw new SynodError("noModels", `${file} exports no properties`, {
    hint: warnings[0] ?? 'Export each one, as in: export const mine = always("mine", …).',
  });
}

const isFunction = (value: unknown): value is (values: object) => unknown =>
  typeof value === "function" && !isModel(value);

/** Returns the items of a group that has any property, so that `withProperties` refuses whatever else it holds. */
function propertiesIn(exported: unknown): unknown[] {
  const items = itemsIn(exported);
  return items.some(isProperty) ? items : [];
}
