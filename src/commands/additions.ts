/** `--with FILE`: adds the properties that a file exports to the selected models, and refuses to leave any out. */
import { realpathSync } from "node:fs";
import { resolve } from "node:path";
import { isDeepStrictEqual, types } from "node:util";
import { creating, creatingAsync, itemsIn, unusedAmong } from "../define/created.ts";
import type { Named } from "../define/evidence.ts";
import { isProperty } from "../define/misplaced.ts";
import { type Addition, isModel, type Model } from "../define/model.ts";
import { type Parameters, resolveParameters, type Settings } from "../define/parameters.ts";
import { isAuthored } from "../define/site.ts";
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
  const all: Additions[] = [];
  for (const file of files) all.push(await exportedBy(folder, file));
  // One file may export a property both alone and in an array, or re-export those of another file.
  const additions = [...new Set(all.flatMap((each) => each.additions))];
  return { additions, warnings: all.flatMap((each) => each.warnings), created: all.flatMap((each) => each.created) };
}

/** Throws SYN005 if a file has created a property that is added to none of the model's configurations. */
export function withAdditions(model: Model, { additions, created }: Additions, set: Settings = {}): Model {
  if (additions.length === 0) return model;
  const extended = model.withProperties(...additions);
  const exported = additions.filter(isProperty) as Named[];
  for (const { file, properties } of created) {
    if (unusedAmong(properties, exported).length === 0) continue;
    const lost = unusedAmong(properties, [...exported, ...returnedFor(model, additions, set)]);
    if (lost.length > 0)
      throw new SynodError("noModels", `${file} creates ${lost.join(", ")}, which --with cannot check`, {
        hint: `Export each property, as in: export const mine = always(${JSON.stringify(lost[0])}, …)`,
      });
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

/** Only the default export can be a function of the parameters, since any other function may be a helper. */
async function exportedBy(folder: string, file: string): Promise<Additions> {
  const path = resolve(folder, file);
  const { result: exports, created } = await creatingAsync(() => moduleExports(path, file, ", named by --with"));
  // The fields of a default export appear as exports too, and a property has functions.
  const isField = (name: string) => isProperty(exports.default) && name in (exports.default as object);
  const factory = isFunction(exports.default) ? [exports.default] : [];
  const others = Object.entries(exports).filter(([name, value]) => !isField(name) && !factory.includes(value as never));
  const uncalled = others.filter(([, value]) => itemsIn(value).some((each) => makesOtherProperties(each, created)));
  if (uncalled.length > 0)
    throw new SynodError(
      "noModels",
      `--with cannot use ${uncalled.map(([name]) => name).join(", ")} in ${file}: ${RULE}`,
      {
        hint: `Export its result, as in: export const mine = ${uncalled[0]?.[0]}(…)`,
      },
    );
  const additions = [...others.flatMap(([, value]) => propertiesIn(value)), ...factory] as Additions["additions"];
  const ignored = others.filter(([, value]) => isFunction(value)).map(([name]) => name);
  const warnings = ignored.length === 0 ? [] : [`--with ignores ${ignored.join(", ")} in ${file}: ${RULE}`];
  const realPath = realpathSync(path);
  const own = created.filter(({ definedAt }) => definedAt?.().some((site) => site.file === realPath));
  if (additions.length > 0) return { additions, warnings, created: [{ file, properties: own }] };
  throw new SynodError("noModels", `${file} exports no properties`, {
    hint: warnings[0] ?? 'Export each one, as in: export const mine = always("mine", …).',
  });
}

const isFunction = (value: unknown): value is (values: object) => unknown =>
  typeof value === "function" && !isModel(value);

/** Returns whether a value is a function that creates properties, but has not been called for the known ones. */
function makesOtherProperties(value: unknown, known: readonly Named[]): boolean {
  if (!isFunction(value) || types.isAsyncFunction(value)) return false;
  const { created } = creating(() => {
    try {
      value({});
    } catch {
      // It is a helper that needs other arguments.
    }
  });
  const isKnown = ({ definedAt }: Named) => {
    const sites = definedAt?.() ?? [];
    // The frames of this call end with the function's own. An earlier call has the same ones, and then its caller's.
    const inside = sites.slice(0, sites.findLastIndex(({ file }) => isAuthored(file)) + 1);
    return known.some((each) => isDeepStrictEqual(each.definedAt?.().slice(0, inside.length), inside));
  };
  return !created.every(isKnown);
}

/** Returns the items of a group that has any property, so that `withProperties` refuses whatever else it holds. */
function propertiesIn(exported: unknown): unknown[] {
  const items = itemsIn(exported);
  return items.some(isProperty) ? items : [];
}
